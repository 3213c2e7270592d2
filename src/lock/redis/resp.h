// Writes commands in RESP. hiredis can do this as well, but it formats by printf, into memory that it
// allocates for each command. That would take a seventh of the client's CPU time per lock. A test compares
// the bytes with those of hiredis.
#pragma once

#include <algorithm>
#include <array>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "lock/core/messages/request.h"
#include "lock/redis/cluster/tag.h"
#include "lock/redis/hand_over_message.h"

namespace redlock::redis {

inline constexpr std::size_t kTokenChars = 32;

// ---- arguments that are formatted as they are appended ---------------------------------------------------

struct Digits {
  explicit Digits(std::int64_t value) {
    const auto result = std::to_chars(text.data(), text.data() + text.size(), value);
    size = static_cast<std::size_t>(result.ptr - text.data());
  }
  explicit Digits(core::Millis value) : Digits(std::int64_t{value.count()}) {}
  explicit Digits(core::Round value) : Digits(std::int64_t{static_cast<std::uint32_t>(value)}) {}
  explicit Digits(core::Sharing value) : Digits(std::int64_t{static_cast<std::uint16_t>(value)}) {}
  explicit Digits(core::Share value) : Digits(std::int64_t{static_cast<std::uint16_t>(value)}) {}
  explicit operator std::string_view() const { return {text.data(), size}; }
  std::array<char, 24> text{};
  std::size_t size = 0;
};

struct TokenDigits {
  explicit TokenDigits(Token token) { token.write_to(text.data()); }
  explicit operator std::string_view() const { return {text.data(), text.size()}; }
  std::array<char, kTokenChars> text{};
};

struct WaiterDigits {
  explicit WaiterDigits(core::Waiter waiter) { write_waiter(waiter, text.data()); }
  explicit operator std::string_view() const { return {text.data(), text.size()}; }
  std::array<char, kWaiterChars> text{};
};

// The name of a key on a node: the concatenation of these parts.
struct Key {
  const Tag& tag;
  std::string_view name;
  std::string_view prefix{};  // between the tag and the name
};

inline std::string_view flag(bool set) {
  return set ? "1" : "0";
}

// ---- commands --------------------------------------------------------------------------------------------

inline constexpr std::size_t kMaxHeader = 24;

// Returns the end of the header.
inline char* write_header(char* at, char type, std::size_t count) {
  *at++ = type;
  if (count < 100) {  // nearly always; to_chars takes several times as long
    if (count >= 10) *at++ = static_cast<char>('0' + count / 10);
    *at++ = static_cast<char>('0' + count % 10);
  } else {
    at = std::to_chars(at, at + kMaxHeader - 3, count).ptr;
  }
  return std::copy_n("\r\n", 2, at);
}

inline void append_header(std::string& out, char type, std::size_t count) {
  std::array<char, kMaxHeader> line{};
  out.append(line.data(), static_cast<std::size_t>(write_header(line.data(), type, count) - line.data()));
}

// Each append to a string is costly, so a short argument is put together on the stack first.
inline void append_text(std::string& out, std::string_view text) {
  constexpr std::size_t kShort = 64;
  if (text.size() > kShort) {
    append_header(out, '$', text.size());
    (out += text) += "\r\n";
    return;
  }
  std::array<char, kMaxHeader + kShort + 2> whole;
  char* end = std::copy(text.begin(), text.end(), write_header(whole.data(), '$', text.size()));
  end = std::copy_n("\r\n", 2, end);
  out.append(whole.data(), static_cast<std::size_t>(end - whole.data()));
}

template <class Argument>
void append_argument(std::string& out, const Argument& argument) {
  append_text(out, std::string_view(argument));
}

inline void append_argument(std::string& out, const Key& key) {
  if (key.tag.empty() && key.prefix.empty()) return append_text(out, key.name);
  append_header(out, '$', key.tag.prefix().size() + key.prefix.size() + key.name.size());
  if (!key.tag.empty()) out += key.tag.prefix();
  if (!key.prefix.empty()) out += key.prefix;
  out += key.name;
  out += "\r\n";
}

// Appends a whole command.
template <class... Arguments>
void append_arguments(std::string& out, const Arguments&... arguments) {
  append_header(out, '*', sizeof...(Arguments));
  (append_argument(out, arguments), ...);
}

}  // namespace redlock::redis
