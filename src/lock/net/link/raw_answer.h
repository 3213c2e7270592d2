// The result of commands that a caller has encoded itself, for instance for administration.
#pragma once

#include <string>
#include <vector>

#include "lock/core/base/time.h"
#include "lock/redis/codec.h"
#include "redlock/error.h"

namespace redlock::net {

// The replies, or the reason why there are none.
struct RawAnswer {
  Cause cause = Cause::none;
  std::string text;
  std::vector<redis::Value> values;
  core::Micros elapsed{0};
};

}  // namespace redlock::net
