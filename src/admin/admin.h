// Administration: the functions behind `redlock status`, `init`, `replace`, `break`, `doctor` and similar
// commands. The public headers redlock/admin.h, guard_admin.h, probe.h, replace.h and slots.h declare them.
// Each call runs a short-lived client of src/lock on the caller's thread. In reading order:
//
//   rules/    which steps of a replacement or reconfiguration are safe; the simulator runs them too
//   base/     other computations without I/O, such as who holds a lock, given its keys
//   access/   that client (one_shot.h), the interface to one node (node_admin.h), and its Redis version
//   locks/    finding, inspecting, extending, releasing and breaking locks
//   nodes/    checking, initializing, healing and replacing nodes
//   doctor/   gathering facts about a deployment, and checking them
//
// Start with nodes/status.cpp. Other kinds of nodes, such as those of src/databases, plug in through
// add_backend().
#pragma once

#include <memory>

#include "lock/net/link/node_link.h"
#include "lock/net/uv_host.h"
#include "redlock/node_url.h"
#include "redlock/options.h"

namespace redlock::admin {

class NodeAdmin;

// `link` was made by the component for the same transport (lock/net/link/node_link.h).
using Backend = std::unique_ptr<NodeAdmin> (*)(net::NodeLink& link, const NodeUrl& url);
// Any thread may call this, even before main().
void add_backend(NodeUrl::Transport transport, Backend backend);

// `host` and the result must exist while requests are in flight.
std::unique_ptr<NodeAdmin> make_node_admin(net::UvHost& host, core::Node node, const NodeUrl& url,
                                           const ClientOptions& options);

}  // namespace redlock::admin
