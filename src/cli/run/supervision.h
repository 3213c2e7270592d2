// Decides what happens to the command of `redlock run`: which signals it gets, whether it has the terminal,
// and when the lock may be released. This state machine performs no I/O, so a test can check every short
// sequence of events. supervisor.h observes the facts and executes the actions.
#pragma once

#include <bitset>
#include <chrono>
#include <csignal>
#include <optional>
#include <vector>

#include "cli/run/child.h"
#include "cli/settings/end_plan.h"

namespace redlock::cli {

// Whether a signal ends the wait for --at-least or for descendants when no command is left to forward it to.
// Signals such as SIGUSR1 are meant for the command, and must not shorten the lock.
bool ends_waiting(int signal);

class Supervision {
 public:
  using Millis = std::chrono::milliseconds;

  struct Limits {
    EndPlan plan;
    std::optional<Millis> max_hold{};   // the command must exit within this time
    bool background = false;            // the lease is kept for daemons, too
    bool wants_terminal = false;        // the command gets the terminal without having to read from it first
    bool signals_command_only = false;  // the command passes signals on to its workers itself
    std::optional<Millis> shell_timeout{};  // how long a shell may keep such a SIGTERM to itself
  };

  enum class Group { alive, another_user, gone };
  enum class Foreground { supervisor, command, other };

  // The state of the system when an event is handled.
  struct Facts {
    Millis now{0};        // CLOCK_BOOTTIME, which includes suspension
    Millis valid_for{0};  // of the lease; 0 once it is lost
    Group group = Group::alive;
    bool has_descendants = true;  // inside or outside the group
    Foreground foreground = Foreground::other;
    Warden::Sent warden{};
    bool has_other_groups = false;  // of descendants (process_tree.h); known only once the group is gone
    bool is_shell = false;          // the command is a script that has not replaced its shell with exec
    bool has_workers = true;        // descendants that are no daemons (process_tree.h)
  };

  struct Action {
    enum class Kind {
      start_command,
      signal_command,
      signal_group,
      signal_all,  // also the descendants in other groups
      give_terminal,
      take_terminal,
      suspend_self,  // call on_resumed() afterwards
      suspend_job,   // the same for our whole process group
      report_stuck,
      report_another_user,
      report_leftovers,  // before they are terminated
      report_shell,
      report_workers  // that keep the lock after the command has exited
    };
    Kind kind;
    int signal = 0;
  };
  using Actions = std::vector<Action>;

  struct Outcome {
    int asked_to_end = 0;    // the signal to this process that asked for termination
    Child::Change change;    // how the command exited
    bool lost = false;       // the lease ended before the command, or SIGTERM was sent because it would
    bool told = false;       // SIGTERM was sent because the lease or max_hold was ending
    bool killed = false;     // SIGKILL was sent because the lease or max_hold was ending
    int interrupt = 0;       // SIGINT or SIGQUIT, if a key on the terminal killed the command
    bool survived = false;   // a process was still alive when the supervisor gave up
    bool outlasted = false;  // the command could not be terminated in time, so the lease was kept
  };

  struct Deadlines {
    std::optional<Millis> term;
    Millis kill{0};
  };

  Supervision(const Limits& limits, Millis now);

  Actions on_start(const Facts& facts);
  // `typed` means that the signal came from a key on the terminal.
  Actions on_signal(int signal, bool typed, const Facts& facts);
  Actions on_stopped(int signal, const Facts& facts);
  Actions on_exited(const Child::Change& change, const Facts& facts);
  // Call this before on_resumed() if `signal` did not suspend this process, because no shell controls its
  // job.
  Actions on_orphaned(int signal, const Facts& facts);
  Actions on_resumed(const Facts& facts);
  // Call this after each batch of events, when the lease is lost, and after next_check().
  Actions on_check(const Facts& facts);

  [[nodiscard]] Millis next_check(const Facts& facts) const;
  // When the warden must send its signals if this process does not run again.
  [[nodiscard]] Deadlines warden_deadlines(const Facts& facts) const;
  // Whether the lock may be released.
  [[nodiscard]] bool finished() const { return finished_; }
  [[nodiscard]] const Outcome& outcome() const { return outcome_; }

 private:
  [[nodiscard]] Millis left(const Facts& facts) const;
  [[nodiscard]] bool terminating() const { return outcome_.told || outcome_.killed; }
  [[nodiscard]] bool work_is_over(const Facts& facts) const;
  void enforce_lease(const Facts& facts, Actions& actions);
  [[nodiscard]] bool has_asked_group() const;
  [[nodiscard]] bool has_ended_abnormally() const;
  void bypass_shell(const Facts& facts, Actions& actions);
  void await_workers(const Facts& facts, Actions& actions);
  void end_leftovers(const Facts& facts, Actions& actions);
  void keep_lock(const Facts& facts, Actions& actions);
  void finish(const Facts& facts, Actions& actions);

  enum class Command { running, stopped, exited };
  enum class Cleanup { none, told, killed };  // of what the command has left behind, while the lease is valid
  enum class Wait { none, silent, reported };  // for the processes that outlive a normal exit

  Limits limits_;
  Command command_ = Command::running;
  Cleanup cleanup_ = Cleanup::none;
  Wait wait_ = Wait::none;
  std::bitset<NSIG>
      forwarded_;  // signals that terminate by default; a later one never cancels an earlier one
  std::bitset<NSIG> typed_;
  Millis hold_until_;
  Millis bypass_shell_at_ = Millis::max();  // when the shell timeout is over
  Millis kill_at_{0};                       // when the grace period after SIGTERM is over
  Millis give_up_at_{0};                    // when to report a process that survives SIGKILL
  Millis report_at_{0};                     // when a silent wait is reported
  bool finished_ = false;
  Outcome outcome_;
};

}  // namespace redlock::cli
