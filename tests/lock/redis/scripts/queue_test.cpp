// The wait queue on a real server: the order of entries, the replies to waiting clients, and what removes an
// entry. Clients repeat their entries every second, as a heartbeat.
#include "tests/lock/redis/scripts/queue_fixture.h"

namespace redlock::redis {
namespace {

using core::Arrival;
using core::HandOver;
using core::kNoTimeLeft;
using core::Reply;
using core::ReplyKind;

using ServerQueue = QueueFixture;

TEST_F(ServerQueue, AWaiterForAHeldKeyGetsAnEntry) {
  hold();
  const Arrival before = clock();
  const Reply reply = ask(enter(kA));
  EXPECT_EQ(reply.kind, ReplyKind::held);
  EXPECT_EQ(reply.cause, Cause::held);
  EXPECT_LE(reply.time_left, kLongTtl);
  EXPECT_GT(reply.time_left, kLongTtl - 100s);
  EXPECT_GE(reply.arrival, before);
  EXPECT_LE(reply.arrival, clock());
  EXPECT_EQ(reply.rank, 0);
  EXPECT_FALSE(reply.after);
  EXPECT_EQ(reply.node_time.count(), reply.arrival);
  EXPECT_EQ(reply.holder, kHolder.low & core::kHolderBits);
  EXPECT_EQ(queued(), "a");
  EXPECT_EQ(owner(), kHolder.to_string());
  const auto left = wire_.command({"PTTL", queue_key()}).integer;
  EXPECT_GT(left, 0);
  EXPECT_LE(left, 10000);
}

TEST_F(ServerQueue, EnteringTakesAFreeKeyAndLeavesNoEntry) {
  const Reply reply = ask(enter(kA));
  EXPECT_EQ(reply, Reply{ReplyKind::granted});
  EXPECT_EQ(owner(), token_of(kA).to_string());
  expect_ttl_near(kLongTtl);
  EXPECT_EQ(queued(), "");
  EXPECT_EQ(last_handed(), token_of(kA));
  EXPECT_GT(wire_.command({"PTTL", queue_key()}).integer, 0);
}

// A client that missed its hand-over message sends another heartbeat. The reply must say that the client has
// the key. The heartbeat may also extend the key, but never shorten its TTL.
TEST_F(ServerQueue, AHeartbeatRaisesTheTtlOfOurKeyAndNeverLowersIt) {
  hold(token_of(kA), 10s);
  EXPECT_EQ(ask(enter(kA)), Reply{ReplyKind::granted});
  expect_ttl_near(kLongTtl);
  hold(token_of(kA), 2 * kLongTtl);
  EXPECT_EQ(ask(enter(kA)), Reply{ReplyKind::granted});
  expect_ttl_near(2 * kLongTtl);
  wire_.command({"PERSIST", key_});
  EXPECT_EQ(ask(enter(kA)), Reply{ReplyKind::granted});
  EXPECT_EQ(time_left(), -1ms);
  EXPECT_EQ(queued(), "");
}

TEST_F(ServerQueue, AWaiterThatHasTheKeyLosesItsEntry) {
  hold();
  ask(enter(kA));
  ask(enter(kB));
  hold(token_of(kA));
  EXPECT_EQ(ask(enter(kA)).kind, ReplyKind::granted);
  EXPECT_EQ(queued(), "b");
}

TEST_F(ServerQueue, EntriesAreSortedByArrivalThenByWaiter) {
  hold();
  EXPECT_EQ(ask(enter(kC, 2000)).rank, 0);
  EXPECT_EQ(ask(enter(kB, 1000)).rank, 0);
  EXPECT_EQ(ask(enter(kA, 2000)).rank, 1);
  EXPECT_EQ(ask(enter(kC)).rank, 2);
  EXPECT_EQ(queued(), "b a b") << "the last one is c, which ends in b";
}

TEST_F(ServerQueue, AHeartbeatKeepsTheArrivalUnlessItBringsAnother) {
  hold();
  const Arrival first = ask(enter(kA)).arrival;
  ask(enter(kB));
  EXPECT_EQ(ask(enter(kA)).arrival, first);
  EXPECT_EQ(queued(), "a b");
  EXPECT_EQ(ask(enter(kA, first - 5)).arrival, first - 5);
  EXPECT_EQ(ask(enter(kA)).arrival, first - 5);
  const Reply behind = ask(enter(kA, 9007199254740991));
  EXPECT_EQ(behind.arrival, 9007199254740991) << "exact to the end of doubles";
  EXPECT_EQ(behind.rank, 1);
  EXPECT_EQ(ask(enter(kA)).arrival, 9007199254740991);
  // This time has 16 digits. Lua's tostring() would round it to 14, but the reply must have all of them.
  EXPECT_EQ(ask(enter(kA, 4503599627370497)).arrival, 4503599627370497);
}

TEST_F(ServerQueue, AHandOverUsesTheLatestHeartbeat) {
  hold();
  ask(enter(kA));
  auto renewed = enter(kA);
  renewed.token = {5, 5};
  renewed.heartbeat = core::Round{4294967295};
  renewed.ttl = 500s;
  ask(renewed);
  Subscriber subscriber(server_->port(), kA);
  EXPECT_EQ(ask(release(kHolder)), Reply{ReplyKind::granted});
  const auto messages = subscriber.messages();
  ASSERT_EQ(messages.size(), 1U);
  EXPECT_EQ(messages[0].hand_over,
            (core::HandOverMessage{{5, 5}, core::Round{4294967295}, core::kNoFencing}));
  expect_ttl_near(500s);
}

TEST_F(ServerQueue, ForAKeyWithoutExpiryTheTimeLeftIsUnknown) {
  wire_.command({"SET", key_, "somebody"});
  const Reply reply = ask(enter(kA));
  EXPECT_EQ(reply.kind, ReplyKind::held);
  EXPECT_EQ(reply.time_left, kNoTimeLeft);
}

TEST_F(ServerQueue, AnOwnerThatIsNoTokenIsReportedAsAHolder) {
  for (const std::string owner : {"somebody", "", "0123456789abcdef0123456789abcdef01234567",
                                  "xyz3456789abcdef0123456789abcdef", "0123456789abcdef012-456789abcdef"}) {
    wire_.command({"SET", key_, owner});
    EXPECT_EQ(ask(enter(kA)).holder, 1U) << owner;
  }
  hold({0xffffffffffffffff, 0xffffffffffffffff});
  EXPECT_EQ(ask(enter(kA)).holder, core::kHolderBits);
}

TEST_F(ServerQueue, ARemovalWithoutHandOverLeavesTheKeyFree) {
  Subscriber b(server_->port(), kB);
  hold();
  ask(enter(kA));
  ask(enter(kB));
  hold(token_of(kA));
  EXPECT_EQ(ask(give_up(HandOver::nobody, token_of(kA), kA)), Reply{ReplyKind::granted});
  EXPECT_EQ(owner(), "");
  EXPECT_EQ(queued(), "b");
  EXPECT_EQ(ask(give_up(HandOver::nobody, token_of(kA), kA)).kind, ReplyKind::missing);
  EXPECT_EQ(b.count(), 0U);
}

TEST_F(ServerQueue, AWaiterThatMayNotTakeAFreeKeyLeavesItFree) {
  Subscriber b(server_->port(), kB);
  auto waits = enter(kA);
  waits.take_free = false;
  EXPECT_EQ(ask(waits).kind, ReplyKind::missing);
  EXPECT_EQ(queued(), "a");
  waits.token = token_of(kB);
  waits.waiter = kB;
  EXPECT_EQ(ask(waits).kind, ReplyKind::missing);
  EXPECT_EQ(owner(), "");
  hold(token_of(kA));
  waits = enter(kA);
  waits.take_free = false;
  EXPECT_EQ(ask(waits).kind, ReplyKind::granted) << "it has been ours";
  ask(release(token_of(kA)));
  EXPECT_EQ(owner(), token_of(kB).to_string()) << "a release hands over as ever";
}

TEST_F(ServerQueue, TheReplySaysWhetherTheOwnerArrivedBefore) {
  hold();
  Subscriber subscriber(server_->port(), kB);
  ask(enter(kB, 2000));
  ask(release(kHolder));
  EXPECT_EQ(owner(), token_of(kB).to_string());
  EXPECT_TRUE(ask(enter(kA, 2001)).after);
  EXPECT_FALSE(ask(enter(kA, 1999)).after);
  EXPECT_FALSE(ask(enter(kA, 2000)).after) << "a is before b";
  EXPECT_TRUE(ask(enter(kC, 2000)).after);
  // Client b itself has the key, under its former token. So the node must not report that an earlier client
  // has it.
  auto again = enter(kB, 2000);
  again.token = {5, 5};
  EXPECT_FALSE(ask(again).after);
  // A holder that was never in the queue has no time of arrival, so the node cannot say that it came before
  // c.
  hold();
  EXPECT_FALSE(ask(enter(kC, 2000)).after);
}

TEST_F(ServerQueue, ARemovalRemovesOnlyTheEntryOfItsToken) {
  for (const auto kind : {HandOver::ours_or_free, HandOver::ours}) {
    hold();
    ask(enter(kA));
    EXPECT_EQ(ask(give_up(kind, {5, 5}, kA)).kind, ReplyKind::held);
    EXPECT_EQ(queued(), "a") << "it stands there with another token";
    EXPECT_EQ(ask(give_up(kind, token_of(kA), kA)), (Reply{ReplyKind::held, Cause::held, kNoTimeLeft}));
    EXPECT_EQ(queued(), "");
    ask(enter(kA));
    EXPECT_EQ(ask(give_up(kind, token_of(kA), kB)).kind, ReplyKind::held);
    EXPECT_EQ(queued(), "") << "whoever adopted a lease may release it";
    EXPECT_EQ(wire_.command({"EXISTS", queue_key()}).integer, 0);
    EXPECT_EQ(owner(), kHolder.to_string());
  }
  ask(enter(kA));
  wire_.command({"DEL", key_});
  EXPECT_EQ(ask(give_up(HandOver::ours, token_of(kA), kA)),
            (Reply{ReplyKind::missing, Cause::missing, kNoTimeLeft}));
  EXPECT_EQ(wire_.command({"DBSIZE"}).integer, 0);
}

TEST_F(ServerQueue, KeysWithOtherContentsAreLeftAlone) {
  wire_.command({"LPUSH", key_, "x"});
  EXPECT_EQ(ask(enter(kA)), (Reply{ReplyKind::failed, Cause::wrong_type, kNoTimeLeft}));
  EXPECT_EQ(wire_.command({"DBSIZE"}).integer, 1);
  // The queue's key can also be the key of another lock, if that lock's name is chosen so. Then it holds a
  // token, and the scripts must not change it.
  const std::string key = queue_key();
  const std::string token = kHolder.to_string();
  const std::vector<std::vector<std::string_view>> strange = {
      {"LPUSH", key, "x"}, {"SET", key, ""}, {"SET", key, token}};
  for (const auto& command : strange) {
    wire_.command({"FLUSHALL"});
    wire_.command(command);
    const auto before = wire_.command({"DUMP", queue_key()}).text;
    EXPECT_EQ(ask(enter(kA)).cause, Cause::wrong_type);
    EXPECT_EQ(owner(), "");
    hold();
    EXPECT_EQ(ask(enter(kA)).cause, Cause::wrong_type);
    EXPECT_EQ(ask(release(kHolder, kA)), Reply{ReplyKind::granted});
    EXPECT_EQ(owner(), "");
    hold(token_of(kA));
    EXPECT_EQ(ask(enter(kA)), Reply{ReplyKind::granted}) << "what is ours is ours";
    EXPECT_EQ(wire_.command({"DUMP", queue_key()}).text, before);
  }
}

TEST_F(ServerQueue, WithMemoryFullNobodyEntersButAnOwnerKeepsItsKey) {
  hold(token_of(kB), 10s);
  ask(enter(kB));  // caches the script on the server, as in normal operation
  hold();
  wire_.command({"CONFIG", "SET", "maxmemory", "1"});
  EXPECT_EQ(ask(enter(kA)).cause, Cause::out_of_memory);
  wire_.command({"DEL", key_});
  EXPECT_EQ(ask(enter(kA)).cause, Cause::out_of_memory);
  EXPECT_EQ(owner(), "");
  wire_.command({"CONFIG", "SET", "maxmemory", "0"});
  hold(token_of(kB), 10s);
  wire_.command({"CONFIG", "SET", "maxmemory", "1"});
  EXPECT_EQ(ask(enter(kB)), Reply{ReplyKind::granted});
  expect_ttl_near(kLongTtl);
  wire_.command({"CONFIG", "SET", "maxmemory", "0"});
  EXPECT_EQ(queued(), "");
}

// Removing an entry must work even if memory is full. Otherwise a release would hand the key to a client that
// has given up waiting.
TEST_F(ServerQueue, WithMemoryFullEntriesAreStillRemoved) {
  Subscriber a(server_->port(), kA);
  hold();
  ask(enter(kA));
  ask(enter(kB));
  ask(release({5, 5}));  // caches the script on the server, as in normal operation
  wire_.command({"CONFIG", "SET", "maxmemory", "1"});
  ask(give_up(HandOver::ours, token_of(kA), kA));
  EXPECT_EQ(queued(), "b");
  ask(give_up(HandOver::nobody, token_of(kB), kB));
  EXPECT_EQ(queued(), "");
  EXPECT_EQ(ask(release(kHolder)), Reply{ReplyKind::granted});
  wire_.command({"CONFIG", "SET", "maxmemory", "0"});
  EXPECT_EQ(owner(), "");
  EXPECT_EQ(a.count(), 0U);
}

TEST_F(ServerQueue, AfterNoscriptTheScriptIsSentByText) {
  hold();
  ask(enter(kA));
  for (const core::Request& request : {core::Request{enter(kB)}, core::Request{release(kHolder)}}) {
    wire_.command({"SCRIPT", "FLUSH"});
    const auto first = wire_.ask_as(request, key_, false);
    EXPECT_TRUE(first.no_script);
    EXPECT_EQ(first.reply.kind, ReplyKind::failed);
    EXPECT_NE(wire_.ask_as(request, key_, true).reply.kind, ReplyKind::failed);
    EXPECT_FALSE(wire_.ask_as(request, key_, false).no_script);
  }
}

// A free key does not prove that the lock is free: the node may have lost the key while its holder still
// relies on it. Only a client that had a majority of the keys can rule that out. So a client that gives up
// waiting does not hand a free key over.
TEST_F(ServerQueue, AWaiterThatGivesUpHandsNoFreeKeyOver) {
  hold();
  ask(enter(kA));
  Subscriber a(server_->port(), kA);
  wire_.command({"DEL", key_});
  ask(give_up(HandOver::ours, token_of(kB), kB));
  EXPECT_EQ(owner(), "");
  ask(give_up(HandOver::nobody, token_of(kB), kB));
  EXPECT_EQ(owner(), "");
  ask(release(kHolder));
  EXPECT_EQ(owner(), token_of(kA).to_string());
  EXPECT_EQ(a.count(), 1U);
}

TEST_F(ServerQueue, AWaiterThatPollsGetsTheKeyWithoutAMessage) {
  hold();
  auto polling = enter(kA);
  polling.polls = polling.with_check = true;
  ask(polling);
  ask(enter(kB));
  Subscriber b(server_->port(), kB);
  ask(release(kHolder));
  EXPECT_EQ(owner(), token_of(kA).to_string());
  EXPECT_EQ(b.count(), 0U);
  EXPECT_EQ(ask(polling).kind, ReplyKind::granted);
}

TEST_F(ServerQueue, AWaiterThatIsNotSubscribedForLongIsRemoved) {
  Subscriber b(server_->port(), kB);
  hold();
  ask(enter(kC, clock() - 3000000));
  ask(enter(kA, clock() + 1000000000));
  ask(enter(kB, clock() - 3000000));
  ask(release(kHolder));
  EXPECT_EQ(owner(), token_of(kB).to_string());
  EXPECT_EQ(queued(), "a");
}

TEST_F(ServerQueue, MalformedEntriesAreRemoved) {
  Subscriber a(server_->port(), kA);
  hold();
  const std::string strange(2 * kQueueRecord, '0');
  wire_.command({"SET", queue_key(), std::string(kQueueRecord, '-') + strange});
  ask(enter(kA));
  EXPECT_EQ(queued(), "0 0 a");
  ask(release(kHolder));
  EXPECT_EQ(owner(), token_of(kA).to_string());
  EXPECT_EQ(queued(), "");
  EXPECT_EQ(last_handed(), token_of(kA));
}

}  // namespace
}  // namespace redlock::redis
