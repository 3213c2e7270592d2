// Parses the input as a hand-over message: any client may publish any bytes on a waiter's channel.
#include <string>

#include "lock/core/vote/fencing.h"
#include "lock/redis/hand_over_message.h"
#include "tests/model/fuzz/check.h"
#include "tests/model/fuzz/targets.h"

namespace redlock::fuzz {

void hand_over(const std::uint8_t* data, std::size_t size) {
  const auto bytes = text_of(data, size);
  const auto heard = redis::read_hand_over(bytes);
  if (!heard) return;
  FUZZ_CHECK(!heard->key.empty() && heard->key.size() < size);
  FUZZ_CHECK(bytes.find(heard->key) != std::string_view::npos);
  FUZZ_CHECK(heard->hand_over.fencing == core::kNoFencing || core::usable(heard->hand_over.fencing));
  const core::HandOverMessage& message = heard->hand_over;
  FUZZ_CHECK(message.skipped <= core::kMaxSkipped);
  FUZZ_CHECK(message.skipped == 0 ||
             (message.skipped < message.fencing && message.share == core::Share::whole));
  FUZZ_CHECK(heard->reading || !redis::read_hand_over(bytes.substr(0, size - 1)));
  FUZZ_CHECK(!redis::read_hand_over(std::string(bytes) + "+\r\n"));
  if (!heard->reading || heard->reading->failed != Cause::none) return;
  FUZZ_CHECK(heard->reading->node_time >= core::Micros{0});
  FUZZ_CHECK(heard->reading->settling_left >= core::Millis{0} && heard->reading->lost >= 0);
  FUZZ_CHECK(heard->reading->history.known());
}

}  // namespace redlock::fuzz
