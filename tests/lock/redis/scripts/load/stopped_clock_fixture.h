// A real server whose clock moves only when the test says so, and the simulator's model of it.
#pragma once

#include <gtest/gtest.h>

#include <random>
#include <string>

#include "tests/lock/redis/scripts/notation.h"
#include "tests/lock/redis/scripts/wire.h"
#include "tests/model/sim/nodes/redis_model.h"
#include "tests/support/redis_server.h"

namespace redlock::redis {

class StoppedClockFixture : public testing::Test {
 protected:
  StoppedClockFixture() { move_clock({}); }

  void move_clock(core::Micros by) { server_.stop_clock(now_ += by); }
  std::int64_t below(std::int64_t limit) { return static_cast<std::int64_t>(random_() >> 1U) % limit; }

  core::Micros now_ = notation::kStart;
  test::RedisServer server_{
      {.durable = false, .password = {}, .settings = {}, .clock_shim = REDLOCK_CLOCK_SHIM}};
  Wire wire_{server_.port()};
  sim::RedisModel model_{{}};

 private:
  std::mt19937_64 random_{1};  // NOLINT(cert-msc51-cpp): the tests must be repeatable
};

}  // namespace redlock::redis
