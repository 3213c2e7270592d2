// All locks of this agent's clients. The nodes have everything that matters, so any agent can extend and release any lock.
// What is kept here only saves rounds. This class also takes over long locks whose agent no longer renews them.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <unordered_map>
#include <unordered_set>

#include "keeper/locks/lock.h"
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
  // Makes a lease that the library has just granted a lock of this agent. It has the note `note`.
  void adopt(const std::string& name, const client::Granted& lease, std::string note);
  // Extends or releases a lease.
  void change_lease(const Change& change, Made done);
  // Forgets all that is known, since the machine's clock stood still.
  void distrust();

  [[nodiscard]] std::size_t long_locks() const { return keeping_.long_locks; }

 private:
  Lock& at(const std::string& name);
  void find_overdue();
  bool take_over(const std::string& name);

  Keeping keeping_;
  Nodes& nodes_;
  Polling polling_;
  Nodes::Alarm alarm_;
  std::unordered_map<std::string, std::shared_ptr<Lock>> locks_;
  std::unordered_set<std::string> overdue_;  // locks that are being taken over
};

}  // namespace redlock::keeper
