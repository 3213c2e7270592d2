// What an observer learns (redlock/observer.h), and which notes about the holder the client stores on the
// nodes (lock/core/messages/holder_note.h).
#include <gtest/gtest.h>

#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include "lock/core/messages/holder_note.h"
#include "redlock/observer.h"
#include "tests/lock/client/caller.h"
#include "tests/support/substrings.h"

namespace redlock::client::test {
namespace {

using core::node_at;

struct Recorder final : Observer {
  void on_lock(const LockEvent& event) override {
    locks.push_back(event);
    if (throws) throw std::runtime_error("a fault of the observer");
  }
  void on_node(const NodeEvent& event) override { nodes.push_back(event); }
  [[nodiscard]] bool logs_locks() const override { return false; }

  // The kinds of all events, such as "requested acquired".
  [[nodiscard]] std::string kinds() const {
    std::string text;
    for (const LockEvent& event : locks)
      text += (text.empty() ? "" : " ") + std::string(to_string(event.kind));
    return text;
  }
  std::vector<LockEvent> locks;
  std::vector<NodeEvent> nodes;
  bool throws = false;
};

class ObservedTest : public testing::Test {
 protected:
  void all(const core::Reply& reply) {
    for (int i = 0; i < 3; ++i) EXPECT_TRUE(host.answer(node_at(i), reply)) << i;
    host.finish_iteration();
  }
  void hold(Caller& caller, AcquireOptions options = {}) {
    caller.acquire("x", options);
    host.finish_iteration();
    host.stop(5ms, 5ms);
    all(kGranted);
    ASSERT_TRUE(caller.lease);
  }
  const LockEvent& last() { return recorder->locks.back(); }

  std::shared_ptr<Recorder> recorder = std::make_shared<Recorder>();
  std::vector<std::string> log;
  FakeHost host{3, 10000, {}, core::kNobody, [this](ClientConfig& config) {
                  config.observer = recorder;
                  config.holder = core::holder_identity("app7", "report.sh", 4711);
                  config.log = [this](LogLevel, std::string_view line) { log.emplace_back(line); };
                }};
};

TEST_F(ObservedTest, ALockIsReportedFromTheCallToTheRelease) {
  Caller a(host);
  hold(a, {.note = "import", .request_id = "r-1"});
  EXPECT_EQ(recorder->kinds(), "requested acquired");
  EXPECT_EQ(recorder->locks[0].calls_waiting, 1U);
  EXPECT_EQ(last().name, "x");
  EXPECT_EQ(last().note, "import");
  EXPECT_EQ(last().request_id, "r-1");
  EXPECT_EQ(last().token, a.lease->token.to_string().substr(0, 8));
  EXPECT_EQ(last().waited, 5ms);
  EXPECT_EQ(last().locks_held, 1U);
  EXPECT_EQ(last().calls_waiting, 0U);

  host.stop(1s, 1s);
  a.release();
  host.finish_iteration();
  host.stop(7ms, 7ms);
  all(kGranted);
  EXPECT_EQ(recorder->kinds(), "requested acquired released");
  EXPECT_EQ(last().held, 1s) << "without the time that the nodes took to answer";
  EXPECT_EQ(last().released, Released::released);
  EXPECT_EQ(last().locks_held, 0U);
  ASSERT_EQ(log.size(), 2U);
  EXPECT_EQ(log[0], "lock x: acquired after 5ms, valid for 9s (token " + last().token + ", request r-1)");
  EXPECT_EQ(log[1], "lock x: released after 1s (token " + last().token + ", request r-1)");
}

TEST_F(ObservedTest, ARefusalNamesItsReason) {
  Caller a(host);
  a.acquire("x", {.wait = 0ms});
  host.finish_iteration();
  all(kHeld);
  EXPECT_EQ(recorder->kinds(), "requested refused");
  EXPECT_EQ(last().error, ErrorCode::contended);
  EXPECT_EQ(last().message, a.error->message());
  EXPECT_EQ(last().token, "");
  EXPECT_EQ(last().calls_waiting, 0U);
}

TEST_F(ObservedTest, AKeyThatWasGoneIsNoRelease) {
  Caller a(host);
  hold(a);
  a.release();
  host.finish_iteration();
  all({core::ReplyKind::missing});
  EXPECT_EQ(last().released, Released::already_gone);
  EXPECT_THAT(log.back(), HasSubstr("release skipped"));
}

TEST_F(ObservedTest, ALossIsReportedOnce) {
  Caller a(host);
  hold(a, {.watchdog = false});
  host.advance(11s);
  EXPECT_EQ(a.losses, 1);
  a.release();
  host.finish_iteration();
  EXPECT_EQ(recorder->kinds(), "requested acquired lost");
  EXPECT_EQ(last().error, ErrorCode::lost);
  EXPECT_EQ(last().locks_held, 0U);
}

TEST_F(ObservedTest, ExtensionsOfTheWatchdogAreReported) {
  Caller a(host);
  hold(a);
  host.advance(3400ms);
  host.stop(4ms, 4ms);
  all(kGranted);
  EXPECT_EQ(recorder->kinds(), "requested acquired extended");
  EXPECT_GE(last().took, 4ms);
  EXPECT_GT(last().valid_for, 9s);

  host.advance(3400ms);
  for (int i = 0; i < 3; ++i) host.answer(node_at(i), {core::ReplyKind::failed, Cause::loading}, "LOADING");
  host.finish_iteration();
  EXPECT_EQ(recorder->kinds(), "requested acquired extended not_extended") << "once for each extension";
  EXPECT_EQ(last().error, ErrorCode::no_quorum);
  EXPECT_GT(last().valid_for, 5s);
}

TEST_F(ObservedTest, AnExtensionOfTheHolderIsReportedOnce) {
  Caller a(host);
  hold(a);
  a.extend();
  host.finish_iteration();
  for (int i = 0; i < 3; ++i) host.answer(node_at(i), {core::ReplyKind::failed, Cause::loading}, "LOADING");
  host.finish_iteration();
  EXPECT_EQ(a.extensions, 1);
  EXPECT_EQ(recorder->kinds(), "requested acquired not_extended");
}

TEST_F(ObservedTest, EachOfSeveralLocksHasItsOwnEvents) {
  std::optional<Granted> lease;
  host.client->acquire({.name = *LockName::make("a"), .all = {*LockName::make("a"), *LockName::make("b")}},
                       [&](expected<Granted, Error> result) { lease = *result; }, {});
  host.finish_iteration();
  while (host.answer(node_at(0), kGranted) && host.answer(node_at(1), kGranted) &&
         host.answer(node_at(2), kGranted))
    host.finish_iteration();
  ASSERT_TRUE(lease);
  EXPECT_EQ(recorder->kinds(), "requested requested acquired acquired");
  EXPECT_EQ(recorder->locks[2].name, "a");
  EXPECT_EQ(recorder->locks[3].name, "b");
  EXPECT_EQ(recorder->locks[3].token, lease->tokens()[1].to_string().substr(0, 8));
  EXPECT_EQ(last().locks_held, 2U);
  host.client->detach(lease->call);
  EXPECT_EQ(recorder->kinds(), "requested requested acquired acquired detached detached");
}

TEST_F(ObservedTest, ACommonLeaseIsValidUntilItsFirstLockEnds) {
  std::optional<Granted> lease;
  host.client->acquire({.name = *LockName::make("a"), .all = {*LockName::make("a"), *LockName::make("b")}},
                       [&](expected<Granted, Error> result) { lease = *result; }, {});
  host.finish_iteration();
  for (int lock = 0; lock < 2; ++lock) all(kGranted);
  ASSERT_TRUE(lease);
  host.advance(3400ms);
  all({core::ReplyKind::failed, Cause::loading});
  all(kGranted);
  EXPECT_EQ(recorder->kinds(), "requested requested acquired acquired not_extended extended");
  EXPECT_GT(last().valid_for, 9s) << "this lock alone";
  host.client->detach(lease->call);
  EXPECT_LT(last().valid_for, 7s);
}

TEST_F(ObservedTest, AClosedClientReportsItsLeasesAsLost) {
  Caller a(host);
  hold(a);
  host.client->close();
  EXPECT_EQ(recorder->kinds(), "requested acquired lost");
  EXPECT_EQ(last().error, ErrorCode::closed);
}

TEST_F(ObservedTest, AnObserverThatThrowsCostsNoLock) {
  recorder->throws = true;
  Caller a(host);
  hold(a);
  EXPECT_EQ(recorder->kinds(), "requested acquired");
}

TEST_F(ObservedTest, NodesAreReportedFromTheStart) {
  ASSERT_EQ(recorder->nodes.size(), 3U);
  EXPECT_FALSE(recorder->nodes[0].connected);
  host.node_up(node_at(1));
  EXPECT_EQ(recorder->nodes.back().node, "node 2");
  EXPECT_TRUE(recorder->nodes.back().connected);
  EXPECT_TRUE(recorder->nodes.back().votes) << "without the guard, each node votes";
  EXPECT_EQ(recorder->nodes.back().voting, 1);
  EXPECT_EQ(recorder->nodes.back().quorum, 2);
  host.event([](Client& client) { client.on_node_down(node_at(1)); });
  EXPECT_EQ(recorder->nodes.back().voting, 0);
  EXPECT_EQ(recorder->nodes.back().connects, 1U);
}

// ---- notes about the holder ------------------------------------------------------------------------------

class HolderNotesTest : public ObservedTest {
 protected:
  HolderNotesTest() {
    for (int i = 0; i < 3; ++i) host.node_up(node_at(i));
  }
};

TEST_F(HolderNotesTest, AShortLockStoresNone) {
  Caller a(host);
  hold(a, {.note = "import"});
  host.advance(3s);
  a.release();
  host.finish_iteration();
  all(kGranted);
  EXPECT_TRUE(host.notes.empty());
}

TEST_F(HolderNotesTest, TheFirstExtensionStoresOneAndTheReleaseDeletesIt) {
  Caller a(host);
  host.wall_time = 1000s;
  hold(a, {.note = "import"});
  host.break_connection(node_at(2));
  host.event([](Client& client) { client.on_node_down(node_at(2)); });
  host.advance(3400ms);
  host.answer(node_at(0), kGranted);
  host.answer(node_at(1), kGranted);
  host.finish_iteration();
  ASSERT_EQ(host.notes.size(), 2U) << "only connected nodes get it";
  EXPECT_EQ(host.notes[0].token, a.lease->token);
  EXPECT_EQ(host.notes[0].ttl, 5min);
  const auto info = core::read_holder_text(host.notes[0].text);
  ASSERT_TRUE(info);
  EXPECT_EQ(info->host, "app7");
  EXPECT_EQ(info->program, "report.sh");
  EXPECT_EQ(info->process_id, 4711);
  EXPECT_EQ(info->note, "import");
  const auto granted = std::chrono::system_clock::time_point(1000s) - info->since;
  EXPECT_GE(granted, 3s) << "the time of the grant, not of the extension";
  EXPECT_LE(granted, 3500ms);

  host.advance(3400ms);
  host.answer(node_at(0), kGranted);
  host.answer(node_at(1), kGranted);
  host.finish_iteration();
  EXPECT_EQ(host.notes.size(), 2U) << "the stored note lasts for long enough";
  a.release();
  host.finish_iteration();
  ASSERT_EQ(host.notes.size(), 4U);
  EXPECT_EQ(host.notes[2].ttl, 0ms);
}

TEST_F(HolderNotesTest, ADetachedLeaseHasOneAtOnce) {
  Caller a(host);
  hold(a, {.watchdog = false, .note = "by hand"});
  host.client->detach(a.call);
  host.finish_iteration();
  ASSERT_EQ(host.notes.size(), 3U);
  EXPECT_EQ(core::read_holder_text(host.notes[0].text)->note, "by hand");
}

// The command of `redlock run` may extend the lock by its token. The holder stores its note again only after
// a while, so the note must last until then.
TEST_F(HolderNotesTest, AnExtensionByTokenNeverShortensOne) {
  Caller a(host);
  hold(a);
  host.client->extend_by_token(*LockName::make("x"), a.lease->token, 10s, {});
  host.finish_iteration();
  ASSERT_EQ(host.notes.size(), 3U);
  EXPECT_EQ(host.notes[0].text, "") << "the stored text stays";
  EXPECT_EQ(host.notes[0].ttl, 5min);
}

TEST_F(HolderNotesTest, ALockThatMinHoldKeepsHasOne) {
  Caller a(host);
  hold(a, {.min_hold = 20s});
  a.release();
  host.finish_iteration();
  ASSERT_EQ(host.notes.size(), 3U);
  EXPECT_TRUE(core::read_holder_text(host.notes[0].text));
}

TEST_F(HolderNotesTest, OneWithAValueIsRestoredByEachExtension) {
  Caller a(host);
  hold(a, {.value = "address"});
  ASSERT_EQ(host.notes.size(), 3U);
  host.advance(3400ms);
  all(kGranted);
  EXPECT_EQ(host.notes.size(), 6U);
}

}  // namespace
}  // namespace redlock::client::test
