// Finds out whether one node votes, and lets it begin to settle if it has to. The command `redlock probe`
// calls this. Use it between the steps of a rolling restart: a node answers PING long before it votes again.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <stop_token>
#include <string>

#include "redlock/error.h"
#include "redlock/export.h"
#include "redlock/guard_admin.h"
#include "redlock/options.h"
#include "redlock/result.h"

namespace redlock::admin {

// What probe() found.
struct Probed {
  std::string node;  // NodeUrl::label(), never a password
  bool votes = false;
  // As status() shows it. A `ready` node may still not vote, for example if another node has other settings.
  GuardState state = GuardState::unreachable;
  std::optional<std::chrono::milliseconds> votes_in{};  // only if time alone is missing
  std::string why{};                                    // if it does not vote: the reason, in one line
  // The node has no mark, and is the only one in ClientOptions::nodes. It needs ProbeOptions::single.
  bool needs_single = false;
};

// The options of probe().
struct ProbeOptions {
  std::string node;                   // one of ClientOptions::nodes, by URL or label
  std::chrono::milliseconds wait{0};  // how long to wait until it votes
  bool stay = false;                  // go on until `stop`, even if the node votes
  // The node is a Redis server on this machine. Ignore any other server to which its name leads.
  bool local = false;
  bool single = false;                            // the deployment really has only one node
  std::stop_token stop{};                         // ends the call, which returns what it found last
  std::function<void(const Probed&)> progress{};  // called about every second, on this thread
};

// Acquires and releases a reserved key on the node, unless the user may not write it.
//
// Writes to no other node. It writes nothing if a node that answers has other settings than `options`, or if
// the nodes' list lacks this one. Before it marks an empty node, it waits for a majority of the nodes, but no
// longer than the connect timeout. The other nodes need not run yet. Errors: invalid, overloaded.
REDLOCK_API expected<Probed, Error> probe(const ClientOptions& options, const ProbeOptions& call);

}  // namespace redlock::admin
