// The JSON that `redlock init`, `status`, `doctor`, `probe` and `health` print with --json. Each result is one
// line. Later versions only add fields.
#pragma once

#include <string>
#include <vector>

#include "redlock/guard_admin.h"
#include "redlock/probe.h"
#include "redlock/slots.h"

namespace redlock::cli {

// {"done", "written", "nodes": [{"node", "found", "outcome", "settling_ms", "error"}], "notes": [...]}
std::string init_json(const admin::Init& init);

// {"ready", "ready_in_ms", "quorum", "voting", "leaving", "joining", "nodes": [{"node", "state", "settling_left_ms",
// "version", "role", "run_id", "clock_offset_ms", "clock_uncertainty_ms", "round_trip_ms", "uptime_s", "locks",
// "more_locks", "error", "product"}]}. Unknown values are null. A slot also has "master", if that is known.
std::string status_json(const admin::StatusWithMasters& found);

// {"findings": [{"id", "severity", "nodes": [...], "what", "remedy"}]}. A finding without nodes is about the
// whole deployment.
std::string doctor_json(const std::vector<admin::Finding>& findings);

// {"node", "votes", "state", "votes_in_ms", "why"}
std::string probe_json(const admin::Probed& found);

// {"slots": [{"url", "tag", "slot", "master"}]}
std::string slots_json(const std::vector<admin::ProposedSlot>& slots);

// {"healthy", "status", "text"}. `status` is that of HTTP, or 0 if there was no answer, which becomes null.
std::string health_json(int status, const std::string& text);

}  // namespace redlock::cli
