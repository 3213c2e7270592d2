// The request on the nodes belongs to the local queue, and outlives the callers that give up
// (docs/internals/waiting.md, "The local queue"; rules L5, L12 and S14 in docs/internals/protocol.md).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "lock/core/base/hex.h"
#include "tests/lock/client/queueing_client.h"

namespace redlock::client::test {
namespace {

using core::EnterRequest;
using core::RemoveRequest;
using testing::Each;
using testing::Field;
using testing::IsEmpty;
using testing::SizeIs;

using ClientOverload = QueueingClient;

TEST_F(ClientOverload, TheRequestOutlivesCallersThatGiveUp) {
  const Caller& timed = call({.wait = 100ms});
  join_queue();
  const Caller& cancelled = call();
  const Caller& served = call({.wait = 150ms});
  const Caller& later = call();
  const auto requests = nodes->sent.size();
  nodes->advance(100ms);
  nodes->client->cancel(cancelled.call);
  nodes->finish_iteration();
  EXPECT_EQ(error_of(timed), ErrorCode::contended);
  EXPECT_EQ(error_of(cancelled), ErrorCode::cancelled);
  hand_over();
  EXPECT_TRUE(served.lease);
  EXPECT_EQ(later.answers, 0);
  EXPECT_EQ(nodes->sent.size(), requests);
}

TEST_F(ClientOverload, AnAttemptInFlightServesTheNextCallerWithItsOwnLimits) {
  call({.wait = 2ms, .max_hold = 1s});
  const Caller& next = call({.max_hold = 5s, .watchdog = false});
  const core::Instant sent_at = nodes->time;
  nodes->advance(4ms);
  each(kGranted);
  ASSERT_TRUE(next.lease);
  EXPECT_EQ(next.lease->valid_until, sent_at + 5s);
  EXPECT_FALSE(next.lease->was_passed);
  nodes->advance(4s);
  EXPECT_THAT(sent<core::ExtendRequest>(), IsEmpty());
}

TEST_F(ClientOverload, TheMaxHoldOfAFormerCallerEndsNoLease) {
  call({.wait = 20ms, .max_hold = 5ms});
  const Caller& next = call();
  nodes->advance(19ms);
  each(kGranted);  // too late for that max_hold
  nodes->advance(10ms);
  answer_all(kGranted);
  ASSERT_TRUE(next.lease);
  EXPECT_GT(core::remaining(next.lease->valid_until, nodes->time), 9s);
}

TEST_F(ClientOverload, TheNodesNeverShowTheValueOfAFormerCaller) {
  make([](ClientConfig& config) { config.holder = "host"; });
  call({.wait = 2ms, .value = "first"});
  call({.value = "second"});
  nodes->advance(2ms);
  EXPECT_EQ(nodes->notes.back().ttl, 0ms);
  each(kGranted);
  EXPECT_THAT(nodes->notes.back().text, testing::HasSubstr(core::hex("second")));
}

TEST_F(ClientOverload, TheLastCallerTakesTheRequestBack) {  // L3
  call({.wait = 100ms});
  join_queue();
  nodes->advance(100ms);
  EXPECT_THAT(sent<RemoveRequest>(), SizeIs(1));
  for (int i = 0; i < 3; ++i)
    while (nodes->answer(core::node_at(i), {core::ReplyKind::missing})) nodes->finish_iteration();
  EXPECT_TRUE(nodes->client->quiet());
}

class ClientOverloadOtherTerms : public QueueingClient,
                                 public testing::WithParamInterface<core::LockRequest> {};

TEST_P(ClientOverloadOtherTerms, ANewRequestKeepsThePosition) {
  call({.wait = 100ms});
  join_queue();
  const Token first = sent<EnterRequest>().back().token;
  const Caller& next = call(GetParam());
  nodes->advance(100ms);
  const EnterRequest entry = sent<EnterRequest>().back();
  EXPECT_NE(entry.token, first);
  EXPECT_EQ(entry.arrival, kPosition);
  EXPECT_FALSE(entry.take_free) << "a node may have lost the holder's key";
  EXPECT_EQ(entry.sharing, GetParam().sharing);
  EXPECT_EQ(next.answers, 0);
}

INSTANTIATE_TEST_SUITE_P(Terms, ClientOverloadOtherTerms,
                         testing::Values(core::LockRequest{*LockName::make("x"), {.ttl = 1s}},
                                         core::LockRequest{*LockName::make("x"), {.fencing = true}},
                                         core::LockRequest{*LockName::make("x"), {}, core::Sharing::readers}),
                         [](const auto& info) { return std::to_string(info.index); });

TEST_F(ClientOverload, ANewRequestIsNotMadeForACallThatIsAboutToTimeOut) {
  call({.wait = 100ms});
  join_queue();
  const Caller& hurried = call({.ttl = 1s, .wait = 119ms});
  const Caller& served = call({.ttl = 2s, .wait = 120ms});
  nodes->advance(100ms);
  EXPECT_EQ(sent<EnterRequest>().back().ttl, 2s);
  hand_over();
  EXPECT_TRUE(served.lease);
  EXPECT_EQ(hurried.answers, 0);
}

TEST_F(ClientOverload, ACallForSeveralLocksGetsOneOnlyWithTimeToCollectTheOthers) {
  const auto several = [](const std::string& own, core::Millis wait) {
    core::LockRequest request{*LockName::make("x"), {.wait = wait}};
    request.all = {request.name, *LockName::make(own)};
    return request;
  };
  call({.wait = 100ms});
  join_queue();
  call(several("hurried", 119ms));
  const Caller& single = call({.wait = 101ms});
  EXPECT_THAT(sent<core::AcquireRequest>(), SizeIs(1)) << "no attempts while a name has waiters";
  nodes->advance(100ms);
  hand_over();
  EXPECT_TRUE(single.lease);
}

class ClientReaders : public QueueingClient {
 protected:
  static core::Reply share() {
    core::Reply reply = kGranted;
    reply.share = core::Share::reader;
    return reply;
  }
  Caller& read() { return call({}, core::Sharing::readers); }
  // Lets the first of so many readers wait on the nodes, and forgets the requests so far, except its entry.
  void wait_to_read(int readers) {
    read();
    each(kHeld);
    answer_all(queued());
    for (int i = 1; i < readers; ++i) read();
    nodes->sent.erase(nodes->sent.begin(), nodes->sent.end() - 3);
  }
};

TEST_F(ClientReaders, ThoseThatWaitTogetherEnterAtThePositionOfTheFirst) {
  wait_to_read(3);
  const Caller& writer = call();
  const Caller& behind = read();
  callers.front()->then = [this] { callers.front()->release(); };
  hand_over(core::Share::reader);
  auto entries = sent<EnterRequest>();
  entries.erase(entries.begin());
  EXPECT_THAT(entries, SizeIs(2));
  EXPECT_THAT(entries, Each(Field(&EnterRequest::arrival, kPosition)));
  EXPECT_TRUE(nodes->sent.back().is<RemoveRequest>()) << "the release comes after their requests";
  answer_all(share());
  EXPECT_TRUE(callers[1]->lease && callers[2]->lease);
  EXPECT_EQ(writer.answers + behind.answers, 0);
  EXPECT_EQ(sent<EnterRequest>().back().sharing, core::Sharing::exclusive);
}

TEST_F(ClientReaders, TheyAskAheadOfAWriterThatTheFirstMayHaveOvertaken) {
  for (const auto& [first, others] : {std::pair(5'000'000, 4'000'000), std::pair(1'000'000, 1'000'000)}) {
    make([](ClientConfig&) {});
    read();
    each(kHeld);
    core::Reply entered = queued();
    entered.arrival = first;
    answer_all(entered);
    read();
    hand_over(core::Share::reader);
    EXPECT_EQ(sent<EnterRequest>().back().arrival, others);
  }
}

TEST_F(ClientReaders, OneThatArrivesLaterDoesNotOvertakeWriters) {
  wait_to_read(2);
  hand_over(core::Share::reader);
  read();
  answer_all(share());
  EXPECT_THAT(sent<core::JoinRequest>(), SizeIs(1));
  EXPECT_THAT(sent<EnterRequest>(), SizeIs(2));
}

TEST_F(ClientReaders, OneThatIsRefusedWaitsOn) {
  wait_to_read(2);
  hand_over(core::Share::reader);
  each(queued());
  EXPECT_EQ(callers[1]->answers, 0);
  answer_all(share());
  EXPECT_TRUE(callers[1]->lease);
}

TEST_F(ClientReaders, AtMost64AskAtOnce) {
  wait_to_read(100);
  hand_over(core::Share::reader);
  EXPECT_THAT(sent<EnterRequest>(), SizeIs(1 + 64));
  answer_all(share());
  EXPECT_THAT(sent<EnterRequest>(), SizeIs(100));
  EXPECT_EQ(sent<EnterRequest>().back().arrival, kPosition);
}

TEST_F(ClientReaders, InStrictOrderEachAsksAtItsOwnPosition) {
  make([](ClientConfig& config) { config.cohorts = false; });
  read();
  each(kHeld);
  core::Reply timed = queued();
  timed.node_time = 1000s;
  answer_all(timed);
  nodes->advance(7ms);
  read();
  nodes->advance(1ms);
  hand_over(core::Share::reader);
  EXPECT_EQ(sent<EnterRequest>().back().arrival, core::Micros{1000s + 7ms}.count());
}

TEST_F(ClientReaders, InStrictOrderNoneAsksAheadOfTheFirst) {
  make([](ClientConfig& config) { config.cohorts = false; });
  read();
  each(kHeld);
  core::Reply entered = queued();
  entered.node_time = 1000s;
  entered.arrival = core::Micros{1001s}.count();
  answer_all(entered);
  read();
  hand_over(core::Share::reader);
  EXPECT_EQ(sent<EnterRequest>().back().arrival, entered.arrival);
}

}  // namespace
}  // namespace redlock::client::test
