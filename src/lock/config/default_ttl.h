// Chooses the TTL of leases whose caller has set none (ClientOptions::default_ttl).
#pragma once

#include <algorithm>
#include <chrono>
#include <string>

#include "redlock/node_url.h"
#include "redlock/options.h"

namespace redlock::options {

// Ignores `options.default_ttl`.
inline std::chrono::milliseconds ttl_for_nodes(const ClientOptions& options) {
  const auto has_sentinels = [](const std::string& node) {
    const auto url = parse_node_url(node);
    return url && url->transport == NodeUrl::Transport::sentinel;
  };
  // A third of the TTL may have passed when the failover begins, and the grace starts a few seconds later.
  constexpr std::chrono::seconds kBesidesGrace{18};
  const bool needs_every_node = options.nodes.size() <= 2;
  const bool outlasts_grace =
      needs_every_node && options.guard.enabled && std::ranges::any_of(options.nodes, has_sentinels);
  return std::min(outlasts_grace ? options.guard.grace + kBesidesGrace : AcquireOptions::kDefaultTtl,
                  options.max_ttl);
}

inline ClientOptions with_default_ttl(ClientOptions options) {
  if (!options.default_ttl) options.default_ttl = ttl_for_nodes(options);
  return options;
}

}  // namespace redlock::options
