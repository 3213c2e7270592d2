// What a client of the agent has stored in a lock's key. Most lock libraries store a string. Some store a
// hash or a sorted set that names the lock's owner. The record (value.h) holds all of these as one text, so
// the rest of the agent treats them alike.
#pragma once

#include <map>
#include <string>
#include <string_view>

namespace redlock::keeper {

struct Contents {
  // A `signal` is a list with one element, which wakes a client that waits with BLPOP.
  enum class Type : char { string = 's', hash = 'h', sorted_set = 'z', signal = 'l' };

  Type type = Type::string;
  std::string text{};  // of a string or a signal
  // The fields of a hash with their values, or the members of a sorted set with their scores.
  std::map<std::string, std::string> members{};

  // Whether `owner` is the string, or one of the members.
  [[nodiscard]] bool names(const std::string& owner) const;
  // The string, or the longest member. Libraries use a random text for the owner, and short names for flags.
  [[nodiscard]] std::string owner() const;

  friend bool operator==(const Contents&, const Contents&) = default;
};

// A string is stored as it is. Other types begin with a mark, and so does a string that itself begins with
// the mark.
std::string stored_text(const Contents& contents);
// Any text that stored_text() cannot have returned is a string.
Contents read_contents(std::string_view stored);
// Looks only at the mark, without copying the text.
bool is_sorted_set(std::string_view stored);

}  // namespace redlock::keeper
