// Reads the facts for `redlock doctor` that only Redis servers have: settings, rights of users, and how long keys
// live.
#pragma once

#include <vector>

#include "admin/doctor/doctor_facts.h"

namespace redlock::admin {

// Adds the facts to those of `nodes` that are Redis servers and have answered.
void add_redis_facts(const ClientOptions& options, OneShot& shot, const DoctorOptions& call,
                     std::vector<NodeFacts>& nodes);

}  // namespace redlock::admin
