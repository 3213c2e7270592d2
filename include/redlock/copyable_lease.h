// A lease that can be copied. The lock is released when the last copy is gone. Use it if several callbacks,
// coroutines or threads work under one lock, and you do not know which of them ends last:
//
//   client->acquire("order:4711", {}, [](redlock::expected<redlock::AsyncLease, redlock::Error> lease) {
//     if (!lease) return;
//     const redlock::CopyableLease lock(std::move(*lease));
//     print_invoice([lock] { ... });
//     send_parcel([lock] { ... });
//   });  // the lock is released when both callbacks are gone
//
// While you hold the lock, do not acquire its name again: that call would wait for its own caller. A
// RecursiveMutex does not help here: it knows callers by their thread, and callbacks and coroutines share one
// thread. Pass a copy to each function that needs the lock:
//
//   Task send_parcel(redlock::CopyableLease<redlock::AsyncLease> lock);
//
// A copy of a lost lease is lost, too. So check valid_for() before each write, as with any lease. A copy that
// is never destroyed keeps the lock for ever, unless you set AcquireOptions::max_hold.
//
// If the function that owns the lease ends after all functions that use it, you need no copies. Pass these
// functions a `const AsyncLease&`.
//
// Threads: different threads may use different copies of a Lease at the same time. Use copies of an
// AsyncLease, and destroy them, only on the loop's thread.
//
// fork: in a child process, copies neither extend nor release the lock.
#pragma once

#include "redlock/export.h"  // must come first: checks for C++20

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <stop_token>
#include <string>
#include <utility>

#include "redlock/error.h"

namespace redlock {

// L is Lease or AsyncLease.
template <class L>
class CopyableLease {
 public:
  CopyableLease() = default;  // empty: holds nothing
  explicit CopyableLease(L lease) : shared_(lease ? new Shared{std::move(lease)} : nullptr) {}
  CopyableLease(const CopyableLease& other) noexcept : shared_(other.shared_) {
    if (shared_ != nullptr) shared_->copies.fetch_add(1, std::memory_order_relaxed);
  }
  CopyableLease(CopyableLease&& other) noexcept : shared_(std::exchange(other.shared_, nullptr)) {}
  CopyableLease& operator=(CopyableLease other) noexcept {
    std::swap(shared_, other.shared_);
    return *this;
  }
  // The last copy releases the lock without waiting for the nodes.
  ~CopyableLease() { release(); }

  // Gives up this copy, which is empty afterwards. Returns the lease if this was the last copy, otherwise an
  // empty lease. So whoever gives up the last copy can wait until the lock is released:
  //
  //   if (auto last = lock.release()) co_await last.release();
  L release() noexcept {
    Shared* const shared = std::exchange(shared_, nullptr);
    if (shared == nullptr || shared->copies.fetch_sub(1, std::memory_order_acq_rel) != 1) return L();
    L last = std::move(shared->lease);
    delete shared;
    return last;
  }

  // False if this copy is empty, released or moved from. True does not mean that the lease is still valid.
  [[nodiscard]] explicit operator bool() const { return shared_ != nullptr; }

  // The functions below return the same as those of the lease, for all copies. On an empty copy, they return
  // default values.
  [[nodiscard]] std::string name() const { return shared_ ? shared_->lease.name() : std::string(); }
  [[nodiscard]] std::optional<std::uint64_t> fencing_token() const {
    return shared_ ? shared_->lease.fencing_token() : std::nullopt;
  }
  [[nodiscard]] std::chrono::milliseconds valid_for() const {
    return shared_ ? shared_->lease.valid_for() : std::chrono::milliseconds{0};
  }
  [[nodiscard]] std::stop_token lost() const { return shared_ ? shared_->lease.lost() : std::stop_token(); }
  [[nodiscard]] std::optional<Error> why_lost() const {
    return shared_ ? shared_->lease.why_lost() : std::nullopt;
  }

 private:
  struct Shared {
    L lease;
    std::atomic<std::size_t> copies{1};
  };
  Shared* shared_ = nullptr;
};

}  // namespace redlock
