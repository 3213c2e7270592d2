// Computes how long a vote is valid, and how long a lease is valid that is based on several votes.
// docs/internals/protocol.md has the rules, S2 and L4.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>

#include "lock/core/base/assert.h"
#include "lock/core/base/compact_per_node.h"
#include "lock/core/base/time.h"
#include "lock/core/messages/request.h"

namespace redlock::core {

// How far the clocks of holder and node may drift apart during one ttl: one percent of the ttl, plus 2 ms for
// the rounding of expiry times in Redis and for the precision of timers. It is subtracted once from the ttl.
constexpr Micros drift(Millis ttl) {
  return Micros{ttl} / 100 + Micros{2000};
}

// The holder gives up a lease this long before its end, so that the caller learns of the loss before the
// validity ends (L4). The time covers the precision of timers, about 1 ms, and the callback.
inline constexpr Micros kSignalMargin{2000};

// How long the caller may rely on a lease that ends after `left`. The client frees the lock as it gives the
// lease up, so the margin is not included.
constexpr Millis reported_validity(Micros left) {
  return std::max(std::chrono::floor<Millis>(left - kSignalMargin), Millis{0});
}

// Waits for nodes are fractions of this time, which is the ttl up to the default max_ttl. A caller that asks
// for hours does so to cover its work, and does not want to wait for hours.
constexpr Micros wait_basis(Millis ttl) {
  return std::min(ttl, Millis{30000});
}

// The longest time that the client waits for a node's reply to a request with this ttl.
constexpr Micros longest_node_timeout(Millis ttl) {
  return wait_basis(ttl) / 4;
}

// When a vote expires. `t0` was read before the request for the vote was sent, so the node's key expires
// later than the vote.
constexpr Instant vote_end(Instant t0, Millis ttl) {
  return t0 + (Micros{ttl} - drift(ttl));
}

// When each node's vote expires. With the quorum q, a lease is valid until the q-th largest of these times,
// because until then at least q nodes have the key.
class VoteEnds {
 public:
  void set(Node node, Instant end) { ends_[node] = end; }
  [[nodiscard]] Instant of(Node node) const { return ends_[node]; }

  [[nodiscard]] Instant kth_largest(NodeSet counted, int k, Instant now) const {
    REDLOCK_ASSERT(k >= 1 && counted.count() >= k);
    std::array<Instant, kMaxNodes> sorted{};
    std::size_t n = 0;
    counted.each([&](Node node) { sorted[n++] = of(node); });
    std::sort(sorted.begin(), sorted.begin() + static_cast<std::ptrdiff_t>(n),
              [&](Instant a, Instant b) { return remaining(a, now) > remaining(b, now); });
    return sorted[static_cast<std::size_t>(k - 1)];
  }

  // Visits only the entries of `nodes`. The other entries are not used.
  template <class V>
  void visit(NodeSet nodes, V&& v) {
    nodes.each([&](Node node) { visit_node(v, node, [&] { v(ends_[node]); }); });
  }

  friend bool operator==(const VoteEnds&, const VoteEnds&) = default;

 private:
  CompactPerNode<Instant> ends_;
};

}  // namespace redlock::core
