#include "databases/sql/table/hand_over_text.h"

#include <cstdint>

#include "databases/sql/access/fields.h"
#include "lock/core/base/fields.h"
#include "lock/core/base/hex.h"
#include "redlock/token.h"

namespace redlock::sql {
std::string channel_of(core::Waiter waiter) {
  return "redlock_" + Token{0, static_cast<std::uint64_t>(waiter)}.to_string().substr(16);
}

std::string hand_over_text(std::string_view key, const core::HandOverMessage& message) {
  return "1 " + message.token.to_string() + ' ' +
         std::to_string(static_cast<std::uint32_t>(message.heartbeat)) + ' ' +
         std::to_string(message.fencing) + ' ' + std::to_string(static_cast<std::uint16_t>(message.share)) +
         ' ' + core::hex(key);
}

std::optional<HeardHandOver> read_hand_over_text(std::string_view text) {
  const auto found = split_fields<6>(text);
  if (!found) return std::nullopt;
  const auto& fields = *found;
  const auto token = Token::parse(fields[1]);
  const auto heartbeat = core::parse_number<std::uint32_t>(fields[2]);
  const auto fencing = core::parse_number<core::Fencing>(fields[3]);
  const auto share = core::parse_number<std::uint16_t>(fields[4]);
  auto key = core::unhex(fields[5]);
  if (fields[0] != "1" || !token || !heartbeat || !fencing || !share || !key || key->empty())
    return std::nullopt;
  return HeardHandOver{std::move(*key), {*token, core::Round{*heartbeat}, *fencing, core::Share{*share}}};
}

}  // namespace redlock::sql
