// For unit tests of programs that use locks: a lock manager in memory with the interface of LockManager, and
// a clock that the test controls. It needs no server, starts no thread and does not wait in real time.
//
//   template <class Manager> void nightly(Manager& locks);      // your code, for both kinds of manager
//
//   redlock::testing::World world;
//   redlock::testing::LockManager locks(world), others(world);
//   auto lease = locks.acquire("a");
//   world.cut_off(redlock::ErrorCode::no_quorum);               // from here on, no node answers
//   world.advance(10s);
//   EXPECT_TRUE(lease->lost().stop_requested());
//
// Link the CMake target redlock::testing. Leases are granted, extended and ended as with real nodes that
// answer at once. So a lease is valid for a little less than its ttl. Tokens and fencing tokens are
// consecutive numbers. It passes the same contract tests as every kind of node.
//
// Threads: any thread may call every member. A call that waits blocks its thread until it gets the lock, or
// until another thread moves the clock past its deadline. Before you move the clock, check with
// World::waiting() that the call has begun to wait.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "redlock/detached.h"
#include "redlock/error.h"
#include "redlock/export.h"
#include "redlock/lease.h"
#include "redlock/options.h"
#include "redlock/result.h"
#include "redlock/token.h"

namespace redlock::detail {
struct LockMode;
}

namespace redlock::testing {

namespace detail {
class Model;
struct Held;
}  // namespace detail

// The simulated nodes and clock. All managers created from one World share them. The managers may exist
// longer than the World object.
class REDLOCK_API World {
 public:
  World();

  // Moves the clock forward. Everything that is due in this time happens in the right order: watchdogs extend
  // leases, leases end, keys expire, and waiting calls get the lock or their error. Stop callbacks of
  // `lost()` run inside this call.
  void advance(std::chrono::milliseconds by);
  // Time since the World was created.
  [[nodiscard]] std::chrono::milliseconds now() const;

  // Makes every request to the nodes fail with `why` until restore() is called. Leases end when their
  // validity ends, and their keys stay until they expire. Calls wait for restore(), as long as options.wait
  // allows. With `denied`, new calls fail at once.
  void cut_off(ErrorCode why = ErrorCode::no_quorum);
  void restore();
  // Deletes the keys of a lock, as FLUSHALL does. If a call waits for the lock, it gets the lock at once,
  // although the former holder still relies on it. The former holder's next extension then reports the loss.
  // If no call waits, the holder's next extension sets the keys again.
  void forget(std::string_view name);

  // The token that holds the lock; for a shared lock, that of one holder. Without a value, the lock is free.
  [[nodiscard]] std::optional<Token> owner(std::string_view name) const;
  // The number of calls that wait for this lock.
  [[nodiscard]] std::size_t waiting(std::string_view name) const;

 private:
  friend class LockManager;
  std::shared_ptr<detail::Model> model_;
};

// Works like redlock::Lease.
class REDLOCK_API Lease {
 public:
  Lease() = default;
  Lease(Lease&&) noexcept = default;
  Lease& operator=(Lease&&) noexcept;
  Lease(const Lease&) = delete;
  Lease& operator=(const Lease&) = delete;
  ~Lease();

  [[nodiscard]] explicit operator bool() const { return held_ != nullptr; }
  [[nodiscard]] const std::string& name() const;
  [[nodiscard]] Token token() const;
  [[nodiscard]] std::optional<std::uint64_t> fencing_token() const;
  [[nodiscard]] std::chrono::milliseconds valid_for() const;
  [[nodiscard]] std::stop_token lost() const;
  expected<std::chrono::milliseconds, Error> extend(
      std::optional<std::chrono::milliseconds> ttl = std::nullopt);
  Released release();
  Released release_now();
  Detached detach();
  [[nodiscard]] const std::vector<NodeReport>& nodes() const;  // always empty: there are no nodes

 private:
  friend class LockManager;
  explicit Lease(std::shared_ptr<detail::Held> held) : held_(std::move(held)) {}
  std::shared_ptr<detail::Held> held_;
};

// Works like redlock::MultiLease.
class REDLOCK_API MultiLease {
 public:
  MultiLease() = default;
  [[nodiscard]] explicit operator bool() const { return !leases_.empty(); }
  [[nodiscard]] const std::vector<std::string>& names() const { return names_; }
  [[nodiscard]] const std::vector<Token>& tokens() const { return tokens_; }
  [[nodiscard]] std::optional<std::uint64_t> fencing_token() const;
  [[nodiscard]] std::chrono::milliseconds valid_for() const;
  [[nodiscard]] std::stop_token lost() const;
  [[nodiscard]] const std::vector<NodeReport>& nodes() const;  // always empty
  expected<std::chrono::milliseconds, Error> extend(
      std::optional<std::chrono::milliseconds> ttl = std::nullopt);
  Released release();
  Released release_now();
  std::vector<Detached> detach();

 private:
  friend class LockManager;
  Released end(Released (Lease::*how)());

  std::vector<Lease> leases_;
  std::vector<std::string> names_;
  std::vector<Token> tokens_;
};

// Works like redlock::LockManager, but needs no nodes: it gets a World and cannot fail to start.
class REDLOCK_API LockManager {
 public:
  // Only max_ttl and max_waiters_per_name of the options have an effect. The list `nodes` may be empty, and
  // is used only for the result of nodes().
  explicit LockManager(const World& world, ClientOptions options = {});
  LockManager(LockManager&&) noexcept;
  LockManager& operator=(LockManager&&) noexcept;
  // Waiting calls return `closed`. Leases become lost, and their locks are released.
  ~LockManager();

  [[nodiscard]] expected<Lease, Error> try_acquire(std::string_view name, AcquireOptions options = {});
  [[nodiscard]] expected<Lease, Error> acquire(std::string_view name, AcquireOptions options = {});
  // Waits until all of these locks are free, and then takes them.
  [[nodiscard]] expected<MultiLease, Error> acquire_all(const std::vector<std::string>& names,
                                                        AcquireOptions options = {});
  [[nodiscard]] expected<Lease, Error> acquire_shared(std::string_view name, AcquireOptions options = {});
  [[nodiscard]] expected<Lease, Error> acquire_permit(std::string_view name, int permits,
                                                      AcquireOptions options = {});
  [[nodiscard]] expected<Lease, Error> adopt(std::string_view name, const Token& token,
                                             AcquireOptions options = {});
  [[nodiscard]] expected<Lease, Error> adopt(const Detached& lease, AcquireOptions options = {});
  template <class Fn>
  auto with_lock(std::string_view name, AcquireOptions options, Fn&& fn)
      -> expected<std::invoke_result_t<Fn, std::stop_token>, Error>;
  [[nodiscard]] std::size_t nodes() const { return options_.nodes.size(); }

 private:
  void finish() noexcept;
  expected<Lease, Error> acquire_as(const std::vector<std::string>& names, AcquireOptions&& options,
                                    const redlock::detail::LockMode& mode);

  std::shared_ptr<detail::Model> model_;
  // Identifies this manager, since the World also has calls and leases of other managers.
  std::shared_ptr<const int> identity_;
  ClientOptions options_;
};

template <class Fn>
auto LockManager::with_lock(std::string_view name, AcquireOptions options, Fn&& fn)
    -> expected<std::invoke_result_t<Fn, std::stop_token>, Error> {
  auto lease = acquire(name, std::move(options));
  if (!lease) return unexpected<Error>(std::move(lease.error()));
  const auto ended = [&]() -> std::optional<Error> {
    if (lease->valid_for().count() == 0)
      return Error{ErrorCode::lost, "the lease ended before the work under it did", {}, {}};
    lease->release();
    return std::nullopt;
  };
  if constexpr (std::is_void_v<std::invoke_result_t<Fn, std::stop_token>>) {
    std::forward<Fn>(fn)(lease->lost());
    if (auto over = ended()) return unexpected<Error>(std::move(*over));
    return {};
  } else {
    auto value = std::forward<Fn>(fn)(lease->lost());
    if (auto over = ended()) return unexpected<Error>(std::move(*over));
    return value;
  }
}

}  // namespace redlock::testing
