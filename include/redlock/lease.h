// A lock that is held. Destroying a Lease releases the lock. A Lease can be moved but not copied; to share
// it, use a CopyableLease (copyable_lease.h).
//
// Threads: use a Lease from one thread at a time, except that any thread may call `lost()`, `why_lost()` and
// `valid_for()`.
// fork: in a child process, a copy of the lease neither extends nor releases the lock.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "redlock/detached.h"
#include "redlock/error.h"
#include "redlock/export.h"
#include "redlock/lease_result.h"
#include "redlock/result.h"
#include "redlock/token.h"

namespace redlock {

// The result of a release. q is the quorum, the majority of all configured nodes.
enum class Released : std::uint8_t {
  // q nodes answered, and at least one of them had this lease's key. The key is deleted. If
  // AcquireOptions::min_hold is not over, the key stays until then. This is also the result if the lock has
  // passed directly to another caller of the same client.
  released,
  // q nodes answered, and none of them had this lease's key: the key had expired, or the lock was broken.
  already_gone,
  // Fewer than q nodes answered in time. The client continues to remove the keys in the background. On nodes
  // that it cannot reach, the keys expire.
  unknown
};

[[nodiscard]] REDLOCK_API std::string_view to_string(Released result);

namespace detail {
struct LeaseState;
class ThreadLeases;
}  // namespace detail

class REDLOCK_API Lease {
 public:
  Lease() = default;  // an empty lease, which holds nothing
  Lease(Lease&&) noexcept = default;
  Lease& operator=(Lease&&) noexcept;
  Lease(const Lease&) = delete;
  Lease& operator=(const Lease&) = delete;
  // Releases the lock without waiting for the nodes. Never throws or blocks. Other clients may therefore find
  // the lock held for a moment longer: call release() before you tell anybody that the work is done.
  ~Lease();

  // False if the lease is empty, released, detached or moved from. True does not mean that the lease is still
  // valid: see valid_for().
  [[nodiscard]] explicit operator bool() const { return state_ != nullptr; }

  // On an empty lease, the getters below return empty values or 0.
  [[nodiscard]] const std::string& name() const;
  // Whoever knows the token can release the lock. So after this call, the lock does not pass directly to the
  // next caller of the same client, which slows a hot lock down (docs/use/library.md).
  [[nodiscard]] Token token() const;
  // The lease's fencing token. The lease has one if it was acquired with options.fencing, or adopted with a
  // fencing token. It is larger than that of every earlier holder. Store it in the resource before you read,
  // and send it with each write; see fencing.h.
  [[nodiscard]] std::optional<std::uint64_t> fencing_token() const;

  // Time until the lease ends; 0 once it is over or lost. Time during which the machine is suspended counts,
  // too.
  [[nodiscard]] std::chrono::milliseconds valid_for() const;

  // Returns a stop token that fires when the lease is lost or expires, before anybody else gets the lock. A
  // std::stop_callback that you register on the token runs on the manager's loop thread. If the token has
  // already fired, the callback runs at once in the registering thread. The callback must not block. If it
  // throws an exception, the process ends. After a pause, a stored token fires late, but a new call reads the
  // clock. No callback starts after you call release(), detach() or the destructor. A callback that is
  // already running may still finish on the loop thread. Destroying its std::stop_callback waits for it.
  [[nodiscard]] std::stop_token lost() const;
  // Has a value once lost() reports a loss: the error `lost`, with the reason. If you see an expiry before
  // the manager does, as after a pause, the error does not have the nodes' answers yet.
  [[nodiscard]] std::optional<Error> why_lost() const;

  // Returns a stop token that fires when you release, detach or destroy the lease, on the thread that does
  // so. Use it to stop waiting for lost().
  [[nodiscard]] std::stop_token given_up() const;

  // Extends the lease to `ttl` from now, and never shortens it. If `ttl` is empty, the ttl with which the
  // lease was acquired is used. Blocks until enough nodes have answered, for at most half of the longer of
  // the two, or 15 s. Replies that come later still extend the lease. Value: the remaining validity.
  //
  // Errors:
  // - lost: the lease is over; the error has what the nodes answered to its last extension
  // - no_quorum, too_slow, denied: the extension is not confirmed, and the lease is still valid
  // - invalid, closed, wrong_thread
  expected<std::chrono::milliseconds, Error> extend(
      std::optional<std::chrono::milliseconds> ttl = std::nullopt);

  // Releases the lock on every node and waits until a majority has answered, at most for ttl/4 or 7.5 s.
  // The lease is empty afterwards. On the manager's loop thread, the call does not wait and returns
  // `unknown`.
  Released release();

  // Like release(), but the lock is free at once, even if AcquireOptions::min_hold is not over. Use it if the
  // work could not start, so that another process can do it.
  Released release_now();

  // Like release(), but does not block. `done` may be empty, and runs like the callback of
  // LockManager::acquire_async(). Errors returned immediately, without a callback: closed, lost (the lease is
  // empty).
  expected<void, Error> release_async(std::function<void(Released)> done);

  // Gives up the lease without releasing the lock. With a watchdog, the keys are extended to a full ttl from
  // now. Without one, they expire at the end of their current ttl. Until then, another process can adopt or
  // release the lock. If the lease was itself adopted, this waits for the nodes, up to the node timeout.
  //
  // Value: what the other process needs to adopt the lease (see lock_manager.h). For an empty lease, the
  // value is empty.
  Detached detach();

  // What each node answered when the lease was granted.
  [[nodiscard]] const std::vector<NodeReport>& nodes() const;

 private:
  friend class LockManager;
  friend class detail::ThreadLeases;
  explicit Lease(std::shared_ptr<detail::LeaseState> state) : state_(std::move(state)) {}
  std::shared_ptr<detail::LeaseState> state_;
};

}  // namespace redlock
