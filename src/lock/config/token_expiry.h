// Reads from a token when it expires. No signature is checked: the time only decides when the client asks for
// the next token.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>

namespace redlock::options {

using WallTime = std::chrono::system_clock::time_point;

// Knows JSON Web Tokens (RFC 7519: "exp"), and the signed URLs of AWS IAM (X-Amz-Date and X-Amz-Expires).
std::optional<WallTime> token_expiry(std::string_view token);

// Reads a time with a zone as in RFC 3339, such as 2030-01-31T12:00:00.5+01:00, or in the short form
// 20300131T110000Z.
std::optional<WallTime> read_timestamp(std::string_view text);

// Returns nothing unless `seconds` since 1970 are a time before the year 2200.
std::optional<WallTime> unix_time(std::int64_t seconds);

}  // namespace redlock::options
