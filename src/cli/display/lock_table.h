// Formats the results of `inspect` and `break` for people: for each name a table of the nodes, and the
// verdict of the majority.
#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "redlock/admin.h"

namespace redlock::cli {

std::string inspection_table(const std::vector<admin::Inspection>& inspections, bool colored);

// Shows for each node the lock's key as it was before the break, and whether it was broken.
std::string break_table(std::string_view name, const admin::Break& broken, bool colored);

// Returns how many clients hold a shared lock: "3 readers", "1 permit". `holders` must not be empty.
std::string holders_text(const std::vector<admin::Holder>& holders);

// Returns a time for people: "8.2s", "340ms", "12m 5s". It rounds down.
std::string time_text(std::chrono::milliseconds time);

}  // namespace redlock::cli
