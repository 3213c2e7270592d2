// Simulated nodes and a clock for users' unit tests (redlock/testing.h). Start reading here. An ordinary
// LockManager uses a Model in place of its event loop; world.cpp has the test's side.
//
// Each lock has one key here, instead of one on each of N nodes. A thread that changes a key or moves the
// clock also grants locks to waiting calls, and ends expired leases. The real client is not used: its
// polling, random pauses and safety margins would keep a test from knowing when exactly something happens.
//
// Public functions lock the mutex, and private ones expect that it is locked. It is released for callbacks.
#pragma once

#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "lock/api/blocking/simulation.h"
#include "lock/core/acquire/deadline.h"
#include "lock/core/api/lock_request.h"
#include "lock/core/base/share.h"
#include "lock/core/base/time.h"
#include "redlock/error.h"
#include "redlock/lease.h"
#include "redlock/options.h"
#include "redlock/token.h"

namespace redlock::testing::detail {

using core::Micros;
using core::Millis;
using redlock::detail::SimulatedLease;
using redlock::detail::Simulation;

// A call for one or several locks, and then its lease.
struct Held : SimulatedLease, std::enable_shared_from_this<Held> {
  Held(Simulation::ManagerId owner, core::LockRequest wanted, std::function<void(Error)> lost)
      : manager(owner), request(std::move(wanted)), on_lost(std::move(lost)) {}

  [[nodiscard]] const std::string& name(std::size_t index = 0) const { return request.names()[index].str(); }
  [[nodiscard]] bool wants(const std::string& lock) const;
  // Names the lock `index` as the cause of an error.
  [[nodiscard]] Error blame(std::size_t index, Error why) const;
  [[nodiscard]] bool waits_for_holders() const {
    return request.options.wait != Millis{0} && !request.adopted;
  }
  [[nodiscard]] std::optional<Micros> give_up_at() const {
    return deadline.at() ? std::optional(deadline.at()->boot) : std::nullopt;
  }

  const Simulation::ManagerId manager;
  const core::LockRequest request;
  const std::function<void(Error)> on_lost;

  // ---- the call
  Simulation::AcquireCallback done;  // empty if a thread blocks instead
  core::Deadline deadline;
  bool is_stall = false;  // it wants no lock, but only waits for nodes that hang
  bool cancelled = false;
  bool reported = false;  // stderr has a line about its long wait
  bool answered = false;
  std::optional<Error> error;

  // ---- the lease
  bool live = false;  // until it is released, detached or lost
  Error loss = core::error(ErrorCode::lost);
  bool keeps_keys = false;  // it was lost before its end, and is not released yet
  core::Share share = core::Share::whole;
  Micros valid_until{0};
  Micros extend_at{0};
  std::optional<Micros> hold_ends;
  Micros keep_until{0};  // end of the minimum hold
};
using HeldPtr = std::shared_ptr<Held>;

class Model final : public Simulation, public std::enable_shared_from_this<Model> {
 public:
  // ---- for World
  void advance(Millis by);
  [[nodiscard]] Millis now() const;
  void ignore_other_threads();
  void cut_off(std::optional<ErrorCode> why, bool hangs = false, Millis quarantine = Millis{0});
  void forget(const std::string& name);
  [[nodiscard]] std::optional<Token> owner(const std::string& name) const;
  [[nodiscard]] std::size_t waiting(const std::string& name) const;

  // ---- for LockManager
  ManagerId open(const ClientOptions& options) override;
  void close(ManagerId id) override;
  bool post(ManagerId id, std::function<void()> callback) override;
  [[nodiscard]] bool in_callback() const override;
  std::shared_ptr<SimulatedLease> prepare(ManagerId id, const core::LockRequest& request,
                                          std::function<void(Error)> on_lost) override;
  std::optional<Error> acquire(SimulatedLease& prepared) override;
  bool acquire_async(SimulatedLease& prepared, AcquireCallback done) override;
  void cancel(SimulatedLease& prepared) override;
  [[nodiscard]] Millis valid_for(const SimulatedLease& granted) const override;
  std::optional<Error> extend(SimulatedLease& granted, std::optional<Millis> ttl) override;
  Released release(SimulatedLease& granted, bool at_once, Micros timeout) override;
  void detach(SimulatedLease& granted) override;

 private:
  // A key shows that a client has a lock, or one share of it.
  struct Key {
    Token owner;
    Micros expires{0};
    core::Share share = core::Share::whole;
  };
  struct Manager {
    std::size_t max_waiters = 0;
    bool closed = false;
    std::optional<Micros> silent_since{};  // when the first call asked nodes that hang
    std::list<std::function<void()>> callbacks{};
    std::thread thread{};  // runs the callbacks
  };
  using Lock = std::unique_lock<std::mutex>;

  [[nodiscard]] core::Instant instant() const { return {now_, now_}; }
  [[nodiscard]] bool is_unreachable() const { return cut_off_ && !quarantine_ends_; }
  // Locks the mutex, and notes that the test is active.
  [[nodiscard]] Lock enter() const;

  // ---- model.cpp
  void move_to(Micros target, Lock& lock);
  [[nodiscard]] std::optional<Micros> next_event() const;
  [[nodiscard]] std::optional<Micros> next_change() const;
  void due(Lock& lock);
  bool begin_lease(Held& lease);
  bool confirm(Held& lease, Millis ttl);
  void end_lease(Held& lease);
  void lose(Held& lease, Lock& lock);
  [[nodiscard]] Error why_lost(const Held& lease) const;

  // ---- calls.cpp
  void set_outage(std::optional<ErrorCode> why, bool hangs, Millis quarantine);
  [[nodiscard]] Error outage(const Held& call) const;
  void start(Held& call);
  std::optional<Error> grant(Held& call);
  std::optional<Error> adopt(Held& call);
  void start_on_hung_nodes(Held& call);
  void stall(const Held& lease, Micros timeout, Lock& lock);
  void resume();
  void set_deadline(Held& call) const;
  void expire(Held& call);
  [[nodiscard]] bool is_held_locally(const Held& call) const;
  void answer(Held& call, std::optional<Error> error);
  void serve();
  [[nodiscard]] std::size_t count_waiters(const std::string& name) const;

  // ---- keys.cpp
  Key* find_key(const Held& lease, std::size_t index);
  [[nodiscard]] bool has_key(const Held& lease, std::size_t index) const;
  [[nodiscard]] bool has_all_keys(const Held& lease) const;
  void remove_keys(const Held& lease);
  void erase_keys(const Held& lease);
  [[nodiscard]] bool fits(const std::string& name, core::Share share) const;
  [[nodiscard]] std::optional<std::size_t> taken_lock(const Held& lease) const;
  [[nodiscard]] std::optional<core::Share> free_share(const std::string& name, core::Sharing sharing) const;
  [[nodiscard]] std::optional<std::size_t> busy_lock(const Held& call) const;
  [[nodiscard]] bool must_wait(const Held& call) const;
  [[nodiscard]] Error refusal(const Held& call, bool with_time) const;

  // ---- threads.cpp
  void start_thread(Manager& manager);
  void run_callbacks(Manager& manager);
  void enqueue(Manager& manager, std::function<void()> callback);
  void await_callbacks(Lock& lock);
  static void tell_holder(const Held& lease, Lock& lock);
  void wait(Lock& lock, const std::function<bool()>& over, Held* call);
  [[nodiscard]] bool is_alone(const Held& call) const;
  void skip_wait(Held& call, Lock& lock);
  void report_waiters();

  mutable std::mutex mutex_;
  std::condition_variable changed_;
  Micros now_{0};
  std::optional<ErrorCode> cut_off_;
  bool hangs_ = false;                     // only with `cut_off_`
  std::optional<Micros> quarantine_ends_;  // likewise
  std::vector<HeldPtr> late_releases_;     // which the nodes execute when they stop hanging
  std::uint64_t tokens_ = 0;
  std::deque<Manager> managers_;                  // by ManagerId
  std::map<std::string, std::vector<Key>> keys_;  // for each lock that is held, who holds it
  std::set<Token> adopted_;                       // the leases that were adopted, and not detached again
  std::vector<HeldPtr> held_;                     // the leases that are `live`
  std::list<HeldPtr> waiters_;  // oldest first; a free lock goes to the first call that waits for it

  mutable std::uint64_t uses_ = 0;  // calls of enter()
  bool ignores_other_threads_ = false;
  std::size_t unfinished_callbacks_ = 0;
  bool callback_is_stuck_ = false;
};

Error error_of(ErrorCode code);

}  // namespace redlock::testing::detail
