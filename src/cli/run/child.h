// The command of `redlock run`. Its process leads a process group of its own.
#pragma once

#include <sys/types.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/run/warden.h"
#include "cli/system/descriptor.h"
#include "cli/system/signals.h"
#include "redlock/result.h"

namespace redlock::cli {

class Child {
 public:
  struct Change {
    bool stopped = false;
    int signal = 0;      // the signal that stopped or ended the process
    int exit_code = 0;   // as a shell reports it; set when the process has ended
    int exec_error = 0;  // errno of exec, if the command could not be started
  };

  // Forks a process that runs the command only after start(). If the returned object is destroyed before, the
  // command never runs. The error is errno.
  static expected<Child, int> prepare(const std::vector<std::string>& command,
                                      const std::vector<std::string>& environment, const Signals& signals,
                                      const Warden::Setup& warden);
  Child(Child&&) noexcept;
  Child& operator=(Child&&) = delete;
  // Kills the command if it still runs. If start() was not called, it never runs.
  ~Child();

  void start();
  // Null once all groups are gone, and after dismiss_warden().
  [[nodiscard]] Warden* warden() const { return warden_.get(); }
  void dismiss_warden() { warden_.reset(); }
  [[nodiscard]] pid_t group() const { return pid_; }
  // If the process has stopped or ended since the last call, returns how. Otherwise returns nothing. Does not
  // wait.
  std::optional<Change> change();
  [[nodiscard]] bool ended() const { return ended_; }
  // Sends the signal to all processes of the group, even if the leader has ended. Returns false if none got
  // the signal, because all of them belong to another user.
  bool signal(int number) const;
  void signal_leader(int number) const;
  // Also signals the other groups of its descendants.
  void signal_all(int number) const;
  // The processes that signal_all() would reach.
  [[nodiscard]] std::vector<Descendant> describe_all() const { return tree_.describe(ended_ ? 0 : pid_); }
  // Whether any such group has a process. Call it only once group_gone().
  [[nodiscard]] bool has_other_groups() const;
  // Reaps processes that the command left behind and that have ended. Call it whenever a child has ended.
  void reap_orphans() const;
  // Whether the group has no process left. Call it only after the leader has ended. Once the group is empty,
  // the kernel may give its id to another group. So after this function has returned true, signal() sends
  // nothing.
  [[nodiscard]] bool group_gone() const;
  // Whether a process that the command started is still alive, even outside the group. Call it only after
  // the command has ended.
  [[nodiscard]] bool left_processes() const;
  // The same, but daemons do not count.
  [[nodiscard]] bool left_workers() const;

 private:
  Child(pid_t pid, Descriptor go, Descriptor status, bool has_siblings, ProcessTree tree);
  pid_t pid_;
  Descriptor go_;      // pipe to the process: one byte starts the command; closing the pipe cancels it
  Descriptor status_;  // pipe from the process: has errno if exec() failed; else it is closed without data
  bool has_siblings_;  // this process inherited children from the shell that exec'ed it
  mutable ProcessTree tree_;
  mutable std::unique_ptr<Warden> warden_;
  bool ended_ = false;
  mutable bool group_gone_ = false;  // group_gone() has returned true
};

}  // namespace redlock::cli
