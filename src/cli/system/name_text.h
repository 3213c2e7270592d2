// Writes the name of a lock, which may have any bytes, as text that `inspect` and `break` can read again.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace redlock::cli {

// Returns a name that a reader can see in full as it is, even if it looks like an escape. Other names get the
// escapes of visible(), and their own text cannot be mistaken for one.
std::string shown_name(std::string_view name);
// The same for a table, where a space at either end is invisible too.
std::string name_in_table(std::string_view name);

// Returns the name for which `text` stands, or nothing unless that name needs escapes.
std::optional<std::string> unescaped_name(std::string_view text);

// Returns another text for a name that needs escapes, in case a second lock is literally called shown_name().
std::string other_spelling(std::string_view name);

}  // namespace redlock::cli
