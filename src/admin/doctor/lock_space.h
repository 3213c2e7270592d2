// Checks for `redlock doctor`: does a database number or a mistyped prefix separate this client's locks from those of
// the other clients?
#pragma once

#include <vector>

#include "admin/doctor/doctor_checks.h"

namespace redlock::admin {

// Sets NodeFacts::other_databases. Databases that the user may not select are left out.
void find_other_databases(const ClientOptions& options, OneShot& shot, std::vector<NodeFacts>& nodes);

void check_lock_space(const std::vector<NodeFacts>& nodes, Findings& out);

}  // namespace redlock::admin
