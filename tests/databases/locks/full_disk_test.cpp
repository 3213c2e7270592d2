// Locks in a database whose disk is full, or hangs.
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string>

#include "tests/databases/locks/lock_server.h"
#include "tests/databases/sqlite_directory.h"
#include "tests/support/five_masters.h"
#include "tests/support/granted.h"
#include "tests/support/program.h"

namespace redlock::test {
namespace {

// The disk of the servers that are started while this object exists.
class ServerDisk {
 public:
  ServerDisk() {
    // PostgreSQL runs as another user than a test that runs as root.
    std::filesystem::permissions(directory_.path(), std::filesystem::perms{0755});
    setenv("REDLOCK_FULL_DISK", directory_.file("full").c_str(), 1);
    setenv("LD_PRELOAD", REDLOCK_DISK_SHIM, 1);
  }
  ~ServerDisk() {
    unsetenv("LD_PRELOAD");
    unsetenv("REDLOCK_FULL_DISK");
  }
  ServerDisk(const ServerDisk&) = delete;
  ServerDisk& operator=(const ServerDisk&) = delete;

  void fill() const { std::ofstream(directory_.file("full")).flush(); }
  void make_room() const { std::filesystem::remove(directory_.file("full")); }

 private:
  SqliteDirectory directory_;
};

TEST(HungDisk, DoesNotKeepAProgramFromEnding) {
  const SqliteDirectory directory;
  Program run({REDLOCK_PROGRAM, "--nodes", "sqlite:" + directory.file(), "run", "--try", "job", "--", "true"},
              {"REDLOCK_HUNG_DISK=1", "LD_PRELOAD=" REDLOCK_DISK_SHIM});
  EXPECT_EQ(run.wait(), 69) << run.output();
}

class FullDisk : public ::testing::TestWithParam<LockServerKind> {};

TEST_P(FullDisk, NewNamesAreRefusedWithTheReasonAndOtherLocksGoOn) {
  constexpr auto kTtl = 5000ms;
  const ServerDisk disk;
  const auto server = GetParam().start({});
  auto locks = lock_manager(lock_options(server->url(), kTtl));
  auto rivals = lock_manager(lock_options(server->url(), kTtl));
  auto held = locks.acquire("held", {.ttl = kTtl, .wait = 60s});
  ASSERT_TRUE(held) << held.error().message();

  disk.fill();
  // Each name is a new row. At some time the table needs another page.
  std::string name;
  std::optional<Error> refused;
  for (int i = 0; i < 5000 && !refused; ++i) {
    name = std::string(1000, 'x') + std::to_string(i);
    if (const auto lease = locks.try_acquire(name, {.ttl = kTtl}); !lease) refused = lease.error();
  }
  ASSERT_TRUE(refused);
  ASSERT_EQ(refused->nodes.size(), 1U);
  EXPECT_EQ(refused->nodes.front().cause, Cause::misconfigured) << refused->message();
  EXPECT_TRUE(held->valid_for() == 0ms || !granted(rivals.try_acquire("held", {.ttl = kTtl})));
  held->release();
  EXPECT_TRUE(rivals.acquire("held", {.ttl = kTtl, .wait = 60s})) << "its row is there already";

  disk.make_room();
  const auto back = locks.acquire(name, {.ttl = kTtl, .wait = 60s});
  EXPECT_TRUE(back) << back.error().message();
}

INSTANTIATE_TEST_SUITE_P(Servers, FullDisk, ::testing::Values(postgresql_kind(), mariadb_kind()),
                         [](const auto& info) { return std::string(info.param.name); });

}  // namespace
}  // namespace redlock::test
