// Counters expire after max_ttl, and yet their values keep growing if the clock is set back (rule S5).
#include <map>

#include "tests/lock/redis/scripts/load/stopped_clock_fixture.h"

namespace redlock::redis {
namespace {

using namespace std::chrono_literals;

class ServerFloor : public StoppedClockFixture {
 protected:
  core::Fencing count(const std::string& name, core::Micros client_ahead = {}) {
    const core::AcquireRequest acquire{{1, 1}, 1s, false, (now_ + client_ahead).count(), 30s};
    const core::Reply reply = wire_.ask(acquire, name).reply;
    EXPECT_EQ(reply, model_.execute(now_, acquire, name));
    wire_.command({"DEL", name});
    model_.data.keys.clear();
    return reply.fencing;
  }
  // Deletes what has expired, as the server does in the background.
  void expire() {
    wire_.command({"EVAL",
                   "for _, name in ipairs{'0', '1', '2', 'redlock:time'} do redis.call('GET', "
                   "'redlock:fence:' .. name) end",
                   "0"});
    model_.data.floor.expire(now_);
    std::erase_if(model_.data.counters, [&](const auto& one) { return now_ >= one.second.expires + 1ms; });
  }
};

TEST_F(ServerFloor, ValuesGrowWhereverTheClockLands) {
  std::map<std::string, core::Fencing> latest;
  for (int i = 0; i < 1000 && !HasFailure(); ++i) {
    const core::Millis idle{below(4) == 0 ? below(90'000) : below(600)};
    move_clock(idle);
    expire();
    if (below(4) == 0) move_clock(core::Millis{below(10'000) - 5000} - idle);
    const std::string name = std::to_string(below(3));
    const core::Fencing value = count(name, core::Millis{below(20'000) - 10'000});
    EXPECT_GT(value, std::exchange(latest[name], value)) << i;
  }
}

TEST_F(ServerFloor, OneKeyReplacesTheCountersForAnHour) {
  count("0");
  const core::Fencing before = count("1");
  move_clock(31s);
  expire();
  EXPECT_EQ(wire_.command({"DBSIZE"}).integer, 1);
  move_clock(-1h);
  EXPECT_GT(count("1"), before);
}

TEST_F(ServerFloor, ANodeWhoseClockWasAheadAffectsOnlyTheNamesOfThatTime) {  // I3
  count("0");
  move_clock(10min);
  const core::Fencing ahead = count("1", -10min);
  move_clock(1min);
  expire();
  move_clock(-10min);
  EXPECT_EQ(count("2"), now_.count());
  EXPECT_GT(count("1"), ahead);
}

TEST_F(ServerFloor, AClientWithAWrongClockAffectsOnlyItsOwnNames) {  // I2
  for (int i = 0; i < 40; ++i) {
    count("0", 1h);
    move_clock(i * 1s);
    EXPECT_EQ(count("new" + std::to_string(i)), now_.count());
  }
}

}  // namespace
}  // namespace redlock::redis
