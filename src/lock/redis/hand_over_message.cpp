#include "lock/redis/hand_over_message.h"

#include <array>
#include <utility>
#include <vector>

#include "lock/core/base/hex.h"
#include "lock/core/vote/fencing.h"
#include "lock/redis/codec.h"
#include "lock/redis/guard_wire.h"
#include "lock/redis/info.h"
#include "lock/redis/requests/reading.h"
#include "lock/redis/scripts.h"

namespace redlock::redis {
namespace {

// The number of fields in a message.
constexpr std::size_t kFields = 5;
constexpr std::size_t kFieldsWithShare = 6;
constexpr std::size_t kFieldsWithSkipped = 7;

// The number of a heartbeat also says what the client wants. The ranges of these numbers are:
//   - from 0: the whole lock;
//   - from kReader: a reader's share, with kReaderRounds different heartbeats;
//   - from kPermits: a permit. Each possible number of permits has a range of kPermitRounds heartbeats.
// shared_lock.lua has the same ranges.
constexpr std::int64_t kReader = 5000000000;
constexpr std::int64_t kPermits = 6000000000;
constexpr std::int64_t kReaderRounds = 1000000000;
constexpr std::int64_t kPermitRounds = 4000000;

// Decodes a message, or returns nothing if its end is missing. To find that out, this appends a status reply,
// "+end". After a complete message, the decoder returns "+end" as a value of its own. Otherwise it takes
// "+end" for a part of the message.
std::vector<Value> decode(std::string_view message) {
  constexpr std::size_t kMax = 1 + kCheckReplies;
  Decoder decoder;
  decoder.feed(message);
  std::vector<Value> values;
  Value value;
  auto status = decoder.next(value);
  for (; status == Decoder::Status::value; status = decoder.next(value)) {
    if (values.size() == kMax) return {};
    values.push_back(std::move(value));
  }
  decoder.feed("+end\r\n");
  if (status != Decoder::Status::need_more || decoder.next(value) != Decoder::Status::value) return {};
  if (value.type != Value::Type::status || value.text != "end") return {};
  return values;
}

}  // namespace

void write_waiter(core::Waiter waiter, char* to) {
  core::write_hex(static_cast<std::uint64_t>(waiter), to);
}

std::string channel_of(core::Waiter waiter) {
  std::string channel(kQueuePrefix.size() + kWaiterChars, '0');
  kQueuePrefix.copy(channel.data(), kQueuePrefix.size());
  write_waiter(waiter, channel.data() + kQueuePrefix.size());
  return channel;
}

std::int64_t heartbeat_number(core::Round round, core::Sharing sharing) {
  const std::int64_t number{static_cast<std::uint32_t>(round)};
  if (sharing == core::Sharing::exclusive) return number;
  if (sharing == core::Sharing::readers) return kReader + number % kReaderRounds;
  return kPermits + std::int64_t{static_cast<std::uint16_t>(sharing)} * kPermitRounds +
         number % kPermitRounds;
}

core::Round round_of_heartbeat(std::int64_t number) {
  if (number >= kPermits) number %= kPermitRounds;
  if (number >= kReader) number -= kReader;
  return static_cast<core::Round>(number);
}

std::optional<HeardHandOver> read_hand_over(std::string_view message) {
  const auto values = decode(message);
  if (values.empty() || values[0].type != Value::Type::array) return std::nullopt;
  const auto& fields = values[0].items;
  if (fields.size() < kFields || fields.size() > kFieldsWithSkipped) return std::nullopt;
  if (fields[0].text != kWireVersion) return std::nullopt;
  for (const Value& field : fields)
    if (field.type != Value::Type::bulk) return std::nullopt;
  const auto token = Token::parse(fields[1].text);
  const auto heartbeat = parse_number<std::int64_t>(fields[2].text);
  const auto fencing = parse_number<std::int64_t>(fields[3].text);
  constexpr std::int64_t kMaxHeartbeat = 9999999999;
  if (!token || !heartbeat || *heartbeat < 0 || *heartbeat > kMaxHeartbeat) return std::nullopt;
  if (*heartbeat > UINT32_MAX && *heartbeat < kReader) return std::nullopt;
  if (!fencing || fields[4].text.empty()) return std::nullopt;
  if (*fencing != core::kNoFencing && !core::usable(*fencing)) return std::nullopt;
  HeardHandOver heard{fields[4].text, {*token, round_of_heartbeat(*heartbeat), *fencing}, std::nullopt};
  if (fields.size() == kFieldsWithShare) {
    const auto share = parse_number<std::uint16_t>(fields[5].text);
    if (!share || *share == 0) return std::nullopt;
    heard.hand_over.share = core::Share{*share};
  }
  if (fields.size() == kFieldsWithSkipped) {
    const auto skipped = parse_number<std::uint16_t>(fields[6].text);
    if (fields[5].text != "0" || !skipped || !may_have_skipped(*fencing, *skipped)) return std::nullopt;
    heard.hand_over.skipped = *skipped;
  }
  if (values.size() == 1) return heard;
  const auto sections = values.size() == 1 + kCheckReplies ? Sections::apart : Sections::joined;
  if (values.size() != 1 + static_cast<std::size_t>(check_replies(sections))) return std::nullopt;
  CheckMemory without_record;
  without_record.keys = 2;
  heard.reading = read_check(&values[1], sections, without_record);
  if (!heard.reading) return std::nullopt;
  heard.receipted_spaces = receipted_spaces(values.back().text);
  return heard;
}

std::optional<std::string> take_own_message(Value& reply) {
  if (reply.type != Value::Type::array || reply.items.size() != 3 ||
      reply.items[0].type != Value::Type::bulk || reply.items[0].text != "own")
    return std::nullopt;
  std::vector<Value> items = std::move(reply.items);
  reply = std::move(items[1]);
  return std::move(items[2].text);
}

}  // namespace redlock::redis
