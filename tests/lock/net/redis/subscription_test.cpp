// A waiting client subscribes on every node, to learn at once that it got the lock. One connection carries
// its requests and these messages. The tests use real servers, and also take away the connection, the server
// or the permission.
#include "lock/net/redis/subscription.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <thread>

#include "tests/support/certificates.h"
#include "tests/support/fake_server.h"
#include "tests/support/mentions.h"
#include "tests/support/redis_server.h"
#include "tests/support/subscriber.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

void publish(RedisServer& server, const std::string& text) {
  EXPECT_EQ(server.command({"PUBLISH", kChannel, text}), "1");
}

std::int64_t calls(RedisServer& server, const std::string& command) {
  const std::string stats = server.command({"INFO", "commandstats"});
  const std::string line = "cmdstat_" + command + ":calls=";
  const auto at = stats.find(line);
  return at == std::string::npos ? 0 : std::stoll(stats.substr(at + line.size()));
}

TEST(Subscriptions, OneConnectionCarriesRequestsAndHandOverMessages) {
  RedisServer server(volatile_server());
  Subscriber subscriber(tcp_url(server.port()));
  ASSERT_TRUE(subscriber.transport.run_until_up());
  EXPECT_EQ(calls(server, "hello"), 0) << "nobody waits";
  subscriber.want();
  ASSERT_TRUE(subscriber.run_until_subscribed());
  for (int i = 0; i < 50; ++i) {
    subscriber.transport.acquire("lock:a");
    publish(server, hand_over_of("lock:a", i));
    subscriber.transport.acquire("lock:a", 2);  // refused: the reply has a null in RESP3
    publish(server, hand_over_of("lock:b", i));
    subscriber.transport.raw({"INFO", "replication"});  // the reply is a verbatim string
    subscriber.transport.release("lock:a");
  }
  ASSERT_TRUE(subscriber.run_until(
      [&] { return subscriber.heard.size() == 100 && subscriber.transport.replies.size() == 150; }));
  for (std::uint32_t i = 0; i < 150; i += 3) {
    EXPECT_EQ(subscriber.transport.reply_to(i).reply.kind, core::ReplyKind::granted);
    EXPECT_EQ(subscriber.transport.reply_to(i + 1).reply.kind, core::ReplyKind::held);
    EXPECT_EQ(subscriber.transport.reply_to(i + 2).reply.kind, core::ReplyKind::granted);
  }
  for (const auto& answer : subscriber.transport.answers)
    EXPECT_TRUE(answer.values.at(0).text.starts_with("# Replication\r\nrole:master"));
  for (std::uint32_t i = 0; i < 100; ++i) {
    EXPECT_EQ(subscriber.heard[i].key, i % 2 == 0 ? "lock:a" : "lock:b");
    EXPECT_EQ(subscriber.heard[i].hand_over.heartbeat, core::Round{i / 2});
    EXPECT_FALSE(subscriber.heard[i].reading);
  }
  const std::string list = server.command({"CLIENT", "LIST"});
  EXPECT_EQ(std::count(list.begin(), list.end(), '\n'), 2) << "one is the test's own\n" << list;
}

TEST(Subscriptions, OtherMessagesAreIgnored) {
  RedisServer server(volatile_server());
  Subscriber subscriber(unix_url(server.directory() + "/socket"));
  subscriber.want();
  ASSERT_TRUE(subscriber.run_until_subscribed());
  for (const char* strange : {"", "hello", "*5\r\n", "redlock1"}) publish(server, strange);
  publish(server, hand_over_of("a") + "x");
  std::string push = hand_over_of("a");
  push[0] = '>';
  publish(server, push);
  publish(server, hand_over_of("b"));
  ASSERT_TRUE(subscriber.run_until([&] { return !subscriber.heard.empty(); }));
  EXPECT_EQ(subscriber.heard.size(), 1U);
  EXPECT_EQ(subscriber.heard[0].key, "b");
}

TEST(Subscriptions, IsRenewedOnEachConnection) {
  RedisServer server(volatile_server());
  Subscriber subscriber(tcp_url(server.port()));
  subscriber.want();
  ASSERT_TRUE(subscriber.run_until_subscribed());
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(server.command({"CLIENT", "KILL", "TYPE", "pubsub"}), "1");
    ASSERT_TRUE(subscriber.run_until_subscribed(false));
    ASSERT_TRUE(subscriber.run_until_subscribed());
  }
  server.kill();
  ASSERT_TRUE(subscriber.run_until_subscribed(false));
  server.start();
  ASSERT_TRUE(subscriber.run_until_subscribed());
  publish(server, hand_over_of("a"));
  EXPECT_TRUE(subscriber.run_until([&] { return subscriber.heard.size() == 1; }));
}

TEST(Subscriptions, AServerThatHangsIsSubscribedToWhenItResumes) {
  RedisServer server(volatile_server());
  Subscriber subscriber(tcp_url(server.port()));
  ASSERT_TRUE(subscriber.transport.run_until_up());
  server.hang();
  subscriber.want();
  subscriber.transport.spin(20);
  EXPECT_FALSE(subscriber.subscribed);
  server.resume();
  EXPECT_TRUE(subscriber.run_until_subscribed());
}

TEST(Subscriptions, WorksOverTlsAndWithAPassword) {
  const TempDirectory files;
  const CertificateAuthority ca("the authority", files / "ca.crt");
  const auto pair = ca.issue(files / "server", "IP:127.0.0.1");
  const auto port = free_port();
  RedisServer server(volatile_server(
      {"tls-port " + std::to_string(port), "tls-cert-file " + pair.certificate_file,
       "tls-key-file " + pair.key_file, "tls-ca-cert-file " + ca.file(), "tls-auth-clients no"},
      "hunter2"));
  auto url = tcp_url(port);
  url.tls = url.has_password = true;
  url.password = "hunter2";
  TransportOptions options;
  options.tls.ca_file = ca.file();
  Subscriber subscriber(url, options);
  subscriber.want();
  ASSERT_TRUE(subscriber.run_until_subscribed());
  publish(server, hand_over_of("a"));
  EXPECT_TRUE(subscriber.run_until([&] { return subscriber.heard.size() == 1; }));
}

TEST(Subscriptions, AMissingPermissionIsLoggedOnceAndTriedAgain) {
  RedisServer server(volatile_server({"user deaf on >pw ~* resetchannels +@all"}));
  if (server.command({"ACL", "SETUSER", "deaf", "resetchannels"}) != "OK")
    GTEST_SKIP() << "this server has no permissions for channels";
  auto url = tcp_url(server.port());
  url.user = "deaf";
  url.has_password = true;
  url.password = "pw";
  Subscriber subscriber(url);
  subscriber.want();
  ASSERT_TRUE(subscriber.run_until([&] {
    return any_mentions(subscriber.transport.log, {"hand-overs", "SUBSCRIBE", "NOPERM"});
  }));
  const auto lines = subscriber.transport.log.size();
  // The next try has no timer. In a client, the requests of the waiting calls wake the loop.
  ASSERT_TRUE(subscriber.run_until([&] {
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
    subscriber.transport.raw({"PING"});
    return has_substr(server.command({"INFO", "commandstats"}), "rejected_calls=2");
  }));
  EXPECT_EQ(subscriber.transport.log.size(), lines);
  EXPECT_FALSE(subscriber.subscribed);
  server.command({"ACL", "SETUSER", "deaf", "&redlock:*"});
  // On this connection, the client would subscribe again only after ten seconds. On a new connection it does
  // so at once.
  server.command({"CLIENT", "KILL", "USER", "deaf"});
  EXPECT_TRUE(subscriber.run_until_subscribed());
}

// RESP2 is the older protocol of Redis. There, a subscribed connection refuses all other commands, so the
// client does not subscribe.
TEST(Subscriptions, WithoutResp3TheConnectionIsNotSubscribed) {
  RedisServer server(volatile_server({"rename-command HELLO \"\""}));
  Subscriber subscriber(tcp_url(server.port()));
  subscriber.want();
  ASSERT_TRUE(subscriber.run_until([&] {
    return any_mentions(subscriber.transport.log, {"hand-overs", "RESP3", "ERR"});
  }));
  subscriber.transport.acquire("lock:a");
  ASSERT_TRUE(subscriber.transport.run_for_replies(1));
  EXPECT_EQ(subscriber.transport.reply_to(0).reply.kind, core::ReplyKind::granted);
  EXPECT_EQ(calls(server, "subscribe"), 0);
  EXPECT_FALSE(subscriber.subscribed);
}

const std::string kHello = "%2\r\n$6\r\nserver\r\n$5\r\nredis\r\n$5\r\nproto\r\n:3\r\n";
const std::string kSubscribed = ">3\r\n$9\r\nsubscribe\r\n$29\r\n" + std::string(kChannel) + "\r\n:1\r\n";

// Answers HELLO with `hello`, and SUBSCRIBE with `subscribed`.
FakeServer::Handler stranger(std::string hello, Act subscribed) {
  return after_handshake([=](int, const Arguments& arguments) -> Act {
    if (arguments[0] == "PING") return {.bytes = "+PONG\r\n"};
    return arguments[0] == "HELLO" ? Act{.bytes = hello} : subscribed;
  });
}

// The server gives a bad reply to HELLO or to SUBSCRIBE. After a bad reply to HELLO, the connection may use
// RESP2, so the client must not subscribe. In both cases, the connection must still work for other commands.
TEST(Subscriptions, BadRepliesDoNoHarm) {
  const std::pair<std::string, std::string> cases[] = {{"*2\r\n+proto\r\n:2\r\n", kSubscribed},
                                                       {"*1\r\n+proto\r\n", kSubscribed},
                                                       {"%0\r\n", kSubscribed},
                                                       {"+OK\r\n", kSubscribed},
                                                       {kHello, ":1\r\n"},
                                                       {kHello, "_\r\n"},
                                                       {kHello, "*0\r\n"}};
  for (const auto& [hello, subscribed] : cases) {
    FakeServer server(stranger(hello, {.bytes = subscribed}));
    Subscriber subscriber(tcp_url(server.port()));
    subscriber.want();
    ASSERT_TRUE(subscriber.run_until([&] { return subscriber.transport.logged("(unexpected reply)"); }))
        << hello;
    subscriber.transport.raw({"PING"});
    ASSERT_TRUE(subscriber.run_until([&] { return !subscriber.transport.answers.empty(); }));
    EXPECT_EQ(subscriber.transport.answers[0].values.at(0).text, "PONG");
    EXPECT_FALSE(subscriber.subscribed);
    EXPECT_EQ(server.count("SUBSCRIBE"), hello == kHello ? 1 : 0);
    EXPECT_EQ(server.accepted(), 1);
  }
}

// The server sends messages that the client did not ask for, or more hand-over messages than the client can
// have waited for. The client must close the connection.
TEST(Subscriptions, AServerThatFloodsLosesTheConnection) {
  const std::string hand_over = hand_over_of("a");
  const std::string message = ">3\r\n$7\r\nmessage\r\n$29\r\n" + std::string(kChannel) + "\r\n$" +
                              std::to_string(hand_over.size()) + "\r\n" + hand_over + "\r\n";
  std::string many;
  for (int i = 0; i < 500; ++i) many += message;
  for (const std::string& flood : {std::string(">0\r\n"), std::string(">1\r\n+invalidate\r\n"),
                                   std::string(">3\r\n+message\r\n+another\r\n+x\r\n"), many}) {
    FakeServer server(stranger(kHello, {.bytes = kSubscribed, .flood = flood}));
    Subscriber subscriber(tcp_url(server.port()));
    subscriber.want();
    EXPECT_TRUE(subscriber.run_until([&] { return server.accepted() >= 3; })) << flood.substr(0, 30);
    EXPECT_TRUE(subscriber.transport.logged("unsolicited message"));
  }
}

TEST(Subscriptions, MayEndInAnyState) {
  RedisServer server(volatile_server());
  for (int iterations = 0; iterations < 12; ++iterations) {
    Subscriber subscriber(tcp_url(server.port()));
    subscriber.want();
    subscriber.transport.spin(iterations);
  }
}

}  // namespace
}  // namespace redlock::test
