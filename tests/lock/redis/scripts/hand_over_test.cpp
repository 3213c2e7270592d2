// Hand-overs on a real server: which waiting client (waiter) gets the key, what the message to it contains,
// and what happens if there is no subscription, counter or permission.
#include <thread>

#include "lock/core/guard/guard.h"
#include "lock/redis/guard_wire.h"
#include "tests/lock/redis/scripts/queue_fixture.h"
#include "tests/lock/redis/scripts/values.h"

namespace redlock::redis {
namespace {

using core::Fencing;
using core::HandOver;
using core::kNoFencing;
using core::Reply;
using core::ReplyKind;

// An arrival so far ahead that the client counts as new during the whole test.
constexpr core::Arrival kLater = 1000000000;

class ServerHandOver : public QueueFixture {
 protected:
  std::string stored() { return wire_.command({"GET", fence_key()}).text; }
  // Waits until `time` has passed on the node's clock.
  void wait_for(core::Millis time) {
    const auto end = clock() + core::Micros{time}.count();
    while (clock() <= end) std::this_thread::sleep_for(1ms);
  }

  Subscriber a_{server_->port(), kA};
  Subscriber b_{server_->port(), kB};
};

TEST_F(ServerHandOver, OnlyTheFirstWaiterGetsTheKeyAndAMessage) {
  for (const auto kind : {HandOver::ours_or_free, HandOver::ours}) {
    hold();
    ask(enter(kB));
    ask(enter(kA));
    EXPECT_EQ(ask(give_up(kind, kHolder)), Reply{ReplyKind::granted});
    EXPECT_EQ(owner(), token_of(kB).to_string());
    expect_ttl_near(kLongTtl);
    EXPECT_EQ(queued(), "a");
    const auto messages = b_.messages();
    ASSERT_EQ(messages.size(), 1U);
    EXPECT_EQ(messages[0].key, key_);
    EXPECT_EQ(messages[0].hand_over, (core::HandOverMessage{token_of(kB), core::Round{3}, kNoFencing}));
    EXPECT_FALSE(messages[0].reading);
    EXPECT_EQ(a_.count(), 0U);
    // Each of the next two releases hands the lock to the next waiter, until the queue is empty.
    EXPECT_EQ(ask(give_up(kind, token_of(kB))), Reply{ReplyKind::granted});
    EXPECT_EQ(owner(), token_of(kA).to_string());
    EXPECT_EQ(a_.count(), 1U);
    EXPECT_EQ(ask(give_up(kind, token_of(kA))), Reply{ReplyKind::granted});
    EXPECT_EQ(owner(), "");
    EXPECT_EQ(queued(), "");
  }
}

TEST_F(ServerHandOver, RemovingTheKeyOfAFailedAttemptHandsNothingOver) {
  hold();
  ask(enter(kA));
  EXPECT_EQ(ask(give_up(HandOver::not_queued, kHolder)), Reply{ReplyKind::granted});
  EXPECT_EQ(owner(), "");
  EXPECT_EQ(a_.count(), 0U);
  EXPECT_EQ(queued(), "a");
}

TEST_F(ServerHandOver, AnotherOwnersKeyIsNotChanged) {
  hold();
  ask(enter(kA));
  EXPECT_EQ(ask(release({5, 5})).kind, ReplyKind::held);
  EXPECT_EQ(owner(), kHolder.to_string());
  EXPECT_EQ(a_.count(), 0U);
}

// If the holder's key has vanished, the next release, or the next client that enters the queue, hands the
// lock to the first waiter.
TEST_F(ServerHandOver, ReleasesAndEntriesHandAFreeKeyToTheFirstWaiter) {
  hold();
  ask(enter(kA));
  wire_.command({"DEL", key_});
  EXPECT_EQ(ask(release(kHolder)).kind, ReplyKind::missing);
  EXPECT_EQ(owner(), token_of(kA).to_string());
  EXPECT_EQ(a_.count(), 1U);

  hold();
  ask(enter(kA));
  wire_.command({"DEL", key_});
  const Reply reply = ask(enter(kB));
  EXPECT_EQ(reply.kind, ReplyKind::held);
  EXPECT_TRUE(reply.after);
  EXPECT_EQ(reply.rank, 0);
  EXPECT_GT(reply.time_left, 0ms);
  EXPECT_EQ(a_.count(), 1U);
}

TEST_F(ServerHandOver, AWaiterThatGivesTheKeyBackDoesNotGetItAgain) {
  hold(token_of(kA));
  auto again = enter(kA, 1000);
  again.token = {5, 5};
  ask(again);
  EXPECT_EQ(ask(give_up(HandOver::ours, token_of(kA), kA)), Reply{ReplyKind::granted});
  EXPECT_EQ(owner(), "");
  EXPECT_EQ(queued(), "a") << "its place is another token's";
  EXPECT_EQ(a_.count(), 0U);
  hold(token_of(kA));
  ask(enter(kB, 2000));
  ask(give_up(HandOver::ours, token_of(kA), kA));
  EXPECT_EQ(owner(), token_of(kB).to_string());
  EXPECT_EQ(queued(), "a");
  EXPECT_EQ(b_.count(), 1U);
}

TEST_F(ServerHandOver, AWaiterThatMayStillSubscribeIsPassedOverAndKeepsItsEntry) {
  const core::Arrival later = clock() + kLater;
  hold();
  ask(enter(kC, later));
  ask(enter(kA, later + 1));
  ask(release(kHolder));
  EXPECT_EQ(owner(), token_of(kA).to_string());
  EXPECT_EQ(queued(), "b");
  ask(release(token_of(kA)));
  EXPECT_EQ(owner(), "") << "a key that nobody was told of";
  EXPECT_EQ(queued(), "b");
  EXPECT_EQ(ask(enter(kC)), Reply{ReplyKind::granted}) << "it comes by itself";
}

TEST_F(ServerHandOver, ALaterWaiterGetsTheKeyIfTheFirstIsNotSubscribed) {
  const core::Arrival later = clock() + kLater;
  hold();
  ask(enter(kC, later));
  wire_.command({"DEL", key_});
  const Reply reply = ask(enter(kA, later + 1));
  EXPECT_EQ(reply, Reply{ReplyKind::granted});
  EXPECT_EQ(owner(), token_of(kA).to_string());
  EXPECT_EQ(queued(), "b");
}

TEST_F(ServerHandOver, AnExpiredEntryIsRemoved) {
  hold();
  auto brief = enter(kA, 1000);
  brief.ttl = brief.stay = 20ms;
  ask(brief);
  ask(enter(kB, 2000));
  wait_for(25ms);
  ask(release(kHolder));
  EXPECT_EQ(owner(), token_of(kB).to_string());
  EXPECT_EQ(a_.count(), 0U);
  EXPECT_EQ(queued(), "");
  EXPECT_EQ(last_handed(), token_of(kB));
}

// The hand-over message counts as the node's vote for the waiter's last heartbeat. So the key must expire no
// later than a key that this heartbeat had set.
TEST_F(ServerHandOver, TheKeyLivesNoLongerThanTheEntryWouldHave) {
  hold();
  auto request = enter(kA);
  request.ttl = request.stay = 400s;
  ask(request);
  wait_for(50ms);
  ask(release(kHolder));
  EXPECT_LE(time_left(), 400s - 50ms);
  EXPECT_GT(time_left(), 300s);
}

TEST_F(ServerHandOver, KeysMayHoldAnyBytes) {
  key_.clear();
  for (int byte = 0; byte < 256; ++byte) key_ += static_cast<char>(byte);
  wire_.command({"SET", kGuardKey, "a mark"});
  hold();
  auto request = enter(kA);
  request.with_check = true;
  ask(request);
  ask(release(kHolder));
  const auto messages = a_.messages();
  ASSERT_EQ(messages.size(), 1U);
  EXPECT_EQ(messages[0].key, key_);
  EXPECT_TRUE(messages[0].reading);
}

TEST_F(ServerHandOver, TheMessageHasTheGuardsCheckIfTheWaiterAskedForIt) {
  const core::Mark mark{{1, 2}, {3, 4}, 0, {5, 100s, core::Deployment("default")}};
  const auto values = wire_.exchange(check_commands(Sections::apart, {}), kCheckReplies);
  auto expected = *read_check(values.data(), Sections::apart);
  EXPECT_TRUE(expected.master);
  EXPECT_EQ(expected.mark_state, core::MarkState::missing);
  const auto handed = [&] {
    hold();
    auto request = enter(kA);
    request.with_check = true;
    ask(request);
    const auto before = clock();
    ask(release(kHolder));
    const auto messages = a_.messages();
    EXPECT_TRUE(messages.size() == 1 && messages[0].reading);
    auto reading = messages.at(0).reading.value_or(core::Reading{});
    EXPECT_GE(reading.node_time.count(), before);
    EXPECT_LE(reading.node_time.count(), clock());
    reading.node_time = expected.node_time;
    return reading;
  };
  wire_.command({"SET", kGuardKey, format_mark(mark)});
  expected.mark_state = core::MarkState::present;
  expected.mark = mark;
  EXPECT_EQ(handed(), expected);
  wire_.command({"LPUSH", kSettlingKey, "x"});
  EXPECT_EQ(handed(), expected) << "MGET answers nil for what is no string";
}

// ---- fencing ---------------------------------------------------------------------------------------------

core::EnterRequest fenced(core::Waiter waiter, Fencing proposal = 1) {
  auto request = enter(waiter);
  request.proposal = proposal;
  return request;
}

TEST_F(ServerHandOver, TheReleaseProposesTheCounterAndItGrows) {
  const Fencing now = clock();
  Fencing last = now + 1000;
  wire_.command({"SET", fence_key(), std::to_string(last)});
  for (const Fencing proposal : {now + 5000000, now, Fencing{0}, Fencing{9007199254740991}}) {
    hold();
    ask(fenced(kA));
    auto giving = release(kHolder);
    giving.proposal = proposal;
    ask(giving);
    const auto messages = a_.messages();
    ASSERT_EQ(messages.size(), 1U);
    const Fencing value = messages[0].hand_over.fencing;
    EXPECT_GT(value, last);
    if (proposal <= now) {
      EXPECT_EQ(value, last + 64) << "for the waiter's cohort";
    } else {
      EXPECT_EQ(value == proposal, proposal == now + 5000000);
    }
    EXPECT_LE(value, clock() + core::Micros{kQueueMaxTtl}.count() / 4) << "as far as its clock lets it";
    EXPECT_EQ(stored(), std::to_string(value));
    EXPECT_GT(wire_.command({"PTTL", fence_key()}).integer, kQueueMaxTtl.count() - 600000);
    // If the waiter misses the message, the node's reply to its next heartbeat has the same counter, which is
    // not raised again.
    const Reply reply = ask(fenced(kA));
    EXPECT_EQ(reply.kind, ReplyKind::granted);
    EXPECT_EQ(reply.fencing, value);
    EXPECT_EQ(stored(), std::to_string(value));
    last = value;
  }
}

TEST_F(ServerHandOver, AWaiterThatTakesAFreeKeyProposesTheCounter) {
  const Fencing proposal = clock() + 12345;
  const Reply reply = ask(fenced(kA, proposal));
  EXPECT_EQ(reply.kind, ReplyKind::granted);
  EXPECT_EQ(reply.fencing, proposal);
  EXPECT_EQ(ask(fenced(kA, proposal)).fencing, proposal) << "not counted twice";
  EXPECT_EQ(ask(fenced(kA, proposal + 400)).fencing, proposal + 400) << "but brought up to now";
  wire_.command({"DEL", fence_key()});
  EXPECT_EQ(ask(fenced(kA, proposal + 500)).fencing, proposal + 500);
  EXPECT_EQ(ask(enter(kA)).fencing, kNoFencing) << "not asked for";
}

// If a connection breaks after SET, the server may not execute the counter script that follows. Then the
// stored counter is that of a former holder, and the next heartbeat must raise it.
TEST_F(ServerHandOver, AnEntryRaisesTheCounterOfAKeyThatWasSetWithoutIt) {
  const Fencing former = clock() + 1000;
  wire_.command({"SET", fence_key(), std::to_string(former)});
  hold(token_of(kA));
  EXPECT_EQ(ask(fenced(kA, 1)).fencing, former + 1);
  // The counter must also be raised if the last hand-over was to another waiter.
  hold();
  ask(fenced(kB));
  ask(release(kHolder));
  hold(token_of(kA));
  EXPECT_GT(ask(fenced(kA, 1)).fencing, b_.messages().at(0).hand_over.fencing);
}

TEST_F(ServerHandOver, AnUnusableCounterDoesNotPreventTheHandOver) {
  for (const char* strange : {"9007199254740991", "x", ""}) {
    wire_.command({"SET", fence_key(), strange});
    hold();
    ask(fenced(kA));
    ask(release(kHolder));
    const auto messages = a_.messages();
    ASSERT_EQ(messages.size(), 1U) << strange;
    EXPECT_EQ(messages[0].hand_over.fencing, kNoFencing);
    EXPECT_EQ(stored(), strange);
  }
  EXPECT_EQ(ask(fenced(kA)).fencing, kNoFencing) << "ours, and still no counter";
  const auto former =
      clock() + 5000000;  // a former token; ours must be larger (rule S5 in docs/internals/protocol.md)
  wire_.command({"SET", fence_key(), std::to_string(former)});
  EXPECT_GT(ask(fenced(kA)).fencing, former);
  wire_.command({"DEL", fence_key()});
  wire_.command({"LPUSH", fence_key(), "x"});
  EXPECT_EQ(ask(fenced(kA)), Reply{ReplyKind::granted});
}

// ---- a server that refuses commands ----------------------------------------------------------------------

TEST_F(ServerHandOver, WithMemoryFullAReleaseStillHandsOver) {
  hold();
  ask(enter(kA));
  ask(release({5, 5}));  // caches the script on the server, as in normal operation
  wire_.command({"CONFIG", "SET", "maxmemory", "1"});
  EXPECT_EQ(ask(release(kHolder)), Reply{ReplyKind::granted});
  wire_.command({"CONFIG", "SET", "maxmemory", "0"});
  // The release could set A's key although memory was full, because it deleted the old key first.
  EXPECT_EQ(owner(), token_of(kA).to_string());
  EXPECT_EQ(a_.count(), 1U);
}

TEST(ServerHandOverRefused, WithoutPermissionToHandOverAReleaseStillSucceeds) {
  test::RedisServer server(
      {.durable = false,
       .password = {},
       .settings = {"user mute on >pw ~* resetchannels &other:* +@all",
                    "user quiet on >pw ~* &* +@all -publish", "user blind on >pw ~lock:* &* +@all",
                    "user late on >pw ~* &* +@all -time", "user unset on >pw ~* &* +@all -set"}});
  Wire root(server.port());
  Subscriber subscriber(server.port(), kA);
  // Before Redis 6.2, a user may publish on every channel, so there is no user `mute` to test.
  const bool may_be_mute = root.command({"ACL", "SETUSER", "mute", "&other:*"}).type != Value::Type::error;
  for (const std::string user : {"mute", "quiet", "blind", "late", "unset"}) {
    if (user == "mute" && !may_be_mute) continue;
    root.command({"FLUSHALL"});
    root.command({"SET", "lock:a", kHolder.to_string(), "PX", "1000000"});
    root.ask(enter(kA), "lock:a");
    Wire wire(server.port());
    ASSERT_EQ(wire.command({"AUTH", user, "pw"}).text, "OK");
    EXPECT_EQ(wire.ask(release(kHolder), "lock:a").reply, Reply{ReplyKind::granted}) << user;
    EXPECT_EQ(root.command({"EXISTS", "lock:a"}).integer, 0) << user << ": a key that nobody was told of";
    EXPECT_EQ(root.command({"STRLEN", "redlock:line:lock:a"}).integer, 2 * kQueueRecord) << user;
    EXPECT_EQ(subscriber.count(), 0U) << user;
  }
}

// The message reports that the server refused the guard's check, so the waiter does not count it as a vote.
TEST(ServerHandOverRefused, WithoutPermissionForTheCheckAHandOverIsNoVote) {
  test::RedisServer server(
      {.durable = false, .password = {}, .settings = {"user blind on >pw ~* &* +@all -info"}});
  Wire root(server.port());
  root.command({"SET", kGuardKey, "a mark"});
  Subscriber subscriber(server.port(), kA);
  root.command({"SET", "lock:a", kHolder.to_string(), "PX", "1000000"});
  auto request = enter(kA);
  request.with_check = true;
  root.ask(request, "lock:a");
  Wire wire(server.port());
  ASSERT_EQ(wire.command({"AUTH", "blind", "pw"}).text, "OK");
  wire.ask(release(kHolder), "lock:a");
  const auto messages = subscriber.messages();
  ASSERT_EQ(messages.size(), 1U);
  ASSERT_TRUE(messages[0].reading);
  EXPECT_EQ(messages[0].reading->failed, Cause::permission);
}

// A replica forwards the messages that its master publishes, but the master counts only its own subscribers.
// So a waiter that is subscribed at the replica must get neither the key nor a message.
TEST(ServerHandOverRefused, AWaiterSubscribedAtAReplicaGetsNoMessage) {
  test::RedisServer master({.durable = false, .password = {}, .settings = {"repl-diskless-sync-delay 0"}});
  test::RedisServer replica({.durable = false,
                             .password = {},
                             .settings = {"replicaof 127.0.0.1 " + std::to_string(master.port())}});
  Wire wire(master.port());
  Wire at_replica(replica.port());
  Subscriber subscriber(replica.port(), kA);
  const auto follows = [&] {
    return at_replica.command({"INFO", "replication"}).text.find("link_status:up");
  };
  for (int i = 0; follows() == std::string::npos; ++i) {
    ASSERT_LT(i, 6000) << "the replica does not follow";
    std::this_thread::sleep_for(10ms);
  }
  wire.command({"SET", "lock:a", kHolder.to_string(), "PX", "1000000"});
  wire.ask(enter(kA), "lock:a");
  wire.ask(release(kHolder), "lock:a");
  EXPECT_EQ(wire.command({"EXISTS", "lock:a"}).integer, 0);
  wire.command({"PUBLISH", "redlock:line:" + std::string("0000000000000000"), "x"});
  wire.command({"SET", "behind", "1"});
  for (int i = 0; at_replica.command({"EXISTS", "behind"}).integer == 0; ++i) {
    ASSERT_LT(i, 6000) << "the replica does not follow";
    std::this_thread::sleep_for(10ms);
  }
  EXPECT_EQ(subscriber.count(), 0U);
  // The keys themselves are replicated as usual, including the wait queue.
  EXPECT_EQ(at_replica.command({"EXISTS", "redlock:line:lock:a"}).integer, 1);
  EXPECT_EQ(at_replica.command({"EXISTS", "lock:a"}).integer, 0) << "a write after the message is replicated";
}

}  // namespace
}  // namespace redlock::redis
