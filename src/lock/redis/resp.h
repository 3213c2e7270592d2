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

// One argument that consists of two parts.
struct Joined {
  std::string_view first;
  std::string_view second;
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

template <class Word>
void append_word(std::string& out, const Word& word) {
  const std::string_view text(word);
  append_header(out, '$', text.size());
  out += text;
  out += "\r\n";
}

inline void append_word(std::string& out, const Joined& word) {
  append_header(out, '$', word.first.size() + word.second.size());
  out += word.first;
  out += word.second;
  out += "\r\n";
}

template <class... Words>
void append_words(std::string& out, const Words&... words) {
  append_header(out, '*', sizeof...(Words));
  (append_word(out, words), ...);
}

}  // namespace redlock::redis
