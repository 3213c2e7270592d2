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
// No lock may outlast a node's quarantine, because a node that has lost its data cannot know what it granted
// (rule A1 in docs/internals/agent-protocol.md). The agent's margin is not counted, since no client relies on
// it.
std::optional<std::string> refusal_of_ttl(const client::ClientConfig& config, const std::string& name,
                                          Millis ttl);
std::optional<std::string> refusal_of(const client::ClientConfig& config, const std::vector<Change>& changes);

}  // namespace redlock::keeper
