// The server that a poll of the Sentinels has chosen as a node's master (rule S19).
#pragma once

#include "lock/core/guard/guard_facts.h"
#include "redlock/node_url.h"

namespace redlock::core {

struct MasterChoice {
  NodeUrl::Endpoint address;
  Naming naming = Naming::confirmed;
  ServerId run_id{};  // known only if the server was asked
};

}  // namespace redlock::core
