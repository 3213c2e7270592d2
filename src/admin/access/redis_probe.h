// Decodes the state of a Redis server, such as its mark, role, version and memory, into a NodeProbe. Administration
// sends the same commands by which a client's guard verifies a node, so both see the same facts.
#pragma once

#include "admin/access/node_probe.h"
#include "lock/net/link/raw_answer.h"

namespace redlock::admin {

// `answer` holds the server's replies to redis::verification_commands(). `guarded` says whether the guard is on. If
// so, the probe fails for a server whose INFO lacks fields that the guard needs. The caller sets NodeProbe::node, and
// `state` unless the probe has failed.
NodeProbe read_probe(const net::RawAnswer& answer, bool guarded);

}  // namespace redlock::admin
