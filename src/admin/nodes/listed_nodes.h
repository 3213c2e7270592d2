// Finds the nodes that vote, by the list that is stored on the nodes. After a `redlock replace`, this
// client's settings may be outdated and name other nodes.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "lock/core/guard/voter_list.h"
#include "redlock/error.h"
#include "redlock/options.h"
#include "redlock/result.h"

namespace redlock::admin {

struct ListedNodes {
  core::VoterList list;  // without nodes if the servers have none
  // The URLs of the listed nodes, except those whose names are no usable address on this machine. If the
  // servers store no list, the URLs from the settings.
  std::vector<std::string> urls;
};
expected<ListedNodes, Error> nodes_that_vote(const ClientOptions& options);

// Returns a URL for `address`, such as "redis9" or "10.0.0.9:6380". The first URL in `urls` with a host and
// port serves as the template: it decides on TLS, and supplies the login and the database number if `address`
// has none. An address that is already a URL is returned unchanged.
std::string url_like(const std::vector<std::string>& urls, const std::string& address);

// Appends `url` unless `urls` already has a URL of the same node. Returns the node's index in `urls`.
std::size_t add_node(std::vector<std::string>& urls, const std::string& url);

}  // namespace redlock::admin
