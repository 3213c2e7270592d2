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
#include <utility>

#include "lock/client/calls/call.h"
#include "lock/client/calls/session_slot.h"
#include "lock/client/calls/wait_cause.h"
#include "lock/client/loop/name_index.h"
#include "lock/core/lease/cohort.h"

namespace redlock::client {

// Calls in the order in which they began. Under overload, thousands leave it each second, so the links are a
// part of the calls.
class CallList {
 public:
  void insert(Call& call) {
    call.previous = last_;
    while (call.previous != nullptr && call.previous->spec.order > call.spec.order)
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

  // A joiner may make the nodes rewrite the list of all, which must not delay other locks for long.
  static constexpr int kMaxJoiners = 64;

  // What the queue's earlier requests have found out.
  struct History {
    // Set if the latest request was withdrawn because it suited no caller: its position in the nodes' queues.
    std::optional<core::Arrival> withdrawn;
    // How many may ask for permits at once. Attempts of many clients for the last permits split the votes.
    int max_joiners = kMaxJoiners;
    bool was_held = false;  // the latest session had the lock, so no other client can be holding it
  };
  // The calls that were waiting when one of them got its share.
  struct Group {
    core::Sharing sharing = core::Sharing::readers;
    std::uint64_t last_order = 0;
    core::Arrival arrival = core::kNoArrival;  // only for readers: the position at which that share was won

    [[nodiscard]] bool has(const Call& call) const {
      return call.spec.order <= last_order && call.setup.sharing == sharing;
    }
  };

  void throttle();
  void unthrottle();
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

  [[nodiscard]] HashedName lock_name() const { return {name, hash}; }

  void recycle();
  void check_invariants() const;

  CallId id;
  std::string name;
  std::uint32_t hash = 0;  // of the name
  Backlog::Item item;
  CallList waiting;
  CallList tries;  // the calls that do not wait for other holders
  History history;
  WaitCause cause;
  Group group;
  bool is_scheduled = false;  // for Admission::review()
  bool has_turn = false;      // until then: it was created when a request could be sent in turn

 private:
  State state_ = State::idle;
  SessionEntry* session_ = nullptr;
  int joiners_ = 0;
  std::optional<core::Cohort> guest_cohort_;
};

inline bool is_joining(const Call& call) {
  return call.queue != nullptr && call.queue->is_joiner(call);
}

}  // namespace redlock::client
