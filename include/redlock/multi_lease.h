// A lease of several locks, which LockManager::acquire_all() takes together: all of them or none.
//
//   auto both = manager->acquire_all({"stock:1", "stock:7"}, {.wait = 5s});
//   if (!both) return log(both.error().message());
//   ... work on both; stop when both->lost() fires ...
//
// Callers may name the locks in any order: they cannot deadlock. If one of the locks is taken, the caller
// gives up the others while it waits. So other clients can use them.
//
// Calls for several locks that share a manager and a name take turns; tries and calls for one lock do not.
// Unless the nodes are overloaded, a call whose locks are all free waits only in these two cases:
//   - Another such call is asking the nodes for one of them. That takes a round trip for each call ahead.
//   - Another such call needs one of them, but still waits for a different lock, and both calls are *hot*
//     when their turn comes: each of their locks was granted to such a call within the last second, and has
//     been wanted ever since. So a lock that is stuck delays no call for other locks beyond that second. This
//     wait ends at the latest a second after the shared lock's last grant, or when 100 ms of options.wait are
//     left (a quarter of it, if that is less).
//
// Destroying a MultiLease releases all locks. It can be moved but not copied. If one lock is lost, the whole
// lease is lost. The others are no longer extended, but stay held until they expire or you release the lease.
// For threads and fork, the rules of lease.h apply.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "redlock/detached.h"
#include "redlock/error.h"
#include "redlock/export.h"
#include "redlock/lease.h"
#include "redlock/result.h"
#include "redlock/token.h"

namespace redlock {

class REDLOCK_API MultiLease {
 public:
  MultiLease() = default;            // an empty lease, which holds nothing
  explicit MultiLease(Lease lease);  // the lease of a single lock

  // False if the lease is empty, released, detached or moved from. True does not mean that the lease is still
  // valid: see valid_for().
  [[nodiscard]] explicit operator bool() const { return static_cast<bool>(lease_); }

  // On an empty lease, the getters below return empty values or 0.

  // The names in the order of the call, each of them once.
  [[nodiscard]] const std::vector<std::string>& names() const { return names_; }
  // The token of each lock, in the order of names(). See Lease::token().
  [[nodiscard]] const std::vector<Token>& tokens() const {
    static_cast<void>(lease_.token());  // tells the client that the tokens are no longer secret
    return tokens_;
  }
  // One fencing token for all locks. It is larger than that of every earlier holder of any of them.
  [[nodiscard]] std::optional<std::uint64_t> fencing_token() const { return lease_.fencing_token(); }
  // Time until the first of the locks ends; 0 once one of them is over or lost.
  [[nodiscard]] std::chrono::milliseconds valid_for() const { return lease_.valid_for(); }
  // Returns a stop token that fires when the first of the locks is lost; see Lease::lost().
  [[nodiscard]] std::stop_token lost() const { return lease_.lost(); }
  [[nodiscard]] std::optional<Error> why_lost() const { return lease_.why_lost(); }
  [[nodiscard]] std::stop_token given_up() const { return lease_.given_up(); }
  // What each node answered about the first of the locks, names()[0], when the lease was granted.
  [[nodiscard]] const std::vector<NodeReport>& nodes() const { return lease_.nodes(); }

  // Extends all locks; see Lease::extend(). Value: the validity of the lock that ends first.
  expected<std::chrono::milliseconds, Error> extend(
      std::optional<std::chrono::milliseconds> ttl = std::nullopt) {
    return lease_.extend(ttl);
  }
  // Release all locks; see Lease::release() and Lease::release_now(). If the locks have different results,
  // the functions return the worst one: `unknown`, or else `already_gone`.
  Released release();
  Released release_now();
  expected<void, Error> release_async(std::function<void(Released)> done);
  // Returns what another process needs to adopt each lock, in the order of names().
  std::vector<Detached> detach();

 private:
  friend class LockManager;
  MultiLease(Lease lease, std::vector<std::string> names, std::vector<Token> tokens)
      : lease_(std::move(lease)), names_(std::move(names)), tokens_(std::move(tokens)) {}

  Lease lease_;  // the common lease of all locks
  std::vector<std::string> names_;
  std::vector<Token> tokens_;
};

}  // namespace redlock
