// Decides on which nodes a missing key shows that nobody holds the lock. A node that cannot vote may have
// lost the key, or never have got it, while the holder's lease is still valid.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "admin/access/node_probe.h"
#include "admin/access/one_shot.h"
#include "redlock/admin.h"

namespace redlock::admin {

inline constexpr std::string_view kDoubtPrefix = "a missing key proves nothing: ";

// For each node: why a missing key proves nothing there, as the answer to report in its place. Not set if the
// node may vote.
using Doubts = std::vector<std::optional<NodeKey>>;

// `probes` come from NodeAdmin::verify(), which must have been called after the keys were read.
Doubts doubts_of(std::vector<NodeProbe> probes, const ClientOptions& options, const net::Engine& engine);
// Verifies `nodes`, unless the guard is off. The other nodes count as silent.
Doubts ask_for_doubts(OneShot& shot, const ClientOptions& options, core::NodeSet nodes);

// For a lock of which no node has a key: the error to report, unless a majority of the nodes may vote.
std::optional<Error> doubt_absence(OneShot& shot, const ClientOptions& options);
// Makes the doubtful nodes that lack the key count as silent, and sets the verdict again.
void apply_doubts(const Doubts& doubts, Inspection& lock);

}  // namespace redlock::admin
