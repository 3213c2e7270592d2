// The steps by which `redlock replace` exchanges one node for another while locks are in use. At no time may more
// servers vote than the deployment has nodes, and between the last vote of the old node and the first vote of the
// new one must pass `max_ttl`. Otherwise two majorities might have no server in common.
//
//   1. The old node stops to vote: it settles for ever, and the lists of a majority say that it is leaving.
//   2. All leases that counted its votes end.
//   3. The lists name the new node in its place.
//
// The lists on the nodes say how far a replacement is. So it can be continued after it was interrupted.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/guard/voters.h"

namespace redlock::core {

// The old node settles for so long. Clients of older versions respect that, too.
inline constexpr Millis kSettlesForEver = std::chrono::hours(10000);

// What a node told about itself.
struct SeenNode {
  std::string name;
  bool answers = false;
  ServerId server{};
  std::string voters{};  // its copy of the list; empty if it has none
  bool settles = false;  // for the old node: it settles for ever
};

// Tells a list from its earlier and later states, and from other lists.
struct ListState {
  std::uint64_t id = 0;
  std::uint32_t changes = 0;
  friend bool operator==(const ListState&, const ListState&) = default;
};

struct ReplacementStep {
  enum class Kind {
    write,    // write what is in the other fields, and look again
    wait,     // the old node has left; wait until the leases that counted its votes have ended
    nodes,    // too few nodes answer, or the new one does not; `missing` has their names
    done,     // the new node votes
    refused,  // `why` says why it is not possible
  };
  Kind kind = Kind::done;
  bool retire = false;                                          // make the old node settle for ever
  std::vector<std::pair<std::size_t, Voters::Write>> writes{};  // by the position of the node
  std::string why{};
  std::vector<std::string> missing{};
  ListState list{};       // which the step is about
  bool replaced = false;  // the list has the new node in place of the old one
};

// Returns the next step. `nodes` are all nodes of the list before or after the change, in any order, and also the
// old and the new one; `old_node` and `new_node` are their positions. `waited`: the time of step 2 has passed since a
// call first returned `wait` with this list. Somebody else may have changed the list since.
ReplacementStep next_step(const Deployment& deployment, const std::vector<SeenNode>& nodes,
                          std::size_t old_node, std::size_t new_node, std::optional<ListState> waited);

}  // namespace redlock::core
