// The registry of the kinds of databases that the application can use. Each kind needs an optional component, which
// registers here through src/databases/sql at startup. src/lock/net cannot call src/databases/sql, since that depends on src/lock/net.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "lock/net/link/host_context.h"
#include "lock/net/link/node_link.h"
#include "redlock/node_url.h"

namespace redlock::net {

// Makes the link to a database.
using Component = std::unique_ptr<NodeLink> (*)(HostContext& shared, const NodeUrl& url,
                                                NodeLink::Events events);

void add_component(NodeUrl::Transport database, Component component);
// Returns null if the application was not linked with the component for this database.
Component component_for(NodeUrl::Transport database);

// If the node is a database and the application lacks its component, returns one line that says what to link.
std::optional<std::string> missing_component(const NodeUrl& url);

}  // namespace redlock::net
