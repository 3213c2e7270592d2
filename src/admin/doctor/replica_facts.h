// Finds the replicas that a master does not list, because they are down or follow another replica, and reads the
// settings that a replica would apply after its promotion.
#pragma once

#include <vector>

#include "admin/access/one_shot.h"
#include "admin/doctor/doctor_facts.h"

namespace redlock::admin {

void add_replica_facts(const ClientOptions& options, OneShot& shot, std::vector<NodeFacts>& nodes);

}  // namespace redlock::admin
