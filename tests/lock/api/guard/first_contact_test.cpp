// The library on a Redis server that has just started.
#include <gtest/gtest.h>

#include <sstream>

#include "redlock/guard_admin.h"
#include "redlock/redlock.h"
#include "tests/support/granted.h"
#include "tests/support/redis_server.h"

namespace redlock::test {
namespace {

using namespace std::chrono_literals;

TEST(FirstContact, ADevelopmentClientWorksThroughFlushesAndARestart) {
  RedisServer server(volatile_server());
  auto manager = LockManager::create({.nodes = {server.url() + "?dev=true"}}).value();
  std::uint64_t previous = 0;
  for (int test = 0; test < 100; ++test) {
    auto lease = manager.try_acquire("job", {.fencing = true});
    ASSERT_TRUE(lease) << lease.error();
    EXPECT_GT(lease->fencing_token(), previous);
    previous = lease->fencing_token().value();
    lease->release();
    server.command({"FLUSHALL"});
  }
  server.kill();
  server.start();
  EXPECT_TRUE(manager.acquire("job", {.wait = 10s}));
  EXPECT_FALSE(granted(manager.try_acquire("job", {.ttl = 31s})));
}

TEST(FirstContact, AMutexWaitsForTheFirstQuarantineUnlessItIsImpatient) {
  const RedisServer server(volatile_server());
  const auto manager = LockManager::create({.nodes = {server.url()}, .max_ttl = 12s}).value();
  Mutex impatient(manager, "a", {.patience = 200ms});
  EXPECT_THROW(impatient.lock(), std::system_error);
  Mutex usual(manager, "b");
  const std::lock_guard held(usual);
  EXPECT_GT(usual.valid_for(), 0ms);
}

TEST(FirstContact, AMutexAlsoWaitsForTheQuarantineAfterARestart) {
  RedisServer server(volatile_server());
  const ClientOptions options{.nodes = {server.url()}, .max_ttl = 12s};
  ASSERT_TRUE(admin::init(options, {.force = true})->done);
  const auto manager = LockManager::create(options).value();
  Mutex mutex(manager, "a");
  { const std::lock_guard before(mutex); }
  server.kill();
  server.start();
  const std::lock_guard held(mutex);
  EXPECT_GT(mutex.valid_for(), 0ms);
}

TEST(FirstContact, AnErrorShowsInStreamsAndExceptions) {
  const auto manager = LockManager::create({});
  std::ostringstream printed;
  printed << manager.error();
  EXPECT_EQ(printed.str(), manager.error().message());
  try {
    static_cast<void>(manager.value());
    FAIL() << "value() must throw";
  } catch (const std::exception& thrown) {
    EXPECT_EQ(thrown.what(), manager.error().message());
  }
}

TEST(FirstContact, AThreadThatWaitsForItselfIsReported) {
  const RedisServer server(volatile_server());
  std::stop_source reported;
  const auto log = [&](LogLevel, std::string_view line) {
    if (line.find("not reentrant") != std::string_view::npos) reported.request_stop();
  };
  auto manager = LockManager::create({.nodes = {server.url() + "?dev=true"}, .log = log}).value();
  const auto first = manager.acquire("job", {.max_hold = 20s});
  EXPECT_FALSE(granted(manager.acquire("job", {.stop = reported.get_token()})));
}

}  // namespace
}  // namespace redlock::test
