// The commands that a client's program (transaction.h) may use. Each group has a source file of its own.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

#include "agent/keeper/commands/transaction.h"

namespace redlock::keeper {

inline constexpr Millis kMillisecond{1};
inline constexpr Millis kSecond{1000};
inline constexpr const char* kNoInteger = "ERR value is not an integer or out of range";
inline constexpr const char* kSyntaxError = "ERR syntax error";

struct Command {
  // Which arguments after the command's name are keys.
  enum class Keys : std::uint8_t { none, first, all, every_other };
  enum class Use : std::uint8_t { reads, writes };

  std::string_view name;
  // The limits for the number of arguments, including the name; 0 means no limit.
  std::size_t min_size;
  std::size_t max_size;
  Use use;
  Reply (*run)(Transaction&, const Arguments&);
  Keys keys = Keys::first;

  [[nodiscard]] bool accepts(std::size_t size) const {
    return size >= min_size && (max_size == 0 || size <= max_size);
  }
};

std::span<const Command> key_commands();  // for keys of any type, and those without a key
std::span<const Command> string_commands();
std::span<const Command> member_commands();  // for hashes, sorted sets and signals

// Whether this is a known command with too few or too many arguments.
bool has_wrong_number(const Arguments& args);

// Fails the program, since a command would overwrite this lock.
Reply refuse_theft(Transaction& keys, const std::string& key);

}  // namespace redlock::keeper
