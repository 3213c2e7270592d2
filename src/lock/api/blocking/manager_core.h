// The state that a LockManager and its leases share, and the commands that they have executed. Real nodes are
// behind a LoopCore (loop_core.h), simulated ones behind simulated_core.cpp. This state exists as long as any
// lease. After the manager has ended, every call gets `closed`.
#pragma once

#include <memory>
#include <optional>
#include <stop_token>
#include <utility>

#include "lock/api/blocking/command.h"
#include "lock/api/blocking/wakeups.h"
#include "lock/api/leases.h"
#include "lock/client/calls/ticket.h"
#include "lock/core/base/failure.h"

namespace redlock::detail {

class LoopSide;
class ManagerCore;
struct SimulatedLease;

// What a Lease shares with the loop.
struct LeaseState : LeaseRecord {
  LeaseState(std::shared_ptr<ManagerCore> owner, LockName lock_name)
      : LeaseRecord(std::move(lock_name)), core(std::move(owner)) {}

  // Call this when the holder gives up the lease.
  void give_up() noexcept;

  const std::shared_ptr<ManagerCore> core;
  std::stop_source on_give_up{std::nostopstate};  // created when the holder first asks
  std::shared_ptr<SimulatedLease> simulated;      // null with real nodes
  bool is_unlocked = false;  // by a mutex, which has no use for the result of the release
  // ---- commands to the loop for which no caller waits; each is posted once at most
  Command cancel{Command::Kind::cancel};
  Command ending;  // release or detach
};

// The lease that this thread has acquired last, until the thread gives it up. It only serves a warning.
struct LatestLease {
  const void* state = nullptr;  // may dangle
  std::size_t name_hash = 0;
};
LatestLease& latest_lease() noexcept;

// A request from a thread to the loop. It is stored on the stack of that thread, which waits for the answer.
// The loop answers each call exactly once, so the thread needs no timeout of its own.
struct ThreadCall : ListItem<ThreadCall> {
  explicit ThreadCall(Command::Kind kind) {
    command.kind = kind;
    command.call = this;
  }

  // ---- set by the caller
  Command command;
  core::LockRequest* request = nullptr;  // for an acquire
  std::optional<core::Millis> ttl;       // for an extend
  // For a non-blocking release, which is on the heap: runs on the loop thread instead of waking a caller.
  void (*on_answer)(ThreadCall&) noexcept = nullptr;

  // ---- set by the loop, before it answers
  std::optional<Error> error;
  Released released = Released::unknown;  // for a release

  Answered answered;
};

// A non-blocking acquisition. The loop sets `lease` when the call starts.
struct QueuedAcquire : client::Ticket, Command {
  explicit QueuedAcquire(core::LockRequest&& request) : Ticket(std::move(request)), Command{Kind::submit} {}

  // Runs the user's callback.
  virtual void finish(std::optional<Error>&& error) noexcept = 0;
  client::LeaseEvents start(const core::LockRequest& request) override;
  void answer(std::unique_ptr<Ticket> self, expected<client::Granted, Error>&& result) override;

  LoopSide* side = nullptr;
};

// Cancels a QueuedAcquire. The loop deletes it.
struct Withdrawal : Command {
  client::CallId id;
};

// Aligned, so that callers do not read the cache line in which leases count their references.
class alignas(64) ManagerCore : public std::enable_shared_from_this<ManagerCore> {
 public:
  explicit ManagerCore(ClientOptions options) : options_(std::move(options)) {}
  virtual ~ManagerCore() = default;

  [[nodiscard]] const ClientOptions& options() const { return options_; }
  // Returns whether this process created the manager. A child after fork has no loop thread. So it must not
  // wait for that thread, nor end connections that its parent still uses.
  [[nodiscard]] virtual bool in_own_process() const = 0;
  [[nodiscard]] virtual bool on_loop_thread() const = 0;
  [[nodiscard]] virtual core::Millis valid_for(const LeaseState& lease) const = 0;

  // Has the loop execute the call, and waits for the answer. Returns the error `closed` or `wrong_thread` if
  // that is not possible. If `stop` is requested, an acquire is cancelled.
  virtual std::optional<Error> ask(ThreadCall& call, const std::stop_token& stop) = 0;
  // Has the loop execute a command for which nobody waits. Returns false, without effect, once the manager
  // has ended.
  virtual bool post(Command& command) noexcept = 0;
  // Like post(), for the non-blocking calls.
  virtual bool submit(std::unique_ptr<QueuedAcquire> call) = 0;
  virtual bool submit_release(const std::shared_ptr<ThreadCall>& call) = 0;
  // Ends the loop and waits for its thread. If this runs on the loop thread itself, it returns at once, and
  // the loop ends later.
  virtual void shut_down() = 0;
  // For a child after fork, which cannot destroy the std::thread in the core. Makes the core own itself, so
  // that it is never freed.
  void abandon(std::shared_ptr<ManagerCore> itself) { abandoned_ = std::move(itself); }

 private:
  const ClientOptions options_;
  std::shared_ptr<ManagerCore> abandoned_;
};

inline Error closed_error() {
  return core::error(ErrorCode::closed, "the lock manager was destroyed or belongs to another process");
}

inline Error wrong_thread_error() {
  return core::error(ErrorCode::wrong_thread, "this would deadlock; use a different thread");
}

}  // namespace redlock::detail
