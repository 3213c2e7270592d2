// Formats what `list` and `top` show.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "cli/display/table.h"
#include "cli/list/list_locks.h"

namespace redlock::cli {

// On a narrow terminal, long names are shortened to no less than this.
inline constexpr std::size_t kMinNameWidth = 20;

// Shorter than the text that `inspect` shows, since a table has little room.
Cell holder_cell(const HeldLock& lock);
std::string age_cell(const HeldLock& lock);

// Returns the table, with a row for each lock. `width` is that of the terminal; 0 means no limit.
std::string locks_table(const std::vector<HeldLock>& locks, std::size_t width, bool colored);

// Returns one line such as "40 locks are held, and 12 clients wait". `held` is the number of locks before
// arrange() removed some.
std::string locks_summary(const std::vector<HeldLock>& shown, std::size_t held, const ListArguments& wanted);

// Returns a line that lists the locks with faults, and a line that lists those for which too few nodes
// answered. Empty if there are neither.
std::string doubts_text(const HeldLocks& seen, std::size_t width);

// Return the lines that show the progress of admin::find_locks() and look_at_locks().
std::string search_text(std::size_t read, std::size_t keys);
std::string asking_text(std::size_t locks, int percent);

}  // namespace redlock::cli
