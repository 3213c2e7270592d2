// Finds reasons for `redlock probe` not to trust a node, and not to write to it. They come on top of the guard's
// verdict, so they can only turn a yes into a no.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "admin/access/node_probe.h"

namespace redlock::admin {

// Returns why no client with these options gets the vote of node `ours`, however long it waits. Empty if there is no
// such reason.
std::string refusal_of_state(const std::vector<NodeProbe>& probes, std::size_t ours,
                             const ClientOptions& options);

// Returns why the server that answered as node `ours` may be another one, as when DNS still has an old address. Empty
// if its copy of the list of nodes fits, or if it has none for this run. `name` is the node's name on that list.
std::string refusal_of_identity(const std::vector<NodeProbe>& probes, std::size_t ours,
                                const std::string& name);

}  // namespace redlock::admin
