// A server hangs, and its connections break. When it goes on, it still executes the requests that it had
// received. So it may set the key of an attempt that has failed. The client must delete this key on its next
// connection, and not wait until it expires.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "tests/support/five_masters.h"
#include "tests/support/relay.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

// Longer than the test runs: a key that disappears was deleted, and did not expire.
constexpr auto kTtl = 120s;

class LateRemovalTest : public FiveMasters {
 protected:
  void SetUp() override {
    FiveMasters::SetUp();
    for (int i = 0; i < 5; ++i) {
      servers()[i].command({"CONFIG", "RESETSTAT"});
      relays_.push_back(std::make_unique<Relay>(servers()[i].port(), Relay::Options{}));
    }
  }
  void TearDown() override {
    for (int i = 0; i < 5; ++i) servers()[i].resume();
    FiveMasters::TearDown();
  }
  [[nodiscard]] ClientOptions through_relays() const {
    ClientOptions options;
    options.guard.enabled = false;
    for (const auto& relay : relays_)
      options.nodes.push_back("redis://127.0.0.1:" + std::to_string(relay->port()));
    options.max_ttl = kTtl;
    options.min_node_timeout = 1000ms;
    options.connect_timeout = 500ms;
    return options;
  }
  // Takes locks until every server has cached the scripts. Then resets the command statistics, so that they
  // count only the commands of the test itself.
  static void warm_up(LockManager& locks) {
    for (int i = 0; i < 3; ++i) {
      auto lease = locks.acquire("warm", {.wait = 30s});
      ASSERT_TRUE(lease) << lease.error().message();
      EXPECT_EQ(lease->release(), Released::released);
    }
    ASSERT_TRUE(eventually([] {
      bool all_asked = servers().key_count() == 0;
      for (int i = 0; i < 5; ++i)
        all_asked &= has_substr(servers()[i].command({"INFO", "commandstats"}), "cmdstat_del:");
      return all_asked;
    }));
    for (int i = 0; i < 5; ++i) servers()[i].command({"CONFIG", "RESETSTAT"});
  }
  static void expect_set_and_deleted(int server) {
    EXPECT_TRUE(eventually([&] { return servers()[server].key_count() == 0; }));
    const auto stats = servers()[server].command({"INFO", "commandstats"});
    EXPECT_THAT(stats, HasSubstr("cmdstat_set:calls=")) << "it never got the SET, and shows nothing";
    EXPECT_THAT(servers()[server].command({"INFO", "stats"}), HasSubstr("expired_keys:0"));
  }

  std::vector<std::unique_ptr<Relay>> relays_;
};

TEST_F(LateRemovalTest, AFailedAttemptIsRemovedOnTheNextConnection) {
  auto locks = manager(through_relays());
  warm_up(locks);
  for (const int i : {0, 1, 2}) servers()[i].hang();
  const auto failed = locks.try_acquire("late", {.ttl = kTtl});
  ASSERT_FALSE(failed);
  EXPECT_EQ(failed.error().code, ErrorCode::too_slow) << failed.error().message();
  for (const int i : {0, 1, 2}) relays_[static_cast<std::size_t>(i)]->cut();
  // While the servers hang, several attempts to connect fail. Then the servers go on, and execute all
  // requests that they had received.
  std::this_thread::sleep_for(1200ms);
  for (const int i : {0, 1, 2}) servers()[i].resume();
  for (int i = 0; i < 5; ++i) expect_set_and_deleted(i);
}

TEST_F(LateRemovalTest, ReleaseRemovesAKeyThatWasSetLate) {
  auto locks = manager(through_relays());
  warm_up(locks);
  servers()[0].hang();
  auto lease = locks.acquire("late", {.ttl = kTtl, .wait = 30s});
  ASSERT_TRUE(lease) << lease.error().message();
  relays_[0]->cut();
  EXPECT_EQ(lease->release(), Released::released);
  std::this_thread::sleep_for(1200ms);
  servers()[0].resume();
  for (int i = 0; i < 5; ++i) expect_set_and_deleted(i);
}

}  // namespace
}  // namespace redlock::test
