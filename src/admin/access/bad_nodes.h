// Decides for `status`, `doctor` and `probe` whether a misconfigured node costs one vote or stops all clients. The rules
// are those of the clients themselves (lock/core/guard/marks.h), so that the commands agree with a real attempt to lock.
#pragma once

#include <string>
#include <vector>

#include "admin/access/node_probe.h"
#include "lock/core/guard/voters.h"

namespace redlock::admin {

// Gives each server's surplus addresses the state `same_server`. `names` are from core::names_on_list().
void find_aliases(std::vector<NodeProbe>& probes, const std::vector<std::string>& names, bool guarded);
// Sets NodeProbe::stops_clients and NodeProbe::repairable for nodes that are `mismatched`.
void weigh_mismatches(std::vector<NodeProbe>& probes, const core::DeploymentSettings& ours,
                      const core::Voters& voters);

}  // namespace redlock::admin
