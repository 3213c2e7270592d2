// Releases, and the removal of keys after a failed attempt (docs/internals/protocol.md, "Acquire", step 4,
// and "Hold"). The caller gets a result after q answers, where q is the quorum. The removal goes on until no
// node can have a key of the token. Tags such as `// L3` name rules of docs/internals/protocol.md.
#include "lock/core/lease/release.h"

#include <gtest/gtest.h>

#include "tests/lock/core/shorthand.h"

namespace redlock::core {
namespace {

using test::kNothing;
using namespace std::chrono_literals;
using test::at;

constexpr Round kReleaseRound{1};

// Returns the write set of one request for a lock, sent to n nodes at time 0. `answers` are the replies of
// the first nodes.
WriteSet write_set_of(int n, std::initializer_list<Reply> answers, Millis ttl = 1s) {
  WriteSet write_set;
  write_set.sent(NodeSet::first(n), ttl, at(0us));
  int node = 0;
  for (const Reply& reply : answers) write_set.answered(node_at(node++), KeyRequest::acquire, reply);
  return write_set;
}

class ReleaseTest : public testing::Test {
 protected:
  void begin(int n, HandOver hand_over, const WriteSet& write_set, Micros now = 10ms) {
    machine = Release(n, test::token(9), hand_over, 1s, write_set, at(now), out);
  }
  test::Lines reply(int node, const Reply& reply, Micros now) {
    machine.on_reply(node_at(node), kReleaseRound, reply, at(now), out);
    return test::take(out);
  }
  test::Lines wake(Micros now) {
    machine.on_wake(at(now), out);
    return test::take(out);
  }
  test::Lines up(int node, Micros now) {
    machine.on_node_up(node_at(node), at(now), out);
    return test::take(out);
  }
  Actions out;
  Release machine;
};

const test::Lines kRemoveNode0{"send {0} round=1 remove token=9"};

TEST_F(ReleaseTest, AReleaseAsksEveryNodeAndARemovalOnlyTouchedOnes) {
  const WriteSet write_set = write_set_of(3, {test::granted(), test::held(), test::timed_out()});
  begin(3, HandOver::ours_or_free, write_set);
  EXPECT_EQ(test::take(out), (test::Lines{"send {0,1,2} round=1 release token=9"}));
  begin(3, HandOver::not_queued, write_set);
  EXPECT_EQ(test::take(out), (test::Lines{"send {0,2} round=1 remove token=9"}));
  EXPECT_TRUE(machine.decided());
}

TEST_F(ReleaseTest, ARemovalWithoutTouchedNodesIsDoneAtOnce) {
  begin(2, HandOver::not_queued, write_set_of(2, {test::held(), test::failed()}));
  EXPECT_EQ(test::take(out), kNothing);
  EXPECT_TRUE(machine.done());
  EXPECT_FALSE(machine.deadline(at(10ms)));
}

// Tries every sequence of answers. The result comes exactly at the q-th answer, or when q answers are out of
// reach. A node that has timed out may still answer.
void every_order(const Release& machine, int n, int next, int answers, int others, bool had, int& results) {
  const int q = n / 2 + 1;
  if (next == n) return;
  for (const Reply& reply : {test::granted(), test::held(), test::missing(), test::failed(),
                             test::timed_out(), test::disconnected(), test::not_connected()}) {
    const bool answer = reply.kind != ReplyKind::failed && reply.kind != ReplyKind::unknown;
    const int answers_then = answers + (answer ? 1 : 0);
    const int others_then = others + (answer || !reply.final() ? 0 : 1);
    const bool had_then = had || reply.kind == ReplyKind::granted;
    Actions out;
    Release copy = machine;
    copy.on_reply(node_at(next), kReleaseRound, reply, at(20ms), out);
    if (answers_then == q) {
      ASSERT_EQ(test::take(out), (test::Lines{had_then ? "released released" : "released already gone"}));
      ++results;
    } else if (others_then == n - q + 1) {
      ASSERT_EQ(test::take(out), (test::Lines{"released unknown"}));
      ++results;
    } else {
      ASSERT_EQ(test::take(out), kNothing);
      ASSERT_FALSE(copy.decided());
      every_order(copy, n, next + 1, answers_then, others_then, had_then, results);
      continue;
    }
    ASSERT_TRUE(copy.decided());
    // The result comes only once.
    for (int rest = next + 1; rest < n; ++rest)
      copy.on_reply(node_at(rest), kReleaseRound, reply, at(30ms), out);
    copy.on_wake(at(5s), out);
    for (const Action& action : out) ASSERT_NE(action.kind, ActionKind::released);
  }
}

TEST_F(ReleaseTest, HasItsResultAtTheQthAnswerInEveryOrder) {
  for (int n = 1; n <= 5; ++n) {
    begin(n, HandOver::ours_or_free, write_set_of(n, {}));
    int results = 0;
    every_order(machine, n, 0, 0, 0, false, results);
    EXPECT_GE(results, 6);
  }
}

TEST_F(ReleaseTest, HasItsResultWhenItsTimeoutEnds) {  // L2
  begin(3, HandOver::ours_or_free, write_set_of(3, {test::granted(), test::granted(), test::granted()}));
  test::take(out);
  ASSERT_TRUE(machine.deadline(at(10ms)));
  const Micros due = machine.deadline(at(10ms))->boot - test::kStart.boot;
  EXPECT_LE(due, 10ms + 250ms);
  EXPECT_EQ(wake(due - 1us), kNothing);
  EXPECT_EQ(wake(due), (test::Lines{"released unknown"}));
  EXPECT_FALSE(machine.done());  // the removal goes on
  for (int node = 0; node < 3; ++node) EXPECT_EQ(reply(node, test::granted(), 2s), kNothing);
  EXPECT_TRUE(machine.done());
}

TEST_F(ReleaseTest, OneAnswerIsEnoughOnTheConnectionOfTheRequest) {
  for (const Reply& answer : {test::granted(), test::held(), test::missing()}) {
    begin(1, HandOver::not_queued, write_set_of(1, {test::timed_out()}));
    test::take(out);
    EXPECT_EQ(reply(0, test::timed_out(), 60ms), kNothing);
    EXPECT_FALSE(machine.done());  // a timeout is not the node's final reply
    EXPECT_EQ(reply(0, answer, 70ms), kNothing);
    EXPECT_TRUE(machine.done());
  }
}

// Runs the release to its end, with a node that answers each removal after 1 ms. Returns when each removal
// was sent.
std::vector<Micros> removals_until_done(Release& machine, Micros now, const Reply& answer, Actions& out) {
  std::vector<Micros> sent;
  while (!machine.done() && sent.size() < 1000) {
    const auto deadline = machine.deadline(at(now));
    if (!deadline) break;
    now = std::max(now, deadline->boot - test::kStart.boot);
    machine.on_wake(at(now), out);
    for (const Action& action : out) {
      EXPECT_EQ(action.kind, ActionKind::send);
      sent.push_back(now);
    }
    if (!out.empty()) {
      out.clear();
      now += 1ms;
      machine.on_reply(node_at(0), kReleaseRound, answer, at(now), out);
    }
  }
  return sent;
}

// A server that hung still executes what it had received before the connection broke. It may then set the key
// after the first removal. So the client repeats the removal (docs/internals/protocol.md, "Acquire", step 4).
TEST_F(ReleaseTest, AfterABrokenConnectionItRepeatsUntilTheKeyHasExpired) {
  struct Row {
    const char* what;
    WriteSet write_set;
    std::vector<Reply> removal_replies;  // the answers to the first removal
  };
  const Row rows[] = {
      {"the request's connection broke before the removal",
       write_set_of(1, {test::disconnected()}),
       {test::not_connected()}},
      {"it broke with both unanswered", write_set_of(1, {test::timed_out()}), {test::disconnected()}},
      {"it was gone when the removal was to be sent", write_set_of(1, {}), {test::not_connected()}},
      {"it broke with the removal unanswered", write_set_of(1, {test::granted()}), {test::disconnected()}},
      {"it timed out first",
       write_set_of(1, {test::timed_out()}),
       {test::timed_out(), test::disconnected()}}};
  for (const Row& row : rows) {
    SCOPED_TRACE(row.what);
    begin(1, HandOver::not_queued, row.write_set);
    test::take(out);
    for (const Reply& answer : row.removal_replies) EXPECT_EQ(reply(0, answer, 20ms), kNothing);
    EXPECT_EQ(up(0, 30ms), kRemoveNode0);  // immediately on the next connection
    EXPECT_EQ(reply(0, test::missing(), 31ms), kNothing);
    EXPECT_FALSE(machine.done());
    const auto sent = removals_until_done(machine, 31ms, test::missing(), out);
    ASSERT_GE(sent.size(), 3U);
    EXPECT_LE(sent.size(), 30U);
    EXPECT_GE(sent.back(), 1s);  // the key has a ttl of 1 s
    EXPECT_LE(sent.back(), 1100ms);
    for (std::size_t i = 2; i + 1 < sent.size(); ++i)
      EXPECT_GT(sent[i] - sent[i - 1], sent[i - 1] - sent[i - 2]);  // growing intervals
    EXPECT_TRUE(machine.done());
  }
}

// The process stops before it reads the answer. Meanwhile, the node executes the old request, and sets the
// key.
TEST_F(ReleaseTest, AnAnswerThatIsReadLateDoesNotEndTheRemoval) {
  begin(1, HandOver::not_queued, write_set_of(1, {test::disconnected()}));
  test::take(out);
  EXPECT_EQ(reply(0, test::not_connected(), 20ms), kNothing);
  EXPECT_EQ(up(0, 30ms), kRemoveNode0);
  EXPECT_EQ(reply(0, test::missing(), 1500ms), kNothing);  // the key has a ttl of 1 s
  EXPECT_FALSE(machine.done());
  EXPECT_EQ(wake(1500ms), kRemoveNode0);
  EXPECT_EQ(reply(0, test::granted(), 1501ms), kNothing);
  EXPECT_TRUE(machine.done());
}

TEST_F(ReleaseTest, ANodeThatComesBackIsCleanedIfItsKeyMayStillExist) {
  for (const Micros back : {500ms, 999ms}) {
    begin(1, HandOver::not_queued, write_set_of(1, {test::granted()}));
    test::take(out);
    EXPECT_EQ(reply(0, test::not_connected(), 20ms), kNothing);
    EXPECT_FALSE(machine.done());
    EXPECT_EQ(up(0, back), kRemoveNode0);
    EXPECT_EQ(reply(0, test::granted(), back + 1ms), kNothing);
    EXPECT_TRUE(machine.done());  // every request on that connection had an answer
  }
}

TEST_F(ReleaseTest, EachNewConnectionGetsTheRemovalOnce) {
  begin(1, HandOver::not_queued, write_set_of(1, {test::granted()}));
  test::take(out);
  EXPECT_EQ(reply(0, test::not_connected(), 20ms), kNothing);
  EXPECT_EQ(up(0, 100ms), kRemoveNode0);
  EXPECT_EQ(reply(0, test::not_connected(), 101ms), kNothing);
  EXPECT_EQ(up(0, 200ms), kRemoveNode0);
  EXPECT_EQ(up(0, 201ms), kNothing);  // the removal is on its way
  EXPECT_EQ(reply(0, test::missing(), 202ms), kNothing);
  EXPECT_TRUE(machine.done());
}

TEST_F(ReleaseTest, ForgetsADownNodeWhenItsKeyHasExpired) {
  begin(1, HandOver::not_queued, write_set_of(1, {test::granted()}));
  test::take(out);
  EXPECT_EQ(reply(0, test::not_connected(), 20ms), kNothing);
  EXPECT_EQ(machine.deadline(at(20ms)),
            at(1010ms));  // all keys were set before 10 ms, and expire after 1 s
  EXPECT_EQ(wake(1009ms), kNothing);
  EXPECT_FALSE(machine.done());
  EXPECT_EQ(wake(1010ms), kNothing);
  EXPECT_TRUE(machine.done());
}

// A server may hang for longer than the ttl. When it goes on, it may still execute an old request, and set
// the key. So the client removes the key when it can reach the server again, here after a minute.
TEST_F(ReleaseTest, AServerThatWasStoppedIsCleanedLongAfterTheTtl) {
  begin(1, HandOver::not_queued, write_set_of(1, {test::timed_out()}));
  test::take(out);
  EXPECT_EQ(reply(0, test::disconnected(), 500ms), kNothing);
  EXPECT_EQ(wake(60s), kNothing);
  EXPECT_FALSE(machine.done());
  EXPECT_EQ(up(0, 60s), kRemoveNode0);
  EXPECT_EQ(reply(0, test::granted(), 60s + 1ms), kNothing);
  EXPECT_TRUE(machine.done());
}

TEST_F(ReleaseTest, ADeadNodeIsForgottenInTheEnd) {
  begin(1, HandOver::not_queued, write_set_of(1, {test::timed_out()}));
  test::take(out);
  EXPECT_EQ(reply(0, test::disconnected(), 500ms), kNothing);
  EXPECT_EQ(wake(24h), kNothing);
  EXPECT_TRUE(machine.done());
}

TEST_F(ReleaseTest, ANodeThatRefusesToDeleteIsAskedUntilTheKeyHasExpired) {
  begin(1, HandOver::not_queued, write_set_of(1, {test::granted()}));
  test::take(out);
  EXPECT_EQ(reply(0, test::failed(Cause::misconfigured), 11ms), kNothing);
  const auto sent = removals_until_done(machine, 11ms, test::failed(Cause::misconfigured), out);
  EXPECT_GE(sent.size(), 3U);
  EXPECT_TRUE(machine.done());

  begin(1, HandOver::not_queued, write_set_of(1, {test::granted()}));
  test::take(out);
  EXPECT_EQ(reply(0, test::failed(Cause::misconfigured), 11ms), kNothing);
  const auto once = removals_until_done(machine, 11ms, test::granted(), out);
  EXPECT_EQ(once.size(), 1U);
}

// The removal was not sent, because too many requests already waited for the node. The connection still
// works, so the client cannot leave the removal to the next connection. It must try again on this one (L3).
TEST_F(ReleaseTest, AFullBacklogIsRetriedOnTheSameConnection) {
  begin(1, HandOver::not_queued, write_set_of(1, {test::granted()}));
  test::take(out);
  EXPECT_EQ(reply(0, test::unknown(Cause::backlog), 11ms), kNothing);
  const auto sent = removals_until_done(machine, 11ms, test::granted(), out);
  ASSERT_EQ(sent.size(), 1U);
  EXPECT_LT(sent.front(), 500ms);
  EXPECT_TRUE(machine.done());
}

TEST_F(ReleaseTest, AReleaseByTokenAloneHasAResultAndRemovesTheKeys) {
  machine = Release(3, test::token(9), at(0us), out);
  // When the holder releases the lock, the next client also gets keys that are free already. A caller that
  // knows only the token may not be the holder any more. Then a key may be free because its node restarted,
  // although another client holds the lock. So this release hands over only keys with the token.
  EXPECT_EQ(test::take(out), (test::Lines{"send {0,1,2} round=1 hand_over token=9"}));
  EXPECT_EQ(reply(0, test::not_connected(), 1ms), kNothing);
  EXPECT_EQ(reply(1, test::granted(), 1ms), kNothing);
  EXPECT_EQ(reply(2, test::missing(), 1ms), (test::Lines{"released released"}));
  EXPECT_TRUE(machine.done());
}

// The request for the lock and the removal after it waited for a connection that never came. The late answer
// to the request shows that it was never sent, so there is no key to remove.
TEST_F(ReleaseTest, NothingIsRemovedIfTheRequestWasNeverSent) {
  begin(1, HandOver::not_queued, write_set_of(1, {}));
  test::take(out);
  machine.on_earlier_reply(node_at(0), KeyRequest::acquire, test::not_connected());
  EXPECT_FALSE(machine.done());  // the removal still has no answer
  EXPECT_EQ(reply(0, test::not_connected(), 11ms), kNothing);
  EXPECT_TRUE(machine.done());

  begin(1, HandOver::not_queued, write_set_of(1, {}));
  test::take(out);
  EXPECT_EQ(reply(0, test::not_connected(), 11ms), kNothing);
  EXPECT_FALSE(machine.done());
  machine.on_earlier_reply(node_at(0), KeyRequest::acquire, test::not_connected());
  EXPECT_TRUE(machine.done());
}

TEST_F(ReleaseTest, ALateReportOfABrokenConnectionContinuesTheRemoval) {
  begin(1, HandOver::not_queued, write_set_of(1, {}));
  test::take(out);
  machine.on_earlier_reply(node_at(0), KeyRequest::acquire, test::disconnected());
  EXPECT_EQ(reply(0, test::not_connected(), 11ms), kNothing);
  EXPECT_EQ(up(0, 20ms), kRemoveNode0);
  EXPECT_EQ(reply(0, test::missing(), 21ms), kNothing);
  EXPECT_FALSE(machine.done());
}

TEST_F(ReleaseTest, RepliesOfOtherRoundsChangeNothing) {
  begin(3, HandOver::ours_or_free, write_set_of(3, {}));
  test::take(out);
  const Release before = machine;
  machine.on_reply(node_at(0), Round{2}, test::granted(), at(1ms), out);
  EXPECT_EQ(machine, before);
}

// ---- `min_hold`: after an early release, the keys stay until the minimum hold is over

TEST_F(ReleaseTest, SetsTheKeysTtlToTheRestOfTheMinimumHold) {
  machine =
      Release(3, test::token(9), HandOver::ours_or_free, 1s, write_set_of(3, {}), at(10ms), out, at(700ms));
  EXPECT_EQ(test::take(out), (test::Lines{"send {0,1,2} round=1 keep token=9 ttl=690ms"}));
  reply(0, test::granted(), 11ms);
  EXPECT_EQ(reply(1, test::granted(), 12ms), (test::Lines{"released released"}));
}

// If a lease is released before `min_hold` is over, the client does not delete the key. It shortens the key's
// TTL to the rest of `min_hold`. The server may still execute an old extension afterwards, which makes the
// key live longer. So the client repeats its request, and deletes the key after `min_hold`.
TEST_F(ReleaseTest, RepeatsTheMinimumHoldAndDeletesTheKeyAfterIt) {
  machine = Release(1, test::token(9), HandOver::ours_or_free, 1s, write_set_of(1, {test::disconnected()}),
                    at(10ms), out, at(500ms));
  test::take(out);
  reply(0, test::granted(), 11ms);
  Micros now = 11ms;
  Millis before = 491ms;
  bool deleted = false;
  while (const auto due = machine.deadline(at(now))) {
    now = due->boot - test::kStart.boot;
    for (const std::string& line : wake(now)) {
      const auto left = std::chrono::ceil<Millis>(500ms - now);
      deleted = left <= 0ms;
      EXPECT_EQ(line, deleted ? "send {0} round=1 release token=9"
                              : "send {0} round=1 keep token=9 ttl=" + std::to_string(left.count()) + "ms");
      EXPECT_LT(left, std::exchange(before, left)) << "no two ask for the same";
    }
    reply(0, deleted ? test::missing() : test::granted(), now);
  }
  EXPECT_TRUE(deleted);
  EXPECT_TRUE(machine.done());
}

TEST_F(ReleaseTest, EarlyWakesAreHarmless) {
  begin(3, HandOver::ours_or_free, write_set_of(3, {}));
  test::take(out);
  const Release before = machine;
  for (Micros now = 10ms; now < 50ms; now += 1ms) EXPECT_EQ(wake(now), kNothing);
  EXPECT_EQ(machine, before);
}

}  // namespace
}  // namespace redlock::core
