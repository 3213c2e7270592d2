// TLS with a real server: which certificates client and server accept, which files may change without a
// restart, and connections that break during the handshake. Each error names the fault and the remedy in one
// line.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <optional>
#include <string>

#include "lock/net/socket/tls.h"
#include "lock/net/socket/tls_context.h"
#include "redlock/lock_manager.h"
#include "tests/support/certificates.h"
#include "tests/support/fake_server.h"
#include "tests/support/mentions.h"
#include "tests/support/redis_server.h"
#include "tests/support/relay.h"
#include "tests/support/substrings.h"
#include "tests/support/transport.h"

namespace redlock::test {
namespace {

using core::ReplyKind;

constexpr auto kNames = "DNS:localhost,DNS:redis.example,IP:127.0.0.1";

class TlsTest : public testing::Test {
 protected:
  // Starts a server with the certificate of `pair`. With `wants_ours`, clients need a certificate from ca_.
  RedisServer& serve(const KeyPair& pair, bool wants_ours = false,
                     const char* protocols = "TLSv1.2 TLSv1.3") {
    tls_port_ = free_port();
    RedisOptions options{.durable = false, .password = {}, .settings = {}};
    options.settings = {"tls-port " + std::to_string(tls_port_),
                        "tls-cert-file " + pair.certificate_file,
                        "tls-key-file " + pair.key_file,
                        "tls-ca-cert-file " + ca_.file(),
                        std::string("tls-auth-clients ") + (wants_ours ? "yes" : "no"),
                        std::string("tls-protocols \"") + protocols + "\""};
    return server_.emplace(options);
  }
  KeyPair good() { return ca_.issue(files_ / "server", kNames); }
  TransportOptions trusting() {
    TransportOptions options;
    options.tls.ca_file = ca_.file();
    return options;
  }
  [[nodiscard]] NodeUrl url(std::uint16_t port, const std::string& host = "127.0.0.1") const {
    NodeUrl url = tcp_url(port, host);
    url.tls = true;
    return url;
  }
  [[nodiscard]] NodeUrl url() const { return url(tls_port_); }

  // Makes a request, and then tries to connect. Returns the error of that attempt. The request must fail
  // without being sent.
  static std::string why_not(const NodeUrl& url, const TransportOptions& options,
                             std::optional<Cause> cause = Cause::tls) {
    Transport transport(url, options);
    transport.acquire("k");
    transport.connection->start();
    if (!transport.run_for_replies(1)) return "nothing was said";
    EXPECT_EQ(transport.replies[0].reply.kind, ReplyKind::unknown);
    EXPECT_EQ(transport.replies[0].reply.cause, cause.value_or(transport.replies[0].reply.cause))
        << transport.replies[0].text;
    EXPECT_TRUE(transport.replies[0].reply.never_sent());
    EXPECT_THAT(transport.replies[0].text, Not(HasSubstr("\n")));
    return transport.replies[0].text;
  }
  static void expect_works(const NodeUrl& url, const TransportOptions& options) {
    Transport transport(url, options);
    transport.connection->start();
    const auto taken = transport.acquire("works");
    const auto given = transport.release("works");
    ASSERT_TRUE(transport.run_for_replies(2));
    EXPECT_EQ(transport.reply_to(taken).reply.kind, ReplyKind::granted) << transport.reply_to(taken).text;
    EXPECT_EQ(transport.reply_to(given).reply.kind, ReplyKind::granted) << transport.reply_to(given).text;
  }

  TempDirectory files_;
  CertificateAuthority ca_{"the authority", files_ / "ca.crt"};
  CertificateAuthority stranger_{"a stranger", files_ / "stranger.crt"};
  std::uint16_t tls_port_ = 0;
  std::optional<RedisServer> server_;
};

TEST_F(TlsTest, AcceptsACertificateForTheHost) {
  serve(good());
  expect_works(url(), trusting());
  expect_works(url(tls_port_, "localhost"), trusting());
  auto named = trusting();
  named.tls.server_name = "redis.example";
  expect_works(url(), named);
}

TEST_F(TlsTest, TheFinalDotOfANameIsNotPartOfTheCertificate) {
  serve(good());
  auto named = trusting();
  named.tls.server_name = "redis.example.";
  expect_works(url(), named);
  for (const char* wrong : {"other.example.", ".", ".."}) {
    named.tls.server_name = wrong;
    EXPECT_TRUE(mentions(why_not(url(), named), {"mismatch"})) << wrong;
  }
}

TEST_F(TlsTest, RefusesAHugeFile) {
  serve(good());
  std::filesystem::resize_file(ca_.file(), 17U << 20U);
  EXPECT_TRUE(mentions(why_not(url(), trusting()), {"ca.crt", "16 MiB"}));
}

// Sentinels and master both use TLS, and the client verifies both certificates.
TEST_F(TlsTest, ConnectsToSentinelsAndTheirMaster) {
  serve(good());
  const auto port = free_port();
  const auto pair = ca_.issue(files_ / "sentinel", kNames);
  RedisOptions options{.durable = false, .password = {}, .settings = {}, .clock_shim = {}, .sentinel = true};
  options.settings = {"tls-port " + std::to_string(port),
                      "tls-cert-file " + pair.certificate_file,
                      "tls-key-file " + pair.key_file,
                      "tls-ca-cert-file " + ca_.file(),
                      "tls-auth-clients no",
                      "sentinel monitor m 127.0.0.1 " + std::to_string(tls_port_) + " 1"};
  RedisServer sentinel(options);
  NodeUrl behind;
  behind.transport = NodeUrl::Transport::sentinel;
  behind.tls = true;
  behind.master = "m";
  behind.sentinels = {{"localhost", port}};
  expect_works(behind, trusting());
  auto distrustful = trusting();
  distrustful.tls.ca_file = stranger_.file();
  const auto text = why_not(behind, distrustful);
  EXPECT_TRUE(mentions(text, {"localhost:" + std::to_string(port), "TLS"}));
  EXPECT_TRUE(mentions(text, {"unknown CA", "'the authority'"}));
  // The client speaks plain text to the TLS port, and then TLS to the plain port.
  behind.tls = false;
  EXPECT_TRUE(mentions(why_not(behind, {}, Cause::not_connected), {"rediss+sentinel://"}));
  behind.tls = true;
  behind.sentinels = {{"localhost", sentinel.port()}};
  auto hasty = trusting();
  hasty.connect_timeout = core::Millis{300};
  // Depending on the bytes of OpenSSL's handshake, the Sentinel either rejects it or waits for more.
  EXPECT_TRUE(mentions(why_not(behind, hasty, std::nullopt), {"TLS", "redis+sentinel://"}));
  FakeServer silent({.greeting = {}, .on_unix_socket = false, .reads = false},
                    [](int, const Arguments&) { return Act{}; });
  behind.sentinels = {{"localhost", silent.port()}};
  EXPECT_TRUE(mentions(why_not(behind, hasty, Cause::connecting), {"TLS port", "redis+sentinel://"}));
}

TEST_F(TlsTest, RefusesTheWrongNameAndReportsTheRightOne) {
  serve(good());
  auto named = trusting();
  named.tls.server_name = "other.example";
  const auto text = why_not(url(), named);
  EXPECT_TRUE(mentions(text, {"mismatch", "'localhost, redis.example, 127.0.0.1'", "'other.example'"}));
  EXPECT_TRUE(mentions(text, {"tls.server_name"}));
  named.tls.server_name = "127.0.0.2";
  EXPECT_TRUE(mentions(why_not(url(), named), {"mismatch", "'127.0.0.2'"}));
  // If certificates are not verified, a wrong server name does no harm.
  named.tls = {};
  named.tls.verify = false;
  named.tls.server_name = "other.example";
  expect_works(url(), named);
}

TEST_F(TlsTest, RefusesAnUnknownCa) {
  serve(good());
  TransportOptions options;
  options.tls.ca_file = stranger_.file();
  EXPECT_TRUE(mentions(why_not(url(), options), {"unknown CA", "'the authority'"}));
  // Without ca_file, the client uses the system's authorities, which do not include this one.
  EXPECT_TRUE(mentions(why_not(url(), {}), {"tls.ca_file"}));
}

TEST_F(TlsTest, RefusesCertificatesThatExpiredOrAreNotYetValid) {
  serve(ca_.issue(files_ / "old", kNames, -9, -2));
  EXPECT_TRUE(mentions(why_not(url(), trusting()), {"expired", "UTC"}));
  server_.reset();
  serve(ca_.issue(files_ / "new", kNames, 2, 9));
  EXPECT_TRUE(mentions(why_not(url(), trusting()), {"not valid", "before", "UTC"}));
}

TEST_F(TlsTest, SendsItsOwnCertificateIfTheServerAsks) {
  const auto ours = ca_.issue(files_ / "ours", "DNS:client");
  const auto theirs = stranger_.issue(files_ / "theirs", "DNS:client");
  // A server refuses a client's certificate during the handshake in TLS 1.2, and after it in TLS 1.3. The
  // client must report the same error for both.
  for (const char* protocol : {"TLSv1.3", "TLSv1.2"}) {
    server_.reset();
    serve(good(), true, protocol);
    EXPECT_TRUE(
        mentions(why_not(url(), trusting()), {"client certificate", "tls.certificate_file", "tls.key_file"}));
    auto options = trusting();
    options.tls.certificate_file = ours.certificate_file;
    options.tls.key_file = ours.key_file;
    expect_works(url(), options);
    options.tls.certificate_file = theirs.certificate_file;
    options.tls.key_file = theirs.key_file;
    EXPECT_TRUE(
        mentions(why_not(url(), options), {"rejected", "client certificate", "tls.certificate_file"}));
  }
}

TEST_F(TlsTest, RefusesOldProtocols) {
  serve(good(), false, "TLSv1.1");
  const auto text = why_not(url(), trusting());
  EXPECT_TRUE(mentions(text, {"TLS 1.2"}));
}

// Some of these records are invalid from the first byte, others only later.
TEST_F(TlsTest, RefusesInvalidRecords) {
  using namespace std::string_literals;
  for (const auto& bytes : {"\x16\x03\x03\x00\x04junk"s, "\x16\x03\x03\xff\xff"s + std::string(1 << 16, 'x'),
                            "\x15\x03\x03\x00\x02\x02\x28"s, std::string(1 << 16, '\x16')}) {
    FakeServer server({.greeting = {.bytes = bytes}, .on_unix_socket = false, .reads = false},
                      [](int, const Arguments&) { return Act{}; });
    EXPECT_FALSE(why_not(url(server.port()), trusting()).empty());
  }
}

TEST_F(TlsTest, CertificatesRotateWithoutARestart) {
  serve(good(), true);
  const auto ours = stranger_.issue(files_ / "ours", "DNS:client");
  auto options = trusting();
  options.tls.certificate_file = ours.certificate_file;
  options.tls.key_file = ours.key_file;
  Transport transport(url(), options);
  transport.acquire("k");
  transport.connection->start();
  ASSERT_TRUE(transport.run_for_replies(1));
  EXPECT_EQ(transport.replies[0].reply.cause, Cause::tls);
  ca_.issue(files_ / "ours", "DNS:client");
  ASSERT_TRUE(transport.run_until_up()) << "the new files are not taken up";
  // While a file cannot be read, every attempt to connect fails.
  std::ofstream(ours.key_file) << "no key";
  server_->command({"CLIENT", "KILL", "TYPE", "normal"});
  ASSERT_TRUE(transport.run_until([&] {
    return any_mentions(transport.log, {ours.key_file, "private key", "tls.certificate_file"});
  }));
  ca_.issue(files_ / "ours", "DNS:client");
  ASSERT_TRUE(transport.run_until([&] { return transport.ups == 2; }));
}

TEST_F(TlsTest, PasswordsRotateWithoutARestart) {
  serve(good());
  const std::string file = files_ / "password";
  std::ofstream(file) << "first\n";
  server_->command({"CONFIG", "SET", "requirepass", "first"});
  auto options = trusting();
  options.password_file = file;
  Transport transport(url(), options);
  transport.connection->start();
  ASSERT_TRUE(transport.run_until_up());
  std::ofstream(file) << "second\n";
  transport.raw({"CONFIG", "SET", "requirepass", "second"});
  transport.raw({"CLIENT", "KILL", "TYPE", "normal", "SKIPME", "no"});
  ASSERT_TRUE(transport.run_until([&] { return transport.ups == 2; }));
  EXPECT_FALSE(transport.logged("second"));
}

TEST_F(TlsTest, ReportsTlsOnAPlainPortAndPlainOnATlsPort) {
  serve(good());
  FakeServer plain({.greeting = {.bytes = "-ERR what is this\r\n"}, .on_unix_socket = false, .reads = false},
                   [](int, const Arguments&) { return Act{}; });
  EXPECT_TRUE(mentions(why_not(url(plain.port()), trusting()), {"TLS", "redis://"}));
  EXPECT_TRUE(mentions(why_not(tcp_url(tls_port_), {}, Cause::not_connected), {"TLS", "rediss://"}));
}

// If the server has too many clients, neither the certificate nor the port is wrong. The error must not
// suggest redis://.
TEST_F(TlsTest, AServerWithTooManyClientsIsReportedAsSuch) {
  serve(good());
  server_->command({"CONFIG", "SET", "maxclients", "1"});
  Transport first(url(), trusting());
  first.connection->start();
  ASSERT_TRUE(first.run_until([&] { return first.connection->is_up(); }));
  const auto text = why_not(url(), trusting());
  EXPECT_TRUE(mentions(text, {"maxclients"}));
  EXPECT_THAT(text, Not(HasSubstr("redis://")));
  // Some servers report that they have too many clients in clear text, before any handshake. The text may
  // arrive in pieces. Then the server does not close: its kernel would drop the pieces that it has not sent
  // yet.
  // Exact text: Redis's own error is passed on unchanged.
  for (const bool byte_by_byte : {false, true}) {
    FakeServer full({.greeting = {.bytes = "-ERR max number of clients reached\r\n",
                                  .byte_by_byte = byte_by_byte,
                                  .close = !byte_by_byte},
                     .on_unix_socket = false,
                     .reads = false},
                    [](int, const Arguments&) { return Act{}; });
    EXPECT_EQ(why_not(url(full.port()), trusting(), Cause::max_clients), "ERR max number of clients reached");
  }
}

// The server's error line may arrive in pieces. The client reports the whole line, or as much as has arrived.
TEST_F(TlsTest, ReportsTheWholeErrorOfAServerWithTooManyClients) {
  // Exact text: Redis's own error is passed on unchanged.
  const std::string line = "-ERR max number of clients reached\r\n";
  net::TlsContext context({});
  const auto made = context.current();
  ASSERT_TRUE(made) << made.error();
  for (std::size_t cut = 1; cut < line.size(); ++cut) {
    net::Tls tls(*made, {}, "localhost");
    tls.feed(std::string_view(line).substr(0, cut));
    EXPECT_EQ(tls.state(), net::Tls::State::handshake) << cut;
    tls.feed(std::string_view(line).substr(cut));
    EXPECT_EQ(tls.cause(), Cause::max_clients);
    EXPECT_EQ(tls.problem(), "ERR max number of clients reached") << cut;
  }
  net::Tls closed(*made, {}, "localhost");
  closed.feed("-ERR max number of clients rea");
  EXPECT_EQ(closed.cause(), Cause::max_clients);
  EXPECT_EQ(closed.silence(), "ERR max number of clients rea");
}

TEST_F(TlsTest, ASilentServerTakesNoLongerThanTheConnectTimeout) {
  FakeServer silent({.greeting = {}, .on_unix_socket = false, .reads = false},
                    [](int, const Arguments&) { return Act{}; });
  auto options = trusting();
  options.connect_timeout = core::Millis{200};
  EXPECT_TRUE(
      mentions(why_not(url(silent.port()), options, Cause::connecting), {"TLS handshake", "timed out"}));
  // A server on a port without TLS takes the handshake for an incomplete command, and waits for the rest. The
  // connect timeout must end this attempt, too.
  serve(good());
  Transport transport(url(server_->port()), options);
  transport.acquire("k");
  transport.connection->start();
  ASSERT_TRUE(transport.run_for_replies(1));
  EXPECT_TRUE(transport.replies[0].reply.never_sent());
}

TEST_F(TlsTest, ReadsRecordsThatArriveByteByByte) {
  serve(good());
  Relay relay(tls_port_, {.byte_by_byte = true, .cut_after = {}});
  expect_works(url(relay.port()), trusting());
}

// The relay cuts the connection after different numbers of bytes. Each request still gets one final reply,
// and the next connection works.
TEST_F(TlsTest, SurvivesACutAnywhereInTheHandshake) {
  serve(good());
  for (std::size_t bytes = 1; bytes < 3000; bytes += 111) {
    Relay relay(tls_port_, {.byte_by_byte = false, .cut_after = [bytes](int connection) {
                              return connection == 0 ? std::optional(bytes) : std::nullopt;
                            }});
    Transport transport(url(relay.port()), trusting());
    transport.acquire("k");
    transport.release("k");
    transport.connection->start();
    ASSERT_TRUE(transport.run_for_replies(2)) << bytes;
    ASSERT_TRUE(transport.run_until([&] { return transport.ups >= 1 && transport.connection->is_up(); }))
        << bytes;
    const auto again = transport.acquire("again");
    const auto done = transport.release("again");
    ASSERT_TRUE(transport.run_for_replies(4)) << bytes;
    for (const auto slot : {again, done}) {
      const auto got = transport.reply_to(slot);
      EXPECT_TRUE(got.reply.kind == ReplyKind::granted || got.reply.cause == Cause::disconnected) << bytes;
    }
  }
}

TEST_F(TlsTest, AManagerUsesTlsAndChecksItsFiles) {
  serve(good());
  ClientOptions options;
  options.guard.enabled = false;
  options.nodes = {"rediss://127.0.0.1:" + std::to_string(tls_port_)};
  options.min_node_timeout = std::chrono::seconds(10);
  options.connect_timeout = std::chrono::seconds(20);
  options.tls.ca_file = ca_.file();
  auto locks = LockManager::create(options);
  ASSERT_TRUE(locks) << locks.error().message();
  auto lease = locks->try_acquire("a");
  ASSERT_TRUE(lease) << lease.error().message();
  EXPECT_EQ(lease->release(), Released::released);

  options.tls.ca_file = server_->directory() + "/conf";
  const auto refused = LockManager::create(options);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::invalid);
  EXPECT_TRUE(mentions(refused.error().message(), {"no certificate", "tls.ca_file"}));

  options.tls.ca_file = stranger_.file();
  auto strangers = LockManager::create(options);
  ASSERT_TRUE(strangers);
  const auto nobody = strangers->try_acquire("a");
  ASSERT_FALSE(nobody);
  EXPECT_EQ(nobody.error().code, ErrorCode::no_quorum);
  EXPECT_EQ(nobody.error().nodes.at(0).cause, Cause::tls);
  EXPECT_TRUE(mentions(nobody.error().message(), {"unknown CA"}));
}

}  // namespace
}  // namespace redlock::test
