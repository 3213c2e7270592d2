// The facts of a check, against which judge_vote() asserts its rules.
#include "tests/lock/core/guard/guard_driver.h"

namespace redlock::core::test {
namespace {

class CheckFacts : public GuardTest {
 protected:
  // Changes a healthy node, and returns the facts that its next check denies.
  template <class Change>
  std::string denied_after(Change change) {
    start_over();
    change(nodes[0]);
    const CheckResult result = guard.checked(kA, reading(0), now, commands);
    return std::string(result.is_marked_master ? "" : "master") + (result.is_verified ? "" : "verified") +
           (result.has_kept_data ? "" : "data") + (result.has_kept_keys ? "" : "keys");
  }
};

TEST_F(CheckFacts, TellWhetherThisIsTheMarkedMaster) {
  EXPECT_EQ(denied_after([](FakeNode& node) { node.master = false; }), "master");
  EXPECT_EQ(denied_after([](FakeNode& node) { node.mark.server = {9, 9}; }), "master");
  EXPECT_EQ(denied_after([](FakeNode& node) { node.mark.settings.nodes = 3; }), "master");
}

TEST_F(CheckFacts, TellWhetherItIsVerified) {
  EXPECT_EQ(denied_after([&](FakeNode&) { now = now + 2s; }), "");
  EXPECT_EQ(denied_after([&](FakeNode&) { now = now + 2s + 1us; }), "verified");
  EXPECT_EQ(denied_after([&](FakeNode& node) { guard.connected(kA, node.run_id, now); }), "verified");
}

TEST_F(CheckFacts, TellWhatItMayHaveLost) {
  EXPECT_EQ(denied_after([](FakeNode& node) { node.settling = true; }), "data");
  EXPECT_EQ(denied_after([](FakeNode& node) { node.history = {9, 9}; }), "data");
  EXPECT_EQ(denied_after([](FakeNode& node) { node.lost = 1; }), "keys");
  for (const bool is_watched : {false, true}) {
    const auto allow_evictions = [&](FakeNode& node) {
      node.evicts = !is_watched;
      node.eviction = is_watched ? Eviction::watched : Eviction::none;
      verify(0);
    };
    EXPECT_EQ(denied_after(allow_evictions), "keys");
  }
}

}  // namespace
}  // namespace redlock::core::test
