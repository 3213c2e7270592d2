// Chooses the fencing token of a lock, which must be larger than that of every former holder (rule S5 in
// docs/internals/protocol.md). Every node keeps a counter for the lock's name. When it grants the lock, it
// raises the counter and returns the new value.
//
// The client needs the votes of a quorum, which is q nodes. The fencing token is the q-th smallest value that
// they returned. It is larger than all former tokens, because any two majorities have a node in common. The
// lock is won only when q nodes have stored at least this token. So the next holder's token will be larger
// again.
//
// With exactly q answers, the token is the largest value. With more answers, a node whose clock is far ahead
// does not raise the token.
//
// A counter follows the clock, so a grant usually skips many values. Nodes report how many. The q-th smallest
// of the first skipped values is also larger than all former tokens, for the same reason. So a grant permits
// a range of tokens, which the callers of a cohort share (lock/core/lease/cohort.h).
#pragma once

#include <algorithm>
#include <array>

#include "lock/core/base/assert.h"
#include "lock/core/base/compact_per_node.h"
#include "lock/core/messages/request.h"

namespace redlock::core {

// The largest fencing token. The nodes' scripts calculate in doubles, which are exact up to this value.
// Tokens are microseconds since 1970, so they stay below it until the year 2255.
inline constexpr Fencing kMaxFencing = (Fencing{1} << 53) - 1;

constexpr bool usable(Fencing value) {
  return value > kNoFencing && value <= kMaxFencing;
}

// The value that a client proposes for the counters: its wall clock. The nodes limit it to about their own
// time, so a wrong client clock does no harm.
constexpr Fencing proposal(Micros wall) {
  return std::clamp(Fencing{wall.count()}, Fencing{1}, kMaxFencing);
}

// At most this many skipped values are used. A node that has lost its counter derives the next value from its
// clock, and cannot know that the values below are unused. It has settled for 2 ms longer than rule S5 needs,
// of which the rounding of expiry times takes one.
inline constexpr std::uint16_t kMaxSkipped = 999;

// The fencing tokens from `first` to `last`, both included.
struct FencingRange {
  Fencing first = 1;
  Fencing last = kNoFencing;

  [[nodiscard]] constexpr bool empty() const { return first > last; }
  friend constexpr bool operator==(const FencingRange&, const FencingRange&) = default;
};

class Counters {
 public:
  // Records that the node granted the lock, and that its counter now has this value. See Reply::skipped.
  void counted(Node node, Fencing value, std::uint16_t skipped = 0) {
    REDLOCK_ASSERT(usable(value));
    counted_.add(node);
    values_[node].counted = value;
    skipped_[node] = std::min(skipped, kMaxSkipped);
    confirmed(node, value);
  }
  // Records that the node has our key, and that its counter has at least this value.
  void confirmed(Node node, Fencing value) { values_[node].stored = std::max(values_[node].stored, value); }
  // Forgets the values of a node whose vote no longer counts: the node may have lost its counter.
  void forget(Node node) {
    counted_.remove(node);
    values_[node] = Values{};
    skipped_[node] = 0;
  }

  // The lock's fencing token: the q-th smallest counter value. Further grants can only lower it.
  [[nodiscard]] Fencing token(int q) const {
    return kth_smallest(q, [this](Node node) { return values_[node].counted; });
  }
  // The smallest token that is certainly larger than all former ones. It is at most token().
  [[nodiscard]] Fencing first_unused(int q) const {
    return kth_smallest(
        q, [this](Node node) { return std::max(values_[node].counted - skipped_[node], Fencing{1}); });
  }
  // The nodes that are known to have stored a value of at least `token`.
  [[nodiscard]] NodeSet reached(Fencing token) const {
    NodeSet nodes;
    NodeSet::first(kMaxNodes).each([&](Node node) {
      if (values_[node].stored >= token) nodes.add(node);
    });
    return nodes;
  }

  template <class V>
  void visit(V&& v) {
    v(counted_);
    NodeSet::first(kMaxNodes).each([&](Node node) {
      visit_node(v, node, [&] {
        v(values_[node].counted);
        v(values_[node].stored);
        v(skipped_[node]);
      });
    });
  }

  friend bool operator==(const Counters&, const Counters&) = default;

 private:
  struct Values {
    Fencing counted = kNoFencing;
    Fencing stored = kNoFencing;
    friend bool operator==(const Values&, const Values&) = default;
  };

  template <class Fn>
  [[nodiscard]] Fencing kth_smallest(int k, Fn&& value_of) const {
    REDLOCK_ASSERT(k >= 1 && counted_.count() >= k);
    std::array<Fencing, kMaxNodes> sorted{};
    std::size_t n = 0;
    counted_.each([&](Node node) { sorted[n++] = value_of(node); });
    std::sort(sorted.begin(), sorted.begin() + static_cast<std::ptrdiff_t>(n));
    return sorted[static_cast<std::size_t>(k - 1)];
  }

  NodeSet counted_;
  PerNode<std::uint16_t> skipped_{};
  CompactPerNode<Values> values_;
};

}  // namespace redlock::core
