// What marks a *trial vote*: a guest's request for a key that is no lock, by which a readiness check learns
// whether a node grants locks (admin/access/trial_votes.h).
#pragma once

#include <cstdint>
#include <limits>
#include <string_view>

#include "lock/client/interface/host.h"

namespace redlock::client {

// A random token follows. Users who may queue for locks may write these keys, and no lock can have them.
inline constexpr std::string_view kTrialKeys = "redlock:line:check:";
inline constexpr std::uint32_t kTrialSlot = std::numeric_limits<std::uint32_t>::max();

constexpr bool is_trial(const RequestTag& tag) {
  return tag.machine == Machine::guest && tag.slot == kTrialSlot;
}

}  // namespace redlock::client
