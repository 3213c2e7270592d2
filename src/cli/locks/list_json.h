// The JSON that `redlock list` prints with --json.
#pragma once

#include <string>

#include "cli/locks/list_locks.h"
#include "redlock/admin.h"

namespace redlock::cli {

// {"locks": [{"name", "owner", "time_left_ms", "holder", "waiting", "holders"}], "complete", "faulty": [...],
// "unclear": [...], "nodes": [...]}. The fields of a lock are those of `inspect`. Unknown values are null.
// `seen.locks` are those to show.
std::string list_json(const HeldLocks& seen, const admin::FoundLocks& found);

}  // namespace redlock::cli
