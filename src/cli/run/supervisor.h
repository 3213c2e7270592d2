// Supervises a command that runs under a lease: forwards signals, handles the terminal and job control, and
// ends the command and its descendants before the lease ends. supervision.h makes the decisions.
//
// While another client might have the lock, none of them runs. If this process is killed or
// stopped, a helper process ensures that (warden.h). There are limits:
// - A daemon (process_tree.h) outlives a command that exits by itself, except with --background.
// - A process of another user cannot be ended. Then the lease is kept for as long as the process lives.
#pragma once

#include <chrono>
#include <functional>

#include "cli/run/child.h"
#include "cli/run/supervision.h"
#include "cli/system/signals.h"
#include "cli/system/terminal.h"
#include "redlock/multi_lease.h"

namespace redlock::cli {

class Supervisor {
 public:
  struct Outcome : Supervision::Outcome {
    std::chrono::milliseconds slept{0};  // how long the machine was suspended, if the lease expired meanwhile
  };

  enum class Notice {
    another_user,  // the lease is kept for a command that cannot be ended
    stuck,         // the same
    leftovers,     // the remaining processes of a crashed command are about to be terminated
    background,    // background processes are terminated together with the command
    shell,         // the shell timeout is over
    workers        // the lease is kept for processes that have outlived the command
  };
  using Notify = std::function<void(Notice, const std::vector<Descendant>& processes)>;

  Supervisor(const MultiLease& lease, const Supervision::Limits& limits, Child& child, Signals& signals,
             Terminal& terminal, Notify notify);
  // Starts the command and returns after its end.
  Outcome run();

 private:
  [[nodiscard]] Supervision::Facts observe();
  void execute(const Supervision::Actions& actions);
  void send(const Supervision::Action& action);
  void check();
  void set_warden_deadlines();
  void wait();

  const MultiLease& lease_;
  Child& child_;
  Signals& signals_;
  Terminal& terminal_;
  Notify notify_;
  Supervision state_;
  Descriptor timer_;
  Descriptor lost_;
  Warden::Sent warden_sent_;  // outlives the warden
  bool has_named_processes_ = false;
};

}  // namespace redlock::cli
