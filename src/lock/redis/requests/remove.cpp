// Sends release.lua to release a lock, or remove.lua if the token never had an entry in the wait queue. Reads
// the reply.
#include "lock/core/base/assert.h"
#include "lock/redis/requests/reading.h"
#include "lock/redis/requests/request_codec.h"

namespace redlock::redis {
namespace {

using core::HandOver;

// Returns ARGV[5] of release.lua: when the script hands over the lock.
std::string_view digit_of(HandOver hand_over) {
  switch (hand_over) {
    case HandOver::ours_or_free:
      return "1";
    case HandOver::ours:
      return "2";
    case HandOver::nobody:
      return "0";
    case HandOver::not_queued:
      break;
  }
  core::assertion_failed("a hand-over without a digit", __FILE__, __LINE__);
}

}  // namespace

const Script* script_of(const core::RemoveRequest& request) {
  return request.hand_over == HandOver::not_queued ? &remove_script() : &release_script();
}

void append(const core::RemoveRequest& request, const Target& to) {
  const TokenDigits token(request.token);
  if (request.hand_over == HandOver::not_queued) return append_script(to, remove_script(), token);
  append_script(to, release_script(), token, WaiterDigits(request.waiter), Digits(request.proposal),
                Digits(request.max_ttl), digit_of(request.hand_over));
}

Interpreted read(const core::RemoveRequest& /*request*/, const Value* values) {
  return read_script_result(values[0]);
}

}  // namespace redlock::redis
