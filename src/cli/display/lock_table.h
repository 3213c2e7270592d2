// Formats the results of `inspect` and `break` for people: for each name a table of the nodes, and the
// verdict of the majority.
#pragma once

#include <chrono>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "redlock/admin.h"

namespace redlock::cli {

// `width` is that of the terminal; 0 means no limit.
std::string inspection_table(const std::vector<admin::Inspection>& inspections, std::size_t width,
                             bool colored);

// Shows for each node the lock's key as it was before the break, and whether it was broken.
std::string break_table(std::string_view name, const admin::Break& broken, std::size_t width, bool colored);

// Returns how many clients hold a shared lock: "3 readers", "1 permit". `holders` must not be empty.
std::string holders_text(const std::vector<admin::Holder>& holders);

// Returns a time for people: "8.2s", "340ms", "12m 5s", "3d 4h". It rounds down.
std::string time_text(std::chrono::milliseconds time);
// The same for the time that a lock has left, which may be unlimited.
std::string ttl_text(std::chrono::milliseconds time);

}  // namespace redlock::cli
