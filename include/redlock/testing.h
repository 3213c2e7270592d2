// For unit tests of programs that use locks: simulated nodes, and a clock that the test controls. A World
// makes ordinary LockManagers that need no server, so Mutex, Semaphore and AsioLocks work with them, too.
//
//   redlock::testing::World world;
//   redlock::LockManager locks = world.manager();
//   auto lease = locks.acquire("a");
//   world.cut_off(redlock::ErrorCode::no_quorum);  // from here on, no node answers
//   world.advance(10s);
//   EXPECT_TRUE(lease->lost().stop_requested());
//
// Link the CMake target redlock::testing. Leases are granted, extended and ended as with real nodes that
// answer at once. So a lease is valid for a little less than its ttl. Tokens and fencing tokens are
// consecutive numbers, and Lease::nodes() and Error::nodes are empty. It passes the same contract tests as
// every kind of node.
//
// Waiting:
// - In a single-threaded process, a blocking call moves the clock until it gets its lock or times out, so it
//   takes no real time. If it would wait for ever, it says so on stderr and fails with `cancelled`.
// - With several threads, it blocks until another one frees the lock or moves the clock. Before you move the
//   clock, check with World::waiting() that the call has begun to wait. See also ignore_other_threads().
// - A non-blocking call waits until the test frees the lock or moves the clock.
// - If calls wait and no thread uses the World for 2 s of real time, it names them on stderr. Its clock then
//   follows real time, so that their time limits end them.
//
// Threads: any thread may call every member. A manager starts a thread for the callbacks of its non-blocking
// calls when it first needs one. A function that causes such a callback returns after the callback has run,
// unless that takes over 2 s.
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <string_view>

#include "redlock/error.h"
#include "redlock/export.h"
#include "redlock/lock_manager.h"
#include "redlock/options.h"
#include "redlock/token.h"

namespace redlock::testing {

namespace detail {
class Model;
}

// The simulated nodes and clock. All managers created from one World share them. The managers may exist
// longer than the World object.
class REDLOCK_API World {
 public:
  World();

  // Creates a manager that uses the simulated nodes and clock. Only max_ttl, default_ttl,
  // min_node_timeout and max_waiters_per_name of the options have an effect; `log` and `observer` are never
  // called. The list `nodes` may be empty, and is used only for the result of nodes().
  [[nodiscard]] LockManager manager(ClientOptions options = {}) const;

  // Moves the clock forward. Everything that is due in this time happens in the right order: watchdogs extend
  // leases, leases end, keys expire, and waiting calls get the lock or their error. Stop callbacks of
  // `lost()` run inside this call.
  void advance(std::chrono::milliseconds by);
  // Time since the World was created.
  [[nodiscard]] std::chrono::milliseconds now() const;
  // Makes blocking calls behave as in a single-threaded process from now on. Call this if the process has
  // other threads, such as a logger's, but none that would free a lock or move the clock while a call waits.
  void ignore_other_threads();

  // Makes every request to the nodes fail with `why` until restore() is called. Leases end when their
  // validity ends, and their keys stay until they expire. Calls wait for restore(), as long as options.wait
  // or MutexOptions::patience allows. With `denied`, new calls fail at once.
  void cut_off(ErrorCode why = ErrorCode::no_quorum);
  // Like cut_off(), but the nodes hang instead of refusing, so that you can test your timeouts. Calls take as
  // long as with real nodes, and then fail with `too_slow`:
  // - A try waits for options.try_timeout, or three quarters of its ttl. Once the nodes have been silent for
  //   that long, the manager's later tries fail at once.
  // - extend() and adopt() wait for half of the ttl, release() for a quarter, and unlock() for
  //   min_node_timeout. Only release_async() answers at once.
  // Calls that still wait at restore() succeed, and all releases take effect then.
  void hang();
  // Quarantines the nodes for `duration`, as if they were new or had lost their data. They grant and extend
  // no locks, but accept releases. Calls wait, or fail with `settling` and the remaining time. Mutex::lock()
  // waits unless its patience is shorter than the default. restore() ends the quarantine early.
  void quarantine(std::chrono::milliseconds duration = ClientOptions().max_ttl);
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
  std::shared_ptr<detail::Model> model_;
};

}  // namespace redlock::testing
