// Finds the nodes that vote. The settings of this program may be older than the list on the nodes, and name others.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "core/guard/voter_list.h"
#include "redlock/error.h"
#include "redlock/options.h"
#include "redlock/result.h"

namespace redlock::admin {

struct ListedNodes {
  core::VoterList list;  // without nodes if the servers have none
  // Of all nodes on the list that can be reached by a name on it; without a list, of the nodes in the settings.
  std::vector<std::string> urls;
};
expected<ListedNodes, Error> nodes_that_vote(const ClientOptions& options);

// Returns a URL for `address`, such as "redis9" or "10.0.0.9:6380". If `address` has no login or database, they are those
// of the first of these URLs that names a server by its address. So is TLS. An address that is a URL already stays as it
// is.
std::string url_like(const std::vector<std::string>& urls, const std::string& address);

// Adds the URL, unless there is one of the same node already. Returns its position.
std::size_t add_node(std::vector<std::string>& urls, const std::string& url);

}  // namespace redlock::admin
