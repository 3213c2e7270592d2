// Reads and writes durations such as 250ms, 10s, 1.5s, 2m and 1h30m. Every number but 0 needs a unit.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "redlock/export.h"
#include "redlock/result.h"

namespace redlock {

// Accepts the units ms, s, m and h. Spaces are allowed around numbers and units: "1h 30 m". The result must
// be whole milliseconds and at most 10 000 hours, so that sums of durations cannot overflow.
//
// The error is one line that says what is wrong with `text` and how to write it correctly.
REDLOCK_API expected<std::chrono::milliseconds, std::string> parse_duration(std::string_view text);

// Returns the shortest exact form: 1500ms, 10s, 2m.
[[nodiscard]] REDLOCK_API std::string format_duration(std::chrono::milliseconds duration);

}  // namespace redlock
