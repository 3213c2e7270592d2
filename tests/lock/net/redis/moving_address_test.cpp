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

// The first connections reach the former master, as while a DNS name has yet to follow a failover.
TEST(MovingAddress, TheClientReconnectsUntilItLeadsToAMaster) {
  for (const std::string refusal : {"-READONLY You can't write against a read only replica.\r\n",
                                    "-NOREPLICAS Not enough good replicas to write.\r\n"}) {
    std::atomic<bool> has_followed{false};
    std::atomic<int> last_stale{0};
    FakeServer name(after_handshake([&](int connection, const Arguments&) {
      if (!has_followed) last_stale = connection;
      return Act{.bytes = connection <= last_stale ? refusal : "+OK\r\n"};
    }));
    Transport transport(tcp_url(name.port()));
    transport.connection->start();
    const auto began = std::chrono::steady_clock::now();
    const auto is_granted = [&] {
      const auto slot = transport.acquire("k");
      std::this_thread::sleep_for(core::Millis{20});
      return transport.run_for_replies(transport.replies.size() + 1) &&
             transport.reply_to(slot).reply.kind == ReplyKind::granted;
    };
    for (int i = 0; i < 500 && !is_granted(); ++i) has_followed = name.accepted() >= 3;
    EXPECT_EQ(transport.replies.back().reply.kind, ReplyKind::granted);
    EXPECT_GE(std::chrono::steady_clock::now() - began, (name.accepted() - 1) * std::chrono::seconds(1));
    EXPECT_EQ(
        std::ranges::count_if(transport.log, [](const auto& line) { return has_substr(line, "retrying"); }),
        1);
  }
}

}  // namespace
}  // namespace redlock::test
