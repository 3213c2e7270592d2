// Administration of one Redis server: sends commands, and reads their replies.
#pragma once

#include <memory>

#include "admin/access/node_admin.h"
#include "lock/core/base/node.h"
#include "lock/net/uv_host.h"
#include "redlock/options.h"

namespace redlock::admin {

// `host` must stay alive while requests are in flight.
std::unique_ptr<NodeAdmin> make_redis_admin(net::UvHost& host, core::Node node, const NodeUrl& url,
                                            const ClientOptions& options);

}  // namespace redlock::admin
