// Reads passwords, and keeps them out of messages and the process list.
#pragma once

#include <string>
#include <string_view>

#include "redlock/result.h"

namespace redlock::settings {

// Returns `text` with *** for the password in every URL and connection string.
std::string mask_passwords(std::string_view text);
bool has_password(std::string_view text);

// Overwrites passwords in the arguments of this process, up to "--", because `ps` shows them to other users.
// They are visible until this is called. Copy the arguments before, if they are still needed.
void scrub_arguments(int argc, char** argv);

// Returns the first line of the file. The error is one line that begins with `where`, the place that named
// the file.
expected<std::string, std::string> read_password(std::string_view where, const std::string& path);

}  // namespace redlock::settings
