// Counts the votes of one round, which is one request to every node (rule S6 in docs/internals/protocol.md).
// The quorum q is a majority of the N configured nodes, whether they are connected or not. The round is
// decided as early as possible: it is won with the q-th grant, and lost once N-q+1 nodes have refused or
// given no usable reply.
#pragma once

#include <cstdint>

#include "lock/core/base/assert.h"
#include "lock/core/messages/request.h"

namespace redlock::core {

constexpr int quorum_of(int nodes) {
  return nodes / 2 + 1;
}

enum class Verdict : std::uint8_t { pending, won, lost };

// The votes of one round. Each node is in one of three sets (granted, refused, unknown), or still pending.
class Tally {
 public:
  constexpr Tally() = default;
  constexpr explicit Tally(int nodes) : all_(NodeSet::first(nodes)) {}

  constexpr void grant(Node node) { move(node, granted_); }
  constexpr void refuse(Node node) { move(node, refused_); }
  // The node gave no usable reply in time. If a late reply arrives before the round is decided, it still
  // counts.
  constexpr void doubt(Node node) { move(node, unknown_); }
  // Makes the node pending again, because it is asked once more.
  constexpr void reopen(Node node) { take(node); }

  [[nodiscard]] constexpr int nodes() const { return all_.count(); }
  [[nodiscard]] constexpr int quorum() const { return quorum_of(nodes()); }
  [[nodiscard]] constexpr NodeSet granted() const { return granted_; }
  [[nodiscard]] constexpr NodeSet refused() const { return refused_; }
  [[nodiscard]] constexpr NodeSet unknown() const { return unknown_; }
  [[nodiscard]] constexpr NodeSet pending() const { return all_ - granted_ - refused_ - unknown_; }

  [[nodiscard]] constexpr Verdict verdict() const {
    if (granted_.count() >= quorum()) return Verdict::won;
    if ((refused_ | unknown_).count() >= nodes() - quorum() + 1) return Verdict::lost;
    return Verdict::pending;
  }

  friend constexpr bool operator==(const Tally&, const Tally&) = default;

 private:
  constexpr void move(Node node, NodeSet& to) {
    take(node);
    to.add(node);
  }
  constexpr void take(Node node) {
    REDLOCK_ASSERT(all_.has(node));
    granted_.remove(node);
    refused_.remove(node);
    unknown_.remove(node);
  }

  NodeSet all_;
  NodeSet granted_;
  NodeSet refused_;
  NodeSet unknown_;
};

}  // namespace redlock::core
