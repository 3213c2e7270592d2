// A node whose address leads to another server after a failover, while open connections stay.
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <map>
#include <string>
#include <thread>

#include "tests/lock/net/redis/scripted_sentinels.h"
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

TEST(MovingAddress, TheClientLeavesAMasterWithoutARunIdIfItKeepsRefusingWrites) {
  expect_two_reconnects(kNoReplicas, std::chrono::seconds(5));
}

// Each connection stays with the server that the address led to when it began. Server 1 refuses writes.
class MovingName {
  std::map<int, int> servers_;  // outlives the thread of `address`

 public:
  std::atomic<int> leads_to{1};
  std::atomic<bool> successor_is_promoted{true};
  FakeServer address{[this](int connection, const Arguments& arguments) {
    const int server = servers_.try_emplace(connection, leads_to).first->second;
    if (arguments[0] == "SET") return Act{.bytes = server == 1 ? kNoReplicas : "+OK\r\n"};
    if (arguments[0] != "INFO") return Act{.bytes = handshake_answer(connection, arguments)};
    const std::string role = server == 1 || successor_is_promoted ? "master" : "slave";
    return Act{.bytes = sentinels::bulk("role:" + role +
                                        "\r\nrun_id:" + std::string(40, static_cast<char>('0' + server)))};
  }};
};

// A new connection might be refused, for example after a change of the password.
TEST(MovingAddress, AMasterThatRefusesWritesIsLeftOnlyOnceTheAddressLeadsToAnotherMaster) {
  MovingName name;
  Transport transport(tcp_url(name.address.port()));
  transport.connection->start();
  const auto refuses_until_checked = [&](int times) {
    for (const int before = name.address.accepted(); name.address.accepted() < before + times;)
      ASSERT_FALSE(is_granted(transport));
  };
  refuses_until_checked(8);
  name.successor_is_promoted = false;
  name.leads_to = 2;
  refuses_until_checked(2);
  EXPECT_EQ(transport.ups, 1);

  name.successor_is_promoted = true;
  const int before = name.address.accepted();
  for (int tries = 0; !is_granted(transport);) ASSERT_LT(++tries, 1000);
  EXPECT_EQ(transport.ups, 2);
  EXPECT_LE(name.address.accepted(), before + 2) << "one check, and the new connection";
}

}  // namespace
}  // namespace redlock::test
