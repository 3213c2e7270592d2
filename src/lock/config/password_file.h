// Checks whether files that the options name can be read, and reads the password file. The password is read
// again for each connection, so the file must not be deleted.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "redlock/result.h"

namespace redlock::options {

// The CLI's credentials provider returns this while a password file is missing. The client then connects
// without a password. An empty one cannot serve that purpose, because it is reported as the provider's error.
inline constexpr std::string_view kNoPassword{"\0", 1};

// Returns why `path` cannot be read as a regular file of at most 16 MiB, or nothing if it can.
std::optional<std::string> file_error(const std::string& path);

// Returns the first line of a file, without a byte-order mark. It may contain any byte but NUL.
// The error is one line, which contains the path but never text from the file.
expected<std::string, std::string> read_password_file(const std::string& path);
// Like read_password_file(), but also for a file that can be read only once, such as a pipe.
expected<std::string, std::string> read_password_once(const std::string& path);

// Call this after a server refused `password`. If the password looks like a frequent mistake, returns a hint
// to append to the server's message. Otherwise the result is empty.
std::string doubt_about_password(std::string_view password);

// Nothing if the file is no regular file, since a pipe can be read only once.
std::optional<std::string> password_file_warning(const std::string& path);

}  // namespace redlock::options
