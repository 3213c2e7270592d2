// Finds the keys of locks, in steps of some hundred keys, since a Redis server serves no other client during
// a step.
#pragma once

#include <string>
#include <vector>

#include "admin/access/node_probe.h"
#include "redlock/options.h"

namespace redlock::admin {

struct Scan {
  bool permitted = false;  // false if the node was not asked, or refused
  bool cut = false;        // the limit was reached, so there may be more keys
  // The keys with the locks' prefix, without duplicates and without the guard's keys.
  std::vector<std::string> keys;
};

// Searches the nodes that answered their probe. The search of a node
// stops after 20 000 keys, since its result is only a number to show, or a sample to check.
std::vector<Scan> scan_locks(OneShot& shot, const ClientOptions& options,
                             const std::vector<NodeProbe>& probes);

}  // namespace redlock::admin
