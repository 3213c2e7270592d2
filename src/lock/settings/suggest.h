// Finds the name that a user probably meant.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace redlock::settings {

// Returns the name among `known` that differs least from `name`, by at most two edits: a missing, added or
// changed letter, or two swapped neighbours. If there is none, returns the only name that begins with `name`.
std::optional<std::string> nearest(std::string_view name, const std::vector<std::string>& known);

}  // namespace redlock::settings
