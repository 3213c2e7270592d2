// Finds out more about locks that are held: who their holders are, and how many clients wait.
#pragma once

#include <string>
#include <vector>

#include "admin/access/one_shot.h"
#include "redlock/admin.h"

namespace redlock::admin {

// Fills in Inspection::info, Holder::info and Inspection::waiting. Asks only nodes that have answered about the
// lock's key. `prefix` is that of the keys.
void describe_holders(OneShot& shot, const std::string& prefix, std::vector<Inspection>& inspections);

}  // namespace redlock::admin
