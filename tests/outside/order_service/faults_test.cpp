// Tests that nothing is sold twice or lost when a connection breaks, or a process is stopped or ended.
#include <gtest/gtest.h>
#include <signal.h>

#include <atomic>
#include <optional>
#include <thread>

#include "tests/outside/order_service/shop_test.h"
#include "tests/support/relay.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

class BrokenConnectionTest : public ShopTest {};
INSTANTIATE_TEST_SUITE_P(Each, BrokenConnectionTest, testing::Values("postgresql", "mariadb"), database_name);

// Cuts the connection to the database a bit later for each order, until one is written without a cut. The
// steps are shorter than the answer to COMMIT, so some cuts leave open whether the commit took effect.
TEST_P(BrokenConnectionTest, EachOrderIsWrittenOnceWhereverTheConnectionBreaks) {
  constexpr int kStep = 25;  // bytes
  ASSERT_EQ(run_service({"--database", url(), "--stock", "teapot=1000", "init"}).code, 0);
  std::atomic<int> limit = -1;
  Relay relay(server_port(), {.cut_after = [&](int) -> std::optional<std::size_t> {
                const int bytes = limit.exchange(-1);
                return bytes < 0 ? std::nullopt : std::optional<std::size_t>(bytes);
              }});
  const Instance shop(url(relay.port()), servers().urls());
  int sold = 0;
  for (bool cut = true; cut; ++sold) {
    relay.cut();
    limit = kStep * (sold + 1);
    const int before = relay.cuts();
    const Reply reply = shop.insist(kDeduct, request("r" + std::to_string(sold)));
    ASSERT_EQ(reply.status, 200) << reply;
    cut = relay.cuts() > before;
  }
  EXPECT_GT(sold, 20);
  EXPECT_EQ(orders(), sold);
  EXPECT_EQ(teapots(), 1000 - sold);
}

class FaultsTest : public ShopTest {};
INSTANTIATE_TEST_SUITE_P(Each, FaultsTest, testing::Values("sqlite", "postgresql", "mariadb"), database_name);

// The holder is stopped between its look at the stock and the sale, until another instance has had the lock.
TEST_P(FaultsTest, HolderThatSleptPastItsLeaseSellsNothing) {
  const Instance other = instance();
  Instance sleeper = instance({"--pause", "4000"});
  Reply late;
  std::jthread customer([&] { late = sleeper.post(kDeduct, request("r1")); });
  ASSERT_TRUE(
      eventually([&] { return has_substr(sleeper.process().output(), "selling to c7 (request r1)"); }));
  sleeper.process().signal(SIGSTOP);
  EXPECT_EQ(number("SELECT COUNT(*) FROM stock WHERE fence > 0"), 1) << "it stores its token before it reads";
  EXPECT_EQ(other.insist(kDeduct, request("r2")).status, 200);
  sleeper.process().signal(SIGCONT);
  customer.join();
  EXPECT_EQ(late.status, 503) << late;
  EXPECT_EQ(late.retry_after, "1");
  EXPECT_THAT(sleeper.process().output(), HasSubstr("safeguard fencing stopped request r1 of c7"));
  EXPECT_EQ(teapots(), 99);
  EXPECT_EQ(other.insist(kDeduct, request("r1")).status, 200);
  EXPECT_EQ(orders(), 2);
}

TEST_P(FaultsTest, OnlyFencingKeepsAPausedHolderFromSellingTheLastItemAgain) {
  for (const auto& [without, sold] : {std::pair{"condition", 1}, {"condition,fencing", 2}}) {
    ASSERT_EQ(run_service({"--database", url(), "--stock", "teapot=1", "init"}).code, 0);
    const Instance other = instance({"--without", without});
    Instance sleeper = instance({"--without", without, "--pause", "4000"});
    std::jthread customer([&] { static_cast<void>(sleeper.post(kDeduct, request("r1"))); });
    ASSERT_TRUE(eventually([&] { return has_substr(sleeper.log(), "selling to c7 (request r1)"); }));
    sleeper.process().signal(SIGSTOP);
    EXPECT_EQ(other.insist(kDeduct, request("r2")).status, 200);
    sleeper.process().signal(SIGCONT);
    customer.join();
    EXPECT_EQ(orders(), sold) << "without " << without;
  }
}

TEST_P(FaultsTest, EndingInstanceAnswersAllRequests) {
  Instance shop = instance();
  std::atomic<int> answered = 0, lost = 0;
  {
    std::vector<std::jthread> customers;
    for (int i = 0; i < 8; ++i)
      customers.emplace_back([&, i] {
        for (int n = 0;; ++n) {
          const Reply reply = shop.post(kDeduct, request(std::to_string(i) + '-' + std::to_string(n)));
          if (!reply.connected) return;  // the instance has ended
          ++(reply.status == 0 ? lost : answered);
        }
      });
    EXPECT_TRUE(eventually([&] { return answered > 20; }));
    shop.process().signal(SIGTERM);
  }
  EXPECT_EQ(shop.process().wait(), 0) << shop.process().output();
  EXPECT_EQ(lost, 0);
}

}  // namespace
}  // namespace redlock::test
