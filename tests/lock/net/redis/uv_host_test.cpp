// UvHost connects a client to its nodes with libuv. The tests run a client and its UvHost on a loop of their
// own. They take locks on several nodes, and end the UvHost in each of its states.
#include "lock/net/uv_host.h"

#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <filesystem>
#include <iterator>

#include "lock/client/client.h"
#include "tests/support/fake_server.h"
#include "tests/support/redis_server.h"
#include "tests/support/transport.h"

namespace redlock::net {
namespace {

class HostOnALoop {
 public:
  explicit HostOnALoop(std::vector<NodeUrl> nodes) {
    uv_loop_init(&loop);
    client::ClientConfig client_config;
    for (const auto& node : nodes) client_config.node_labels.push_back(node.label());
    HostConfig host_config;
    host_config.nodes = std::move(nodes);
    host_config.connect_timeout = core::Millis{20000};
    host_config.min_node_timeout = core::Millis{20000};
    host = std::make_unique<UvHost>(&loop, Configuration{host_config, client_config});
    client = &host->client();
  }
  ~HostOnALoop() {
    host->close();
    EXPECT_FALSE(host->is_closed());
    uv_run(&loop, UV_RUN_DEFAULT);
    EXPECT_TRUE(host->is_closed());
    EXPECT_EQ(uv_loop_close(&loop), 0);
  }

  bool run_until(const std::function<bool()>& over) {
    const auto limit = std::chrono::steady_clock::now() + test::kWaitTimeout;
    while (!over() && std::chrono::steady_clock::now() < limit) uv_run(&loop, UV_RUN_ONCE);
    return over();
  }
  // Acquires and releases a lock. Returns whether it was granted.
  bool lock_once(const std::string& name) {
    bool over = false;
    bool granted = false;
    client::CallId lease;
    AcquireOptions options;
    options.wait = std::chrono::milliseconds(0);
    const auto done = [&](expected<client::Granted, Error> result) {
      over = true;
      granted = result.has_value();
      if (granted) lease = result->call;
    };
    EXPECT_TRUE(client->acquire({*LockName::make(name), options}, done, {}));
    EXPECT_FALSE(over) << "a callback before the call returned";
    EXPECT_TRUE(run_until([&] { return over; }));
    if (!granted) return false;
    bool released = false;
    client->release(lease, [&](Released, const std::vector<NodeReport>&) { released = true; });
    EXPECT_TRUE(run_until([&] { return released; }));
    return true;
  }

  uv_loop_t loop{};
  std::unique_ptr<UvHost> host;
  client::Client* client = nullptr;
};

std::ptrdiff_t open_descriptors() {
  return std::distance(std::filesystem::directory_iterator("/proc/self/fd"), {});
}

TEST(UvHost, LocksOnThreeNodesAndLeavesNoKey) {
  test::RedisServers servers(3, test::volatile_server());
  HostOnALoop running({test::tcp_url(servers[0].port()), test::tcp_url(servers[1].port()),
                       test::unix_url(servers[2].directory() + "/socket")});
  running.host->start();
  for (int i = 0; i < 50; ++i) EXPECT_TRUE(running.lock_once("lock" + std::to_string(i))) << i;
  EXPECT_TRUE(running.run_until([&] { return running.client->quiet(); }));
  EXPECT_EQ(servers.key_count(), 0);
}

TEST(UvHost, NeedsOnlyAMajorityOfTheNodes) {
  test::RedisServers servers(2, test::volatile_server());
  HostOnALoop running(
      {test::tcp_url(servers[0].port()), test::tcp_url(test::free_port()), test::tcp_url(servers[1].port())});
  running.host->start();
  EXPECT_TRUE(running.lock_once("lock"));
  servers[0].kill();
  EXPECT_FALSE(running.lock_once("lock"));
  servers[0].start();
  EXPECT_TRUE(running.run_until([&] { return running.lock_once("lock"); }));
}

// The calls are made before the node is connected. The client must keep them, and send each one exactly once
// after it has connected.
TEST(UvHost, ManyCallsAtOnceReachTheNodeOnceEach) {
  std::atomic<int> sets{0};
  test::FakeServer server(test::after_handshake([&](int, const test::Arguments& arguments) {
    if (arguments[0] == "SET") ++sets;
    return test::Act{.bytes = arguments[0] == "SET" ? "+OK\r\n" : ":1\r\n"};
  }));
  HostOnALoop running({test::tcp_url(server.port())});
  running.host->start();
  int granted = 0;
  for (int i = 0; i < 20; ++i) {
    AcquireOptions options;
    options.watchdog = false;
    const auto done = [&](const expected<client::Granted, Error>& result) { granted += result ? 1 : 0; };
    EXPECT_TRUE(running.client->acquire({*LockName::make("lock" + std::to_string(i)), options}, done, {}));
  }
  EXPECT_TRUE(running.run_until([&] { return granted == 20; }));
  EXPECT_EQ(sets, 20);
}

TEST(UvHost, RawCommandsToADeadNodeFailWithTheReason) {
  HostOnALoop running({test::tcp_url(test::free_port())});
  running.host->start();
  std::vector<RawAnswer> answers;
  std::string ping;
  redis::append_command(ping, {"PING"});
  const auto keep = [&](RawAnswer answer) { answers.push_back(std::move(answer)); };
  running.host->raw(core::node_at(0), ping, 1, test::kWaitTimeout, keep);
  EXPECT_TRUE(running.run_until([&] { return answers.size() == 1; }));
  EXPECT_EQ(answers[0].cause, Cause::not_connected);
  EXPECT_EQ(answers[0].text, "connection refused");
}

TEST(UvHost, CreatedAndDestroyedManyTimesItLeavesNoDescriptor) {
  test::RedisServers servers(2, test::volatile_server());
  const auto dead_port = test::free_port();
  const auto round = [&](int i) {
    HostOnALoop running({test::tcp_url(servers[0].port()), test::tcp_url(dead_port),
                         test::unix_url(servers[1].directory() + "/socket")});
    if (i % 4 == 0) return;  // ends before it starts
    running.host->start();
    if (i % 4 == 1) return;  // ends while it connects
    EXPECT_TRUE(running.lock_once("lock"));
  };
  round(2);
  const auto before = open_descriptors();
  for (int i = 0; i < 100; ++i) round(i);
  EXPECT_EQ(open_descriptors(), before);
}

}  // namespace
}  // namespace redlock::net
