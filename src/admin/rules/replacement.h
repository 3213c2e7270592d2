// Plans the steps by which `redlock replace` exchanges one node for another while locks are in use. Two
// majorities must always have a server in common. So the old and the new node must never vote at the same
// time, and `max_ttl` must pass between the last vote of the old node and the first vote of the new one. Each
// node stores a copy of the list of voting nodes (voter_list.h), and the replacement changes this list:
//
//   1. The old node stops voting. The copies on a majority of the nodes mark it as leaving. Then the old node
//      is made to settle for ever.
//   2. The command waits until all leases that counted the old node's votes have ended.
//   3. The list names the new node instead of the old one.
//
// The copies of the list show how far a replacement has got. So an interrupted replacement can be continued.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "lock/core/guard/voters.h"

namespace redlock::core {

// The settling time of the old node, which in practice never ends. It also stops a client that may not read
// the list, or has not yet done so, from counting that node's votes.
inline constexpr Millis kSettlesForEver = std::chrono::hours(10000);

// What `redlock replace` has read from one node.
struct SeenNode {
  std::string name;
  bool answers = false;
  ServerId server{};
  std::string voters{};  // its copy of the list; empty if it has none
  bool settles = false;  // only for the old node: it already settles for ever
};

// Identifies one version of one list, by the fields of the same names in VoterList.
struct ListState {
  std::uint64_t id = 0;
  std::uint32_t changes = 0;
  friend bool operator==(const ListState&, const ListState&) = default;
};

struct ReplacementStep {
  enum class Kind {
    write,    // carry out `writes` and `retire`, then read the nodes again
    wait,     // the old node has left; wait until the leases that counted its votes have ended
    nodes,    // too few nodes answer, or the new one does not; `missing` has their names
    done,     // the new node votes
    refused,  // `why` says why it is not possible
  };
  Kind kind = Kind::done;
  bool retire = false;                                          // make the old node settle for ever
  std::vector<std::pair<std::size_t, Voters::Write>> writes{};  // each with the index of its node in `nodes`
  std::string why{};
  std::vector<std::string> missing{};
  ListState list{};       // the version of the list for which this step was planned
  bool replaced = false;  // the list has the new node in place of the old one
};

// Returns the next step. `nodes` contains the old node, the new node and all other nodes of the list, in any
// order. `old_node` and `new_node` are indexes into it. After a step `wait`, the caller waits for the time of
// step 2, and then passes that step's `list` as `waited`. The wait counts only if nobody has changed the list
// meanwhile.
ReplacementStep next_step(const Deployment& deployment, const std::vector<SeenNode>& nodes,
                          std::size_t old_node, std::size_t new_node, std::optional<ListState> waited);

}  // namespace redlock::core
