// Tests the verdict on a lock: whether it is held, who has it, for how long, and any faults. The verdict
// follows from the keys on the nodes alone, so the tests need no servers.
#include "admin/base/verdict.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tests/support/mentions.h"
#include "tests/support/substrings.h"

namespace redlock::admin {
namespace {

using std::chrono::milliseconds;
using Type = redis::Value::Type;
using redlock::test::mentions;

NodeKey key_in(KeyState state, std::string owner = {}, std::optional<milliseconds> left = {}) {
  NodeKey key;
  key.node = "n";
  key.state = state;
  key.owner = std::move(owner);
  key.time_left = left;
  return key;
}
NodeKey free_key() {
  return key_in(KeyState::free);
}
NodeKey held_by(const std::string& owner, int left_ms) {
  return key_in(KeyState::held, owner, milliseconds{left_ms});
}
NodeKey forever(const std::string& owner) {
  return key_in(KeyState::no_expiry, owner);
}
NodeKey list_key() {
  NodeKey key = key_in(KeyState::wrong_type);
  key.type = "list";
  return key;
}
NodeKey silent() {
  return key_in(KeyState::unreachable);
}

Inspection checked(std::vector<NodeKey> nodes) {
  Inspection inspection;
  inspection.nodes = std::move(nodes);
  set_verdict(inspection);
  return inspection;
}

TEST(Verdict, FreeNeedsAQuorumOfFreeNodes) {
  EXPECT_EQ(checked({free_key(), free_key(), free_key(), silent(), silent()}).verdict, Verdict::free);
  EXPECT_EQ(checked({free_key(), free_key(), silent(), silent(), silent()}).verdict, Verdict::uncertain);
  // Three of four nodes must report the lock as free. Only two do so here, and the other two do not answer.
  EXPECT_EQ(checked({free_key(), free_key(), silent(), silent()}).verdict, Verdict::uncertain);
  // Single keys on a minority come from failed attempts. Their clients are removing them, so they are no
  // fault.
  const auto undone = checked({free_key(), free_key(), free_key(), held_by("a", 10), held_by("b", 10)});
  EXPECT_EQ(undone.verdict, Verdict::free);
  EXPECT_TRUE(undone.faults.empty());
}

TEST(Verdict, HeldWhileAQuorumHasTheKey) {
  const auto held =
      checked({held_by("a", 10), held_by("a", 50), held_by("a", 30), held_by("a", 20), silent()});
  EXPECT_EQ(held.verdict, Verdict::held);
  EXPECT_EQ(held.owner, "a");
  EXPECT_EQ(held.time_left, milliseconds{20});
  EXPECT_TRUE(held.faults.empty());
  EXPECT_EQ(checked({held_by("a", 7)}).time_left, milliseconds{7});
}

TEST(Verdict, AKeyWithoutExpiryIsAVoteAndAProblem) {
  const auto held = checked({forever("a"), forever("a"), held_by("a", 20)});
  EXPECT_EQ(held.verdict, Verdict::held);
  EXPECT_FALSE(held.time_left);
  EXPECT_EQ(held.faults.size(), 2U);
  const auto bounded = checked({forever("a"), held_by("a", 20), free_key()});
  EXPECT_EQ(bounded.time_left, milliseconds{20});
}

TEST(Verdict, SplitWhenNobodyCanHaveAQuorum) {
  const auto split =
      checked({held_by("a", 10), held_by("a", 10), held_by("b", 10), held_by("b", 10), free_key()});
  EXPECT_EQ(split.verdict, Verdict::split);
  ASSERT_EQ(split.faults.size(), 1U);
  EXPECT_TRUE(mentions(split.faults[0], {"split", "2 for a", "2 for b", "1 free"}));
  // The silent node may have a third key of client `a`. Then `a` would hold the lock, so the verdict is
  // uncertain.
  EXPECT_EQ(
      checked({held_by("a", 10), held_by("a", 10), held_by("b", 10), held_by("b", 10), silent()}).verdict,
      Verdict::uncertain);
  EXPECT_EQ(
      checked({held_by("a", 10), held_by("b", 10), held_by("c", 10), held_by("d", 10), silent()}).verdict,
      Verdict::split);
}

// A shared lock has several holders, and each node may list different ones. So the votes are counted for each
// holder separately.
TEST(Verdict, SharesAreCountedByHolder) {
  const auto shared = [](std::vector<Holder> holders) {
    NodeKey key = held_by("", 10);
    for (const Holder& holder : holders) key.owner += (key.owner.empty() ? "" : " ") + holder.token;
    key.holders = std::move(holders);
    return key;
  };
  const Holder a{"a", 0, milliseconds{9}}, b{"b", 0, milliseconds{8}}, c{"c", 0, milliseconds{7}};
  const auto held = checked({shared({a, b}), shared({a}), shared({a, c}), shared({b}), free_key()});
  EXPECT_EQ(held.verdict, Verdict::held);
  EXPECT_EQ(held.owner, "a");
  ASSERT_EQ(held.holders.size(), 1U);
  EXPECT_EQ(checked({shared({a, b}), shared({a}), shared({b}), free_key(), silent()}).verdict,
            Verdict::uncertain)
      << "the silent node may have a share of a or b";
  const auto split = checked({shared({a, b}), shared({a}), shared({b}), shared({c}), free_key()});
  EXPECT_EQ(split.verdict, Verdict::split);
  ASSERT_EQ(split.faults.size(), 1U);
  EXPECT_TRUE(mentions(split.faults[0], {"split", "2 for a", "2 for b", "1 for c", "1 free"}));
  const Holder first{"a", 1, milliseconds{9}}, second{"a", 2, milliseconds{9}};
  EXPECT_EQ(checked({shared({first}), shared({second}), shared({c})}).verdict, Verdict::split)
      << "two different permits are no majority for either";
}

TEST(Verdict, KeysOfAWrongTypeAreProblems) {
  const auto strange = checked({list_key(), list_key(), free_key()});
  EXPECT_EQ(strange.verdict, Verdict::split);
  EXPECT_EQ(strange.faults.size(), 3U);
  EXPECT_THAT(strange.faults[0], HasSubstr("list"));
}

redis::Value status(const std::string& text) {
  return {.type = Type::status, .text = text, .items = {}};
}
redis::Value bulk(const std::string& text) {
  return {.type = Type::bulk, .text = text, .items = {}};
}
redis::Value error(const std::string& text) {
  return {.type = Type::error, .text = text, .items = {}};
}
redis::Value integer(std::int64_t n) {
  return {.type = Type::integer, .integer = n, .text = {}, .items = {}};
}
redis::Value nil() {
  return {};
}

NodeKey read(const std::vector<redis::Value>& values) {
  NodeKey key;
  read_key(values, key);
  return key;
}

TEST(ReadKey, ReadsStateOwnerAndTtl) {
  EXPECT_EQ(read({status("none"), nil(), integer(-2)}).state, KeyState::free);
  const auto held = read({status("string"), bulk("me"), integer(120)});
  EXPECT_EQ(held.state, KeyState::held);
  EXPECT_EQ(held.owner, "me");
  EXPECT_EQ(held.time_left, milliseconds{120});
  const auto forever = read({status("string"), bulk("me"), integer(-1)});
  EXPECT_EQ(forever.state, KeyState::no_expiry);
  EXPECT_EQ(forever.owner, "me");
  // Exact text: Redis's own error is the input.
  const auto list = read({status("list"), error("WRONGTYPE Operation against a key"), integer(-1)});
  EXPECT_EQ(list.state, KeyState::wrong_type);
  EXPECT_EQ(list.type, "list");
}

TEST(ReadKey, AKeyThatExpiredBetweenTheCommandsIsFree) {
  EXPECT_EQ(read({status("string"), bulk("me"), integer(-2)}).state, KeyState::free);
  EXPECT_EQ(read({status("string"), nil(), integer(-2)}).state, KeyState::free);
  EXPECT_EQ(read({status("none"), nil(), integer(500)}).state, KeyState::free);
}

TEST(ReadKey, ErrorRepliesAreReportedAsRefusals) {
  const auto denied = read({error("NOPERM no"), error("NOPERM no"), error("NOPERM no")});
  EXPECT_EQ(denied.state, KeyState::refused);
  EXPECT_EQ(denied.cause, Cause::permission);
  EXPECT_EQ(denied.text, "NOPERM no");
  EXPECT_EQ(read({status("string"), error("NOPERM no"), integer(5)}).cause, Cause::permission);
  EXPECT_EQ(read({}).cause, Cause::protocol);
  EXPECT_EQ(read({integer(1), bulk("x"), integer(2)}).cause, Cause::protocol);
}

}  // namespace
}  // namespace redlock::admin
