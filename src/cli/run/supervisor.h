// Supervises a command that runs under a lease: forwards signals, handles the terminal and job control, and
// ends the command's whole process group before the lease ends.
//
// While another client might have the lock, no process of the group runs. If this program is killed or stopped, a
// helper process ensures that (warden.h). There are limits:
// - A process that left the group (setsid) gets no signals.
// - A process of another user cannot be ended. Then the lease is kept for as long as the process lives.
#pragma once

#include <chrono>
#include <functional>
#include <optional>

#include "cli/run/child.h"
#include "cli/settings/end_plan.h"
#include "cli/system/signals.h"
#include "cli/system/terminal.h"
#include "redlock/multi_lease.h"

namespace redlock::cli {

class Supervisor {
 public:
  struct Outcome {
    int asked_to_end = 0;    // the signal to this program that asked the command to end
    Child::Change change;    // how the command ended
    bool lost = false;       // the lease ended before the command, or SIGTERM was sent because it would
    bool told = false;       // SIGTERM was sent because the lease or max_hold was ending
    bool killed = false;     // SIGKILL was sent because the lease or max_hold was ending
    int interrupt = 0;       // the signal of ^C or ^\\ that ended the command
    bool survived = false;   // a process was still alive when the supervisor gave up
    bool outlasted = false;  // the command could not be ended in time, so the lease was kept
    std::chrono::milliseconds slept{0};  // how long the machine was suspended, if the lease expired meanwhile
  };

  struct Limits {
    EndPlan plan;
    std::optional<std::chrono::milliseconds> max_hold{};  // the command must end within this time
    bool background = false;                              // the lease is kept for background processes, too
  };

  // The reason why a command still runs although it should have ended.
  enum class Obstacle { another_user, stuck };

  // Calls `keeps_lock` once if the lease is kept for a command that cannot be ended.
  Supervisor(const MultiLease& lease, const Limits& limits, Child& child, Signals& signals,
             Terminal& terminal, std::function<void(Obstacle)> keeps_lock);
  // Starts the command and returns after its end.
  Outcome run();

 private:
  using Clock = std::chrono::milliseconds;  // a time of CLOCK_BOOTTIME, which includes suspension

  [[nodiscard]] std::chrono::milliseconds left() const;
  [[nodiscard]] bool lease_valid() const;
  [[nodiscard]] bool command_over() const;
  [[nodiscard]] bool finished();
  void keep_lock();
  [[nodiscard]] std::chrono::milliseconds next_check() const;
  void wait();
  void check();
  void handle(int signal);
  void check_command();
  void hear_warden();
  void tell_warden() const;
  void stopped(int signal);
  void proceed();
  void check_lease();
  void kill_group();

  const MultiLease& lease_;
  const Limits limits_;
  const EndPlan& plan_;
  Child& child_;
  Signals& signals_;
  Terminal& terminal_;
  std::function<void(Obstacle)> keeps_lock_;
  Clock hold_until_ = Clock::max();
  Descriptor timer_;
  Descriptor lost_;
  bool eager_;  // give the terminal to the command as soon as possible
  bool had_terminal_ = false;
  Clock kill_at_{0};              // when the grace after SIGTERM is over
  Clock give_up_at_{0};           // when to stop waiting after SIGKILL
  Clock slept_{0};                // how long the machine had been suspended when the lease was last valid
  bool command_stopped_ = false;  // the command is stopped, and was not continued yet
  int end_asked_ = 0;             // the last signal to this program that asked the command to end
  Outcome outcome_;
};

}  // namespace redlock::cli
