// How several clients hold one lock at the same time: as readers, or with numbered permits (rule S10 in
// docs/internals/protocol.md).
//
// Each node gives a client a share of the lock, for example permit 3. Votes for different permits do not
// count together. So a client needs a majority for one permit, and two clients never have the same permit.
#pragma once

#include <cstdint>

#include "lock/core/base/node.h"

namespace redlock::core {

// Who may hold the lock at the same time. Any other value is the number of permits: see permits().
enum class Sharing : std::uint16_t {
  exclusive = 0,        // one client
  readers = UINT16_MAX  // any number of readers
};
// The limit keeps the value of a lock's key below 60 kB, since every request rewrites it.
inline constexpr int kMaxPermits = 999;
constexpr Sharing permits(int how_many) {
  return static_cast<Sharing>(how_many);
}
constexpr bool has_permits(Sharing sharing) {
  return sharing != Sharing::exclusive && sharing != Sharing::readers;
}

// What a node has given to a client. Other values than these are the number of a permit, counted from 1.
enum class Share : std::uint16_t {
  whole = 0,             // the whole lock: no other client has a share
  any = UINT16_MAX - 1,  // only in requests: whichever share the token has
  reader = UINT16_MAX
};

// The shares that the nodes have given to one token.
class Shares {
 public:
  // The largest group of nodes whose votes count together.
  struct Group {
    NodeSet nodes{};
    Share share = Share::whole;
  };

  constexpr void set(Node node, Share share) { shares_[node] = share; }
  // Returns the nodes in `voted` whose votes are for `share`. A vote for the whole lock counts for every
  // share.
  [[nodiscard]] constexpr Group group_for(Share share, NodeSet voted) const {
    Group group{{}, share};
    voted.each([&](Node node) {
      const Share other = shares_[node];
      if (other == share || other == Share::whole) group.nodes.add(node);
    });
    return group;
  }
  // Returns the largest group of nodes in `voted` whose votes are for the same share. Of several, the share
  // of the first node wins, so that clients with opposite votes prefer different permits.
  [[nodiscard]] constexpr Group largest(NodeSet voted) const {
    Group best;
    voted.each([&](Node candidate) {
      const Share share = shares_[candidate];
      if (share == best.share && !best.nodes.empty()) return;
      const Group group = group_for(share, voted);
      if (group.nodes.count() > best.nodes.count()) best = group;
    });
    return best;
  }

  template <class V>
  constexpr void visit(NodeSet voted, V&& v) {
    voted.each([&](Node node) { visit_node(v, node, [&] { v(shares_[node]); }); });
  }
  friend constexpr bool operator==(const Shares&, const Shares&) = default;

 private:
  PerNode<Share> shares_{};
};

// Returns the share that a client keeps after it has won the lock with votes for `won`. If all nodes gave it
// the whole lock although it wanted a share, it keeps only a share. So others can get theirs.
constexpr Share kept_share(Sharing wanted, Share won) {
  if (won != Share::whole || wanted == Sharing::exclusive) return won;
  return wanted == Sharing::readers ? Share::reader : Share{1};
}

}  // namespace redlock::core
