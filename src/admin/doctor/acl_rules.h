// Finds out from the ACL rules of a Redis user whether the user may run a command. Redis 7.0 and newer answer
// that themselves (ACL DRYRUN), but older servers do not.
#pragma once

#include <string_view>
#include <vector>

namespace redlock::admin {

// Returns whether `rules` permit `command`. `rules` is the field "commands" of ACL GETUSER, such as "-@all
// +get +@read -keys". The last rule that applies to the command decides. `categories` are the command's ACL
// categories, without "@".
bool allowed_by_rules(std::string_view rules, std::string_view command,
                      const std::vector<std::string_view>& categories);

}  // namespace redlock::admin
