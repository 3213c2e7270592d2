#include "storage/redis/value_codec.h"

#include <string>

#include "lock/core/guard/guard_facts.h"
#include "lock/redis/requests/guest_codec.h"
#include "lock/redis/requests/reading.h"
#include "storage/core/value_request.h"
// The generated definitions of the scripts.
#include "storage/redis/scripts.inc"

namespace redlock::redis {
namespace {

using ValueStep = core::ValueRequest::Step;

const Script* value_script(const core::GuestRequest& guest) {
  const core::ValueRequest request = core::unpack_value(guest);
  if (request.step == ValueStep::write) return &kValueWriteScript;
  if (request.step == ValueStep::release) return &kValueReleaseScript;
  return request.step == ValueStep::lengthen ? &kValueLengthenScript : &kValueReadScript;
}

void append_value(const core::GuestRequest& guest, const Target& to) {
  using Text = std::string_view;
  const core::ValueRequest request = core::unpack_value(guest);
  const Script& script = *value_script(guest);
  const TokenDigits token(request.token);
  const std::string version = core::version_text(request.version);
  const Digits stay(core::max_key_lifetime(request.max_ttl));
  switch (request.step) {
    case ValueStep::read:
      return append_script(to, script, request.token == Token{} ? Text() : Text(token), Text(), stay);
    case ValueStep::mark_counter:
      return append_script(to, script, Text(), Text(), stay, Digits(request.ttl), flag(request.shortens));
    case ValueStep::promise:
      return append_script(to, script, token, Text(version).substr(0, 30), stay);
    case ValueStep::write:
      return append_script(to, script, token, version, Digits(request.ttl), flag(request.shortens),
                           request.sets_key ? Text(Digits(request.sets_until)) : Text(), stay,
                           request.texts->body, request.texts->note, flag(request.unconfirmed),
                           Digits(request.rest));
    case ValueStep::release:
      return append_script(to, script, token, to.excluded(core::kNobody), Digits(request.proposal),
                           Digits(request.max_ttl),
                           Text(request.hand_over == core::HandOver::ours ? "2" : "0"), version,
                           request.tombstone ? Text(request.texts->body) : Text(), stay);
    case ValueStep::lengthen:
      return append_script(to, script, token, Digits(request.ttl), stay);
  }
}

// Reads {kDone, kMissing or kHeldNoExpiry; PTTL; the node's clock in ms; perhaps a text}.
Interpreted read_value(const Value& value) {
  if (value.type == Value::Type::error) return refused(value, true);
  const auto& items = value.items;
  if (value.type != Value::Type::array || items.size() < 3 || items.size() > 4) return protocol_error(value);
  constexpr std::int64_t kMaxMillis = 9'999'999'999'999;
  for (std::size_t i = 0; i < 3; ++i)
    if (items[i].type != Value::Type::integer || items[i].integer < -2 || items[i].integer > kMaxMillis)
      return protocol_error(value);
  const std::int64_t code = items[0].integer;
  const bool has_text = items.size() == 4 && items[3].type == Value::Type::bulk;
  if (code != kDone && (!has_text || (code != kMissing && code != kHeldNoExpiry)))
    return protocol_error(value);
  Interpreted result = code == kDone      ? plain(core::ReplyKind::granted)
                       : code == kMissing ? plain(core::ReplyKind::missing, Cause::missing)
                                          : plain(core::ReplyKind::held, Cause::held);
  result.reply.time_left = core::Millis{items[1].integer};
  result.reply.node_time = core::Millis{items[2].integer};
  if (has_text) result.text = items[3].text;
  return result;
}

constexpr GuestCodec kValueCodec{value_script, append_value, read_value};

}  // namespace

void install_value_codec() {
  set_guest_codec(kValueCodec);
}

}  // namespace redlock::redis
