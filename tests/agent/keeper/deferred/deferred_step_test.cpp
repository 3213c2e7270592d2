// The next step for a release or an extension that has failed, given what the nodes show (rule A6).
#include <gtest/gtest.h>

#include <array>
#include <memory>
#include <string>

#include "agent/keeper/operations/deferred_change.h"
#include "tests/agent/keeper/deferred/scripted_store.h"
#include "tests/agent/keeper/keeper_driver.h"

namespace redlock::keeper {
namespace {

// The client has seen version 1 of the lock, with the value "me".
class DeferredStep : public KeeperDriver {
 protected:
  void defer(Change::Kind kind, Millis ttl, Millis left, const std::string& value, bool keeps_ttl = false) {
    pending = std::make_shared<DeferredChange>(
        Change{kind, "n", value, ttl, keeps_ttl, ScriptedStore::kToken, 1, "me"}, first.host.now());
    pending->bases = {1};
    peek = ScriptedStore::held("me", left);
  }
  void defer_release(Millis left = 2s) { defer(Change::Kind::release, 0s, left, ""); }
  void defer_extension(Millis ttl, Millis left, const std::string& value = "me") {
    defer(Change::Kind::extend, ttl, left, value);
  }
  std::string step() {
    run(first, [this] {
      pending->advance(first.keeper->nodes, store, peek, [this](DeferredChange::Result result) {
        store.made +=
            std::array{"open", "released", "dropped", "closed"}.at(static_cast<std::size_t>(result));
      });
    });
    return std::exchange(store.made, {});
  }
  std::string step_without(bool& fact) {
    fact = false;
    std::string steps = step();
    fact = true;
    return steps;
  }

  ScriptedStore store{first.keeper->nodes};
  std::shared_ptr<DeferredChange> pending;
  Peek peek;
};

TEST_F(DeferredStep, AReleaseIsRepeatedUntilAMajorityAcceptsIt) {
  defer_release();
  EXPECT_EQ(step_without(peek.is_decided), "open");
  EXPECT_EQ(step_without(peek.votes), "release v1; released");
  store.outcome = Outcome{};
  EXPECT_EQ(step(), "release v1; open");
  store.outcome = unexpected<std::string>("NOQUORUM x");
  EXPECT_EQ(step(), "release v1; open");
}

TEST_F(DeferredStep, AReleaseLeavesAnotherTokenOrVersion) {
  defer_release(1h);
  peek.state.token = {2, 2};
  EXPECT_EQ(step(), "closed");
  EXPECT_EQ(step_without(peek.is_decided), "open");
  peek = ScriptedStore::held("me", 1h, 2);
  EXPECT_EQ(step(), "closed");
  EXPECT_EQ(step_without(peek.votes), "open");
}

TEST_F(DeferredStep, AReleaseInDoubtIsReportedIfTheLockIsLong) {
  defer_release(30s);
  EXPECT_EQ(step_without(peek.has_first_value), "release v1; released");
  pending->has_latch = true;
  EXPECT_EQ(step(), "release v1; released");
  EXPECT_EQ(step_without(peek.has_first_value), "closed");
  peek.state.left += 1ms;
  EXPECT_EQ(step_without(peek.has_first_value), "dropped");
}

TEST_F(DeferredStep, KeysAreLengthenedUntilAllLastLongEnough) {
  defer_extension(30s, 2s);
  EXPECT_EQ(step(), "lengthen 30000; open");
  first.host.advance(1s);
  EXPECT_EQ(step(), "lengthen 29010; open");
  peek.shortest_ttl = 29'010ms;
  EXPECT_EQ(step(), "closed");
  EXPECT_EQ(step_without(peek.is_complete), "open");
  EXPECT_EQ(step_without(peek.votes), "open");
  pending->may_shorten = false;
  EXPECT_EQ(step_without(peek.votes), "closed");
}

TEST_F(DeferredStep, AnExtensionEndsWithItsTtl) {
  defer_extension(990ms, 500ms);
  first.host.advance(1s);
  EXPECT_EQ(step_without(peek.is_complete), "closed");
}

TEST_F(DeferredStep, AnotherVersionIsLengthenedOnlyWhileItIsInDoubtAndHasTheSameOwner) {
  defer_extension(10s, 2s, "new");
  for (const std::string value : {"me", "new", "you"}) {
    peek = ScriptedStore::held(value, 2s, 2);
    peek.is_on_voters = false;
    EXPECT_EQ(step(), "closed");
    for (bool* fact : {&peek.votes, &peek.is_decided})
      EXPECT_EQ(step_without(*fact), value == "you" ? "open" : "lengthen 10000; open");
  }
}

TEST_F(DeferredStep, ANewValueIsWrittenOnAVersionFromBeforeTheCommand) {
  defer_extension(30s, 30s, "new");
  first.host.advance(1s);
  EXPECT_EQ(step_without(peek.is_on_voters), "open");
  pending->bases = {2};
  EXPECT_EQ(step(), "closed");
  peek.state.change = 2;
  EXPECT_EQ(step(), "write 30000 v2; closed");
  store.outcome = Outcome{};
  EXPECT_EQ(step(), "write 30000 v2; open");
  store.outcome = unexpected<std::string>("NOQUORUM x");
  EXPECT_EQ(step(), "write 30000 v2; open");
  store.outcome = unexpected<std::string>("ERR x");
  EXPECT_EQ(step(), "write 30000 v2; closed");
}

TEST_F(DeferredStep, AShorterTtlStartsAnew) {
  defer_extension(10s, 10'100ms);
  first.host.advance(1s);
  EXPECT_EQ(step(), "closed");
  peek.state.left = 10'101ms;
  EXPECT_EQ(step(), "write 10000 v1; closed");
  peek.state.left = 1h;
  EXPECT_EQ(step_without(pending->may_shorten), "closed");
}

TEST_F(DeferredStep, ANewValueKeepsALaterExtensionUpToMaxTtl) {
  defer_extension(10s, 1h, "new");
  EXPECT_EQ(step_without(pending->may_shorten), "write 30000 v1; closed");
  defer(Change::Kind::extend, 10s, 2s, "new", true);
  EXPECT_EQ(step(), "write 10000 v1; closed");
}

TEST_F(DeferredStep, LaterCommandsSeeTheReleaseOrTheNewTtl) {
  const Instant asked = first.host.now();
  defer_release();
  EXPECT_EQ(pending->applied_to(peek.state, asked).kind, KeyState::Kind::missing);
  defer_extension(990ms, 2s);
  EXPECT_EQ(pending->applied_to(peek.state, asked).left, 990ms);
  EXPECT_EQ(pending->applied_to(peek.state, asked + 1s), peek.state);
  defer_extension(990ms, 2s, "new");
  EXPECT_EQ(pending->applied_to(peek.state, asked), peek.state);
}

}  // namespace
}  // namespace redlock::keeper
