// Which function answers which request.
#pragma once

#include "database/connections.h"
#include "lock_log.h"
#include "metrics.h"
#include "redlock/options.h"
#include "server.h"
#include "shop.h"
#include "switches.h"

namespace shop {

struct Parts {
  Shop& shop;
  Connections& database;
  Switches& switches;
  const LockLog& nodes;
  const Metrics& metrics;
  const redlock::ClientOptions& lock_options;
};

// The parts must outlive the server.
void add_routes(Server& server, const Parts& parts);

}  // namespace shop
