// Which Sentinel the client believes if they disagree, and how long it waits for the others.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <string>

#include "tests/lock/net/redis/scripted_sentinels.h"
#include "tests/support/fake_server.h"
#include "tests/support/redis_server.h"
#include "tests/support/substrings.h"
#include "tests/support/transport.h"

namespace redlock::test::sentinels {
namespace {

TEST(SentinelChoice, AStaleOneIsOutvoted) {
  FakeServer master(with_role("master"));
  FakeServer former(with_role("master"));
  FakeServer stale(always(address(former.port())));
  FakeServer second(after(core::Millis{20}, address(master.port())));
  FakeServer third(after(core::Millis{20}, address(master.port())));
  TransportOptions options;
  options.connect_timeout = core::Millis{10000};
  options.ask_again = core::Millis{20};
  Transport transport(through({stale.port(), second.port(), third.port()}), options);
  transport.connection->start();
  ASSERT_TRUE(transport.run_until([&] { return stale.accepted() >= 5; }));
  EXPECT_EQ(transport.ups, 1);
  EXPECT_EQ(former.accepted(), 0);
}

// A client that tried the other address would stay there, while new clients use the first.
TEST(SentinelChoice, InATieTheFirstInTheUrlDecidesEvenIfItsMasterIsDown) {  // S1
  FakeServer unrelated(with_role("master"));
  FakeServer slow(after(core::Millis{20}, address(free_port())));
  FakeServer fast(always(address(unrelated.port())));
  Transport transport(through({slow.port(), fast.port()}), {.connect_timeout = core::Millis{10000}});
  transport.connection->start();
  ASSERT_TRUE(transport.run_until([&] { return slow.accepted() >= 4 || transport.ups > 0; }));
  EXPECT_EQ(unrelated.accepted(), 0);
}

// Holders that moved to the other master would lose their keys on the one that all clients return to.
TEST(SentinelChoice, WhileOneFailsAStaleOneDecidesNoTie) {  // S1
  FakeServer master(with_role("master"));
  FakeServer unrelated(with_role("master"));
  FakeServer stale(always(address(unrelated.port())));
  FakeServer second(always(address(master.port())));
  std::atomic<bool> fails{false};
  FakeServer third([&, answer = address(master.port())](int, const Arguments&) {
    return fails ? Act{.close = true} : Act{.bytes = answer};
  });
  const NodeUrl url = through({stale.port(), second.port(), third.port()});
  TransportOptions options;
  options.connect_timeout = core::Millis{10000};
  options.ask_again = core::Millis{20};
  Transport holder(url, options);
  holder.connection->start();
  ASSERT_TRUE(holder.run_until_up());
  fails = true;
  const int before = third.accepted();
  ASSERT_TRUE(holder.run_until([&] { return third.accepted() >= before + 3; }));
  EXPECT_TRUE(holder.connection->is_up());
  EXPECT_EQ(holder.ups, 1);

  Transport newcomer(url, options);
  newcomer.connection->start();
  const auto slot = newcomer.acquire("k");
  ASSERT_TRUE(newcomer.run_for_replies(1));
  EXPECT_EQ(newcomer.reply_to(slot).reply.kind, core::ReplyKind::unknown);
  for (const FakeServer* named : {&master, &unrelated})
    EXPECT_THAT(newcomer.reply_to(slot).text, HasSubstr("names 127.0.0.1:" + std::to_string(named->port())));
  EXPECT_EQ(unrelated.count("SET"), 0);
}

TEST(SentinelChoice, InATieADistantOneIsAwaited) {
  FakeServer master(with_role("master"));
  FakeServer stale(always(address(free_port())));
  FakeServer second(always(address(master.port())));
  FakeServer third(after(core::Millis{1100}, address(master.port())));
  Transport transport(through({stale.port(), second.port(), third.port()}),
                      {.connect_timeout = core::Millis{4000}});
  transport.connection->start();
  ASSERT_TRUE(transport.run_until_up());
  EXPECT_EQ(stale.accepted(), 1);
}

TEST(SentinelChoice, AfterAFailureTheClientWaitsForDistantSentinels) {
  FakeServer master(with_role("master"));
  FakeServer stale(always(address(free_port())));
  FakeServer second(after(core::Millis{600}, address(master.port())));
  FakeServer third(after(core::Millis{600}, address(master.port())));
  TransportOptions options;
  options.connect_timeout = core::Millis{2000};
  options.ask_again = core::Millis{20};
  Transport transport(through({stale.port(), second.port(), third.port()}), options);
  transport.connection->start();
  ASSERT_TRUE(transport.run_until_up());
  const int before = stale.accepted();
  ASSERT_TRUE(transport.run_until([&] { return stale.accepted() >= before + 3; }));
  EXPECT_EQ(transport.ups, 1);
  EXPECT_TRUE(transport.connection->is_up());
}

TEST(SentinelChoice, TheSecondOfTwoIsNotAwaited) {
  FakeServer master(with_role("master"));
  FakeServer first(always(address(master.port())));
  FakeServer silent(always(""));
  Transport transport(through({first.port(), silent.port()}), {.connect_timeout = core::Millis{600000}});
  transport.connection->start();
  EXPECT_TRUE(transport.run_until_up());
}

}  // namespace
}  // namespace redlock::test::sentinels
