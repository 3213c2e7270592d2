// The callers of one client that want the same lock, and the one session that asks the nodes for all of them.
// So a process competes for each lock only once. admission.h decides what happens in a queue.
//
//   state          | event                                     | next state     | function
//   idle           | a request starts                          | asking         | ask
//   idle           | the send window is full                   | throttled      | throttle
//   throttled      | it has room, or the calls have changed    | idle           | unthrottle
//   asking         | it wins                                   | held           | hold
//   asking         | it fails, or is withdrawn                 | idle           | leave
//   held           | the lease ends, yields, or is a share     | idle           | leave
//   held           | the guest takes the lease over            | held for guest | hold_for_guest, leave
//   held for guest | it releases the lock, or keeps it long    | idle           | resume
//   idle           | calls follow one that has got a share     | admitting      | add_joiner
//   admitting      | the last of them has the nodes' answer    | idle           | remove_joiner
// A queue is idle only until the end of the loop iteration, when it is reviewed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "lock/client/calls/call.h"
#include "lock/client/calls/session_slot.h"
#include "lock/core/lease/cohort.h"

namespace redlock::client {

// Calls in the order in which they began. Under overload, thousands leave it each second, so the links are a
// part of the calls.
class CallList {
 public:
  void insert(Call& call) {
    call.previous = last_;
    while (call.previous != nullptr && call.previous->order > call.order)
      call.previous = call.previous->previous;
    call.following = std::exchange(call.previous != nullptr ? call.previous->following : first_, &call);
    (call.following != nullptr ? call.following->previous : last_) = &call;
    ++size_;
  }
  void remove(Call& call) {
    (call.previous != nullptr ? call.previous->following : first_) = call.following;
    (call.following != nullptr ? call.following->previous : last_) = call.previous;
    --size_;
  }

  [[nodiscard]] Call* first() const { return first_; }  // null if the list is empty, like last()
  [[nodiscard]] Call* last() const { return last_; }
  [[nodiscard]] std::size_t size() const { return size_; }
  [[nodiscard]] bool empty() const { return size_ == 0; }

 private:
  Call* first_ = nullptr;
  Call* last_ = nullptr;
  std::size_t size_ = 0;
};

class LocalQueue {
 public:
  enum class State : std::uint8_t { idle, throttled, asking, held, held_for_guest, admitting };

  // What the queue's earlier requests have found out.
  struct History {
    // Why the calls wait, as last seen, and when that was last another holder.
    std::optional<core::Obstacle> obstacle;
    std::optional<core::Instant> contended_at;
    // Set if the latest request was withdrawn because it suited no caller: its position in the nodes' queues.
    std::optional<core::Arrival> withdrawn;
    bool was_held = false;  // the latest session had the lock, so no other client can be holding it
  };
  // The calls that were waiting when one of them got its share.
  struct Group {
    core::Sharing sharing = core::Sharing::readers;
    std::uint64_t last_order = 0;
    core::Arrival arrival = core::kNoArrival;  // only for readers: the position at which that share was won
  };

  void throttle(std::uint64_t order);
  [[nodiscard]] std::uint64_t unthrottle();  // returns that order
  void ask(SessionEntry& entry);
  void hold();
  void leave();
  void hold_for_guest(const core::Cohort& formed);
  void resume(bool keeps_cohort);
  void add_joiner();
  void remove_joiner();

  [[nodiscard]] bool is(State state) const { return state_ == state; }
  // Whether a caller of this client has the whole lock.
  [[nodiscard]] bool is_held() const { return is(State::held) || is(State::held_for_guest); }
  [[nodiscard]] bool may_admit() const { return is(State::idle) || is(State::admitting); }
  // Null unless the queue is asking or held.
  [[nodiscard]] SessionEntry* session() const { return session_; }
  // A *joiner* asks the nodes for a share with a session of its own.
  [[nodiscard]] bool is_joiner(const Call& call) const {
    return call.session != nullptr && call.session != session_;
  }
  [[nodiscard]] int joiners() const { return joiners_; }
  [[nodiscard]] const std::optional<core::Cohort>& guest_cohort() const { return guest_cohort_; }
  [[nodiscard]] CallList& list_of(const Call& call) { return call.waits() ? waiting : tries; }
  [[nodiscard]] bool empty() const { return session_ == nullptr && waiting.empty() && tries.empty(); }

  void recycle();
  void check_invariants() const;

  CallId id;
  std::string name;
  CallList waiting;
  CallList tries;  // the calls that do not wait for other holders
  History history;
  Group group;
  bool is_scheduled = false;  // for Admission::review()

 private:
  State state_ = State::idle;
  SessionEntry* session_ = nullptr;
  std::uint64_t throttled_order_ = 0;
  int joiners_ = 0;
  std::optional<core::Cohort> guest_cohort_;
};

// Most names have only one caller at a time. So a queue's memory is reused for other names.
class LocalQueues {
 public:
  // Creates the queue if there is none.
  LocalQueue& of(std::string_view name) {
    if (LocalQueue* queue = find(name)) return *queue;
    auto& entry = slots_.add();
    LocalQueue& queue = entry.value;
    queue.id = {entry.slot, entry.generation};
    queue.name = name;
    if (spare_.empty()) return *by_name_.emplace(queue.name, &queue).first->second;
    spare_.back().key() = queue.name;
    spare_.back().mapped() = &queue;
    by_name_.insert(std::move(spare_.back()));
    spare_.pop_back();
    return queue;
  }
  [[nodiscard]] LocalQueue* find(std::string_view name) const {
    const auto found = by_name_.find(name);
    return found != by_name_.end() ? found->second : nullptr;
  }
  [[nodiscard]] LocalQueue* find(CallId id) {
    auto* entry = slots_.find(id.slot, id.generation);
    return entry != nullptr ? &entry->value : nullptr;
  }
  [[nodiscard]] LocalQueue& at(std::uint32_t slot) { return slots_.at(slot).value; }
  void erase(LocalQueue& queue) {
    auto node = by_name_.extract(queue.name);
    if (spare_.size() < kSpare) spare_.push_back(std::move(node));
    slots_.remove(slots_.at(queue.id.slot));
  }
  void check_invariants() {
    REDLOCK_ASSERT(by_name_.size() == slots_.size());
    slots_.each([](const auto& entry) { entry.value.check_invariants(); });
  }

 private:
  static constexpr std::size_t kSpare = 256;  // one loop iteration rarely needs more
  using ByName = std::unordered_map<std::string_view, LocalQueue*>;

  Slots<LocalQueue> slots_;
  ByName by_name_;
  std::vector<ByName::node_type> spare_;
};

}  // namespace redlock::client
