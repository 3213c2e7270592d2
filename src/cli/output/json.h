// The JSON that commands print with --json. That of `init`, `status` and `doctor` is in guard_json.h. Each
// result is one line. Later versions only add fields.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/output/output.h"
#include "cli/settings/arguments.h"
#include "redlock/admin.h"
#include "redlock/error.h"
#include "redlock/lease.h"
#include "redlock/replace.h"

namespace redlock::cli {

// {"error": {"code", "message", "nodes"}}
std::string error_json(const Failure& failure, std::string_view message);

// {"name", "token", "validity_ms", "nodes": [{"node", "vote", "ms", "error"}]}. The error is null for a
// grant. If the lease has a fencing token, there is also the number "fencing_token".
std::string lease_json(std::string_view name, std::string_view token, std::chrono::milliseconds validity,
                       const std::vector<NodeReport>& nodes, std::optional<std::uint64_t> fence = {});

// {"name", "token", "result", "nodes"}
std::string release_json(std::string_view name, std::string_view token, Released result,
                         const std::vector<NodeReport>& nodes);

// {"locks": [{"name", "verdict", "owner", "time_left_ms", "nodes": [...], "faults": [...], "holders": [{"token",
// "permit", "time_left_ms", "holder"}], "holder", "waiting"}]}. Values that do not exist are null. Owners that are
// not printable ASCII are written with \xNN. Only a shared lock has holders; a reader's permit is null.
std::string inspection_json(const std::vector<admin::Inspection>& inspections);

// {"replaced", "by", "nodes": [...]}: the old node, the new node, and the nodes that vote now.
std::string replace_json(const ReplaceArguments& arguments, const admin::Replaced& replaced);

// {"name", "result", "waited_ms", "expires_in_ms", "nodes": [{..., "broken"}]}. A node has the same fields as
// in the JSON of `inspect`, and "broken".
std::string break_json(std::string_view name, const admin::Break& broken);

// {"config": {"file", "settings": [{"name", "value", "source", "where"}]}}
std::string config_json(const ConfigArguments& config);

// Returns the reason for a node's vote, such as "held" or "permission: NOPERM ...". Empty for a grant.
std::string why(Cause cause, std::string_view text);

}  // namespace redlock::cli
