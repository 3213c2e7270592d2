// Tokens and times that several tests of the scripts use.
#pragma once

#include <chrono>

#include "lock/core/messages/request.h"

namespace redlock::redis {

// No key with this TTL expires during a test, even on a slow machine.
inline constexpr core::Millis kLong = std::chrono::seconds(1000);
inline constexpr core::Millis kLonger = std::chrono::seconds(2000);
inline constexpr Token kOurs{0x0123456789abcdef, 0xfedcba9876543210};
inline constexpr Token kTheirs{7, 7};
inline constexpr core::Fencing kHourMs = 3600000;

inline core::Request remove(Token token = kOurs) {
  return core::RemoveRequest{.token = token, .hand_over = core::HandOver::not_queued};
}

}  // namespace redlock::redis
