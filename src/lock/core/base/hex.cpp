#include "lock/core/base/hex.h"

#include <array>
#include <cstring>

#include "lock/core/base/fields.h"

namespace redlock::core {
namespace {

constexpr std::string_view kDigits = "0123456789abcdef";

// Each request to each node contains a token, so the digits are written in pairs.
constexpr auto kDigitsOfByte = [] {
  std::array<std::array<char, 2>, 256> pairs{};
  for (std::size_t byte = 0; byte < pairs.size(); ++byte)
    pairs[byte] = {kDigits[byte / 16], kDigits[byte % 16]};
  return pairs;
}();

}  // namespace

std::string hex(std::string_view bytes) {
  std::string text;
  text.reserve(2 * bytes.size());
  for (const char c : bytes) text.append(kDigitsOfByte[static_cast<unsigned char>(c)].data(), 2);
  return text;
}

std::optional<std::string> unhex(std::string_view digits) {
  std::string bytes;
  for (std::size_t i = 0; i + 1 < digits.size(); i += 2) {
    const auto high = kDigits.find(digits[i]);
    const auto low = kDigits.find(digits[i + 1]);
    if (high == std::string_view::npos || low == std::string_view::npos) return std::nullopt;
    bytes += static_cast<char>(high * 16 + low);
  }
  return digits.size() % 2 == 0 ? std::optional(bytes) : std::nullopt;
}

void write_hex(std::uint64_t value, char* out) {
#pragma GCC unroll 8
  for (std::size_t end = 16; end > 0; end -= 2, value >>= 8U)
    std::memcpy(out + end - 2, kDigitsOfByte[value & 255U].data(), 2);
}

std::string percent_encoded(std::string_view bytes, bool (*is_plain)(char), Letters letters) {
  std::string text;
  for (const char c : bytes) {
    const bool plain = is_plain(c);
    text += plain ? c : '%';
    if (plain) continue;
    for (const char digit : kDigitsOfByte[static_cast<unsigned char>(c)])
      text += letters == Letters::upper && digit >= 'a' ? static_cast<char>(digit - 'a' + 'A') : digit;
  }
  return text;
}

std::optional<std::string> percent_decoded(std::string_view text) {
  std::string bytes;
  for (auto at = text.find('%'); at != std::string_view::npos; at = text.find('%')) {
    const auto byte = parse_number<std::uint8_t, 16>(text.substr(at + 1, 2));
    if (!byte || text.size() < at + 3) return std::nullopt;
    bytes.append(text.substr(0, at)) += static_cast<char>(*byte);
    text.remove_prefix(at + 3);
  }
  return bytes.append(text);
}

}  // namespace redlock::core
