// Tests how a round sorts the replies of five nodes, and how long they say that a lock lasts.
#include "agent/keeper/nodes/round.h"

#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <initializer_list>

namespace redlock::keeper {
namespace {

using namespace std::chrono_literals;

class KeeperRound : public testing::Test {
 protected:
  static constexpr Token kMine{1, 1}, kTheirs{2, 2};
  static constexpr core::Epoch kEpoch{2, 0, 0}, kLaterEpoch{3, 0, 0};

  KeeperRound() {
    round.answers.resize(5);
    round.silent = round.open = round.all();
  }

  static NodeSet set_of(std::initializer_list<int> nodes) {
    NodeSet set;
    for (const int node : nodes) set.add(core::node_at(node));
    return set;
  }
  // Gives the node's final reply, which counts. Without an owner, the key is missing.
  auto& reply(int node, Token owner = {}, Millis ttl = 10s) {
    auto& answer = round.answers.at(static_cast<std::size_t>(node));
    answer.reply = {owner == Token{} ? core::ReplyKind::missing : core::ReplyKind::held, Cause::none, ttl};
    answer.found.owner = owner;
    round.silent = round.open = round.open - set_of({node});
    round.counted.add(core::node_at(node));
    return answer;
  }

  Round round{"n", {.token = kMine, .version = {kEpoch, 4}, .max_ttl = 30s}};
};

TEST_F(KeeperRound, ThreeOfFiveAreAQuorumAndBlockOne) {
  EXPECT_FALSE(round.is_quorum(set_of({0, 4})));
  EXPECT_FALSE(round.blocks(set_of({0, 4})));
  EXPECT_TRUE(round.is_quorum(set_of({0, 2, 4})));
  EXPECT_TRUE(round.blocks(set_of({0, 2, 4})));
}

TEST_F(KeeperRound, RepliesThatDoNotCountAreInNoSubset) {
  auto& answer = reply(0, kMine);
  answer.reply.kind = core::ReplyKind::granted;
  answer.found.is_counter = true;
  EXPECT_EQ(round.granted(), set_of({0}));
  EXPECT_TRUE(round.shows_counter());
  round.counted = {};
  EXPECT_EQ(round.granted() | round.owned_by(kMine), NodeSet{});
  EXPECT_EQ(round.commonest(), Token{});
  EXPECT_FALSE(round.shows_counter());
}

TEST_F(KeeperRound, ANodeIsAheadWithALaterPromiseOrWrite) {
  reply(0).found.record = {.promised = kEpoch, .version = {kEpoch, 3}};
  reply(1).found.record = {.promised = kEpoch, .version = {kEpoch, 4}};
  reply(2).found.record = {.promised = kEpoch, .version = {kEpoch, 5}};
  reply(3).found.record = {.promised = kLaterEpoch, .version = {{}, 9}};
  reply(4, kMine);
  EXPECT_EQ(round.ahead(), set_of({2, 3}));
  EXPECT_EQ(round.promised(), set_of({0, 1, 2}));
  EXPECT_EQ(round.with({kEpoch, 4}), set_of({1}));
  EXPECT_EQ(round.newest(round.all()), core::node_at(2)) << "the epoch counts before the number of the write";
  EXPECT_EQ(round.highest_promised_round(), 3U);
}

TEST_F(KeeperRound, OnlyAFinalRefusalOrAnUnsentRequestProvesThatNoKeyWasSet) {
  reply(0);
  reply(1, kTheirs);
  reply(2).reply = {core::ReplyKind::unknown, Cause::not_connected};
  reply(3).reply = {core::ReplyKind::unknown, Cause::disconnected};
  EXPECT_EQ(round.untouched(), set_of({0, 1, 2}));
}

TEST_F(KeeperRound, TheCommonestOwnerIgnoresMissingKeys) {
  reply(0);
  reply(1);
  reply(2, kMine);
  reply(3, kTheirs);
  reply(4, kTheirs);
  EXPECT_EQ(round.commonest(), kTheirs);
  EXPECT_EQ(round.commonest(kTheirs), kMine);
}

TEST_F(KeeperRound, ALockLastsAsLongAsItsThirdLongestKey) {  // S2
  int node = 0;
  for (const Millis ttl : {5s, 20s, 1s, 10s, 25s}) reply(node++, kMine, ttl);
  EXPECT_EQ(round.ttl_on_quorum(round.all()), 10s);
  EXPECT_EQ(round.ttl_on_quorum(set_of({0, 1, 3})), 5s);
  round.t0 = {1s, 1s};
  EXPECT_EQ(round.valid_until(round.all()).boot, 1s + 10s - 102ms);
}

TEST_F(KeeperRound, TheTtlOnAQuorumIsAtMostMaxTtl) {
  for (const int node : {0, 1, 2}) reply(node, kMine, 1h);
  EXPECT_EQ(round.ttl_on_quorum(round.counted), 30s);
}

TEST_F(KeeperRound, FindsTheKeysThatEndBeforeTheirRecordSays) {
  for (const int node : {0, 1})
    reply(node, kMine, node == 0 ? 1h + 10s : 30s).found.record = {.key_end = 10s};
  EXPECT_EQ(round.cut_short(round.counted, {.rest = 1h}), set_of({1}));
  EXPECT_EQ(round.cut_short(round.counted, {}), NodeSet{});
}

}  // namespace
}  // namespace redlock::keeper
