// Decides when a call may start to send requests.
//
// Calls for the same name wait in a local queue, and only the first of them sends requests (local_queue.h).
// So a process competes for each lock only once, however many of its threads want it. A call that has won
// only a share of the lock leaves the local queue, since the next one may get a share, too.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "lock/client/calls/contended.h"
#include "lock/client/calls/local_queue.h"
#include "lock/client/calls/session_slot.h"
#include "lock/client/loop/slots.h"
#include "lock/client/loop/work_list.h"
#include "lock/client/nodes/context.h"

namespace redlock::client {

class Admission {
 public:
  using Entry = Slots<SessionSlot>::Entry;

  // Runs the sessions. Either function may remove `entry`.
  class Owner {
   public:
    virtual ~Owner() = default;
    virtual void step(Entry& entry, const core::Event& event) = 0;
    virtual void reject(Entry& entry, Error why) = 0;
  };

  Admission(Owner& owner, Slots<SessionSlot>& slots, Context& context)
      : owner_(owner), slots_(slots), context_(context) {}

  // Returns false if too many calls already wait for this name.
  [[nodiscard]] bool enter(Entry& entry);
  // For one lock of a call for several: there is no limit, and SessionSlot::order decides the position.
  void enter_in_order(Entry& entry);
  // Starts the calls that have reached the head of their queue.
  void begin_heads();
  void on_timer(Entry& entry);  // only for a call that has not started
  void on_ended(const Entry& entry);
  void leave(const Entry& entry);
  void hand_on(Entry& entry);
  void close() { closed_ = true; }

  [[nodiscard]] bool is_closed() const { return closed_; }
  [[nodiscard]] std::optional<CallId> head(std::string_view name) const { return queue_.head(name); }
  // How many calls wait in the local queue for the lock of `holder`, and the first of them.
  [[nodiscard]] std::size_t waiting_behind(const Entry& holder) const {
    return queue_.waiting(name_of(holder));
  }
  [[nodiscard]] Entry* next_behind(const Entry& holder) {
    const auto next = queue_.first_waiting(name_of(holder));
    return next ? find(*next) : nullptr;
  }
  // Call this when the lease at the head has passed to the first waiting call, and has its new id.
  void replace_next(const Entry& holder) {
    queue_.replace_next(name_of(holder), {holder.slot, holder.generation});
  }
  // True if another call of this client waits for the lock of this lease, and began before the lease's own
  // call.
  [[nodiscard]] bool earlier_waits(CallId lease);
  // `waiting` is a call in the local queue. The first call in that queue may have begun later, and take
  // several locks. If so, this returns that call's part for this lock.
  [[nodiscard]] std::optional<PartId> later_part_before(CallId waiting);

  // ---- the guest's cohorts; client.h describes them
  // No call that waits now has a larger SessionSlot::order than `last_order`.
  void hold_back_next(const SessionSlot& lease, std::uint64_t last_order);
  [[nodiscard]] bool has_successor(std::string_view name);
  void resume(std::string_view name, bool as_successor);

 private:
  [[nodiscard]] Entry* find(CallId call) { return slots_.find(call.slot, call.generation); }
  [[nodiscard]] std::string_view name_of(const Entry& entry) const {
    return std::string_view(entry.value.key).substr(context_.config.prefix.size());
  }
  LocalQueue::Admission enqueue(Entry& entry, std::size_t max_waiters);
  [[nodiscard]] Entry* held_back(std::string_view name);
  void try_again(CallId call);
  void let_precede(const Entry& waiting, core::Arrival arrival);
  void begin(Entry& entry);
  void begin_outside_the_queue(Entry& entry);
  void expire_in_queue(Entry& entry);
  bool waits_on_in_queue(Entry& entry, bool nodes_failed);

  Owner& owner_;
  Slots<SessionSlot>& slots_;
  Context& context_;
  Scheduler& scheduler_ = context_.scheduler;
  LocalQueue queue_;
  WorkList<CallId> heads_;  // calls that became the first for their name, and have not started yet
  Contended contended_;
  bool closed_ = false;
};

}  // namespace redlock::client
