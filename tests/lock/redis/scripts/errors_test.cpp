// Makes a real server refuse requests for every reason that it can have, both plain commands and commands
// inside scripts. The library must report the cause and the server's message, and no key may change.
#include <gtest/gtest.h>

#include <chrono>
#include <filesystem>
#include <string>
#include <thread>

#include "lock/redis/codec.h"
#include "tests/lock/redis/scripts/values.h"
#include "tests/lock/redis/scripts/wire.h"
#include "tests/support/redis_server.h"

namespace redlock::redis {
namespace {

using core::kNoTimeLeft;
using core::Millis;
using core::Reply;
using core::ReplyKind;
using core::Request;
using namespace std::chrono_literals;

constexpr Token kSmallToken{1, 2};

constexpr Request kAcquire = core::AcquireRequest{.token = kSmallToken, .ttl = kLong};
constexpr Request kAcquireAndAsk =
    core::AcquireRequest{.token = kSmallToken, .ttl = kLong, .want_time_left = true};
constexpr Request kExtend = core::ExtendRequest{.token = kSmallToken, .ttl = 2 * kLong};
constexpr Request kHeal = core::ExtendRequest{.token = kSmallToken, .ttl = kLong, .heal = true};
constexpr Request kRelease = core::RemoveRequest{.token = kSmallToken};
constexpr Request kRemove =
    core::RemoveRequest{.token = kSmallToken, .hand_over = core::HandOver::not_queued};

test::RedisOptions with(std::vector<std::string> settings, std::string password = {}) {
  return {.durable = false, .password = std::move(password), .settings = std::move(settings)};
}

void expect_failed(Wire& wire, const Request& request, const std::string& key, Cause cause) {
  const auto got = wire.ask(request, key);
  EXPECT_EQ(got.reply, (Reply{ReplyKind::failed, cause, kNoTimeLeft}))
      << to_string(got.reply.cause) << " for " << request.index() << ": " << got.text;
  EXPECT_FALSE(got.text.empty());
  EXPECT_FALSE(got.protocol_error);
}

void expect_granted(Wire& wire, const Request& request, const std::string& key) {
  const auto got = wire.ask(request, key);
  EXPECT_EQ(got.reply, (Reply{ReplyKind::granted})) << request.index() << ": " << got.text;
}

// Every request that writes must fail, both for the key `free`, which nobody has, and for `mine`, which has
// our token.
void expect_no_writes(Wire& wire, Cause cause) {
  expect_failed(wire, kAcquire, "free", cause);
  expect_failed(wire, kAcquireAndAsk, "free", cause);
  expect_failed(wire, kHeal, "free", cause);
  expect_failed(wire, kExtend, "mine", cause);
  expect_failed(wire, kRelease, "mine", cause);
  expect_failed(wire, kRemove, "mine", cause);
}

TEST(ServerErrors, WithMemoryFullGrantsFailAndReleasesSucceed) {
  test::RedisServer server(with({}));
  Wire wire(server.port());
  expect_granted(wire, kAcquire, "mine");
  // Release once while there is memory. The server then knows the script, as in normal operation.
  expect_granted(wire, kRelease, "mine");
  expect_granted(wire, kAcquire, "mine");
  wire.command({"CONFIG", "SET", "maxmemory-policy", "noeviction"});
  wire.command({"CONFIG", "SET", "maxmemory", "1"});
  expect_failed(wire, kAcquire, "free", Cause::out_of_memory);
  expect_failed(wire, kAcquireAndAsk, "free", Cause::out_of_memory);
  expect_failed(wire, kHeal, "free", Cause::out_of_memory);
  expect_granted(wire, kExtend, "mine");
  expect_granted(wire, kRelease, "mine");
  EXPECT_EQ(wire.command({"DBSIZE"}).integer, 0);
}

TEST(ServerErrors, WithMemoryFullAReleaseByTextSucceedsToo) {
  test::RedisServer server(with({}));
  Wire wire(server.port());
  expect_granted(wire, kAcquire, "mine");
  wire.command({"CONFIG", "SET", "maxmemory", "1"});
  EXPECT_EQ(wire.ask_as(kRemove, "mine", true).reply, (Reply{ReplyKind::granted}));
}

TEST(ServerErrors, ReplicasRefuseEveryRequest) {
  test::RedisServer server(with({}));
  Wire wire(server.port());
  expect_granted(wire, kAcquire, "mine");
  const auto unused_port = std::to_string(test::free_port());
  wire.command({"REPLICAOF", "127.0.0.1", unused_port});
  expect_no_writes(wire, Cause::read_only);
  wire.command({"CONFIG", "SET", "replica-serve-stale-data", "no"});
  // The server is a replica that has lost its master. It refuses a plain write because it is read-only, and a
  // script because its master is down.
  expect_failed(wire, kAcquire, "free", Cause::read_only);
  for (const auto& request : {kExtend, kHeal, kRelease, kRemove})
    expect_failed(wire, request, "mine", Cause::master_down);
}

TEST(ServerErrors, TooFewReplicasAreReportedAsMisconfigured) {
  test::RedisServer server(with({}));
  Wire wire(server.port());
  expect_granted(wire, kAcquire, "mine");
  wire.command({"CONFIG", "SET", "min-replicas-to-write", "1"});
  if (wire.command({"EVAL", "return redis.call('SET', 'x', 'y')", "0"}).type == Value::Type::error)
    return expect_no_writes(wire, Cause::misconfigured);
  // Redis 6.0 lets scripts write although replicas are missing. So only plain writes fail.
  expect_failed(wire, kAcquire, "free", Cause::misconfigured);
  expect_failed(wire, kAcquireAndAsk, "free", Cause::misconfigured);
  expect_granted(wire, kExtend, "mine");
  expect_granted(wire, kRelease, "mine");
}

TEST(ServerErrors, AFailedSnapshotIsReportedAsMisconfigured) {
  test::RedisServer server(with({"save 3600 1", "enable-protected-configs yes"}));
  Wire wire(server.port());
  expect_granted(wire, kAcquire, "mine");
  const auto gone = std::filesystem::path(server.directory()) / "gone";
  std::filesystem::create_directory(gone);
  ASSERT_EQ(wire.command({"CONFIG", "SET", "dir", gone.string()}).text, "OK");
  std::filesystem::remove(gone);
  wire.command({"BGSAVE"});
  for (int i = 0;
       wire.command({"INFO", "persistence"}).text.find("rdb_last_bgsave_status:err") == std::string::npos;
       ++i) {
    ASSERT_LT(i, 3000) << "the snapshot did not fail";
    std::this_thread::sleep_for(10ms);
  }
  expect_no_writes(wire, Cause::misconfigured);
}

TEST(ServerErrors, RequestsBeforeTheLoginAreReportedAsAuthentication) {
  test::RedisServer server(with({}, "hunter2"));
  Wire wire(server.port());
  for (const auto& request : {kAcquire, kAcquireAndAsk, kExtend, kHeal, kRelease, kRemove})
    expect_failed(wire, request, "k", Cause::authentication);
  const auto wrong = wire.command({"AUTH", "wrong"});
  EXPECT_EQ(wrong.type, Value::Type::error);
  EXPECT_EQ(cause_of_error(wrong.text), Cause::authentication) << wrong.text;
  EXPECT_EQ(cause_of_error(wire.command({"AUTH", "nobody", "hunter2"}).text), Cause::authentication);
  EXPECT_EQ(wire.command({"AUTH", "hunter2"}).text, "OK");
  expect_granted(wire, kAcquire, "k");
}

TEST(ServerErrors, APasswordForAServerWithoutOneIsReportedAsAuthentication) {
  test::RedisServer server(with({}));
  const auto answer = Wire(server.port()).command({"AUTH", "hunter2"});
  EXPECT_EQ(answer.type, Value::Type::error);
  EXPECT_EQ(cause_of_error(answer.text), Cause::authentication) << answer.text;
}

TEST(ServerErrors, MissingPermissionsAreReported) {
  test::RedisServer server(with({"user nothing on >pw ~* +auth", "user noscripts on >pw ~* +set +pttl",
                                 "user nodel on >pw ~* +@all -del -pexpire", "user nopttl on >pw ~* +set",
                                 "user nokeys on >pw ~other:* +@all"}));
  const auto as = [&](Wire& wire, std::string_view user) {
    EXPECT_EQ(wire.command({"AUTH", user, "pw"}).text, "OK");
  };
  Wire root(server.port());
  expect_granted(root, kAcquire, "mine");
  for (const char* user : {"nothing", "nokeys"}) {
    Wire wire(server.port());
    as(wire, user);
    expect_no_writes(wire, Cause::permission);
  }
  Wire no_scripts(server.port());
  as(no_scripts, "noscripts");
  expect_granted(no_scripts, kAcquire, "other:1");
  for (const auto& request : {kExtend, kHeal, kRelease, kRemove})
    expect_failed(no_scripts, request, "mine", Cause::permission);
  Wire no_del(server.port());
  as(no_del, "nodel");
  for (const auto& request : {kExtend, kRelease, kRemove})
    expect_failed(no_del, request, "mine", Cause::permission);
  // If the user may not call PTTL, the lock still works. Only the remaining TTL of another owner's key is
  // unknown.
  Wire no_pttl(server.port());
  as(no_pttl, "nopttl");
  EXPECT_EQ(no_pttl.ask(kAcquireAndAsk, "mine").reply, (Reply{ReplyKind::held, Cause::held, kNoTimeLeft}));
  EXPECT_EQ(root.command({"GET", "mine"}).text, kSmallToken.to_string());
}

TEST(ServerErrors, TooManyClientsAreReported) {
  test::RedisServer server(with({}));
  Wire first(server.port());
  ASSERT_EQ(first.command({"CONFIG", "SET", "maxclients", "1"}).text, "OK");
  const auto answer = Wire(server.port()).read();
  EXPECT_EQ(answer.type, Value::Type::error);
  EXPECT_EQ(cause_of_error(answer.text), Cause::max_clients) << answer.text;
  first.command({"CONFIG", "SET", "maxclients", "100"});
}

TEST(ServerErrors, DisabledCommandsAreReportedWithTheServersMessage) {
  test::RedisServer server(with({"rename-command EVALSHA \"\"", "rename-command EVAL \"\""}));
  Wire wire(server.port());
  expect_granted(wire, kAcquire, "k");
  const auto got = wire.ask(kRelease, "k");
  EXPECT_EQ(got.reply, (Reply{ReplyKind::failed, Cause::other, kNoTimeLeft}));
  EXPECT_NE(got.text.find("unknown command"), std::string::npos) << got.text;
}

}  // namespace
}  // namespace redlock::redis
