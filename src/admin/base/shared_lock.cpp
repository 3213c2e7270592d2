#include "admin/base/shared_lock.h"

#include <cstdint>

#include "lock/redis/info.h"
#include "lock/redis/scripts.h"

namespace redlock::redis {

std::vector<SharedHolder> read_shared_lock(std::string_view value) {
  if (!value.starts_with(kSharedLock)) return {};
  value.remove_prefix(kSharedLock.size());
  std::vector<SharedHolder> holders;
  while (!value.empty()) {
    const auto token = Token::parse(take_field(value));
    const auto ends = parse_number<std::int64_t>(take_field(value));
    const auto share = parse_number<std::uint16_t>(take_field(value, '\n'));
    if (!token || !ends || !share) return {};
    holders.push_back({*token, core::Millis{*ends}, core::Share{*share}});
  }
  return holders;
}

}  // namespace redlock::redis
