// The state that a LockManager, its leases and its loop thread share: the mailbox, and which process and
// thread may use it. The loop thread is the library's own and talks to the nodes. This state exists as long
// as any lease. After the loop has ended, every call gets `closed`.
#pragma once

#include <sys/types.h>

#include <memory>
#include <optional>
#include <stop_token>
#include <thread>
#include <utility>
#include <vector>

#include "lock/api/blocking/calling_thread.h"
#include "lock/api/blocking/loop_turns.h"
#include "lock/api/blocking/mailbox.h"
#include "lock/api/blocking/wakeups.h"
#include "lock/core/base/share.h"
#include "lock/core/base/time.h"
#include "redlock/detached.h"
#include "redlock/error.h"
#include "redlock/lease.h"
#include "redlock/name.h"
#include "redlock/options.h"
#include "redlock/result.h"
#include "redlock/token.h"

namespace redlock::detail {

// A request from a thread to the loop. It is stored on the stack of that thread, which waits for the answer.
// The loop answers each call exactly once, so the thread needs no timeout of its own.
struct Call {
  explicit Call(Command::Kind kind) {
    command.kind = kind;
    command.call = this;
  }

  // ---- set by the caller
  Command command;
  const AcquireOptions* options = nullptr;           // for an acquire
  const Detached* adopted = nullptr;                 // for an acquire that adopts this detached lease
  core::Sharing sharing = core::Sharing::exclusive;  // for an acquire
  // For an acquire: if true, AcquireOptions::wait does not limit how long the call waits for another holder.
  // It limits only how long the call waits for nodes that are missing or too slow.
  bool patient = false;
  std::optional<core::Millis> ttl;  // for an extend
  // For an acquire of several locks: their names. The name of the lease is ignored then.
  const std::vector<LockName>* names = nullptr;
  // For a non-blocking call, which is on the heap: runs on the loop thread instead of waking a caller.
  void (*on_answer)(Call&) noexcept = nullptr;

  // ---- set by the loop, before it answers
  std::optional<Error> error;
  core::Instant valid_until;              // for an extend
  Released released = Released::unknown;  // for a release
  std::vector<Token> tokens;              // for an acquire of several locks, in the order of the names

  // ---- for the thread that runs the loop: links of the list of unanswered calls
  Call* previous = nullptr;
  Call* following = nullptr;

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

  // Has the loop execute the call, and waits for the answer. Returns the error `closed` or `wrong_thread` if that is
  // not possible. If `stop` is requested, an acquire is cancelled.
  std::optional<Error> ask(Call& call, const std::stop_token& stop = {});
  // Has the loop execute a command for which nobody waits. Returns false, without effect, once the manager has ended.
  bool post(Command& command) noexcept;
  // Like post(), but never runs the loop on the calling thread.
  bool push(Command& command) noexcept;
  // Ends the loop and waits for its thread. If this runs on the loop thread itself, it returns at once, and
  // the loop ends later.
  void shut_down();
  // For a child after fork, which cannot destroy the std::thread in the core. Makes the core own itself, so
  // that it is never freed.
  void abandon(std::shared_ptr<ManagerCore> itself) { abandoned_ = std::move(itself); }

 private:
  // Returns true if this thread has taken the loop and executed the command. Signals are then blocked by `signals`,
  // which the caller must keep until the loop is given back.
  [[nodiscard]] bool start_here(Command& command, std::optional<SignalsBlocked>& signals) noexcept;

  const ClientOptions options_;
  const pid_t process_;
  Mailbox mailbox_;
  Wakeups wakeups_;
  LoopTurns turns_{mailbox_};
  LoopSide* side_ = nullptr;  // only for the thread that runs the loop
  Command shut_down_;
  std::thread thread_;
  std::thread::id loop_thread_id_;  // kept here, since thread_ has no id after join()
  std::shared_ptr<ManagerCore> abandoned_;
};

}  // namespace redlock::detail
