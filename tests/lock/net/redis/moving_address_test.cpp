// A node whose address leads to another server after a failover, while open connections stay.
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <string>
#include <thread>

#include "tests/support/fake_server.h"
#include "tests/support/substrings.h"
#include "tests/support/transport.h"

namespace redlock::test {
namespace {

using core::ReplyKind;

constexpr auto kReadOnly = "-READONLY You can't write against a read only replica.\r\n";
constexpr auto kNoReplicas = "-NOREPLICAS Not enough good replicas to write.\r\n";

bool is_granted(Transport& transport) {
  const auto slot = transport.acquire("k");
  std::this_thread::sleep_for(core::Millis{20});
  return transport.run_for_replies(transport.replies.size() + 1) &&
         transport.reply_to(slot).reply.kind == ReplyKind::granted;
}

// The first two connections reach the former master, as while a DNS name has yet to follow a failover.
void expect_two_reconnects(const char* refusal, std::chrono::seconds interval) {
  FakeServer name(after_handshake(
      [&](int connection, const Arguments&) { return Act{.bytes = connection < 2 ? refusal : "+OK\r\n"}; }));
  Transport transport(tcp_url(name.port()));
  transport.connection->start();
  const auto began = std::chrono::steady_clock::now();
  int tries = 0;
  while (!is_granted(transport)) ASSERT_LT(++tries, 1000);
  EXPECT_EQ(name.accepted(), 3);
  EXPECT_GE(std::chrono::steady_clock::now() - began, 2 * interval);
  EXPECT_EQ(
      std::ranges::count_if(transport.log, [](const auto& line) { return has_substr(line, "retrying"); }), 1);
}

TEST(MovingAddress, TheClientLeavesAReplicaUntilItLeadsToAMaster) {
  expect_two_reconnects(kReadOnly, std::chrono::seconds(1));
}

TEST(MovingAddress, TheClientLeavesAMasterWhoseReplicasStayAway) {
  expect_two_reconnects(kNoReplicas, std::chrono::seconds(5));
}

// A new connection might be refused, for example after a change of the password.
TEST(MovingAddress, ShortRefusalsOfAMasterKeepTheConnection) {
  std::atomic<bool> refuses{false};
  FakeServer master(after_handshake(
      [&](int, const Arguments&) { return Act{.bytes = refuses ? kNoReplicas : "+OK\r\n"}; }));
  Transport transport(tcp_url(master.port()));
  transport.connection->start();
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(6);
  while (std::chrono::steady_clock::now() < until) {
    refuses = !refuses;
    EXPECT_NE(is_granted(transport), refuses.load());
  }
  EXPECT_EQ(master.accepted(), 1);
}

}  // namespace
}  // namespace redlock::test
