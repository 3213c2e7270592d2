// The guard's mark as the text that a node stores.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "lock/core/guard/guard_facts.h"

namespace redlock::redis {

// The version of the format. The guard's mark and hand-over messages begin with it.
inline constexpr std::string_view kWireVersion = "redlock1";
// No duration that is read from a node can be longer.
inline constexpr core::Millis kMaxDuration = std::chrono::hours(10000);

std::string format_settings(const core::DeploymentSettings& settings);
std::string format_mark(const core::Mark& mark);
std::optional<core::Mark> parse_mark(std::string_view text);
// Reads the id of a server, 32 hexadecimal digits, as two numbers. If a half contains any other character,
// its number is 0. If the text is shorter, both numbers are 0.
core::ServerId parse_server_id(std::string_view text);
std::string format_server_id(const core::ServerId& id);

}  // namespace redlock::redis
