// Decodes and interprets any bytes as replies of a hostile server. The first byte of the input chooses the
// size of the pieces in which the bytes arrive. The second byte chooses the request that they answer. All
// other bytes are what the server sends.
#include <string>
#include <vector>

#include "lock/core/vote/fencing.h"
#include "lock/redis/batch.h"
#include "lock/redis/codec.h"
#include "tests/model/fuzz/check.h"
#include "tests/model/fuzz/targets.h"

namespace redlock::fuzz {
namespace {

using namespace redis;

// The limits are low, so that a fuzzer's short inputs reach them.
DecoderLimits tight() {
  DecoderLimits limits;
  limits.max_buffered_bytes = 256;
  limits.max_bulk_bytes = 100;
  limits.max_array_items = 16;
  limits.max_line_bytes = 64;
  limits.max_depth = 3;
  return limits;
}

int depth_of(const Value& value) {
  return value.type == Value::Type::array || value.type == Value::Type::push ? 1 : 0;
}

std::size_t check_shape(const Value& value, int depth) {
  FUZZ_CHECK(depth <= 3);
  const bool has_items = value.type == Value::Type::array || value.type == Value::Type::push;
  FUZZ_CHECK(has_items || value.items.empty());
  FUZZ_CHECK(value.type != Value::Type::push || depth == 1);
  FUZZ_CHECK(value.type == Value::Type::integer || value.integer == 0);
  FUZZ_CHECK(value.text.size() <= 100);
  for (const core::Request& first :
       {core::Request{core::RemoveRequest{}}, core::Request{core::AcquireRequest{.proposal = 1}}})
    if (auto batch = BatchReply::read(value, first, core::kMaxBatch))
      for (std::size_t i = 0; i < core::kMaxBatch; ++i)
        if (const Interpreted* answer = batch->next()) FUZZ_CHECK(!answer->protocol_error);
  std::size_t items = value.items.size();
  for (const auto& item : value.items) items += check_shape(item, depth + depth_of(item));
  return items;
}

struct Run {
  std::vector<Value> values;
  bool broken = false;
};

Run run(std::string_view bytes, std::size_t piece) {
  Decoder decoder(tight());
  Run result;
  Value value;
  while (!bytes.empty() && !result.broken) {
    decoder.feed(bytes.substr(0, piece));
    bytes.remove_prefix(std::min(piece, bytes.size()));
    auto status = decoder.next(value);
    for (; status == Decoder::Status::value; status = decoder.next(value)) result.values.push_back(value);
    result.broken = status == Decoder::Status::broken;
    FUZZ_CHECK(result.broken == !decoder.problem().empty());
    FUZZ_CHECK(is_clean_line(decoder.problem()));
  }
  return result;
}

bool same(const Value& a, const Value& b) {
  if (a.type != b.type || a.integer != b.integer || a.text != b.text || a.items.size() != b.items.size())
    return false;
  for (std::size_t i = 0; i < a.items.size(); ++i)
    if (!same(a.items[i], b.items[i])) return false;
  return true;
}

core::Request request_of(std::uint8_t choice) {
  const core::Fencing fencing = (choice & 32U) != 0 ? 1790000000000000 : core::kNoFencing;
  constexpr core::Millis max_ttl = std::chrono::seconds(30);
  if ((choice & 64U) != 0) return core::EnterRequest{.proposal = fencing, .max_ttl = max_ttl};
  if ((choice & 16U) != 0) {
    if (fencing != core::kNoFencing) return core::CountRequest{.proposal = fencing, .max_ttl = max_ttl};
    return core::RaiseRequest{.fencing = 1, .max_ttl = max_ttl};
  }
  switch (choice & 3U) {
    case 0:
      return core::AcquireRequest{
          .want_time_left = (choice & 8U) != 0, .proposal = fencing, .max_ttl = max_ttl};
    case 1:
      return core::ExtendRequest{.heal = (choice & 4U) != 0, .fencing = fencing, .max_ttl = max_ttl};
    case 2:
      return core::RemoveRequest{};
    default:
      return core::KeepRequest{};
  }
}

void check_meaning(const core::Request& request, const Interpreted& got) {
  using core::ReplyKind;
  const auto& reply = got.reply;
  FUZZ_CHECK(is_clean_line(got.text));
  FUZZ_CHECK(got.protocol_error == (reply.kind == ReplyKind::unknown));
  FUZZ_CHECK(!got.protocol_error || reply.cause == Cause::protocol);
  const auto* acquire = std::get_if<core::AcquireRequest>(&request);
  const auto* enter = std::get_if<core::EnterRequest>(&request);
  const bool enters = enter != nullptr;
  const bool counts = std::holds_alternative<core::CountRequest>(request) ||
                      (acquire != nullptr && acquire->proposal != core::kNoFencing) ||
                      (enters && enter->proposal != core::kNoFencing);
  FUZZ_CHECK(!got.no_script || (counts && !enters && reply.kind == ReplyKind::granted) ||
             (reply.kind == ReplyKind::failed && acquire == nullptr));
  FUZZ_CHECK(reply.fencing == core::kNoFencing || core::usable(reply.fencing));
  FUZZ_CHECK(reply.fencing == core::kNoFencing || reply.kind == ReplyKind::granted);
  FUZZ_CHECK(reply.fencing == core::kNoFencing || counts ||
             std::holds_alternative<core::RaiseRequest>(request));
  FUZZ_CHECK(reply.skipped <= core::kMaxSkipped && (reply.skipped == 0 || reply.skipped < reply.fencing));
  FUZZ_CHECK((reply.kind == ReplyKind::granted) == (reply.cause == Cause::none));
  FUZZ_CHECK((reply.kind == ReplyKind::held) == (reply.cause == Cause::held));
  FUZZ_CHECK(reply.kind == ReplyKind::held || reply.time_left == core::kNoTimeLeft);
  FUZZ_CHECK(reply.time_left >= core::kNoTimeLeft && reply.time_left <= std::chrono::hours{10000});
  FUZZ_CHECK(reply.kind != ReplyKind::missing || enters || (acquire == nullptr && !counts));
  const bool has_place = reply.arrival != core::kNoArrival || reply.rank != 0 || reply.after;
  FUZZ_CHECK(!has_place || (enters && (reply.kind == ReplyKind::held || reply.kind == ReplyKind::missing)));
  FUZZ_CHECK(reply.arrival >= core::kNoArrival && reply.arrival <= core::kMaxFencing);
  FUZZ_CHECK(reply.final());
}

}  // namespace

void decoder(const std::uint8_t* data, std::size_t size) {
  if (size < 2) return;
  const auto request = request_of(data[1]);
  const auto bytes = text_of(data + 2, size - 2);
  const auto whole = run(bytes, std::max<std::size_t>(bytes.size(), 1));
  const auto cut = run(bytes, std::size_t{data[0]} + 1);
  // The result must not depend on the size of the pieces in which the bytes arrive.
  FUZZ_CHECK(cut.broken == whole.broken);
  FUZZ_CHECK(cut.values.size() == whole.values.size());
  for (std::size_t i = 0; i < whole.values.size(); ++i) {
    FUZZ_CHECK(same(cut.values[i], whole.values[i]));
    FUZZ_CHECK(check_shape(whole.values[i], depth_of(whole.values[i])) <= 16);
  }
  const auto step = static_cast<std::size_t>(replies_expected(request));
  for (std::size_t i = 0; i + step <= whole.values.size(); i += step)
    check_meaning(request, interpret(request, &whole.values[i]));
}

}  // namespace redlock::fuzz
