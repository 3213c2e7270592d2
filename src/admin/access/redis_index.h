// Reads a page of the index of long locks from a Redis server, whatever the prefixes of the locks.
#pragma once

#include "admin/access/node_admin.h"
#include "lock/net/uv_host.h"

namespace redlock::admin {

void read_redis_index(net::UvHost& host, core::Node node, core::IndexRange range, core::Millis timeout,
                      NodeAdmin::Done<IndexAnswer> done);

}  // namespace redlock::admin
