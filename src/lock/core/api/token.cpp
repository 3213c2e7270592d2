// Converts tokens to and from text. Output is in lower case. Input may be in either case, since people copy
// tokens from other tools.
#include "redlock/token.h"

#include "lock/core/base/hex.h"

namespace redlock {
namespace {

constexpr std::size_t kDigits = 32;
constexpr std::size_t kDigitsPerHalf = kDigits / 2;

int digit_value(char c) {
  if (c >= '0' && c <= '9') return c - '0';
  if (c >= 'a' && c <= 'f') return c - 'a' + 10;
  if (c >= 'A' && c <= 'F') return c - 'A' + 10;
  return -1;
}

}  // namespace

void Token::write_to(char* out) const {
  core::write_hex(high, out);
  core::write_hex(low, out + kDigitsPerHalf);
}

std::string Token::to_string() const {
  std::string text(kDigits, '0');
  write_to(text.data());
  return text;
}

// The error messages do not quote the text. With a token, anyone can release the lock, so no token may get
// into logs, not even a mistyped one.
expected<Token, std::string> Token::parse(std::string_view text) {
  constexpr auto kRight = "a token must be 32 hexadecimal digits; this one ";
  if (text.size() != kDigits)
    return unexpected<std::string>(std::string(kRight) + "has " + std::to_string(text.size()) +
                                   " characters");
  Token token;
  for (std::size_t i = 0; i < kDigits; ++i) {
    const int value = digit_value(text[i]);
    if (value < 0)
      return unexpected<std::string>(std::string(kRight) + "has an invalid character at position " +
                                     std::to_string(i + 1));
    auto& half = i < kDigitsPerHalf ? token.high : token.low;
    half = (half << 4U) | static_cast<std::uint64_t>(value);
  }
  return token;
}

}  // namespace redlock
