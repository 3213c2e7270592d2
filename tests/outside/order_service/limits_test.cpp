// Tests what the service refuses, that it stays responsive, and what it tells operators.
#include <gtest/gtest.h>

#include <atomic>
#include <thread>

#include "tests/outside/order_service/shop_test.h"
#include "tests/support/substrings.h"
#include "tests/support/timed.h"

namespace redlock::test {
namespace {

class LimitsTest : public ShopTest {
 protected:
  // Another program that holds one of the service's locks.
  static Lease held(LockManager& locks, const std::string& name) {
    auto lease = locks.acquire(name, {.wait = 30s});
    if (!lease) throw std::runtime_error(lease.error().message());
    return std::move(*lease);
  }
  static ClientOptions guarded() {
    ClientOptions with_guard = options();
    with_guard.guard.enabled = true;
    return with_guard;
  }
};
INSTANTIATE_TEST_SUITE_P(With, LimitsTest, testing::Values("sqlite"), database_name);

constexpr bool kHasMetrics = ORDER_SERVICE_HAS_METRICS;

TEST_P(LimitsTest, WrongRequestsAreRefusedWithAReason) {
  const Instance shop = instance();
  const std::string item = R"("product": "teapot", "count": )";
  const std::vector<std::tuple<int, std::string, std::string>> wrong{
      {400, kDeduct, ""},
      {400, kDeduct, "[]"},
      {400, kDeduct, R"({"customer": "c7")"},
      {400, kDeduct, R"({"customer": "c7"})"},
      {400, kDeduct, R"({"customer": "c7", "requestNo": 1})"},
      {400, kDeduct, request("")},
      {400, kDeduct, request("r 1")},
      {400, kDeduct, request(std::string(65, 'r'))},
      {400, "/api/stock/teapot/deduct", request("r1")},
      {400, "/api/stock/teapot/deduct?count=-1", request("r1")},
      {400, "/api/stock/teapot/deduct?count=0", request("r1")},
      {400, "/api/stock/teapot/deduct?count=1.5", request("r1")},
      {400, "/api/stock/teapot/deduct?count=99999999999999999999", request("r1")},
      {400, "/api/stock/tea%00pot/deduct?count=1", request("r1")},
      {404, "/api/stock/kettle/deduct?count=1", request("r1")},
      {404, "/api/stock", request("r1")},
      {400, "/api/orders", request("r1", item + "-1")},
      {400, "/api/orders", request("r1", item + "\"1\"")},
      {400, "/api/orders", request("r1", item + "18446744073709551615")},
      {400, "/api/orders", request("r1", item + "1e3")},
      {400, "/api/cart", request("r1")},
      {400, "/api/cart", request("r1", R"("items": [])")},
      {400, "/api/cart", request("r1", R"("items": [1])")},
      {400, "/api/cart", request("r1", "\"items\": [{" + item + "1}, {" + item + "1000}]")},
      {404, "/api/carts", request("r1")},
      {403, "/api/switches", R"({"lock": false})"},
      {403, "/api/refill", ""},
  };
  for (const auto& [status, path, body] : wrong) {
    const Reply reply = shop.insist(path, body);
    EXPECT_EQ(reply.status, status) << path << ' ' << body << ": " << reply;
    EXPECT_TRUE(reply.body.starts_with(R"({"error":")")) << path << ' ' << body << ": " << reply;
  }
  EXPECT_EQ(orders(), 0);
}

TEST_P(LimitsTest, LargeBodyIsRefusedHoweverItIsSent) {
  const Instance shop = instance();
  const std::string body = request("r1", "\"note\": \"" + std::string(8 << 20, 'x') + '"');
  EXPECT_EQ(shop.post(kDeduct, body).status, 413);
  httplib::Client client("127.0.0.1", shop.port());
  const auto in_chunks = client.Post(
      kDeduct,
      [&](std::size_t offset, httplib::DataSink& sink) {
        if (offset >= body.size()) return sink.done(), true;
        return sink.write(body.data() + offset, std::min<std::size_t>(body.size() - offset, 1 << 16));
      },
      "application/json");
  ASSERT_TRUE(in_chunks) << to_string(in_chunks.error());
  EXPECT_EQ(in_chunks->status, 413);
}

TEST_P(LimitsTest, CustomerWaitsABoundedTimeForALock) {
  const Instance shop = instance();
  LockManager locks = manager(guarded());
  const auto ask = [&] {
    Reply reply;
    // On a machine that stalls, the nodes may answer too late. That is another reason to refuse.
    eventually([&] { return (reply = shop.post(kDeduct, request("r1"))).status != 503; });
    return reply;
  };
  {
    const Lease product = held(locks, "order:stock:teapot");
    const Reply reply = ask();
    EXPECT_EQ(reply.status, 429) << reply;
    EXPECT_EQ(reply.retry_after, "1");
  }
  {
    const Lease first_click = held(locks, "order:request:deduct:c7:r1");
    const Reply reply = ask();
    EXPECT_EQ(reply.status, 409) << reply;
    EXPECT_THAT(reply.body, HasSubstr("in progress")) << reply;
  }
  EXPECT_EQ(shop.insist(kDeduct, request("r1")).status, 200);
}

using LimitsTimed = LimitsTest;
INSTANTIATE_TEST_SUITE_P(With, LimitsTimed, testing::Values("sqlite"), database_name);

// More customers than the service has threads wait for a lock. The health check must be answered before they
// give up.
TEST_P(LimitsTimed, HealthCheckIsAnsweredWhileAllOthersWait) {
  const Instance shop = instance();
  LockManager locks = manager(guarded());
  EXPECT_TRUE(in_time(1500ms, [&] {
    const Lease product = held(locks, "order:stock:teapot");
    std::atomic<int> refused_at_once = 0, waited = 0;
    std::vector<std::jthread> customers;
    for (int i = 0; i < 60; ++i)
      customers.emplace_back([&, i] {
        const Reply reply = shop.post(kDeduct, request("r" + std::to_string(i)));
        ++(has_substr(reply.body, "too many requests") ? refused_at_once : waited);
      });
    eventually([&] { return refused_at_once > 0 || waited > 0; });
    return shop.get("/healthz").status == 200 && refused_at_once > 0 && waited == 0;
  }));
}

TEST_P(LimitsTest, AllInstancesOfADemoFollowTheSwitches) {
  const Instance one = instance({"--demo", "--without", "condition"}), two = instance({"--demo"});
  const auto state = [](const Instance& shop, const std::string& name) {
    const std::string all = shop.get("/api/switches").body;
    return has_substr(all, '"' + name + "\":true");
  };
  EXPECT_FALSE(state(two, "condition"));
  EXPECT_TRUE(state(two, "lock"));
  EXPECT_EQ(one.post("/api/switches", R"({"lock": false, "condition": true})").status, 200);
  EXPECT_TRUE(state(two, "condition"));
  EXPECT_FALSE(state(two, "lock"));
  EXPECT_EQ(one.post("/api/switches", R"({"look": false})").status, 400);
  EXPECT_EQ(one.post("/api/switches", R"({"lock": 1})").status, 400);
}

TEST_P(LimitsTest, MetricsCountTheLocksOfAllProductsTogether) {
  const Instance shop = instance();
  if (!kHasMetrics) {
    EXPECT_EQ(shop.get("/metrics").status, 501);
    return;
  }
  ASSERT_EQ(shop.insist(kDeduct, request("r1")).status, 200);
  const std::string acquired = R"(redlock_acquisitions_total{kind="order:stock",outcome="acquired"} )";
  EXPECT_TRUE(eventually([&] { return has_substr(shop.get("/metrics").body, acquired); }))
      << shop.get("/metrics");
}

TEST(CommandLine, MistakesAreNamed) {
  const auto fails = [](const std::vector<std::string>& arguments, const std::string& why) {
    const auto ended = run_service(arguments);
    EXPECT_EQ(ended.code, 64) << ended.output;
    EXPECT_THAT(ended.output, HasSubstr(why));
  };
  fails({}, "--database is missing");
  fails({"--database", "oracle:x"}, "no database of this build");
  fails({"--database", "postgresql://me:secret@127.0.0.1/x"}, "ORDER_DATABASE_PASSWORD");
  fails({"--database", "sqlite:x", "--without", "luck"}, "no safeguard 'luck'");
  fails({"--database", "sqlite:x", "--listen", "here"}, "HOST:PORT");
  fails({"--database", "sqlite::memory:", "--stock", "teapot", "init"}, "'teapot' is not like teapot=100");
}

}  // namespace
}  // namespace redlock::test
