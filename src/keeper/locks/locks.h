// All locks of this agent's clients. The nodes store the whole state of a lock, so any agent can extend and release
// any lock. What this class remembers only saves rounds. It also takes over long locks (lock.h) whose agent no
// longer renews them.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <unordered_map>
#include <unordered_set>

#include "keeper/locks/counting.h"
#include "keeper/locks/lock.h"
#include "keeper/locks/losses.h"
#include "keeper/locks/polling.h"
#include "keeper/locks/reading.h"

namespace redlock::keeper {

class Locks final : public Store {
 public:
  explicit Locks(Keeping keeping);

  KeyState known(const std::string& name) override;
  void look(const std::string& name, Looked done) override;
  void make(const Change& change, Made done) override;

  void read(const std::string& name, Reading::Done done);
  // Gets a new fencing token for the holder of a lock, or core::kNoFencing if `owner` does not hold it. `owner` is what
  // the holder has stored (Contents::names()), or the lock's token.
  void fence(const std::string& name, const std::string& owner, Counting::Done done, int tries = 0);
  // Takes over a lease that client::Client has just granted, so that the agent can extend and release it. `note` is
  // the text for its holder note.
  void adopt(const std::string& name, const client::Granted& lease, std::string note);
  // Extends or releases a lease.
  void change_lease(const Change& change, Made done);
  // Forgets all that is known, since the machine's clock stood still.
  void distrust();

  [[nodiscard]] Losses& losses() { return losses_; }
  [[nodiscard]] std::size_t long_locks() const { return keeping_.long_locks; }

 private:
  Lock& at(const std::string& name);
  void find_overdue();
  bool take_over(const std::string& name);

  Keeping keeping_;
  Nodes& nodes_;
  Polling polling_;
  Losses losses_;
  Nodes::Alarm alarm_;
  std::unordered_map<std::string, std::shared_ptr<Lock>> locks_;
  std::unordered_set<std::string> overdue_;  // locks that are being taken over
};

}  // namespace redlock::keeper
