// Which call the request of a local queue serves after its caller has given up, and for which call a new
// request is made (docs/internals/waiting.md, "The local queue"; rules L5 and L12).
#include <gtest/gtest.h>

#include "lock/core/messages/holder_note.h"
#include "tests/lock/client/calls/answering_nodes.h"

namespace redlock::client::test {
namespace {

using core::AcquireRequest;
using core::EnterRequest;

class Withdrawal : public AnsweringNodes {
 protected:
  // A call waits in the nodes' queues, and gives up after 100 ms.
  void wait_briefly() {
    taken = {'x'};
    get("x", {.wait = 100ms});
  }
  // A try changes the queue, so that the client reviews it.
  void review() { start("x", {.wait = 0s}); }
};

TEST_F(Withdrawal, ARequestThatWaitsForAHolderAlsoSuitsALimitedLease) {
  wait_briefly();
  start("x", {.max_hold = 5s});
  nodes->advance(100ms);
  EXPECT_EQ(requests_for('x'), "acquire enter");
}

TEST_F(Withdrawal, AStalledRequestSuitsALeaseWithAWatchdog) {
  start("x", {.wait = 100ms});
  start("x");
  hang();
  nodes->advance(50ms);
  EXPECT_EQ(requests_for('x'), "acquire");
}

TEST_F(Withdrawal, ACallWithOtherTermsThatIsAboutToTimeOutCostsNoRequest) {
  wait_briefly();
  start("x", {.ttl = 1s, .wait = 119ms});
  const Caller& later = start("x");
  nodes->advance(100ms);
  EXPECT_EQ(requests_for('x'), "acquire enter");
  set_free('x');
  EXPECT_TRUE(later.lease);
}

TEST_F(Withdrawal, ACallForOneLockNeedsNoTimeLeftToGetTheGrant) {
  wait_briefly();
  start("xy", {.wait = 119ms});
  const Caller& hurried = start("x", {.wait = 119ms});
  start("x");
  nodes->advance(100ms);
  set_free('x');
  EXPECT_TRUE(hurried.lease);
}

TEST_F(Withdrawal, IfNoCallHasTimeLeftTheOldestIsServed) {
  for (const core::LockRequest& last :
       {request_for("xy", {.wait = 110ms}), request_for("x", {.ttl = 1s, .wait = 110ms})}) {
    make({});
    wait_briefly();
    call(last);
    nodes->advance(100ms);
    EXPECT_EQ(requests_for('x'), last.all.empty() ? "acquire enter remove enter" : "acquire enter");
  }
}

TEST_F(Withdrawal, OnlyAPartReturnsANewRequestToTheCallThatWasPassedOver) {
  for (const std::string locks : {"x", "xy"}) {
    make({});
    wait_briefly();
    const Caller& hurried = start("x", {.ttl = 1s, .wait = 119ms});
    start(locks, {.ttl = 1s});
    nodes->advance(100ms);
    review();
    set_free('x');
    EXPECT_EQ(hurried.lease.has_value(), locks == "xy");
  }
}

TEST_F(Withdrawal, APartYieldsItsLockToTheCallThatWasPassedOver) {
  wait_briefly();
  const Caller& hurried = start("x", {.ttl = 1s, .wait = 119ms});
  start("xy", {.ttl = 2s});
  pass(100ms);
  set_free('x');
  serve();
  EXPECT_TRUE(hurried.lease);
}

TEST_F(Withdrawal, AfterAStallCallsWithTheSameTermsKeepTheirOrder) {
  for (const core::Millis ttl : {10'000ms, 5000ms}) {
    make({});
    start("x", {.wait = 100ms});
    const Caller& hurried = start("x", {.wait = 110ms, .watchdog = false});
    start("x", {.ttl = ttl, .watchdog = false});
    hang();
    pass(50ms);
    EXPECT_EQ(hurried.lease.has_value(), ttl == 10s);
  }
}

TEST_F(Withdrawal, AfterAStallAPartWithoutTimeLeftStillAsks) {
  start("x", {.wait = 100ms});
  start("xy", {.ttl = 2s, .wait = 110ms});
  hang();
  nodes->advance(50ms);
  EXPECT_EQ(requests_for('x'), "acquire remove acquire");
}

TEST_F(Withdrawal, AfterAReleaseOrATryTheOldestCallAsksHoweverLittleTimeItHas) {
  for (const bool is_granted : {true, false}) {
    make({});
    Caller& first = start("x", {.wait = 0s, .try_timeout = 90ms});
    if (is_granted) serve();
    const Caller& hurried = start("x", {.wait = 100ms});
    start("x");
    nodes->advance(90ms);
    if (is_granted) first.release();
    serve();
    EXPECT_TRUE(hurried.lease) << is_granted;
  }
}

TEST_F(Withdrawal, ThePositionServesOnlyTheNextRequest) {
  wait_briefly();
  Caller& next = start("x", {.ttl = 1s});
  start("x");
  pass(100ms);
  set_free('x');
  release(next);
  EXPECT_EQ(latest<EnterRequest>('x').arrival, nodes->time.boot.count());
}

TEST_F(Withdrawal, AReaderWithAPositionOfItsOwnGetsTheEarlierOne) {
  make([](ClientConfig& config) { config.cohorts = false; });
  const core::Arrival began = nodes->time.boot.count();
  wait_briefly();
  nodes->advance(50ms);
  read();
  nodes->advance(50ms);
  EXPECT_EQ(latest<EnterRequest>('x').sharing, core::Sharing::readers);
  EXPECT_EQ(latest<EnterRequest>('x').arrival, began);
}

TEST_F(Withdrawal, ALaterCallStartsAfreshWhileAnotherLockIsContended) {
  taken = {'y'};
  Caller& holder = get("y");
  set_free('y');
  release(holder);
  taken = {'x'};
  get("x", {.wait = 300ms});
  pass(300ms);
  start("x");
  EXPECT_EQ(requests_for('x'), "acquire enter enter remove acquire");
}

TEST_F(Withdrawal, TheNodesKeepANoteOnlyIfItAlsoDescribesTheNextCaller) {
  for (const char* note : {"first", "second"}) {
    make([](ClientConfig& config) { config.holder = core::holder_identity("app7", "shop", 4711); });
    start("x", {.wait = 2ms, .note = "first", .value = "v"});
    start("x", {.note = note, .value = "v"});
    pass(2ms);
    EXPECT_EQ(nodes->notes.size(), std::string(note) == "first" ? 3U : 9U);
    EXPECT_EQ(core::read_holder_text(nodes->notes.back().text).value().note, note);
  }
}

}  // namespace
}  // namespace redlock::client::test
