// Finds out whether a node that answers reads would also store a lock. The check changes no data.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/access/node_probe.h"
#include "lock/net/uv_host.h"
#include "redlock/options.h"

namespace redlock::admin {

// Who runs the check. An operator may be logged in as a read-only user, which says nothing about the clients' user.
enum class CheckAs : bool { operator_user, lock_client };

// The commands that a client needs to acquire, extend and release a lock. They have no effect unless `key` exists.
std::vector<std::vector<std::string_view>> lock_commands(std::string_view key);

// `done` gets Cause::none if the node accepts writes. If writes are paused, later requests on the node's connection
// are blocked as well, so run this check last.
void check_writes(net::UvHost& host, core::Node node, const ClientOptions& options, CheckAs user,
                  std::function<void(WriteError)> done);

// Checks a database user's privileges, which takes three statements. On Redis, check_writes() covers the ACL.
void check_privileges(net::UvHost& host, core::Node node, CheckAs user, std::function<void(WriteError)> done);

// Checks those of `nodes` that vote or will vote after settling, and sets the state of each one that fails.
void check_writes(OneShot& shot, const ClientOptions& options, core::NodeSet nodes,
                  std::vector<NodeProbe>& probes);

}  // namespace redlock::admin
