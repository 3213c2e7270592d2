// Tests that scripts end in bounded CPU time wherever they spend it, and that stalls do not end them.
#include <gtest/gtest.h>
#include <time.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <thread>

#include "agent/server/lua/script.h"
#include "lock/os/thread.h"
#include "tests/support/mentions.h"

namespace redlock::agent {
namespace {

using namespace std::chrono_literals;

#ifdef __has_feature
constexpr bool kHasAddressSanitizer = __has_feature(address_sanitizer);
#else
constexpr bool kHasAddressSanitizer = false;
#endif

std::chrono::nanoseconds used_cpu_time() {
  timespec now{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  return std::chrono::seconds(now.tv_sec) + std::chrono::nanoseconds(now.tv_nsec);
}

class AgentScriptTime : public testing::Test {
 protected:
  Reply run(Script& script, const Arguments& arguments = {}, const Script::Filter& filter = {}) {
    transaction.emplace(states, 0, 1000s);
    return script.run(*transaction, Arguments{"k"}, arguments, spare, filter);
  }

  // Without the limit, each of these scripts takes many seconds.
  void expect_interrupted(const std::string& text) {
    SCOPED_TRACE(text.substr(0, 200));
    Script script(text);
    spare = Allowance::kMaxSteps;
    const auto began = used_cpu_time();
    const Reply reply = run(script);
    EXPECT_LT(used_cpu_time() - began, 600ms);  // 28 ticks, of 10 ms at most
    EXPECT_TRUE(script.was_interrupted()) << reply.text;
    EXPECT_TRUE(reply.is_error(keeper::WireError::generic));
    EXPECT_TRUE(transaction->changes().empty());
    EXPECT_LE(spare, Allowance::kMaxSteps / 2) << "it pays for its time";
  }

  const keeper::States states{};
  std::optional<Transaction> transaction;
  std::int64_t spare = 0;
};

TEST_F(AgentScriptTime, IsLimitedInHandlersLibrariesAndInstructions) {
  const std::string begin = "redis.call('set', KEYS[1], 'me', 'NX') local zeros = ('\\0'):rep(1e6) ";
  for (const char* text : {
           "local function spin() repeat until false end xpcall(spin, spin)",
           "while true do pcall(table.insert, {}, -2^31, 0) end",
           "return (zeros .. zeros):find(zeros .. '!', 1, true)",
           "local t = {} for i = 1, 1e4 do t[i] = zeros end table.sort(t)",
           "local t = {} for i = 1, 1e4 do t[i] = zeros end table.sort(t, string.find)",
           "local longer = zeros .. zeros while zeros < longer do end",
           "local t = {} for i = 1, 5e3 do t[i] = 1e308 end while true do table.concat(t) end",
       })
    expect_interrupted(begin + text);
}

TEST_F(AgentScriptTime, IsLimitedInTheCompiler) {
  std::string text = "local a return a";
  while (text.size() < 1'000'000) text += " or a";
  expect_interrupted(text);
}

// Each number goes to the same slot, since its two halves have the same sum.
TEST_F(AgentScriptTime, IsLimitedWithCollidingKeys) {
  expect_interrupted(
      "local t = {} for i = 1, 6e4 do t[1 + i * 2^-20 + (2^31 - i) * 2^-52] = 1 end while true do next(t, "
      "nil) end");
}

TEST_F(AgentScriptTime, IsLimitedBeforeJsonIsEncoded) {
  expect_interrupted(
      "local empty, t = {}, {} for i = 1, 3e4 do empty[i] = 1 end for i = 1, 3e4 do empty[i] = nil end "
      "for i = 1, 2e4 do t[i] = empty end while true do cjson.encode(t) end");
}

TEST_F(AgentScriptTime, InterruptedScriptRunsAgain) {
  Script script(
      "if ARGV[1] then table.insert({}, -2^31, 0) end return redis.call('set', KEYS[1], 'me', 'NX')");
  for (int i = 0; i < 3; ++i) {
    EXPECT_TRUE(redlock::test::mentions(run(script, {"slow"}).text, {"ERR", "too long"}));
    EXPECT_EQ(run(script), Reply::ok());
    EXPECT_FALSE(script.was_interrupted());
  }
}

TEST_F(AgentScriptTime, CommandIsCompletedBeforeTheInterruption) {
  Script script("redis.call('get', 'a') redis.call('get', 'b')");
  int completed = 0;
  run(script, {}, [&](const Arguments&) {
    for (const Ticks began = cpu_ticks(); cpu_ticks() < began + 5;) {
    }
    ++completed;
    return std::nullopt;
  });
  EXPECT_TRUE(script.was_interrupted());
  EXPECT_EQ(completed, 1);
}

// During a stall, the thread handles no signal. Its CPU clock stands still, or in some virtual machines goes
// on.
TEST_F(AgentScriptTime, StallsDoNotEndALockScript) {
  Script script("if not redis.call('get', KEYS[1]) then return redis.call('set', KEYS[1], 'me') end");
  spare = -Allowance::kMaxSteps;
  const auto stall = [](const Arguments&) {
    const os::SignalsBlocked blocked;
    std::this_thread::sleep_for(30ms);
    for (const auto began = used_cpu_time(); used_cpu_time() < began + 150ms;) {
    }
    return std::nullopt;
  };
  EXPECT_EQ(run(script, {}, stall), Reply::ok());
}

TEST_F(AgentScriptTime, LargestLockScriptNeedsNoSharedBudget) {
  Script script("for i = 1, #ARGV do redis.call('set', ARGV[i], 'me', 'NX', 'PX', 25000) end return #ARGV");
  Arguments keys;
  for (int i = 0; i < 1000; ++i) keys.push_back("lock:" + std::to_string(i));
  // The budget is CPU time, of which AddressSanitizer needs several times as much.
  spare = kHasAddressSanitizer ? Allowance::kMaxSteps : -Allowance::kMaxSteps;
  EXPECT_EQ(run(script, keys), Reply::integer(1000));
}

}  // namespace
}  // namespace redlock::agent
