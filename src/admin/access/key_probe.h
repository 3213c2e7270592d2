// Reads the keys of locks on every node. `redlock inspect` and `redlock break` begin with this.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "admin/access/one_shot.h"
#include "redlock/admin.h"

namespace redlock::admin {

// The nodes to skip, by index. If a node's entry is set, it is reported as that node's answer. A node without
// an entry is asked.
using LeftOut = std::vector<std::optional<NodeKey>>;

// With `majority`, the other nodes get as long again as a majority took, and at least the node timeout.
enum class Await : std::uint8_t { all, majority };

std::vector<Inspection> probe_keys(OneShot& shot, const ClientOptions& options,
                                   std::span<const LockName> names, const LeftOut& left_out = {},
                                   Await await = Await::all);

// Returns the state to show for a key if the node did not answer. `cause` is the reason why it did not.
KeyState state_without_answer(Cause cause);
NodeKey failed_key(Cause cause, std::string text);

}  // namespace redlock::admin
