// Silent connections: a proxy, a load balancer or a NAT has forgotten the connection, but still accepts the
// client's bytes. So the client gets neither replies nor an error.
#include <gtest/gtest.h>

#include <future>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "tests/support/fake_server.h"
#include "tests/support/five_masters.h"
#include "tests/support/redis_server.h"
#include "tests/support/relay.h"
#include "tests/support/timed.h"
#include "tests/support/transport.h"

namespace redlock::test {
namespace {

using core::ReplyKind;

class SilenceTest : public FiveMasters {
 protected:
  void SetUp() override {
    FiveMasters::SetUp();
    for (int i = 0; i < 5; ++i)
      relays_.push_back(std::make_unique<Relay>(servers()[i].port(), Relay::Options{}));
  }
  ClientOptions through() {
    ClientOptions options = FiveMasters::options();
    options.min_node_timeout = 50ms;
    // A connection may fall silent during its handshake, and then only the connect timeout ends it.
    options.connect_timeout = ClientOptions{}.connect_timeout;
    options.nodes.clear();
    for (const auto& relay : relays_)
      options.nodes.push_back("redis://127.0.0.1:" + std::to_string(relay->port()));
    return options;
  }
  void fall_silent() {
    for (const auto& relay : relays_) relay->fall_silent();
  }

  std::vector<std::unique_ptr<Relay>> relays_;
};

// All five connections of the holder fall silent at once. It must reconnect before its lease ends.
TEST_F(SilenceTest, AHolderKeepsItsLease) {
  auto locks = manager(through());
  auto lease = locks.acquire("a", {.ttl = 10s});
  ASSERT_TRUE(lease) << lease.error().message();
  fall_silent();
  std::this_thread::sleep_for(12s);
  EXPECT_FALSE(lease->lost().stop_requested());
  EXPECT_TRUE(on_majority("a"));
  EXPECT_EQ(lease->release(), Released::released);
}

TEST_F(SilenceTest, AWaiterReconnectsAndGetsTheLock) {
  leaves_keys();  // the empty wait queue stays until its last entry would have expired
  auto holders = manager();
  auto waiters = manager(through());
  auto lease = holders.acquire("a");
  ASSERT_TRUE(lease);
  auto waiting = std::async(std::launch::async, [&] { return waiters.acquire("a", {.wait = 60s}); });
  std::this_thread::sleep_for(500ms);
  fall_silent();
  ASSERT_TRUE(eventually([&] { return relays_[0]->accepted() >= 3; })) << "it has not connected again";
  const auto released = Clock::now();
  ASSERT_EQ(lease->release(), Released::released);
  const auto got = waiting.get();
  ASSERT_TRUE(got) << got.error().message();
  // The call may wait for 60 s. This limit is shorter, to detect a client that reconnects too late.
  EXPECT_LT(Clock::now() - released, 20s);
}

TEST_F(SilenceTest, AnIdleClientReconnectsWhenItNeedsTheNodes) {
  auto locks = manager(through());
  ASSERT_TRUE(locks.acquire("a"));
  fall_silent();
  const auto lease = locks.try_acquire("b");
  EXPECT_TRUE(lease) << lease.error().message();
}

TEST_F(SilenceTest, ATryReconnectsIfItsConnectionsWereClosed) {  // L10
  auto locks = manager(through());
  for (const char* name : {"a", "b", "c"}) {
    const auto lease = locks.try_acquire(name);
    EXPECT_TRUE(lease) << lease.error().message();
    for (const auto& relay : relays_) relay->cut();
  }
}

// ---- a single connection

TransportOptions quick() {
  TransportOptions options;
  options.min_node_timeout = core::Millis{50};
  return options;
}

// The server may still execute requests of the silent connection. So the client kills that connection on the
// server before it sends anything else.
TEST(SilentConnection, IsKilledOnTheServerBeforeTheNextRequest) {
  FakeServer server([](int connection, const Arguments& arguments) -> Act {
    if (auto answer = handshake_answer(connection, arguments); !answer.empty()) return {.bytes = answer};
    return connection == 0 ? Act{} : Act{.bytes = "+OK\r\n"};
  });
  Transport transport(tcp_url(server.port()), quick());
  transport.connection->start();
  ASSERT_TRUE(transport.run_until_up());
  const auto doomed = transport.acquire("doomed");
  ASSERT_TRUE(transport.run_until([&] { return transport.ups == 2; }));
  // The client reports the timeout first, and then the loss of the connection. It cannot know whether the
  // server executed the request.
  EXPECT_EQ(transport.replies.back().slot, doomed);
  EXPECT_EQ(transport.replies.back().reply.kind, ReplyKind::unknown);
  EXPECT_EQ(transport.replies.back().reply.cause, Cause::disconnected);
  EXPECT_FALSE(transport.replies.back().reply.never_sent());
  EXPECT_TRUE(transport.logged("probably dropped it"));
  transport.acquire("after");
  ASSERT_TRUE(transport.spin_until([&] { return server.count("SET") == 2; }));
  auto said = server.commands();
  std::erase(said, Arguments{"TIME"});
  EXPECT_EQ(said.at(said.size() - 2), (Arguments{"CLIENT", "KILL", "ID", "100"}));
}

// If a server does not answer, the client opens a second connection, to learn whether the first one is
// broken. Here the server hangs or has too many clients, so the second connection fails, too. Then the client
// must keep the first one.
TEST(SilentConnection, IsKeptWhileTheServerHangs) {
  for (const bool refuses : {false, true}) {
    FakeServer server([&](int connection, const Arguments& arguments) -> Act {
      // Exact text: Redis's own error is the input.
      if (connection > 0 && refuses)
        return {.bytes = "-ERR max number of clients reached\r\n", .close = true};
      return connection > 0 ? Act{} : Act{.bytes = handshake_answer(connection, arguments)};
    });
    auto options = quick();
    options.connect_timeout = core::Millis{200};
    Transport transport(tcp_url(server.port()), options);
    transport.connection->start();
    ASSERT_TRUE(transport.run_until_up());
    transport.acquire("k");
    ASSERT_TRUE(transport.run_until([&] { return server.accepted() >= 3; }));
    EXPECT_EQ(transport.ups, 1);
    EXPECT_TRUE(transport.connection->is_up());
  }
}

// An operator may pause all clients for a failover. After the pause, the server executes the requests that it
// received, and replies on the same connection. So the client must keep the connection.
TEST(SilentConnectionTimed, IsKeptWhileTheServerPausesItsClients) {
  for (const char* mode : {"", "WRITE"}) {
    // The client tests the server with a second connection. If the server answers there and then stalls, the
    // client rightly replaces the first one.
    const auto kept = in_time(250ms, [&] {
      RedisServer server({.durable = false, .password = {}, .settings = {}});
      auto options = quick();
      options.connect_timeout = core::Millis{300};
      Transport transport(tcp_url(server.port()), options);
      transport.connection->start();
      if (!transport.run_until_up()) return false;
      std::vector<std::string> pause{"CLIENT", "PAUSE", "1500"};
      if (*mode != '\0') pause.emplace_back(mode);
      if (server.command(pause) != "OK")
        return *mode != '\0';  // Redis 6.0 does not support the argument WRITE
      const auto taken = transport.acquire("paused");
      // The request gets two replies: first a timeout, and after the pause the grant.
      return transport.run_for_replies(2) && transport.replies.back().slot == taken &&
             transport.replies.back().reply.kind == ReplyKind::granted && transport.ups == 1;
    });
    EXPECT_TRUE(kept) << "CLIENT PAUSE " << mode;
  }
}

}  // namespace
}  // namespace redlock::test
