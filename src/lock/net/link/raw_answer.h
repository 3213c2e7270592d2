// The result of commands that a caller has encoded itself, for instance for administration.
#pragma once

#include <cstdint>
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

// Whether a caller that was told of a timeout also gets the final answer.
enum class LateAnswer : std::uint8_t { dropped, delivered };

}  // namespace redlock::net
