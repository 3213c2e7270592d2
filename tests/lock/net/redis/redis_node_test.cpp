// What a node's link sends for the guard. The server is a fake one.
#include "lock/net/redis/redis_node.h"

#include <gtest/gtest.h>
#include <uv.h>

#include <atomic>
#include <chrono>
#include <functional>
#include <thread>

#include "lock/net/uv_host.h"
#include "tests/support/fake_server.h"
#include "tests/support/transport.h"

namespace redlock::test {
namespace {

// If the verification fails, the guard would have to wait for the next one, although votes are on their way.
TEST(RedisNode, TheNextVotesBringWhatAFailedVerificationDidNot) {
  std::atomic<bool> confused = false;  // then it answers with what nobody can use
  FakeServer server(after_handshake([&](int, const Arguments& arguments) -> Act {
    if (confused || arguments[0] == "SET") return {.bytes = "+OK\r\n"};
    if (arguments[0] == "MGET") return {.bytes = "*3\r\n$-1\r\n$-1\r\n$-1\r\n"};
    return {.bytes = "$-1\r\n"};
  }));
  uv_loop_t loop;
  ASSERT_EQ(uv_loop_init(&loop), 0);
  // The client's own guard is off, so that only the test asks for verifications.
  net::Configuration configuration;
  configuration.host.nodes = {tcp_url(server.port())};
  configuration.host.guarded = true;
  configuration.host.log = [](LogLevel, std::string_view) {};
  configuration.client.node_labels = {"node"};
  net::UvHost host(&loop, configuration);
  net::NodeLink& node = host.link(core::node_at(0));
  const auto run_until = [&](const std::function<bool()>& over) {
    const auto limit = std::chrono::steady_clock::now() + kWaitTimeout;
    while (!over() && std::chrono::steady_clock::now() < limit) {
      uv_run(&loop, UV_RUN_NOWAIT);
      std::this_thread::yield();
    }
    return over();
  };
  host.start();
  ASSERT_TRUE(run_until([&] { return node.is_up() && node.idle(); }));
  confused = true;
  node.verify();
  ASSERT_TRUE(run_until([&] { return node.idle(); }));
  const int lists = server.count("GET");
  const int checks = server.count("MGET");
  confused = false;
  node.send({}, acquire_request(), "lock:a", kWaitTimeout);
  ASSERT_TRUE(run_until([&] { return server.count("MGET") > checks; }));
  EXPECT_TRUE(run_until([&] { return server.count("GET") > lists; })) << "the check is no whole verification";
  EXPECT_EQ(server.accepted(), 1) << "a new connection would bring one in any case";
  host.close();
  uv_run(&loop, UV_RUN_DEFAULT);
  EXPECT_EQ(uv_loop_close(&loop), 0) << "a handle is left";
}

}  // namespace
}  // namespace redlock::test
