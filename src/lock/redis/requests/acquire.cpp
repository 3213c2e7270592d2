// Sends SET NX PX to take a free lock. If the client wants a fencing token, count.lua follows. If it wants to
// know how long another holder's key lives, PTTL follows.
//
// If the server does not know count.lua by its hash, it has still executed the SET. So only the script is
// sent again, as a CountRequest. Its reply answers the whole acquire.
#include "lock/redis/requests/reading.h"
#include "lock/redis/requests/request_codec.h"

namespace redlock::redis {

using core::Millis;
using core::ReplyKind;

const Script* script_of(const core::AcquireRequest& request) {
  return request.proposal != core::kNoFencing ? &count_script() : nullptr;
}

void append(const core::AcquireRequest& request, const Target& to) {
  append_words(to.out, std::string_view("SET"), to.key, TokenDigits(request.token), std::string_view("NX"),
               std::string_view("PX"), Digits(request.ttl));
  if (request.proposal != core::kNoFencing) append(count_alone(request), to);
  if (request.want_time_left) append_words(to.out, std::string_view("PTTL"), to.key);
}

Interpreted read(const core::AcquireRequest& request, const Value* values) {
  const bool fenced = request.proposal != core::kNoFencing;
  if (fenced && !may_be_counter(values[1])) return protocol_error(values[1]);
  Millis time_left = core::kNoTimeLeft;
  if (request.want_time_left) {
    // An error in reply to PTTL, such as a missing permission, only means that the time left is unknown.
    const Value& last = values[fenced ? 2 : 1];
    const bool is_ttl = last.type == Value::Type::integer && last.integer >= -2;
    if (!is_ttl && last.type != Value::Type::error) return protocol_error(last);
    if (is_ttl) time_left = Millis{last.integer};
  }
  const Value& first = values[0];
  if (first.type == Value::Type::error) return refused(first, false);
  if (first.type == Value::Type::nil) return held(time_left);
  if (first.type == Value::Type::status && first.text == "OK")
    return fenced ? granted_with_counter(values[1]) : plain(ReplyKind::granted);
  return protocol_error(first);
}

// ---- CountRequest: creates only the fencing token --------------------------------------------------------

const Script* script_of(const core::CountRequest& /*request*/) {
  return &count_script();
}

void append(const core::CountRequest& request, const Target& to) {
  append_fencing_script(to, count_script(), TokenDigits(request.token), Digits(request.proposal),
                        Digits(request.max_ttl));
}

Interpreted read(const core::CountRequest& /*request*/, const Value* values) {
  return may_be_counter(values[0]) ? granted_with_counter(values[0]) : protocol_error(values[0]);
}

}  // namespace redlock::redis
