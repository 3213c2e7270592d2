// The test double: a lock manager in memory for users' unit tests (redlock/testing.h). Start reading here.
// lock_manager.cpp and multi_lease.cpp have the public classes, which pass their calls on to a Model.
//
// The Model simulates the nodes. Each lock has one key
// here, instead of one on each of N nodes. Time passes only when the test moves the clock. A thread that
// changes a key or moves the clock also grants locks to waiting calls, and ends expired leases. Waiting
// threads only fetch their result.
//
// No user code runs while the mutex is locked: it is released for the callbacks of lost().
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "lock/core/base/share.h"
#include "lock/core/base/time.h"
#include "redlock/error.h"
#include "redlock/lease.h"
#include "redlock/options.h"
#include "redlock/result.h"
#include "redlock/token.h"

namespace redlock::testing::detail {

using core::Micros;
using core::Millis;
using Identity = std::shared_ptr<const int>;

class Model;

// A lease. It is `live` until it is released, detached or lost.
struct Held {
  std::shared_ptr<Model> model;
  Identity manager;
  std::string name;
  Token token;
  std::optional<std::uint64_t> fencing;
  AcquireOptions options;
  core::Sharing sharing = core::Sharing::exclusive;
  core::Share share = core::Share::whole;
  Millis max_ttl{0};
  Micros valid_until{0};
  Micros extend_at{0};
  std::optional<Micros> hold_ends;
  Micros keep_until{0};  // end of the minimum hold
  bool live = false;
  std::stop_source lost;
  // ---- only for several locks that are held together; they share `lost`
  // Only in the first lock's lease: the leases of the other locks.
  std::vector<std::shared_ptr<Held>> others{};
  std::weak_ptr<Held> first{};  // only in the others' leases: the lease of the first lock
};
using HeldPtr = std::shared_ptr<Held>;

// A call that waits for a lock. It is stored on the stack of the calling thread.
struct Waiter {
  HeldPtr lease;  // the lease that the call will get; it may have `others`
  std::optional<Micros> give_up_at;
  std::optional<expected<HeldPtr, Error>> result;
};

class Model : public std::enable_shared_from_this<Model> {
 public:
  void advance(Millis by);
  [[nodiscard]] Millis now() const;
  void cut_off(std::optional<ErrorCode> why);
  void forget(const std::string& name);
  [[nodiscard]] std::optional<Token> owner(const std::string& name) const;
  [[nodiscard]] std::size_t waiting(const std::string& name) const;

  expected<HeldPtr, Error> acquire(HeldPtr lease, std::size_t max_waiters);
  expected<HeldPtr, Error> adopt(HeldPtr lease);
  expected<Millis, Error> extend(Held& lease, Millis ttl);
  Released release(Held& lease, bool at_once = false);
  void detach(Held& lease);
  void close(const Identity& manager);
  [[nodiscard]] Millis left(const Held& lease) const;

 private:
  // A key shows that a client has a lock, or one share of it.
  struct Key {
    Token owner;
    Micros expires{0};
    core::Share share = core::Share::whole;
  };
  using Lock = std::unique_lock<std::mutex>;

  void move_to(Micros target, Lock& lock);
  std::optional<Micros> next_event() const;
  void due(Lock& lock);
  [[nodiscard]] bool is_free(const Held& lease) const;
  bool grant(const HeldPtr& lease);
  bool grant_one(const HeldPtr& lease);
  bool confirm(Held& lease, Millis ttl);
  void serve();
  void lose(const HeldPtr& lease, Lock& lock);
  void remove_key(const Held& lease);
  void erase_key(const Held& lease);
  Key* find_key(const Held& lease);
  // Whether the lease can have its share alongside those that others hold.
  bool fits(const Held& lease) const;
  std::optional<core::Share> free_share(const std::string& name, core::Sharing sharing) const;
  bool must_wait(const Held& lease) const;
  Error refusal(const Held& lease, bool with_time) const;

  mutable std::mutex mutex_;
  std::condition_variable changed_;
  Micros now_{0};
  std::optional<ErrorCode> cut_off_;
  std::uint64_t tokens_ = 0;
  std::set<Identity> closed_;                     // managers that have ended
  std::map<std::string, std::vector<Key>> keys_;  // for each lock that is held, who holds it
  std::vector<HeldPtr> held_;                     // the leases that are `live`
  std::list<Waiter*> waiters_;  // oldest first; a free lock goes to the first call that waits for it
};

Error error_of(ErrorCode code);

// Returns whether this thread is running a callback of lost(). Blocking calls fail there, as with a real
// manager, whose thread would wait for itself.
bool in_callback();

}  // namespace redlock::testing::detail
