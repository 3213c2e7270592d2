// The random value that identifies the holder of a lock. The client creates a new token for every attempt,
// from 128 bits of the operating system's random generator. A node extends or releases a lock only for the
// token that holds it. So a client cannot release a lock that another client has got in the meantime.
// Callers of one client may pass a lock on under one token, but only while none of them has read it.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

#include "redlock/export.h"
#include "redlock/result.h"

namespace redlock {

struct REDLOCK_API Token {
  std::uint64_t high = 0;
  std::uint64_t low = 0;

  friend constexpr auto operator<=>(const Token&, const Token&) = default;

  // The form used in Redis and on the command line: 32 lowercase hexadecimal digits.
  [[nodiscard]] std::string to_string() const;
  // Writes the result of to_string() to `out`: 32 characters, without a terminating zero. Allocates no
  // memory.
  void write_to(char* out) const;

  // Parses 32 hexadecimal digits. The error is one line that says what is wrong with `text`.
  static expected<Token, std::string> parse(std::string_view text);
};

}  // namespace redlock
