// Tests what agents store with a lock. Agents of other versions read these formats, so they are spelled out
// here.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "agent/keeper/state/contents.h"
#include "agent/keeper/state/value.h"

namespace redlock::keeper {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t change_id(std::uint64_t agent, std::uint64_t count) {
  return agent << 32U | count;
}

TEST(KeeperValue, TheBodyIsOneLineOfFieldsAndTheClientsValue) {
  const Value value{Value::Kind::lease, 5ms, 60ms, 700ms, 8, {10, 9}, "two\nlines"};
  EXPECT_EQ(body_of(value), "l 5 60 700 8 10 9\ntwo\nlines");
  EXPECT_EQ(read_body(body_of(value)), value);
  const Value endless{.rest = kEndless};
  EXPECT_EQ(read_body(body_of(endless)), endless);
}

TEST(KeeperValue, AWallClockBefore1970StillGivesAReadableBody) {
  EXPECT_EQ(body_of({.since = -1ms}), "s 0 0 0 0\n");
}

TEST(KeeperValue, MalformedBodiesAreRefused) {
  for (const char* body :
       {"", "\n", "s 0 0 0 0", "x 0 0 0 0\n", "s 0 0 0\n", "s0 0 0 0 0\n", "sx1 0 0 0\n", "s 0  0 0 0\n",
        "s -1 0 0 0\n", "s 0 0 0 0 \n", "s 0 0 0 0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17\n"})
    EXPECT_FALSE(read_body(body)) << body;
}

TEST(KeeperValue, TimesWhoseSumCouldOverflowAreRefused) {
  EXPECT_TRUE(read_body("s 18014398509481984 18014398509481984 18014398509481 0\n"));
  for (const char* body :
       {"s 18014398509481985 0 0 0\n", "s 0 18014398509481985 0 0\n", "s 0 0 18014398509482 0\n"})
    EXPECT_FALSE(read_body(body)) << body;
}

TEST(KeeperValue, KeepsOnlyTheLatestChangeOfEachAgent) {
  Value value;
  for (const auto id : {change_id(1, 1), change_id(2, 1), change_id(1, 2)}) value.add(id);
  EXPECT_EQ(value.ids, (std::vector{change_id(1, 2), change_id(2, 1)}));
  EXPECT_EQ(value.id(), change_id(1, 2));
  EXPECT_EQ(value.changes, 3U);
  EXPECT_FALSE(value.has(change_id(1, 1)));
}

TEST(KeeperValue, ForgetsTheOldestOfSeventeenAgents) {
  Value value;
  for (std::uint64_t agent = 1; agent <= 17; ++agent) value.add(change_id(agent, 1));
  EXPECT_FALSE(value.has(change_id(1, 1)));
  EXPECT_TRUE(value.has(change_id(2, 1)));
  EXPECT_EQ(read_body(body_of(value)), value);
}

TEST(KeeperValue, TheKeyOutlastsTheClientsTtlByDriftAndMargin) {  // A1
  Value value;
  const Millis key_ttl = value.plan(9900ms, 50ms, 30s);
  EXPECT_EQ(key_ttl, 9900ms + 103ms + 50ms);
  EXPECT_EQ(value.rest, 0ms);
  EXPECT_EQ(value.left(key_ttl), 9900ms);
  EXPECT_EQ(value.left(10ms), 1ms) << "a lock that exists has some time left";
}

TEST(KeeperValue, TheMarginBeyondMaxTtlBecomesTheRest) {
  Value value;
  EXPECT_EQ(value.plan(30s, 50ms, 30s), 30s);
  EXPECT_EQ(body_of(value), "s 356 356 0 0\n");
  EXPECT_EQ(value.full_ttl(30s), 30'356ms);
  EXPECT_EQ(value.left(30s), 30s);
}

TEST(KeeperValue, RebasingAStoredLongLockDoesNotMoveItsEnd) {
  Value value{.rest = 70'050ms, .slack = 1050ms};
  EXPECT_EQ(value.left(30s), 99s);
  EXPECT_EQ(value.rebase(20s, 30s), 30s);  // 10 s later
  EXPECT_EQ(value.left(30s), 89s);
  EXPECT_EQ(value.rebase(-40s, 30s), 20'050ms);  // another 70 s later
  EXPECT_EQ(value.rest, 0ms);
}

TEST(KeeperValue, AStoredLockWithoutExpiryStaysSo) {
  Value value{.rest = kEndless};
  EXPECT_EQ(value.rebase(-1h, 30s), 30s);
  EXPECT_EQ(value.left(1s), kEndless);
  EXPECT_EQ(value.full_ttl(1s), std::chrono::years(100));
}

TEST(KeeperValue, AKeyLastsAtLeastAMillisecondAndAtMostACentury) {
  EXPECT_EQ(Value{}.full_ttl(-1s), 1ms);
  EXPECT_EQ(Value{.rest = std::chrono::years(100)}.full_ttl(1s), std::chrono::years(100));
}

TEST(KeeperContents, EachTypeHasItsStoredForm) {
  using Type = Contents::Type;
  const std::pair<Contents, std::string> rows[] = {
      {{Type::string, "owner"}, "owner"},
      {{Type::string, ""}, ""},
      {{Type::signal, "go"}, "\x01redlock:lgo"},
      {{Type::hash, "", {{"a:b", "1"}, {"mode", ""}}}, "\x01redlock:h3:a:b1:14:mode0:"},
      {{Type::sorted_set, "", {{"me", "2.5"}}}, "\x01redlock:z2:me3:2.5"},
      // A client must not be able to forge a hash.
      {{Type::string, "\x01redlock:h1:a1:1"}, "\x01redlock:s\x01redlock:h1:a1:1"},
  };
  for (const auto& [contents, stored] : rows) {
    EXPECT_EQ(stored_text(contents), stored);
    EXPECT_EQ(read_contents(stored), contents) << stored;
  }
}

TEST(KeeperContents, AStringThatLooksLikeASortedSetIsNotOne) {
  const std::string sorted_set = stored_text({Contents::Type::sorted_set, "", {{"me", "1"}}});
  EXPECT_TRUE(is_sorted_set(sorted_set));
  EXPECT_FALSE(is_sorted_set(stored_text({Contents::Type::string, sorted_set})));
}

TEST(KeeperContents, MalformedTextIsAString) {
  for (const char* rest :
       {"", "h", "x1:a1:1", "h1:a", "h1:a0", "h1:a2:1", "h1:a1:1x", "z-1:a1:1", "h18446744073709551615:a"}) {
    const std::string stored = std::string("\x01redlock:") + rest;
    EXPECT_EQ(read_contents(stored), (Contents{Contents::Type::string, stored})) << rest;
  }
}

TEST(KeeperContents, TheOwnerIsTheStringOrTheLongestMember) {
  const Contents text{Contents::Type::string, "me"};
  EXPECT_EQ(text.owner(), "me");
  EXPECT_TRUE(text.names("me"));
  EXPECT_FALSE(text.names("m"));
  const Contents hash{
      Contents::Type::hash, "", {{"a", "1"}, {"client:17", "1"}, {"client:18", "1"}, {"mode", "write"}}};
  EXPECT_EQ(hash.owner(), "client:17");
  EXPECT_TRUE(hash.names("mode"));
  EXPECT_FALSE(hash.names("write"));
  EXPECT_FALSE(hash.names(""));
}

}  // namespace
}  // namespace redlock::keeper
