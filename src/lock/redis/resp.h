// Writes commands in RESP. hiredis can do this as well, but it formats by printf, into memory that it
// allocates for each command. That would take a seventh of the client's CPU time per lock. A test compares
// the bytes with those of hiredis.
#pragma once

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

inline void append_header(std::string& out, char type, std::size_t count) {
  std::array<char, 24> line{type};
  char* end = line.data() + 1;
  if (count < 100) {  // nearly always; to_chars takes several times as long
    if (count >= 10) *end++ = static_cast<char>('0' + count / 10);
    *end++ = static_cast<char>('0' + count % 10);
  } else {
    end = std::to_chars(end, line.data() + line.size() - 2, count).ptr;
  }
  *end++ = '\r';
  *end++ = '\n';
  out.append(line.data(), static_cast<std::size_t>(end - line.data()));
}

template <class Argument>
void append_argument(std::string& out, const Argument& argument) {
  const std::string_view text(argument);
  append_header(out, '$', text.size());
  out += text;
  out += "\r\n";
}

inline void append_argument(std::string& out, const Key& key) {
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
