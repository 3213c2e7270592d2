// What a node's link sends for the guard. The server is a fake one.
#include "lock/net/redis/redis_node.h"

#include <gtest/gtest.h>
#include <uv.h>

#include <atomic>
#include <chrono>
#include <functional>
#include <thread>

#include "tests/support/fake_server.h"
#include "tests/support/transport.h"

namespace redlock::test {
namespace {

// If the verification fails, the guard would have to wait for the next one, although votes are on their way.
TEST(RedisNode, TheNextVotesBringWhatAFailedVerificationDidNot) {
  std::atomic<bool> confused = false;  // then it answers with what nobody can use
  FakeServer server(after_handshake([&](int, const Arguments& arguments) -> Act {
    if (confused || arguments[0] == "SET") return {.bytes = "+OK\r\n"};
    if (arguments[0] == "MGET") return {.bytes = "*2\r\n$-1\r\n$-1\r\n"};
    if (arguments[0] == "TIME") return {.bytes = "*2\r\n$10\r\n1700000000\r\n$1\r\n0\r\n"};
    return {.bytes = "$-1\r\n"};
  }));
  uv_loop_t loop;
  ASSERT_EQ(uv_loop_init(&loop), 0);
  net::Lifetime lifetime;
  std::function<void(bool)> end = [](bool) {};
  net::IterationEnd iteration_end(&loop, lifetime, [&](bool after_poll) { end(after_poll); });
  net::HostContext shared;
  shared.loop = &loop;
  shared.lifetime = &lifetime;
  shared.iteration_end = &iteration_end;
  shared.log = [](LogLevel, std::string_view) {};
  bool up = false;
  int failed = 0;
  net::NodeLink::Events events;
  events.reply = [](const client::RequestTag&, const core::Reply&, std::string_view) {};
  events.check = [](const core::Reading&) {};
  events.up = [&](core::ServerId, const core::Verification*) { up = true; };
  events.down = [] {};
  events.verified = [&](const core::Verification* found) { failed += found == nullptr ? 1 : 0; };
  net::RedisNode node(shared, tcp_url(server.port()), std::move(events), nullptr);
  end = [&](bool after_poll) {
    if (after_poll) node.check_timers();
    node.deliver();
    node.flush();
  };
  const auto run_until = [&](const std::function<bool()>& over) {
    const auto limit = std::chrono::steady_clock::now() + kWaitTimeout;
    while (!over() && std::chrono::steady_clock::now() < limit) {
      uv_run(&loop, UV_RUN_NOWAIT);
      std::this_thread::yield();
    }
    return over();
  };
  node.start();
  ASSERT_TRUE(run_until([&] { return up; }));
  confused = true;
  node.verify();
  ASSERT_TRUE(run_until([&] { return failed == 1; }));
  const int lists = server.count("GET");
  const int checks = server.count("MGET");
  confused = false;
  node.send({}, acquire_request(), "lock:a", kWaitTimeout);
  ASSERT_TRUE(run_until([&] { return server.count("MGET") > checks; }));
  EXPECT_TRUE(run_until([&] { return server.count("GET") > lists; })) << "the check is no whole verification";
  EXPECT_EQ(server.accepted(), 1) << "a new connection would bring one in any case";
  end = [](bool) {};
  node.close();
  iteration_end.close();
  uv_run(&loop, UV_RUN_DEFAULT);
  EXPECT_EQ(uv_loop_close(&loop), 0) << "a handle is left";
}

}  // namespace
}  // namespace redlock::test
