// Masters behind scripted Sentinels: how the client handles each reply. It closes a connection to a server
// that is not a master.
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "redlock/admin.h"
#include "tests/lock/net/redis/scripted_sentinels.h"
#include "tests/support/fake_server.h"
#include "tests/support/mentions.h"
#include "tests/support/redis_server.h"
#include "tests/support/substrings.h"
#include "tests/support/transport.h"

namespace redlock::test::sentinels {
namespace {

using core::ReplyKind;

TEST(Sentinel, IsAskedOnlyForTheMastersAddress) {
  RedisServer master({.durable = false, .password = "secret", .settings = {}});
  FakeServer sentinel(always(address(master.port())));
  auto url = through({sentinel.port()});
  url.password = "secret";
  url.has_password = true;
  url.database = 3;
  Transport transport(url);
  transport.connection->start();
  const auto slot = transport.acquire("k");
  ASSERT_TRUE(transport.run_for_replies(1));
  EXPECT_EQ(transport.reply_to(slot).reply.kind, ReplyKind::granted) << transport.reply_to(slot).text;
  // The client must not send the master's password to the Sentinel.
  EXPECT_EQ(sentinel.commands(),
            (std::vector<Arguments>{{"SENTINEL", "get-master-addr-by-name", "mymaster"}}));
  EXPECT_TRUE(transport.logged("node mymaster@127.0.0.1:" + std::to_string(sentinel.port()) +
                               "/3: connected to 127.0.0.1:" + std::to_string(master.port())));
}

TEST(Sentinel, HasItsOwnUserAndPassword) {
  FakeServer master(with_role("master"));
  const auto answer = address(master.port());
  FakeServer sentinel([answer](int, const Arguments& arguments) -> Act {
    return {.bytes = arguments[0] == "AUTH" ? "+OK\r\n" : answer};
  });
  auto url = through({sentinel.port()});
  url.has_sentinel_password = true;
  url.sentinel_password = "hunter2";
  for (const std::string user : {"", "ann"}) {
    url.sentinel_user = user;
    Transport transport(url);
    transport.connection->start();
    ASSERT_TRUE(transport.run_until_up());
  }
  EXPECT_EQ(sentinel.commands()[0], (Arguments{"AUTH", "hunter2"}));
  EXPECT_EQ(sentinel.commands()[2], (Arguments{"AUTH", "ann", "hunter2"}));
  EXPECT_EQ(master.count("AUTH"), 0);
}

TEST(Sentinel, GetsMoreTimeAfterATimeout) {  // L10
  FakeServer master(with_role("master"));
  FakeServer sentinel([answer = address(master.port())](int, const Arguments&) -> Act {
    std::this_thread::sleep_for(core::Millis{450});
    return {.bytes = answer};
  });
  Transport transport(through({sentinel.port()}), {.connect_timeout = core::Millis{300}});
  transport.connection->start();
  ASSERT_TRUE(transport.run_until_up());
  EXPECT_GT(sentinel.accepted(), 1);
}

TEST(Sentinel, MayAnswerWithAHostName) {
  RedisServer master({.durable = false, .password = {}, .settings = {}});
  FakeServer sentinel(always(address("localhost", std::to_string(master.port()))));
  Transport transport(through({sentinel.port()}));
  transport.connection->start();
  ASSERT_TRUE(transport.run_until_up());
}

TEST(Sentinel, OneThatKnowsTheMasterIsEnough) {
  FakeServer master(with_role("master"));
  FakeServer ignorant(always("*-1\r\n"));
  FakeServer silent(always(""));
  FakeServer knows(always(address(master.port())));
  Transport transport(through({free_port(), ignorant.port(), silent.port(), knows.port()}));
  transport.connection->start();
  const auto slot = transport.acquire("k");
  ASSERT_TRUE(transport.run_for_replies(1));
  EXPECT_EQ(transport.reply_to(slot).reply.kind, ReplyKind::granted);
}

// The stale one answers first, and its server would grant locks too.
TEST(Sentinel, TheConnectTimeoutEndsTheQueryToTheSentinels) {
  FakeServer silent({.greeting = {}, .on_unix_socket = false, .reads = false}, always(""));
  TransportOptions options;
  options.connect_timeout = core::Millis{100};
  Transport transport(through({silent.port(), silent.port()}), options);
  transport.connection->start();
  transport.acquire("k");
  ASSERT_TRUE(transport.run_for_replies(1));
  EXPECT_EQ(transport.replies[0].reply.cause, Cause::connecting);
  EXPECT_TRUE(transport.replies[0].reply.never_sent());
  EXPECT_THAT(transport.replies[0].text, HasSubstr("is not responding"));
}

struct Fault {
  Act act;
  Facts why;
  Cause cause = Cause::not_connected;
};

TEST(Sentinel, EveryBadReplyIsReportedInOneLine) {
  const Fault faults[] = {
      {{.bytes = "*-1\r\n"}, {"no master", "mymaster"}},
      {{.bytes = "$-1\r\n"}, {"no master", "mymaster"}},
      {{.bytes = "-NOAUTH Authentication required.\r\n"}, {"?sentinel_password="}, Cause::authentication},
      {{.bytes = "-NOPERM this user has no permissions\r\n"}, {"NOPERM"}, Cause::permission},
      {{.bytes = "-ERR unknown command 'SENTINEL', with args beginning with: 'x'\r\n"},
       {"Sentinel", "26379"}},
      {{.bytes = "-IDONTKNOW ask\tanother\r\n"}, {"IDONTKNOW ask another"}},
      {{.bytes = "HTTP/1.1 400 Bad Request\r\n"}, {"invalid reply"}},
      {{.bytes = ":1\r\n"}, {"no address"}},
      {{.bytes = "*0\r\n"}, {"no address"}},
      {{.bytes = "*1\r\n$1\r\nh\r\n"}, {"no address"}},
      {{.bytes = "*2\r\n$1\r\nh\r\n:1\r\n"}, {"no address"}},
      {{.bytes = address("h", "0")}, {"invalid address", "\"h\"", "\"0\""}},
      {{.bytes = address("h", "65536")}, {"invalid address"}},
      {{.bytes = address("h", "1x")}, {"invalid address"}},
      {{.bytes = address("", "1")}, {"invalid address"}},
      {{.bytes = address("a\nb", "1")}, {"invalid address", "\"a b\""}},
      {{.bytes = address(std::string(254, 'h'), "1")}, {"invalid address"}},
      {{.bytes = "*1000000000\r\n"}, {"invalid reply"}},
      {{.bytes = "", .close = true}, {"rediss+sentinel://"}},
  };
  for (const Fault& fault : faults) {
    FakeServer sentinel([&fault](int, const Arguments&) { return fault.act; });
    Transport transport(through({sentinel.port()}));
    transport.connection->start();
    transport.acquire("k");
    ASSERT_TRUE(transport.run_for_replies(1)) << fault.act.bytes;
    const Got& got = transport.replies[0];
    EXPECT_TRUE(mentions(got.text, fault.why));
    EXPECT_EQ(got.text.find("127.0.0.1:" + std::to_string(sentinel.port()) + " "), 0U) << got.text;
    EXPECT_THAT(got.text, Not(HasSubstr("\n")));
    EXPECT_EQ(got.reply.cause, fault.cause) << got.text;
    EXPECT_TRUE(got.reply.never_sent());
    EXPECT_TRUE(any_mentions(transport.log, {"no master", got.text})) << got.text;
  }
}

TEST(Sentinel, AnErrorReplyThatRepeatsThePasswordIsMasked) {
  FakeServer sentinel(always("-ERR unknown command 'hunter2', with args beginning with: 'hunter2'\r\n"));
  auto url = through({sentinel.port()});
  url.has_sentinel_password = true;
  url.sentinel_password = "hunter2";
  Transport transport(url);
  transport.connection->start();
  transport.acquire("k");
  ASSERT_TRUE(transport.run_for_replies(1));
  EXPECT_EQ(transport.replies[0].reply.cause, Cause::authentication);
  EXPECT_TRUE(mentions(transport.replies[0].text, {"rejected", "sentinel_password"}));
  EXPECT_THAT(transport.replies[0].text, Not(HasSubstr("hunter2")));
  EXPECT_FALSE(transport.logged("hunter2"));
}

TEST(Sentinel, TheErrorNamesTheReasonOfEachSentinel) {
  FakeServer locked(always("-NOAUTH Authentication required.\r\n"));
  FakeServer ignorant(always("*-1\r\n"));
  Transport transport(through({free_port(), locked.port(), ignorant.port()}));
  transport.connection->start();
  transport.acquire("k");
  ASSERT_TRUE(transport.run_for_replies(1));
  EXPECT_TRUE(
      mentions(transport.replies[0].text,
               {"connection refused", "; 127.0.0.1:" + std::to_string(locked.port()),
                "?sentinel_password=", "; 127.0.0.1:" + std::to_string(ignorant.port()), "mymaster"}));
  EXPECT_EQ(transport.replies[0].reply.cause, Cause::authentication);
  EXPECT_EQ(transport.replies[0].reply.kind, ReplyKind::failed);
}

// The Sentinels may name a server that is a replica by now. The client asks again until they name the new
// master.
TEST(Sentinel, AReplicaIsNotUsedAsAMaster) {
  FakeServer replica(with_role("slave"));
  FakeServer master(with_role("master"));
  std::atomic<std::uint16_t> now{replica.port()};
  FakeServer sentinel([&now](int, const Arguments&) { return Act{.bytes = address(now)}; });
  Transport transport(through({sentinel.port()}));
  transport.connection->start();
  const auto slot = transport.acquire("k");
  ASSERT_TRUE(transport.run_for_replies(1));
  EXPECT_EQ(transport.reply_to(slot).reply.kind, ReplyKind::failed);
  EXPECT_EQ(transport.reply_to(slot).reply.cause, Cause::read_only);
  EXPECT_EQ(transport.reply_to(slot).text.find("127.0.0.1:" + std::to_string(replica.port()) + ": "), 0U);
  ASSERT_TRUE(transport.run_until([&] { return replica.accepted() >= 3; }));
  EXPECT_EQ(transport.ups, 0);
  EXPECT_EQ(replica.count("SET"), 0);
  now = master.port();
  ASSERT_TRUE(transport.run_until_up());
  EXPECT_EQ(sentinel.accepted(), replica.accepted() + 1);
}

TEST(Sentinel, DoctorSuspectsThemIfTheyNameAReplica) {
  FakeServer replica(with_role("slave"));
  FakeServer sentinel(always(address(replica.port())));
  const auto found =
      admin::doctor({.nodes = {"redis+sentinel://127.0.0.1:" + std::to_string(sentinel.port()) + "/m"}});
  ASSERT_TRUE(found) << found.error().message();
  EXPECT_TRUE(mentions(found->front().remedy, {"Sentinels"}));
}

TEST(Sentinel, TheClientLeavesAServerThatBecameAReplica) {
  for (const std::string refusal :
       {"-READONLY You can't write against a read only replica.\r\n",
        "-MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.\r\n"}) {
    FakeServer demoted([&](int connection, const Arguments& arguments) -> Act {
      return arguments[0] == "SET" ? Act{.bytes = refusal} : with_role("master")(connection, arguments);
    });
    FakeServer promoted(with_role("master"));
    std::atomic<std::uint16_t> now{demoted.port()};
    FakeServer sentinel([&now](int, const Arguments&) { return Act{.bytes = address(now)}; });
    Transport transport(through({sentinel.port()}));
    transport.connection->start();
    ASSERT_TRUE(transport.run_until_up());
    now = promoted.port();
    const auto first = transport.acquire("k");
    const auto second = transport.acquire("k");
    ASSERT_TRUE(transport.run_until([&] { return transport.ups == 2; }));
    EXPECT_EQ(transport.reply_to(first).reply.kind, ReplyKind::failed) << transport.reply_to(first).text;
    EXPECT_NE(transport.reply_to(second).reply.kind, ReplyKind::granted);  // fails, or is still unanswered
    EXPECT_TRUE(any_mentions(transport.log, {"127.0.0.1:" + std::to_string(demoted.port()), "replica"}));
    const auto third = transport.acquire("k");
    ASSERT_TRUE(transport.run_for_replies(3));
    EXPECT_EQ(transport.reply_to(third).reply.kind, ReplyKind::granted);
    EXPECT_EQ(demoted.accepted(), 1);
  }
}

// A former master may not know that it was replaced. So the client asks the Sentinels regularly.
TEST(Sentinel, IsAskedRegularlyWhetherTheMasterChanged) {
  FakeServer former(with_role("master"));
  FakeServer promoted(with_role("master"));
  std::atomic<std::uint16_t> now{former.port()};
  std::atomic<bool> knows{true};
  FakeServer sentinel(
      [&](int, const Arguments&) { return Act{.bytes = knows ? address(now) : std::string("*-1\r\n")}; });
  TransportOptions options;
  options.ask_again = core::Millis{20};
  Transport transport(through({sentinel.port()}), options);
  transport.connection->start();
  ASSERT_TRUE(transport.run_until([&] { return sentinel.accepted() >= 4; }));
  knows = false;  // the Sentinel no longer knows the master, but the client must keep its connection to it
  const int before = sentinel.accepted();
  ASSERT_TRUE(transport.run_until([&] { return sentinel.accepted() >= before + 3; }));
  EXPECT_EQ(transport.ups, 1);
  const auto is_warning = [](const std::string& line) {
    return static_cast<bool>(mentions(line, {"no master", "current connection"}));
  };
  EXPECT_EQ(std::count_if(transport.log.begin(), transport.log.end(), is_warning), 1);
  now = promoted.port();
  knows = true;
  ASSERT_TRUE(transport.run_until([&] { return transport.ups == 2; }));
  EXPECT_TRUE(any_mentions(transport.log, {"127.0.0.1:" + std::to_string(former.port()), "new master",
                                           "127.0.0.1:" + std::to_string(promoted.port()), "retrying"}));
  EXPECT_EQ(former.accepted(), 1);
}

// A master that is cut off from its replicas refuses writes with NOREPLICAS. A failover may have replaced it,
// so the client asks the Sentinels at once.
TEST(Sentinel, IsAskedAtOnceWhenTheMasterRefusesWrites) {
  FakeServer former([](int connection, const Arguments& arguments) -> Act {
    if (arguments[0] == "SET") return {.bytes = "-NOREPLICAS Not enough good replicas to write.\r\n"};
    return with_role("master")(connection, arguments);
  });
  FakeServer promoted(with_role("master"));
  std::atomic<std::uint16_t> now{former.port()};
  FakeServer sentinel([&now](int, const Arguments&) { return Act{.bytes = address(now)}; });
  TransportOptions options;
  options.ask_again = core::Millis{3600000};
  Transport transport(through({sentinel.port()}), options);
  transport.connection->start();
  ASSERT_TRUE(transport.run_until_up());
  transport.acquire("k");
  ASSERT_TRUE(transport.run_for_replies(1));
  EXPECT_EQ(transport.replies[0].reply.cause, Cause::misconfigured);
  ASSERT_TRUE(transport.run_until([&] { return sentinel.accepted() == 2; }));
  EXPECT_TRUE(transport.connection->is_up());
  now = promoted.port();
  transport.acquire("k");
  ASSERT_TRUE(transport.run_until([&] { return transport.ups == 2; }));
}

TEST(Sentinel, ClosingWhileASentinelIsAskedLeavesNoHandle) {
  FakeServer silent(always(""));
  Transport transport(through({silent.port(), free_port()}));
  transport.connection->start();
  ASSERT_TRUE(transport.spin_until([&] { return silent.count("SENTINEL") == 1; }));
  transport.close();
}

}  // namespace
}  // namespace redlock::test::sentinels
