// Everything that waits for room in the send window (docs/internals/waiting.md, "The send window"): calls
// that have not started, local queues that need a new request, tries for a share that need their own, and
// sessions or releases that would ask the nodes again.
//
// Items with similar waits share a *lane*. The lanes take turns, so that a batch job does not block urgent
// calls. Within a lane, the earliest deadline comes first. But under lasting overload, that call is always
// about to time out. So the latest comes first while the earliest is *stale*: half of its wait has passed, or
// less on slow nodes.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>

#include "lock/client/flow/send_window.h"
#include "lock/client/loop/scheduler.h"
#include "lock/core/acquire/deadline.h"

namespace redlock::client {

// What asks for room in the send window, from the lowest priority to the highest.
enum class Send : std::uint8_t {
  new_call,   // it overtakes no item
  in_turn,    // it may be the item that the backlog is serving
  follow_up,  // it continues what has had its turn, such as a retry
  urgent,     // it keeps other locks idle, so it may use the limit twice; thousands can get a lock at once
};

class Backlog {
 public:
  // It is a part of its owner, which must remove it before it ends.
  struct Item {
    enum class Kind : std::uint8_t { ticket, queue, call, session, release };
    [[nodiscard]] bool is_throttled() const { return next != nullptr; }

    Kind kind = Kind::session;
    std::uint32_t slot = 0;  // of the owner
    core::Micros wait{0};
    Item* previous = nullptr;
    Item* next = nullptr;
  };
  using Handler = std::function<void(const Item&)>;

  Backlog(Scheduler& scheduler, const SendWindow& window) : scheduler_(scheduler), window_(window) {}

  // `order` counts if there is no deadline. Sessions and releases have neither, and go in the order in which
  // they are added.
  void add(Item& item, const core::Deadline& deadline = {}, std::uint64_t order = 0);
  void remove(Item& item);  // it need not be throttled
  [[nodiscard]] bool empty() const { return size_ == 0; }
  // Whether such a request may be sent now, after `ahead` others that are about to be sent.
  [[nodiscard]] bool may_send(Send kind, int ahead = 0) const {
    const bool has_turn = empty() || kind >= Send::follow_up || (kind == Send::in_turn && is_serving_);
    return has_turn && ahead < window_.room() + (kind == Send::urgent ? window_.limit() : 0);
  }
  [[nodiscard]] bool is_stale(const core::Deadline& deadline) const {
    return lanes_[lane_of(deadline)].is_stale;
  }

  // Call this when the send window may have grown.
  void on_room() {
    if (!empty()) scheduler_.wake_at_iteration_end();
  }
  // Both remove each item before they pass it on. They do a bounded amount of work, and see to the rest.
  void serve(const Handler& resume);
  void on_timer(core::Instant now, const Handler& expire);

 private:
  // Under overload, hundreds of items share a millisecond, and form a ring. Empty rings are dropped lazily.
  using Rings = std::map<std::int64_t, Item>;  // by deadline in ms on the boot clock, or else by order
  struct Lane {
    Rings rings;
    bool is_stale = false;  // when it last had its turn
  };
  static constexpr std::size_t kTimedLanes = 10;  // after them come calls without a deadline, and repetitions
  static constexpr TimerKey kTimer{Machine::backlog, 0};

  [[nodiscard]] static std::size_t lane_of(const core::Deadline& deadline);
  [[nodiscard]] static Item* end_of(Rings& rings, bool is_last);
  [[nodiscard]] Item& choose(core::Instant now);

  Scheduler& scheduler_;
  const SendWindow& window_;
  std::array<Lane, kTimedLanes + 2> lanes_;
  std::size_t turn_ = 0;  // the lane that was served last
  std::size_t size_ = 0;
  std::int64_t due_ = INT64_MAX;  // the key for which the timer is set
  bool is_serving_ = false;
};

}  // namespace redlock::client
