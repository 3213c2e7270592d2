// Formats durations for people, who do not need milliseconds in a long wait. For output that programs read,
// and for configured limits, use format_duration(), which is exact.
#pragma once

#include <chrono>
#include <string>

namespace redlock::core {

// Exact below a second. Longer times are rounded to seconds, and from one hour on to minutes: 340ms, 7s, 2m
// 5s, 1h 30m.
std::string duration_text(std::chrono::milliseconds time);

}  // namespace redlock::core
