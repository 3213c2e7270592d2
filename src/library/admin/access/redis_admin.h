// Administration of one Redis server: sends commands, and reads their replies.
#pragma once

#include <memory>

#include "admin/access/node_admin.h"
#include "core/base/node.h"
#include "redlock/options.h"
#include "uv/uv_host.h"

namespace redlock::admin {

// `host` must stay alive while requests are in flight.
std::unique_ptr<NodeAdmin> make_redis_admin(uv::UvHost& host, core::Node node, const NodeUrl& url,
                                            const ClientOptions& options);

}  // namespace redlock::admin
