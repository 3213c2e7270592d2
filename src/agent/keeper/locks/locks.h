// All locks of this agent's clients. The nodes store the whole state of a lock, so any agent can extend and
// release any lock. What this class remembers (locks.cpp) only saves rounds. It starts the jobs for
// changes (changes.cpp) and fencing tokens (fencing.cpp), and lets them finish when the agent stops
// (stopping.cpp).
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <unordered_map>
#include <utility>
#include <vector>

#include "agent/keeper/jobs/counter_job.h"
#include "agent/keeper/jobs/fence_job.h"
#include "agent/keeper/jobs/lock.h"
#include "agent/keeper/jobs/read_job.h"
#include "agent/keeper/locks/losses.h"
#include "agent/keeper/locks/polling.h"
#include "agent/keeper/locks/take_window.h"
#include "agent/keeper/locks/tentative.h"

namespace redlock::keeper {

class Locks final : public Store {
 public:
  explicit Locks(LockContext context);

  KeyState known(const std::string& name) override;
  std::optional<Sighting> last_write(const std::string& name) override;
  void look(const std::string& name, Looked done) override;
  void peek(const std::string& name, Token expected, Peeked done) override {
    tentative_.peek(name, expected, std::move(done));
  }
  void make(const Change& change, Made done) override;

  void read(const std::string& name, ReadJob::Done done) { start<ReadJob>(name, std::move(done)); }
  // Gets a new fencing token for the holder of a lock, or core::kNoFencing if `owner` does not hold it.
  // `owner` is what the holder has stored (Contents::names()), or the lock's token.
  void fence(const std::string& name, const std::string& owner, FenceJob::Done done, int tries = 0);
  // Marks the name as a counter for at least a day.
  void mark_counter(const std::string& name, Made done);
  // Takes over a lease that client::Client has just granted, so that the agent can extend and release it.
  // `note` and `holder` are for its holder note.
  void adopt(const std::string& name, const client::Granted& lease, Millis ttl, std::string note,
             std::string holder = {});
  // Extends or releases a lease.
  void change_lease(const Change& change, Made done) { add_change(change, true, std::move(done)); }
  // Whether change_lease() would send its write before it returns.
  [[nodiscard]] bool writes_at_once(const std::string& name, Token token) const;
  // Forgets all that is known, since the machine's clock stood still.
  void distrust();
  // Finishes the running jobs, and then calls `done`, or gives up after kMaxStopTime. Call this when the
  // agent closes its clients' connections. Waiting and later requests get no answer.
  void stop(std::function<void()> done);
  static constexpr Millis kMaxStopTime{2000};

  [[nodiscard]] Losses& losses() { return losses_; }
  [[nodiscard]] Polling& polling() { return polling_; }

 private:
  Lock& at(const std::string& name);
  // For loops in which a lock may become idle, and so remove itself.
  [[nodiscard]] std::vector<std::shared_ptr<Lock>> snapshot() const;
  // Queues a job for this lock. Its constructor gets the Lock, followed by `parameters`.
  template <class SomeJob, class... Parameters>
  void start(const std::string& name, Parameters&&... parameters) {
    // INCR must mark its counter before it can give its lease back.
    if (context_.is_stopping && !std::is_same_v<SomeJob, CounterJob>) return;
    Lock& lock = at(name);
    lock.add(std::make_shared<SomeJob>(lock, std::forward<Parameters>(parameters)...));
  }
  void take(const Change& change, Made done);
  void change_counter(const Change& change, Made done);
  void add_change(const Change& change, bool is_lease, Made done);
  void await_jobs(Instant deadline, const std::function<void()>& done);

  LockContext context_;
  Nodes& nodes_;
  Tentative tentative_{nodes_};
  TakeWindow takes_{nodes_};
  Polling polling_;
  Losses losses_;
  Nodes::Alarm stop_alarm_{nodes_};
  std::unordered_map<std::string, std::shared_ptr<Lock>> locks_;
};

}  // namespace redlock::keeper
