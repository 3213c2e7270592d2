// The quorum lock: a lock that a majority of independent Redis masters keeps, with its public API. This
// directory builds alone, as redlock::lock. docs/internals/design.md follows one acquisition through it.
//
// The directories, in reading order:
//   core     the protocol, as state machines without input, output or clocks. Start at core/session.h.
//            core/guard/guard.h decides whether a vote counts, and core/vote/votes.h counts the votes.
//   client   what all calls of a process share: the local queue, timers, and the state of the nodes
//   redis    requests as Redis commands and Lua scripts, and their replies
//   net      connections, TLS, Sentinel and Cluster, on libuv
//   api      LockManager and AsyncClient, and their leases
//   config   options and node URLs
//   settings the configuration file and the environment, which the CLI reads through it as well
//   os       all that differs between Linux, Windows and macOS
//   c        the C interface, on top of LockManager
//
// The other products use the lock through the headers below, and plug into it in these places:
//   net::Component          another kind of node, such as a database
//   options::DatabaseUrls   the URLs of such nodes
//   client::Guest           a product's own requests on the client's connections, such as the agent's
//   redis::GuestCodec       the encoding of those requests
#pragma once

#include "lock/client/interface/guest.h"  // IWYU pragma: export
#include "lock/net/engine.h"              // IWYU pragma: export
#include "lock/net/link/node_link.h"      // IWYU pragma: export
