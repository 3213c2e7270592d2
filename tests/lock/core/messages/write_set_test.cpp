// Where a token may have left a key: on every node that got a request, unless it definitely refused. See
// docs/internals/protocol.md, "Acquire", step 4, and rule L3.
#include "lock/core/messages/write_set.h"

#include <gtest/gtest.h>

#include "tests/lock/core/shorthand.h"

namespace redlock::core {
namespace {

using test::kA;
using namespace std::chrono_literals;
using test::at;

TEST(WriteSet, AnAcquireTouchesANodeUnlessItRefused) {
  struct Row {
    const char* what;
    Reply reply;
    bool touched, broken, unanswered;
  };
  for (const Row& row :
       {Row{"granted", test::granted(), true, false, false}, Row{"held", test::held(), false, false, false},
        Row{"failed", test::failed(), false, false, false},
        Row{"timed out", test::timed_out(), true, false, true},
        Row{"disconnected", test::disconnected(), true, true, false},
        Row{"not connected", test::not_connected(), false, false, false},
        Row{"connecting", test::unknown(Cause::connecting), false, false, false},
        Row{"backlog", test::unknown(Cause::backlog), false, false, false},
        Row{"nonsense and closed", test::unknown(Cause::protocol), true, true, false}}) {
    WriteSet write_set;
    write_set.sent(NodeSet::first(3), 10s, at(0us));
    write_set.answered(kA, KeyRequest::acquire, row.reply);
    EXPECT_EQ(write_set.touched().has(kA), row.touched) << row.what;
    EXPECT_EQ(write_set.broken().has(kA), row.broken) << row.what;
    EXPECT_EQ(write_set.unanswered().has(kA), row.unanswered) << row.what;
    EXPECT_EQ(write_set.unanswered() - NodeSet::of(kA), test::nodes({1, 2})) << row.what;
    EXPECT_EQ(write_set.touched() - NodeSet::of(kA), test::nodes({1, 2})) << row.what;
  }
}

TEST(WriteSet, AfterATimeoutTheFinalAnswerDecides) {
  WriteSet write_set;
  write_set.sent(NodeSet::first(1), 10s, at(0us));
  write_set.answered(kA, KeyRequest::acquire, test::timed_out());
  write_set.answered(kA, KeyRequest::acquire, test::held());
  EXPECT_TRUE(write_set.touched().empty());
  EXPECT_TRUE(write_set.unanswered().empty());
}

TEST(WriteSet, ARefusedExtensionDoesNotProveThatThereIsNoKey) {
  // The node refused the first request for the lock. But an extension may have set the key there since. So no
  // later reply to an extension shows that there is no key.
  for (const Reply& reply : {test::held(), test::failed(), test::not_connected(), test::granted()}) {
    WriteSet write_set;
    write_set.sent(NodeSet::first(1), 10s, at(0us));
    write_set.answered(kA, KeyRequest::acquire, test::held());
    write_set.sent(NodeSet::first(1), 10s, at(3s));
    write_set.answered(kA, KeyRequest::extend, reply);
    EXPECT_TRUE(write_set.touched().has(kA));
    EXPECT_TRUE(write_set.unanswered().empty());
  }
}

// The client sends a heartbeat a second time when its subscription on the node starts to work. If the second
// request fails, the queue entry from the first one still exists.
TEST(WriteSet, AQueueEntryStaysInTheSetIfItsSecondRequestFails) {
  for (const Reply& reply : {test::failed(), test::not_connected()}) {
    WriteSet write_set;
    write_set.sent(NodeSet::first(1), 4s, at(0us));
    write_set.answered(kA, KeyRequest::enter, test::held());
    write_set.sent_again(NodeSet::first(1), 4s, at(1ms));
    write_set.answered(kA, KeyRequest::enter, reply);
    EXPECT_TRUE(write_set.touched().has(kA));
  }
}

TEST(WriteSet, ALateRefusalDoesNotRemoveANodeThatIsBeingExtended) {
  WriteSet write_set;
  write_set.sent(NodeSet::first(1), 10s, at(0us));
  write_set.answered(kA, KeyRequest::acquire, test::timed_out());
  write_set.sent(NodeSet::first(1), 10s, at(3s));
  write_set.answered(kA, KeyRequest::acquire, test::held());
  EXPECT_TRUE(write_set.touched().has(kA));
  EXPECT_TRUE(write_set.unanswered().has(kA));
}

TEST(WriteSet, RemembersABrokenConnectionForGood) {
  WriteSet write_set;
  write_set.sent(NodeSet::first(1), 10s, at(0us));
  write_set.answered(kA, KeyRequest::acquire, test::granted());
  write_set.sent(NodeSet::first(1), 10s, at(3s));
  write_set.answered(kA, KeyRequest::extend, test::disconnected());
  write_set.sent(NodeSet::first(1), 10s, at(6s));
  write_set.answered(kA, KeyRequest::extend, test::granted());
  EXPECT_TRUE(write_set.broken().has(kA));
}

TEST(WriteSet, KeepsTheLastSendAndTheLongestTtl) {
  WriteSet write_set;
  write_set.sent(NodeSet::first(3), 10s, at(0us));
  write_set.sent(NodeSet::first(3), 30s, at(3s));
  write_set.sent(NodeSet::first(3), 5s, at(4s));
  EXPECT_EQ(write_set.last_send(), at(4s));
  EXPECT_EQ(write_set.ttl(), 30s);
}

// A watchdog that keeps asking a hung node for hours sends more requests than the counter can hold. The node
// must then stay in the set: cleaning too many nodes is safe, too few is not.
TEST(WriteSet, KeepsANodeThatGotMoreRequestsThanItCanCount) {
  WriteSet write_set;
  for (int i = 0; i < 1000; ++i) write_set.sent(NodeSet::first(1), 10s, at(i * 1s));
  for (int i = 0; i < 999; ++i) write_set.answered(kA, KeyRequest::extend, test::granted());
  EXPECT_TRUE(write_set.unanswered().has(kA));
}

TEST(WriteSet, AnUnsentRequestLeavesNothingUnlessAConnectionHasBroken) {
  for (const bool has_broken : {false, true}) {
    WriteSet write_set;
    write_set.sent(NodeSet::first(1), 10s, at(0us));
    if (has_broken) write_set.answered(kA, KeyRequest::enter, test::disconnected());
    write_set.answered(kA, KeyRequest::enter, test::not_connected());
    EXPECT_EQ(write_set.touched().has(kA), has_broken);
    EXPECT_TRUE(write_set.unanswered().empty());
  }
}

}  // namespace
}  // namespace redlock::core
