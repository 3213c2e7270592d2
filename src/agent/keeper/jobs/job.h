// The base class of what the agent does for one lock, in one or more rounds of requests. It decides how long
// a round may take, and when a job gives up. The derived classes act on the answers, which nodes/verdicts.h
// interprets.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "agent/keeper/jobs/lock.h"
#include "agent/keeper/state/drift.h"

namespace redlock::keeper {

class Job : public std::enable_shared_from_this<Job> {
 public:
  // A read that is faster than this counts as a snapshot of all nodes. Lock::healing() ensures that it cannot
  // miss a held lock.
  static constexpr Micros kQuickRead{10'000};
  // How long a round waits for a majority, unless the nodes' own timeouts are longer. A job also stops
  // retrying after this time, once it has retried a few times.
  static constexpr Micros kRoundTimeout{1'000'000};

  explicit Job(Lock& lock)
      : lock_(lock), nodes_(lock.nodes()), alarm_(lock.nodes()), began_(lock.nodes().now()) {}
  Job(const Job&) = delete;
  Job& operator=(const Job&) = delete;
  virtual ~Job() { leave_round(); }

  virtual void begin() = 0;

 protected:
  // Called after each answer. Returns true if the round is decided. If `last` is true, a majority has
  // answered and the job waits for no other node, so the function must decide. If too few nodes answer, the
  // job fails.
  using Judge = std::function<bool(const Round& round, bool last)>;

  void ask(SharedRound round, Judge judge, const Nodes::Setting& setting = {});
  // Waits for a round that was sent already.
  void await(SharedRound round, Judge judge);
  // Calls `again` after a random pause, or fails if the job has tried for too long.
  void retry(std::function<void()> again);
  void restart() {
    retry([this] { begin(); });
  }
  [[nodiscard]] int retries() const { return retries_; }
  // Called if too few answers count because nodes are unverified for the moment, as while the guard finds out
  // whose clock jumped. Returns true if the job will ask again, by default from its beginning. Otherwise it
  // fails.
  virtual bool ask_again();
  // Whether a round that the majority has not decided is worth waiting for the slow nodes, up to their
  // timeouts.
  [[nodiscard]] virtual bool needs_slow_nodes(const Round& /*round*/) const { return false; }
  // Ends the job. `error` is the text of the error reply for the client.
  virtual void fail(std::string error) = 0;
  // Lets the next job begin, and calls `report`.
  void end(const std::function<void()>& report);
  // Runs another job as a part of this one.
  void include(const std::shared_ptr<Job>& part);
  // Whether the nodes still have the record of a write that was sent at this time. They keep it for max_ttl
  // at least.
  [[nodiscard]] bool is_on_record(Instant sent) const {
    return core::elapsed(sent, nodes_.now()) < without_drift(nodes_.config().max_ttl);
  }

  Lock& lock_;
  Nodes& nodes_;

 private:
  void judge();
  void leave_round();

  Nodes::Alarm alarm_;
  Instant began_;
  int retries_ = 0;
  SharedRound round_;
  Judge judge_;
  std::optional<Instant> last_at_;  // set once a majority has answered
  std::shared_ptr<Job> part_;
  bool is_part_ = false;
};

// A job that ends with a `Result`, or with the text of the error reply for the client.
template <class Result>
class JobFor : public Job {
 public:
  using Done = std::function<void(expected<Result, std::string>)>;

  // `done` may be empty.
  JobFor(Lock& lock, Done done) : Job(lock), done_(std::move(done)) {}

 protected:
  void finish(expected<Result, std::string> result) {
    end([&] {
      if (done_) done_(std::move(result));
    });
  }
  void fail(std::string error) override { finish(unexpected<std::string>(std::move(error))); }

 private:
  Done done_;
};

}  // namespace redlock::keeper
