// Closes a client's connection to a node in each state that the connection can have. Afterwards no reply may
// be delivered, and no handle or memory may be left. The destructor of Transport checks the handles, and
// AddressSanitizer checks the memory.
#include <gtest/gtest.h>

#include "tests/support/fake_server.h"
#include "tests/support/redis_server.h"
#include "tests/support/transport.h"

namespace redlock::test {
namespace {

Act silent(int, const Arguments&) {
  return {};
}

void ask_for_everything(Transport& transport) {
  transport.acquire("k");
  transport.release(std::string(100, 'k'));
  transport.raw({"PING"});
}

TEST(ConnectionClose, BeforeStart) {
  Transport transport(tcp_url(free_port()));
  ask_for_everything(transport);
}

TEST(ConnectionClose, WhileLookingUpTheHost) {
  Transport transport(tcp_url(1, "no-such-host.invalid"));
  ask_for_everything(transport);
  transport.connection->start();
}

TEST(ConnectionClose, WhileManyShareALookup) {
  std::vector<std::unique_ptr<Transport>> transports;
  for (int i = 0; i < 12; ++i) {
    transports.push_back(std::make_unique<Transport>(tcp_url(1, "no-such-host.invalid")));
    transports.back()->connection->start();
  }
}

TEST(ConnectionClose, WhileConnecting) {
  FakeServer server(silent);
  for (int iterations = 0; iterations < 4; ++iterations) {
    Transport transport(tcp_url(server.port()));
    ask_for_everything(transport);
    transport.connection->start();
    transport.spin(iterations);
  }
}

TEST(ConnectionClose, DuringTheHandshake) {
  FakeServer server(silent);
  Transport transport(tcp_url(server.port()));
  ask_for_everything(transport);
  transport.connection->start();
  ASSERT_TRUE(transport.spin_until([&] { return server.count("CLIENT") > 0; }));
}

TEST(ConnectionClose, WhileWaitingForTheNextAttempt) {
  Transport transport(tcp_url(free_port()));
  ask_for_everything(transport);
  transport.connection->start();
  ASSERT_TRUE(transport.run_for_replies(2));
  ask_for_everything(transport);  // these requests fail, but their replies are not delivered after the close
}

TEST(ConnectionClose, WithRequestsInFlight) {
  FakeServer server(after_handshake(silent));
  Transport transport(tcp_url(server.port()));
  transport.connection->start();
  ASSERT_TRUE(transport.run_until_up());
  ask_for_everything(transport);
  transport.spin(2);
  ask_for_everything(transport);  // these requests are not sent yet when the connection closes
}

TEST(ConnectionClose, WithAHalfWrittenRequest) {
  RedisServer server({.durable = false, .password = {}, .settings = {}});
  Transport transport(tcp_url(server.port()));
  transport.connection->start();
  ASSERT_TRUE(transport.run_until_up());
  server.hang();
  const std::string big(4000, 'x');
  for (int i = 0; i < 3000; ++i) {
    transport.raw({"ECHO", big});
    if (i % 100 == 0) transport.spin(2);
  }
  transport.spin(2);
}

TEST(ConnectionClose, FromInsideAReply) {
  FakeServer server(after_handshake([](int, const Arguments&) { return Act{.bytes = "+OK\r\n"}; }));
  Transport transport(tcp_url(server.port()));
  for (int i = 0; i < 10; ++i) transport.acquire("k");
  transport.on_reply = [&](const Got& got) {
    if (got.slot == 4) transport.connection->close();
  };
  transport.connection->start();
  ASSERT_TRUE(transport.run_for_replies(5));
  transport.spin(3);
  EXPECT_EQ(transport.replies.size(), 5U);
}

TEST(ConnectionClose, FromInsideATimeout) {
  FakeServer server(after_handshake(silent));
  Transport transport(tcp_url(server.port()));
  for (int i = 0; i < 10; ++i) transport.send(acquire_request(), "k", std::chrono::milliseconds(10));
  transport.on_reply = [&](const Got& got) {
    if (got.slot == 4) transport.connection->close();
  };
  transport.connection->start();
  ASSERT_TRUE(transport.run_for_replies(5));
  EXPECT_EQ(transport.replies.size(), 5U);
}

TEST(ConnectionClose, FromInsideADeliveryAtTheEndOfAnIteration) {
  Transport transport(tcp_url(free_port()));
  for (int i = 0; i < 10; ++i) transport.acquire("k");
  transport.on_reply = [&](const Got& got) {
    if (got.slot == 4) transport.connection->close();
  };
  transport.connection->start();
  ASSERT_TRUE(transport.run_for_replies(5));
  EXPECT_EQ(transport.replies.size(), 5U);
}

TEST(ConnectionClose, FromInsideTheUpEvent) {
  FakeServer server(after_handshake(silent));
  Transport transport(tcp_url(server.port()));
  ask_for_everything(transport);
  transport.on_up = [&] { transport.connection->close(); };
  transport.connection->start();
  ASSERT_TRUE(transport.run_until([&] { return transport.ups == 1; }));
  transport.spin(3);
  EXPECT_EQ(server.count("SET"), 0);
}

// A client that ends does not wait for a node that never answered, unless a key of the client may be stored
// there.
TEST(ConnectionClose, DropsRequestsThatANeverReachedNodeNeedNotGet) {
  RedisServer server({.durable = false, .password = {}, .settings = {}});
  server.hang();
  Transport transport(tcp_url(server.port()));
  transport.connection->start();
  transport.acquire("held", 1);
  transport.connection->drop_needless();
  EXPECT_EQ(transport.connection->unanswered(), 1U) << "a lease that was detached wants every vote";
  transport.release("held", 1);
  transport.connection->drop_needless();
  ASSERT_TRUE(transport.run_for_replies(2));
  EXPECT_TRUE(transport.replies[0].reply.never_sent());
  transport.release("adopted", 2);
  transport.connection->drop_needless();
  EXPECT_EQ(transport.connection->unanswered(), 1U) << "another process may have set that key";
  server.resume();
  ASSERT_TRUE(transport.run_for_replies(3));
}

}  // namespace
}  // namespace redlock::test
