// For how long a removal is repeated on a node that has not confirmed it (rule L3).
#include <gtest/gtest.h>

#include "lock/core/lease/release.h"
#include "tests/lock/core/shorthand.h"

namespace redlock::core::test {
namespace {

using namespace std::chrono_literals;

class ReleaseRetry : public testing::Test {
 protected:
  // Each node has given this reply to a request for a key of one second.
  void begin(const std::vector<Reply>& replies, HandOver hand_over = HandOver::not_queued,
             Instant keep_until = {}, Share share = Share::whole) {
    const int count = static_cast<int>(replies.size());
    WriteSet keys;
    keys.sent(NodeSet::first(count), 1s, at(0s));
    for (int node = 0; const Reply& one : replies) keys.answered(node_at(node++), KeyRequest::acquire, one);
    release = Release(count, token(9), hand_over, 1s, keys, at(0s), out, keep_until, share);
  }
  void reply(Node node, const Reply& one, Micros now = 0s) {
    release.on_reply(node, Round{1}, one, at(now), out);
  }
  // Returns the nodes that are asked again.
  NodeSet wake(Micros now) {
    out.clear();
    release.on_wake(at(now), out);
    return out.empty() ? NodeSet() : out.back().nodes;
  }
  Micros due() { return elapsed(kStart, release.deadline(kStart).value()); }

  Actions out;
  Release release;
};

TEST_F(ReleaseRetry, AShareHandsOverNoFreeKeys) {
  begin({granted()}, HandOver::ours_or_free, {}, Share{1});
  EXPECT_EQ(std::get<RemoveRequest>(out.back().request).hand_over, HandOver::ours);
  begin({granted()}, HandOver::not_queued, {}, Share{1});
  EXPECT_EQ(std::get<RemoveRequest>(out.back().request).hand_over, HandOver::not_queued);
}

TEST_F(ReleaseRetry, ANodeThatIsDownIsRememberedUntilMinHoldIsOver) {
  begin({granted()}, HandOver::ours_or_free, at(5s));
  reply(kA, not_connected());
  EXPECT_EQ(due(), 5s);
  out.clear();
  release.on_node_up(kA, at(5s), out);
  EXPECT_TRUE(out.empty());
  EXPECT_TRUE(release.done());
}

TEST_F(ReleaseRetry, ANodeWithoutAKeyIsNotAskedAgain) {
  EXPECT_FALSE(release.done());
  begin({granted(), held()}, HandOver::ours_or_free);
  reply(kA, granted());
  reply(kA, failed());
  reply(kB, failed());
  EXPECT_TRUE(release.done());
}

TEST_F(ReleaseRetry, EachNodeHasItsOwnDeadline) {
  begin({granted(), granted(), granted()});
  reply(kA, failed());
  reply(kB, not_connected());
  EXPECT_EQ(due(), 50ms);
  EXPECT_EQ(wake(49ms), NodeSet());
  EXPECT_EQ(wake(2s), NodeSet::of(kA));
  reply(kA, granted(), 2s);
  EXPECT_FALSE(release.done()) << "the third node has not answered";
}

TEST_F(ReleaseRetry, ALateRefusalProlongsTheRemovalOnAllNodes) {
  begin({disconnected(), granted()});
  reply(kA, missing(), 2s);
  EXPECT_EQ(due(), 2s);
  EXPECT_EQ(wake(2s), NodeSet::of(kA));
  reply(kB, failed(), 2s);
  reply(kA, missing(), 2s);
  EXPECT_EQ(wake(2050ms), NodeSet::first(2));
}

TEST_F(ReleaseRetry, ThePauseStaysAtTwoSeconds) {
  begin({granted()});
  Micros now{0};
  for (int tries = 0; tries < 260; ++tries) {
    reply(kA, unknown(Cause::backlog), now);
    ASSERT_EQ(due() - now == 2s, tries >= 6) << tries;
    wake(now = due());
  }
}

TEST_F(ReleaseRetry, ANodeIsRememberedLongerOnlyWhileItOwesAnEarlierReply) {
  for (const Reply& earlier : {granted(), timed_out()}) {
    begin({timed_out()});
    release.on_earlier_reply(kA, KeyRequest::acquire, earlier);
    reply(kA, not_connected());
    EXPECT_EQ(due(), earlier.final() ? 1s : 601s);
  }
  const Release before = release;
  release.on_earlier_reply(kB, KeyRequest::acquire, disconnected());
  EXPECT_TRUE(release == before) << "there is no such node";
  release.on_node_up(kA, at(0s), out);
  release.on_earlier_reply(kA, KeyRequest::acquire, not_connected());
  reply(kA, missing(), 2s);
  EXPECT_TRUE(release.done());
}

}  // namespace
}  // namespace redlock::core::test
