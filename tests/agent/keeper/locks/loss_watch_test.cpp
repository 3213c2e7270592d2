// Tests until when Losses trusts a lock, and when it reads it. ../losses_test.cpp tests it with the nodes.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "agent/keeper/locks/losses.h"
#include "tests/agent/keeper/bare_nodes.h"

namespace redlock::keeper {
namespace {

class KeeperLossWatch : public BareNodes {
 protected:
  static constexpr Token kHolder{1, 1};

  KeeperLossWatch() {
    losses.report_to([this](const std::string& /*name*/, const std::string& owner) { lost += owner; });
  }

  static Change change(Change::Kind kind, Millis ttl, const std::string& value = "a", Token token = kHolder) {
    return {kind, "n", value, ttl, false, token};
  }
  void made(const Change& one, Millis lease = 1h) {
    run([&] { losses.after(one, {true, one.token, host.now() + lease}, host.now()); });
  }
  void take(Millis ttl, Millis lease = 1h) { made(change(Change::Kind::take, ttl), lease); }
  void see(Token token, Millis left, Millis key_ttl) {
    run([&] {
      std::exchange(reads, {}).at(0)(Seen{{KeyState::Kind::held, token, "a", left}, key_ttl, 0, ""});
    });
  }
  // Returns the milliseconds until a loss is reported, or -1.
  std::int64_t wait_for_loss() {
    const Instant began = host.now();
    while (lost.empty() && host.wake_wanted()) host.advance(core::remaining(*host.wake_wanted(), host.now()));
    reads.clear();
    return std::exchange(lost, {}).empty() ? -1 : core::elapsed(began, host.now()) / 1ms;
  }

  std::string lost;
  std::vector<ReadJob::Done> reads;
  Losses losses{
      nodes, [this](const std::string& /*name*/, ReadJob::Done done) { reads.push_back(std::move(done)); }};
};

TEST_F(KeeperLossWatch, ALockIsTrustedForItsTtlItsLeaseOrMaxTtl) {
  take(2s);
  EXPECT_EQ(wait_for_loss(), 2000);
  take(2s, 1s);
  EXPECT_EQ(wait_for_loss(), 1000);
  Change keeping = change(Change::Kind::extend, kEndless);
  keeping.keeps_ttl = true;
  made(keeping);
  EXPECT_EQ(wait_for_loss(), 30'000);
}

TEST_F(KeeperLossWatch, RefusalsReleasesAndSignalsAreNotWatched) {
  run([&] { losses.after(change(Change::Kind::take, 1s), {}, host.now()); });
  made(change(Change::Kind::release, 1s));
  made(change(Change::Kind::take, 1s, stored_text({Contents::Type::signal, "a"})));
  EXPECT_FALSE(losses.lose("n"));
  take(1s);
  EXPECT_TRUE(losses.lose("n"));
  losses.report_to(nullptr);
  take(1s);
  EXPECT_FALSE(losses.lose("n"));
}

TEST_F(KeeperLossWatch, OnlyANewTtlOfTheHolderShortensTheTrust) {
  Change keeping = change(Change::Kind::extend, 1s);
  keeping.keeps_ttl = true;
  const std::pair<Change, int> rows[] = {{keeping, 2000},
                                         {change(Change::Kind::extend, 30s), 2000},
                                         {change(Change::Kind::release, 0s, "a", {2, 2}), 2000},
                                         {change(Change::Kind::extend, 1s), 1000}};
  for (const auto& [sent, millis] : rows) {
    take(2s);
    run([this, &sent = sent] { losses.before(sent); });
    EXPECT_EQ(wait_for_loss(), millis);
  }
}

TEST_F(KeeperLossWatch, ANewTokenIsTheLossOfTheOldOneButAnExtensionIsNone) {
  take(2s);
  made(change(Change::Kind::extend, 2s));
  EXPECT_EQ(lost, "");
  made(change(Change::Kind::take, 2s, "b", {2, 2}));
  EXPECT_EQ(lost, "a");
  losses.report_to([this](auto&&...) { losses.report_to(nullptr); });
  take(2s);
  EXPECT_FALSE(losses.lose("n"));
}

TEST_F(KeeperLossWatch, AReadGivesTheLockWhatItsKeysAndItsRecordAllow) {
  for (const auto& [left, millis] : {std::pair{3s, 3000}, {3600s, 4950}}) {
    take(2s);
    host.advance(1s);
    see(kHolder, left, 5s);
    EXPECT_EQ(wait_for_loss(), millis);
  }
  take(2s);
  host.advance(1s);
  see({2, 2}, 5s, 5s);
  EXPECT_EQ(wait_for_loss(), 0);
}

TEST_F(KeeperLossWatch, AReadThatFailsOrIsOlderThanAChangeProvesNothing) {
  for (int event = 0; event < 4; ++event) {
    take(3s);
    host.advance(1s);
    if (event == 0) run([&] { losses.before(change(Change::Kind::extend, 2s)); });
    if (event == 1) made(change(Change::Kind::extend, 2s));
    if (event == 2) run([&] { losses.before(change(Change::Kind::release, 0s)); });
    event == 3 ? run([&] { reads.at(0)(unexpected<std::string>("NOQUORUM")); }) : see({2, 2}, 5s, 5s);
    EXPECT_EQ(wait_for_loss(), event == 2 ? -1 : 2000);
  }
}

TEST_F(KeeperLossWatch, TheLastReadComes100MsBeforeTheEndUnlessThatIsTooSoon) {
  for (const Millis ttl : {201ms, 200ms}) {
    take(250ms);
    made(change(Change::Kind::extend, ttl));
    host.advance(100ms);
    EXPECT_TRUE(reads.empty());
    host.advance(ttl == 201ms ? 1ms : 99ms);
    EXPECT_EQ(reads.size(), ttl == 201ms ? 1U : 0U);
    wait_for_loss();
  }
}

TEST_F(KeeperLossWatch, AtMost50000LocksAreWatched) {
  take(2s);
  Change other = change(Change::Kind::take, 100ms);
  run([&] {
    for (int i = 1; i <= 50'000; ++i) {
      other.name = std::to_string(i);
      losses.after(other, {true, kHolder, host.now() + 1s}, host.now());
    }
  });
  made(change(Change::Kind::extend, 2s, "b"));
  EXPECT_FALSE(losses.lose("50000"));
  EXPECT_TRUE(losses.lose("49999"));
  EXPECT_TRUE(losses.lose("n"));
  EXPECT_EQ(lost, "ab");
}

}  // namespace
}  // namespace redlock::keeper
