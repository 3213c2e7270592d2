#include "lock/redis/shared_lock.h"

#include <cstdint>

#include "lock/redis/info.h"
#include "lock/redis/scripts.h"

namespace redlock::redis {
namespace {

// Removes the first word and the character behind it from `text`, and returns the word.
std::string_view take_word(std::string_view& text, char end) {
  const auto at = text.find(end);
  const auto word = text.substr(0, at);
  text.remove_prefix(at == std::string_view::npos ? text.size() : at + 1);
  return word;
}

}  // namespace

std::vector<SharedHolder> read_shared_lock(std::string_view value) {
  if (!value.starts_with(kSharedLock)) return {};
  value.remove_prefix(kSharedLock.size());
  std::vector<SharedHolder> holders;
  while (!value.empty()) {
    const auto token = Token::parse(take_word(value, ' '));
    const auto ends = parse_number<std::int64_t>(take_word(value, ' '));
    const auto share = parse_number<std::uint16_t>(take_word(value, '\n'));
    if (!token || !ends || !share) return {};
    holders.push_back({*token, core::Millis{*ends}, core::Share{*share}});
  }
  return holders;
}

}  // namespace redlock::redis
