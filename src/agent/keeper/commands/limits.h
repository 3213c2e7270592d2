// The names and changes that an agent refuses without asking the nodes. The functions return the text of the
// error reply.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/keeper/nodes/nodes.h"

namespace redlock::keeper {

std::optional<std::string> refusal_of_size(const std::string& name);
std::optional<std::string> refusal_of(const client::ClientConfig& config, const std::string& name);
// With `strict_ttl`, locks that last longer than max_ttl are refused.
std::optional<std::string> refusal_of(const client::ClientConfig& config, const std::vector<Change>& changes,
                                      bool strict_ttl);

}  // namespace redlock::keeper
