// Reads the key of a shared lock, as lock/redis/scripts/parts/shared_lock.lua writes it.
#pragma once

#include <string_view>
#include <vector>

#include "lock/core/base/share.h"
#include "lock/core/base/time.h"
#include "redlock/token.h"

namespace redlock::redis {

struct SharedHolder {
  Token token;
  core::Millis ends{0};  // by the node's clock
  core::Share share = core::Share::reader;
  friend bool operator==(const SharedHolder&, const SharedHolder&) = default;
};

// Returns an empty list if `value` is not the value of a shared lock's key.
std::vector<SharedHolder> read_shared_lock(std::string_view value);

}  // namespace redlock::redis
