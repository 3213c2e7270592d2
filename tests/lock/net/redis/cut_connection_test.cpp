// Takes ten thousand locks over connections that are cut at random bytes, in either direction. Each call must
// return once, and say truly whether it got the lock. In the end, every key on the server must expire, and
// the client's memory must not have grown.
#include <gtest/gtest.h>
#include <malloc.h>

#include <random>
#include <sstream>
#include <string>
#include <thread>
#include <tuple>

#include "lock/core/messages/holder_note.h"
#include "tests/support/certificates.h"
#include "tests/support/five_masters.h"
#include "tests/support/redis_server.h"
#include "tests/support/relay.h"

namespace redlock::test {
namespace {

constexpr int kManagers = 50;
constexpr int kCyclesOfEach = 200;
constexpr int kCycleNames = 16;
constexpr int kExtendEvery = 20;
constexpr auto kTtl = 2000ms;
// The relay cuts each connection after a random number of bytes, up to this one. Some connections must last
// long enough to upload both scripts for releases, which have 18 kB each.
constexpr std::size_t kMaxBytes = 60000;

struct Count {
  int granted = 0;
  int contended = 0;  // refused because the key of an earlier attempt is not removed yet
  int failed = 0;
  int released = 0;
};

ClientOptions through(const Relay& relay, const char* scheme) {
  ClientOptions options;
  options.guard.enabled = false;
  options.nodes = {std::string(scheme) + "127.0.0.1:" + std::to_string(relay.port())};
  return options;
}

std::string cycle_name(int cycle) {
  return "a" + std::to_string(cycle % kCycleNames);
}

void run_cycles(const ClientOptions& options, Count& count) {
  auto locks = LockManager::create(options);
  ASSERT_TRUE(locks) << locks.error().message();
  for (int i = 0; i < kCyclesOfEach; ++i) {
    auto lease = locks->try_acquire(cycle_name(i), {.ttl = kTtl});
    if (lease) {
      ++count.granted;
      if (i % kExtendEvery == 0) std::ignore = lease->extend(kTtl);  // stores a holder note
      count.released += lease->release() == Released::released ? 1 : 0;
      continue;
    }
    ++(lease.error().code == ErrorCode::contended ? count.contended : count.failed);
    EXPECT_TRUE(lease.error().code == ErrorCode::contended || lease.error().code == ErrorCode::no_quorum ||
                lease.error().code == ErrorCode::too_slow)
        << lease.error().message();
    // A cut during the handshake makes the node count as down for a moment, and calls then fail at once.
    std::this_thread::sleep_for(2ms);
  }
}

// A holder note outlasts the test if its deletion was cut off, so check its TTL instead of waiting.
bool only_expiring_notes_remain(const RedisServer& server) {
  std::istringstream keys(server.command({"KEYS", "*"}));
  for (std::string key; keys >> key;) {
    const core::Millis ttl{std::stoll(server.command({"PTTL", key}))};
    if (!key.starts_with("redlock:holder:") || ttl < 0ms || ttl > core::kHolderNoteTtl) return false;
  }
  return true;
}

// A lock expires one TTL after the last request, even if no release reached the server. A wait queue may last
// longer.
void expect_keys_to_expire(const RedisServer& server) {
  for (int i = 0; i < kCycleNames; ++i) {
    const auto ttl = std::stoll(server.command({"PTTL", ClientOptions().prefix + cycle_name(i)}));
    EXPECT_LE(ttl, kTtl.count()) << cycle_name(i);
  }
  EXPECT_TRUE(eventually([&] { return only_expiring_notes_remain(server); }))
      << server.command({"KEYS", "*"});
}

TEST(CutConnection, TenThousandCyclesLeaveOnlyExpiringKeys) {
  RedisServer server({.durable = false, .password = {}, .settings = {}});
  std::minstd_rand random(7);
  Relay relay(server.port(), {.byte_by_byte = false, .cut_after = [&](int) {
                                return std::optional<std::size_t>(1 + random() % kMaxBytes);
                              }});
  const auto options = through(relay, "redis://");
  Count count;
  run_cycles(options, count);  // the first run allocates what later runs reuse
  const auto before = mallinfo2();
  for (int i = 1; i < kManagers; ++i) run_cycles(options, count);
  const auto after = mallinfo2();

  EXPECT_EQ(count.granted + count.contended + count.failed, kManagers * kCyclesOfEach);
  EXPECT_GT(count.granted, 500) << "hardly anything was tried";
  EXPECT_GT(relay.cuts(), 2 * kManagers);
  EXPECT_GT(count.released, 0);
  EXPECT_LT(count.released, count.granted) << "no cut ever came in time to be noticed";
  EXPECT_LT(after.uordblks, before.uordblks + (2U << 20)) << "something grows";
  expect_keys_to_expire(server);
}

// Runs fewer cycles than without TLS, since each cut costs a handshake.
TEST(CutConnection, AThousandCyclesOverTlsLeaveOnlyExpiringKeys) {
  const TempDirectory files;
  const CertificateAuthority ca("the authority", files / "ca.crt");
  const auto pair = ca.issue(files / "server", "IP:127.0.0.1");
  const auto tls_port = free_port();
  RedisServer server({.durable = false,
                      .password = {},
                      .settings = {"tls-port " + std::to_string(tls_port),
                                   "tls-cert-file " + pair.certificate_file, "tls-key-file " + pair.key_file,
                                   "tls-ca-cert-file " + ca.file(), "tls-auth-clients no"}});
  std::minstd_rand random(7);
  Relay relay(tls_port, {.byte_by_byte = false, .cut_after = [&](int) {
                           return std::optional<std::size_t>(1 + random() % kMaxBytes);
                         }});
  auto options = through(relay, "rediss://");
  options.tls.ca_file = ca.file();
  Count count;
  run_cycles(options, count);
  const auto before = mallinfo2();
  for (int i = 1; i < 5; ++i) run_cycles(options, count);
  const auto after = mallinfo2();

  EXPECT_EQ(count.granted + count.contended + count.failed, 5 * kCyclesOfEach);
  EXPECT_GT(count.granted, 50) << "hardly anything was tried";
  EXPECT_GT(relay.cuts(), 10);
  EXPECT_GT(count.released, 0);
  EXPECT_LT(count.released, count.granted) << "no cut ever came in time to be noticed";
  EXPECT_LT(after.uordblks, before.uordblks + (2U << 20)) << "something grows";
  expect_keys_to_expire(server);
}

}  // namespace
}  // namespace redlock::test
