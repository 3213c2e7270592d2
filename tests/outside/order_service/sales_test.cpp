// Tests what customers get, and what is in the database afterwards.
#include <gtest/gtest.h>

#include <atomic>
#include <set>
#include <thread>

#include "shop_test.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

class SalesTest : public ShopTest {};
INSTANTIATE_TEST_SUITE_P(Each, SalesTest, testing::Values("sqlite", "postgresql", "mariadb"), database_name);

constexpr auto kDeductTwo = "/api/stock/teapot/deduct?count=2";

TEST_P(SalesTest, SaleWritesOrderStockAndLedger) {
  const Instance shop = instance();
  const Reply sold = shop.insist(kDeductTwo, request("r1"));
  const std::string id = std::to_string(number("SELECT id FROM orders"));
  EXPECT_EQ(sold, (Reply{200, R"({"order":)" + id +
                                  R"(,"items":[{"product":"teapot","count":2}],"left":{"teapot":98}})"}));
  EXPECT_EQ(
      shop.get("/api/stock"),
      (Reply{200,
             R"([{"product":"cup","quantity":5,"sold":0},{"product":"teapot","quantity":98,"sold":2}])"}));
  EXPECT_EQ(
      number("SELECT COUNT(*) FROM ledger WHERE product = 'teapot' AND \"change\" = -2 AND balance = 98"), 1);
  const Reply listed = shop.get("/api/orders?limit=1");
  EXPECT_THAT(listed.body, HasSubstr(R"("customer":"c7")")) << listed;
}

TEST_P(SalesTest, RefillPutsBackWhatWasSold) {
  const Instance shop = instance({"--demo"});
  ASSERT_EQ(shop.insist(kDeductTwo, request("r1")).status, 200);
  EXPECT_EQ(
      shop.insist("/api/refill", ""),
      (Reply{200,
             R"([{"product":"cup","quantity":5,"sold":0},{"product":"teapot","quantity":100,"sold":0}])"}));
  EXPECT_EQ(orders(), 0);
  // The number of a request from before the refill is free again.
  EXPECT_EQ(shop.insist(kDeductTwo, request("r1")).status, 200);
  EXPECT_EQ(teapots(), 98);
}

TEST_P(SalesTest, RefillEndsAndLosesNothingWhileCustomersBuy) {
  const Instance shop = instance({"--demo", "--without", "lock"});
  std::atomic<bool> over = false;
  std::atomic<int> sold = 0;
  std::vector<std::jthread> customers;
  for (int i = 0; i < 8; ++i)
    customers.emplace_back([&, i] {
      for (int n = 0; !over; ++n)
        sold += shop.post(kDeductTwo, request(std::to_string(i) + '-' + std::to_string(n))).status == 200;
    });
  EXPECT_TRUE(eventually([&] { return sold > 0; }));
  for (int i = 0; i < 10; ++i) EXPECT_EQ(shop.insist("/api/refill", "").status, 200);
  over = true;
  customers.clear();
  EXPECT_EQ(teapots() + number("SELECT COALESCE(SUM(count), 0) FROM order_lines"), 100);
  EXPECT_EQ(orders(), number("SELECT COUNT(*) FROM order_lines"));
}

TEST_P(SalesTest, RepeatedRequestGetsTheFirstAnswerAtEachInstance) {
  const Instance one = instance(), two = instance();
  const Reply first = one.insist(kDeductTwo, request("r1"));
  ASSERT_EQ(first.status, 200) << first;
  EXPECT_EQ(one.insist(kDeductTwo, request("r1")), first);
  EXPECT_EQ(two.insist(kDeductTwo, request("r1")), first);
  EXPECT_EQ(two.insist("/api/stock/teapot/deduct?count=3", request("r1")).status, 422);
  EXPECT_EQ(two.insist("/api/stock/cup/deduct?count=2", request("r1")).status, 422);
  EXPECT_EQ(orders(), 1);
  EXPECT_EQ(teapots(), 98);
  // Others may choose the same number, and so may the same customer for another kind of request.
  EXPECT_EQ(one.insist(kDeductTwo, R"({"customer": "c8", "requestNo": "r1"})").status, 200);
  EXPECT_EQ(one.insist(kDeductTwo, request("R1")).status, 200);
  EXPECT_EQ(one.insist("/api/orders", request("r1", R"("product": "teapot", "count": 2)")).status, 200);
  EXPECT_EQ(orders(), 4);
}

TEST_P(SalesTest, ClicksAtTheSameMomentSellOnce) {
  const Instance one = instance(), two = instance();
  std::vector<Reply> replies(12);
  {
    std::vector<std::jthread> clicks;
    for (std::size_t i = 0; i < replies.size(); ++i)
      clicks.emplace_back(
          [&, i] { replies[i] = (i % 2 == 0 ? one : two).insist(kDeductTwo, request("r1")); });
  }
  for (const Reply& reply : replies) EXPECT_EQ(reply, replies[0]);
  EXPECT_EQ(replies[0].status, 200);
  EXPECT_EQ(orders(), 1);
  EXPECT_EQ(teapots(), 98);
  if (HasFailure())
    ADD_FAILURE() << tables() << "first service:\n" << one.log() << "second service:\n" << two.log();
}

TEST_P(SalesTest, ManyCustomersGetWhatIsThereAndNoMore) {
  const Instance one = instance(), two = instance();
  std::vector<Reply> replies(16);
  {
    std::vector<std::jthread> customers;
    for (std::size_t i = 0; i < replies.size(); ++i)
      customers.emplace_back([&, i] {
        const std::string item = R"("product": "cup", "count": 1)";
        replies[i] = (i % 2 == 0 ? one : two).insist("/api/orders", request("r" + std::to_string(i), item));
      });
  }
  std::multiset<int> statuses;
  for (const Reply& reply : replies) statuses.insert(reply.status);
  EXPECT_EQ(statuses.count(200), 5U);
  EXPECT_EQ(statuses.count(409), 11U);
  EXPECT_EQ(number("SELECT quantity FROM stock WHERE product = 'cup'"), 0);
  EXPECT_EQ(number("SELECT COUNT(DISTINCT balance) FROM ledger"), 5);
}

TEST_P(SalesTest, CartIsSoldWholeOrNotAtAll) {
  const Instance shop = instance();
  const auto cart = [&](const std::string& number, const std::string& cups) {
    return shop.insist("/api/cart", request(number, R"("items": [{"product": "teapot", "count": 1}, )"
                                                    R"({"product": "cup", "count": )" +
                                                        cups + "}]"));
  };
  EXPECT_EQ(cart("r1", "6"), (Reply{409, R"({"error":"sold out","product":"cup","left":5})"}));
  EXPECT_EQ(teapots(), 100);
  EXPECT_EQ(cart("r1", "5").status, 200) << "a refused request may try again with the same number";
  EXPECT_EQ(teapots(), 99);
  EXPECT_EQ(number("SELECT COUNT(*) FROM order_lines"), 2);
  EXPECT_EQ(number("SELECT COUNT(*) FROM ledger"), 2);
}

// The unique key covers for the look-up of the number, and the other way round. Without both, a second click
// buys again.
TEST_P(SalesTest, SafeguardsOfTheRequestNumberCoverForEachOther) {
  const std::vector<std::pair<std::string, int>> expected{
      {"requestNo", 1}, {"unique-key", 1}, {"requestNo,unique-key", 2}};
  int number = 0;
  for (const auto& [missing, orders_made] : expected) {
    const Instance shop = instance({"--without", missing});
    const std::string clicked = request("r" + std::to_string(++number));
    const int before = orders();
    const Reply first = shop.insist(kDeductTwo, clicked);
    EXPECT_EQ(first.status, 200);
    EXPECT_EQ(shop.insist(kDeductTwo, clicked) == first, orders_made == 1) << missing;
    EXPECT_EQ(orders() - before, orders_made) << missing;
  }
}

}  // namespace
}  // namespace redlock::test
