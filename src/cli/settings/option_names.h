// The library's messages name fields of its options. Users of the program know them as settings, so this file
// translates the names.
#pragma once

#include <string>

#include "cli/settings/settings.h"

namespace redlock::cli {

// Replaces the library's names with the program's: max_ttl becomes --max-ttl. If `settings` is given, a value that is
// not from the command line is named by its source: REDLOCK_MAX_TTL, or /etc/redlock/redlock.conf:3: max-ttl.
std::string in_our_words(std::string text, const Settings* settings = nullptr);

}  // namespace redlock::cli
