// What the users of a lock see when something is wrong with the database that keeps it.
#include <gtest/gtest.h>

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "tests/databases/locks/lock_server.h"
#include "tests/databases/locks/server_clock.h"
#include "tests/support/five_masters.h"
#include "tests/support/granted.h"
#include "tests/support/relay.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

constexpr auto kMaxTtl = 8000ms;

// What an administrator does, in the words of each server.
struct Orders {
  std::string refuse_writes;
  std::string permit_writes;
  std::string add_clerk;     // a user who may not make tables in the new database `tills`
  std::string let_clerk_in;  // once the tables exist
  std::string count_settling;
};
const Orders& orders_for(const std::string& server) {
  static const std::map<std::string, Orders> all{
      {"postgresql",
       {"ALTER SYSTEM SET default_transaction_read_only = on; SELECT pg_reload_conf()",
        "ALTER SYSTEM RESET default_transaction_read_only; SELECT pg_reload_conf()",
        "CREATE USER clerk; CREATE DATABASE tills",
        "\\connect tills\n"
        "GRANT SELECT, INSERT, UPDATE, DELETE ON redlock_locks, redlock_guard, redlock_notes TO clerk",
        "SELECT count(settles) FROM redlock_guard"}},
      {"mariadb",
       {"SET GLOBAL read_only = 1", "SET GLOBAL read_only = 0",
        "CREATE DATABASE tills; GRANT ALL ON tills.* TO tester@'127.0.0.1';"
        "CREATE USER clerk@'127.0.0.1' IDENTIFIED BY 'only for tests';"
        "GRANT SELECT, INSERT, UPDATE, DELETE ON tills.* TO clerk@'127.0.0.1'",
        "DO 0", "SELECT COUNT(*) FROM redlock_locks WHERE name = 'redlock:guard' AND expires > 0"}}};
  return all.at(server);
}

class Outage : public ::testing::TestWithParam<LockServerKind> {
 protected:
  static void TearDownTestSuite() { servers().clear(); }

  static LockServer& server() {
    auto& found = servers()[GetParam().name];
    if (!found) found = GetParam().start({});
    return *found;
  }
  static const Orders& orders() { return orders_for(GetParam().name); }
  // A new server settles before it grants the first lock.
  static void wait_until_settled(LockManager& locks) {
    const auto probe = locks.acquire("probe", {.ttl = 2s, .wait = 60s});
    ASSERT_TRUE(probe) << probe.error().message();
  }

 private:
  static std::map<std::string, std::unique_ptr<LockServer>>& servers() {
    static std::map<std::string, std::unique_ptr<LockServer>> all;
    return all;
  }
};

// Crash recovery can take many seconds on a busy machine, so this test has a server of its own with a longer
// TTL.
class Restart : public Outage {};

TEST_P(Restart, HolderKeepsItsLease) {
  constexpr auto kTtl = 30s;
  const auto own = GetParam().start({});
  const auto options = lock_options(own->url(), kTtl);
  auto holders = lock_manager(options);
  auto rivals = lock_manager(options);
  wait_until_settled(holders);
  auto held = holders.acquire("kept", {.ttl = kTtl, .wait = 60s});
  ASSERT_TRUE(held) << held.error().message();
  own->kill();
  own->start();
  const auto end = Clock::now() + held->valid_for();
  const auto lost = [&] { return held->lost().stop_requested(); };
  EXPECT_TRUE(eventually([&] { return lost() || Clock::now() + held->valid_for() > end + 1s; }));
  ASSERT_FALSE(lost());
  const auto rival = rivals.acquire("kept", {.ttl = kTtl, .wait = 100ms});
  EXPECT_FALSE(rival && held->valid_for() > 0ms);
  EXPECT_EQ(held->release(), Released::released);
  EXPECT_TRUE(rivals.acquire("kept", {.ttl = kTtl, .wait = 60s}));
}

// The statement may have been executed although the client did not get the answer. A lock that stayed behind
// would be blocked for the rest of this test.
TEST_P(Outage, ConnectionMayBreakAtAnyByte) {
  {  // MySQL's first login exchanges a key, and a break during that exchange is reported as `denied`
    auto first = lock_manager(lock_options(server().url(), kMaxTtl));
    wait_until_settled(first);
  }
  constexpr auto kLong = 600s;
  constexpr std::size_t kStep = 331;
  auto direct_options = lock_options(server().url(), kLong);
  direct_options.guard.enabled = false;
  auto direct = lock_manager(direct_options);
  int broken = 0;
  for (std::size_t bytes = kStep;; bytes += kStep) {
    Relay relay(server().port(), {.byte_by_byte = false, .cut_after = [&](int connection) {
                                    return connection == 0 ? std::optional(bytes) : std::nullopt;
                                  }});
    auto options = direct_options;
    options.nodes = {server().url(relay.port())};
    auto locks = lock_manager(options);
    auto held = locks.acquire("cut", {.ttl = kLong, .wait = 60s});
    ASSERT_TRUE(held) << bytes << ": " << held.error().message();
    EXPECT_FALSE(granted(direct.try_acquire("cut", {.ttl = kMaxTtl}))) << bytes;
    held->release();
    const auto next = direct.acquire("cut", {.ttl = kLong, .wait = 60s});
    ASSERT_TRUE(next) << bytes << ": " << next.error().message();
    if (relay.cuts() == 0) break;  // all is said and done in fewer bytes
    ++broken;
  }
  EXPECT_GT(broken, 5);
}

TEST_P(Outage, ReadOnlyServerIsNamedAndLocksComeBackWithIt) {
  auto locks = lock_manager(lock_options(server().url(), kMaxTtl));
  wait_until_settled(locks);
  (void)server().run(orders().refuse_writes);
  std::optional<Error> refused;
  EXPECT_TRUE(eventually([&] {
    const auto tried = locks.try_acquire("read-only", {.ttl = kMaxTtl});
    if (!tried) refused = tried.error();
    return !tried;
  }));
  ASSERT_TRUE(refused);
  ASSERT_EQ(refused->nodes.size(), 1U);
  EXPECT_EQ(refused->nodes.front().cause, Cause::read_only) << refused->message();
  (void)server().run(orders().permit_writes);
  const auto back = locks.acquire("read-only", {.ttl = kMaxTtl, .wait = 60s});
  EXPECT_TRUE(back) << back.error().message();
}

TEST_P(Outage, UserWhoMayNotMakeTablesLearnsWhatToDo) {
  (void)server().run(orders().add_clerk);
  const auto in_tills = [](const std::string& url) { return url.substr(0, url.rfind('/') + 1) + "tills"; };
  auto clerk = lock_manager(lock_options(in_tills(server().url(0, "clerk")), kMaxTtl));
  const auto refused = clerk.try_acquire("till", {.ttl = kMaxTtl});
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::denied);
  EXPECT_THAT(refused.error().message(), HasSubstr("redlock init"));

  auto owner = lock_manager(lock_options(in_tills(server().url()), kMaxTtl));
  wait_until_settled(owner);
  (void)server().run(orders().let_clerk_in);
  EXPECT_TRUE(eventually([&] { return granted(clerk.try_acquire("till", {.ttl = kMaxTtl})); }))
      << "the client needs no restart";
}

// Set forward, the server believes that all locks have expired. Set back, it believes that they last for an
// hour.
TEST_P(Outage, ClockThatIsSetGivesNoLockTwiceAndBlocksNone) {
  constexpr auto kTtl = 3000ms;  // the nodes settle several times
  const ServerClock clock;
  const auto own = GetParam().start({});
  const auto options = lock_options(own->url(), kTtl);
  auto holders = lock_manager(options);
  auto rivals = lock_manager(options);
  wait_until_settled(holders);
  wait_until_settled(rivals);
  for (const auto offset : {-1h, 0h}) {
    const auto held = holders.acquire("clock", {.ttl = kTtl, .wait = 120s, .watchdog = false});
    ASSERT_TRUE(held) << held.error().message();
    // Within a second after it has settled, a client deletes the time until which it did.
    ASSERT_TRUE(eventually([&] { return own->run(orders().count_settling) == "0\n"; }));
    clock.step(offset);
    const auto rival = rivals.acquire("clock", {.ttl = kTtl, .wait = 120s});
    EXPECT_EQ(held->valid_for(), 0ms);
    EXPECT_TRUE(rival) << rival.error().message();
  }
}

INSTANTIATE_TEST_SUITE_P(Servers, Outage, ::testing::Values(postgresql_kind(), mariadb_kind()),
                         [](const auto& info) { return std::string(info.param.name); });
INSTANTIATE_TEST_SUITE_P(Servers, Restart, ::testing::Values(postgresql_kind(), mariadb_kind()),
                         [](const auto& info) { return std::string(info.param.name); });

}  // namespace
}  // namespace redlock::test
