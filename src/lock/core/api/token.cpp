// Converts tokens to and from text. Output is in lower case. Input may be in either case, since people copy
// tokens from other tools.
#include "redlock/token.h"

#include <array>
#include <cstring>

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

// Each request to each node contains a token, so the digits are written in pairs.
constexpr auto kDigitsOfByte = [] {
  constexpr std::string_view kHex = "0123456789abcdef";
  std::array<std::array<char, 2>, 256> pairs{};
  for (std::size_t byte = 0; byte < pairs.size(); ++byte) pairs[byte] = {kHex[byte / 16], kHex[byte % 16]};
  return pairs;
}();

void write_half(std::uint64_t half, char* out) {
#pragma GCC unroll 8
  for (std::size_t end = kDigitsPerHalf; end > 0; end -= 2, half >>= 8U) {
    std::memcpy(out + end - 2, kDigitsOfByte[half & 255U].data(), 2);
  }
}

}  // namespace

void Token::write_to(char* out) const {
  write_half(high, out);
  write_half(low, out + kDigitsPerHalf);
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
