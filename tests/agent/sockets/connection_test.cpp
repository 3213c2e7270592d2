// What a connection does about locks: the agent runs on the test's loop, with one real node.
#include <array>

#include "agent/server/server.h"
#include "tests/agent/keeper/commands/command_text.h"
#include "tests/support/own_loop.h"
#include "tests/support/redis_server.h"
#include "tests/support/sockets.h"
#include "tests/support/substrings.h"

namespace redlock::agent {
namespace {

using namespace std::chrono_literals;

class AgentConnection : public testing::Test {
 protected:
  ~AgentConnection() override {
    test::close_socket(socket);
    stop();
  }

  static void send(test::Socket to, const std::string& commands) {
    std::string bytes;
    for (const Arguments& args : keeper::commands_of(commands))
      redis::append_command(bytes, {args.begin(), args.end()});
    test::send_all(to, bytes);
  }
  // Returns all replies, or what came before the connection was closed.
  std::string ask(const std::string& commands) {
    send(socket, commands + "; ECHO end");
    std::string replies;
    std::array<char, 4096> buffer{};
    while (!replies.ends_with("end\r\n") && loop.run_until([&] { return test::is_readable(socket); })) {
      const std::string_view part = test::receive(socket, buffer);
      if (part.empty()) break;
      replies += part;
    }
    return replies;
  }
  test::Socket connect() { return test::connect_to_loopback(server->addresses().front().port); }
  // Returns another connection, which holds the lease `n`.
  test::Socket holder(const std::string& then = "PING") {
    EXPECT_THAT(ask("REDLOCK.ACQUIRE n 30000 WAIT 20000;" + then), HasSubstr("$32"));
    return std::exchange(socket, connect());
  }
  // A release would reach the node before the read does.
  bool is_held_after_the_lease() {
    EXPECT_TRUE(loop.run_until([&] { return statistics.leases == 0 && statistics.clients == 1; }));
    return ask("EXISTS n").starts_with(":1");
  }
  void stop() {
    if (server) server->close();
    loop.drain();
    server.reset();
  }
  [[nodiscard]] ClientOptions options() const {
    ClientOptions patient;
    patient.nodes = {node.url()};
    patient.guard.enabled = false;
    patient.connect_timeout = patient.min_node_timeout = 5s;
    return patient;
  }

  test::RedisServer node{test::volatile_server()};
  test::OwnLoop loop;
  Statistics statistics;
  std::unique_ptr<Server> server =
      Server::start(loop, {.listen = {{.host = "127.0.0.1"}}}, options(), statistics).value();
  test::Socket socket = connect();
};

TEST_F(AgentConnection, AnExtensionThatExpiresBehindAWaitIsNotConfirmed) {
  ask("SET short v NX PX 20000; SET long v NX PX 20000");
  send(socket, "BLPOP s 30; PEXPIRE long 20000; PEXPIRE short 200");
  const test::Socket waiting = std::exchange(socket, connect());
  ASSERT_THAT(ask("REDLOCK.ACQUIRE short 30000 WAIT 25000"), HasSubstr("$32"));
  ask("SET x v NX PX 20000; MULTI; DEL x; LPUSH s 1; PEXPIRE s 9000; EXEC");
  test::close_socket(std::exchange(socket, waiting));
  EXPECT_THAT(ask("PING"), HasSubstr(":1\r\n-NOQUORUM"));
}

TEST_F(AgentConnection, AClientThatDisconnectsWhileItWaitsKeepsItsLock) {
  const test::Socket other = holder();
  send(other, "BLPOP s 100");
  test::close_socket(other);
  EXPECT_TRUE(is_held_after_the_lease());
}

TEST_F(AgentConnection, AClientThatBreaksTheProtocolKeepsItsLock) {
  const test::Socket other = holder();
  test::send_all(other, "*x\r\n");
  EXPECT_TRUE(is_held_after_the_lease());
  test::close_socket(other);
}

TEST_F(AgentConnection, ASubscriberThatReadsNothingKeepsItsLock) {
  const test::Socket other = holder("SUBSCRIBE c");
  const std::string publish = "PUBLISH c " + std::string(keeper::Message::kMaxBytes - 1, 'x');
  for (int i = 0; i < 100'000 && ask(publish).starts_with(":1");) ++i;
  EXPECT_TRUE(is_held_after_the_lease());
  test::close_socket(other);
}

TEST_F(AgentConnection, NoCommandRunsAfterQuit) {
  EXPECT_EQ(ask("QUIT; SET n v NX PX 20000"), "+OK\r\n");
}

TEST_F(AgentConnection, AShutdownFreesNoKindOfLease) {
  ask("REDLOCK.ACQUIRE a 30000; REDLOCK.ACQUIRE b 30000 SHARED; REDLOCK.ACQUIRE c 30000 AND d");
  stop();
  EXPECT_EQ(node.command({"EXISTS", "lock:a", "lock:b", "lock:c", "lock:d"}), "4");
}

TEST_F(AgentConnection, ALockNamesTheAddressOfItsClient) {
  ask("SET n v NX PX 20000");
  EXPECT_THAT(ask("REDLOCK.INSPECT n"), HasSubstr("/127.0.0.1:"));
}

}  // namespace
}  // namespace redlock::agent
