// The state that a LockManager, its leases and its loop thread share, and how a thread gets a command
// executed: it runs the loop itself if that is free, and otherwise queues the command. The loop thread is the
// library's own and talks to the nodes. This state exists as long as any lease. After the loop has ended,
// every call gets `closed`.
#pragma once

#include <sys/types.h>

#include <memory>
#include <optional>
#include <stop_token>
#include <thread>
#include <utility>

#include "lock/api/blocking/command.h"
#include "lock/api/blocking/loop_turns.h"
#include "lock/api/blocking/wakeups.h"
#include "lock/api/leases.h"
#include "lock/os/event_fd.h"
#include "lock/os/thread.h"

namespace redlock::detail {

class ManagerCore;

// What a Lease shares with the loop.
struct LeaseState : LeaseRecord {
  LeaseState(std::shared_ptr<ManagerCore> owner, LockName lock_name)
      : LeaseRecord(std::move(lock_name)), core(std::move(owner)) {}

  // Call this when the holder gives up the lease.
  void give_up() noexcept;

  const std::shared_ptr<ManagerCore> core;
  std::stop_source on_give_up{std::nostopstate};  // created when the holder first asks
  // ---- commands to the loop for which no caller waits; each is posted once at most
  Command cancel{Command::Kind::cancel};
  Command ending;  // release or detach
};

// A request from a thread to the loop. It is stored on the stack of that thread, which waits for the answer.
// The loop answers each call exactly once, so the thread needs no timeout of its own.
struct Call : ListItem<Call> {
  explicit Call(Command::Kind kind) {
    command.kind = kind;
    command.call = this;
  }

  // ---- set by the caller
  Command command;
  const core::LockRequest* request = nullptr;  // for an acquire
  std::optional<core::Millis> ttl;             // for an extend
  // For a non-blocking call, which is on the heap: runs on the loop thread instead of waking a caller.
  void (*on_answer)(Call&) noexcept = nullptr;

  // ---- set by the loop, before it answers
  std::optional<Error> error;
  core::Instant valid_until;              // for an extend
  Released released = Released::unknown;  // for a release

  Answered answered;
};

class LoopSide;

class ManagerCore {
 public:
  // Checks the options and starts the loop thread.
  static expected<std::shared_ptr<ManagerCore>, Error> start(ClientOptions options);
  explicit ManagerCore(ClientOptions options);

  [[nodiscard]] const ClientOptions& options() const { return options_; }
  // Returns whether this process created the manager. A child after fork has no loop thread. So it must not
  // wait for that thread, nor end connections that its parent still uses.
  [[nodiscard]] bool in_own_process() const;
  [[nodiscard]] bool on_loop_thread() const { return std::this_thread::get_id() == loop_thread_id_; }

  // Has the loop execute the call, and waits for the answer. Returns the error `closed` or `wrong_thread` if
  // that is not possible. If `stop` is requested, an acquire is cancelled.
  std::optional<Error> ask(Call& call, const std::stop_token& stop = {});
  // Has the loop execute a command for which nobody waits. Returns false, without effect, once the manager
  // has ended.
  bool post(Command& command) noexcept;
  // Like post(), but never runs the loop on the calling thread.
  bool push(Command& command) noexcept;
  // Cancels the acquire that would get this lease. Call it after that was pushed, since the loop keeps the
  // order.
  void cancel(const std::shared_ptr<LeaseState>& lease) noexcept;
  // Ends the loop and waits for its thread. If this runs on the loop thread itself, it returns at once, and
  // the loop ends later.
  void shut_down();
  // For a child after fork, which cannot destroy the std::thread in the core. Makes the core own itself, so
  // that it is never freed.
  void abandon(std::shared_ptr<ManagerCore> itself) { abandoned_ = std::move(itself); }

 private:
  friend class LoopSide;

  // Returns true if this thread has taken the loop and executed the command. Signals are then blocked by
  // `signals`, which the caller must keep until the loop is given back.
  [[nodiscard]] bool start_here(Command& command, std::optional<os::SignalsBlocked>& signals) noexcept;

  const ClientOptions options_;
  const pid_t process_;
  CommandStack commands_;
  os::EventFd has_commands_;  // wakes the loop
  Wakeups wakeups_;
  LoopTurns turns_{commands_};
  LoopSide* side_ = nullptr;  // only for the thread that runs the loop
  Command shut_down_{Command::Kind::shut_down};
  std::thread thread_;
  std::thread::id loop_thread_id_;  // kept here, since thread_ has no id after join()
  std::shared_ptr<ManagerCore> abandoned_;
};

Error closed_error();

}  // namespace redlock::detail
