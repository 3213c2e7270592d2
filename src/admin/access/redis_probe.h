// Reads the state of a Redis server from its replies to the guard's verification.
#pragma once

#include "admin/access/node_probe.h"
#include "uv/link/raw_answer.h"

namespace redlock::admin {

// `answer` has the replies to redis::verification_commands(). See NodeAdmin::probe().
NodeProbe read_probe(const uv::RawAnswer& answer, bool guarded);

}  // namespace redlock::admin
