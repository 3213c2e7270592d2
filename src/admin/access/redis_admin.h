// The NodeAdmin for a Redis server, and those of its parts that have a source file of their own.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "admin/access/node_admin.h"
#include "lock/net/redis/redis_node.h"
#include "lock/net/uv_host.h"
#include "redlock/options.h"

namespace redlock::admin {

std::unique_ptr<NodeAdmin> make_redis_admin(net::UvHost& host, core::Node node, const NodeUrl& url,
                                            const ClientOptions& options);

// Verifies the server, as NodeAdmin::probe() specifies.
void probe_server(net::RedisNode& link, redis::Verifier verifier, bool guarded, core::Millis timeout,
                  std::function<void(NodeProbe)> done);

// Passes the probe on, with the ages of the replicas' links if a client would read them too.
void add_link_ages(net::RedisNode& link, NodeProbe probe, core::Millis timeout,
                   std::function<void(NodeProbe)> done);

void read_redis_index(net::UvHost& host, core::Node node, core::IndexRange range, core::Millis timeout,
                      NodeAdmin::Done<IndexPage> done);

void check_redis_writes(net::UvHost& host, core::Node node, const std::string& prefix, core::Millis timeout,
                        NodeAdmin::Done<WriteError> done);
// The commands that a client needs to acquire, extend and release a lock. They have no effect unless `key`
// exists.
std::vector<std::vector<std::string_view>> lock_commands(std::string_view key);

}  // namespace redlock::admin
