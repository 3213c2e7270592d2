// The ways in which a path may lead to an SQLite file, and what a look at a file leaves behind.
#include <gtest/gtest.h>
#include <sqlite3.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <string>
#include <vector>

#include "redlock/guard_admin.h"
#include "tests/databases/locks/lock_server.h"
#include "tests/databases/sqlite_directory.h"
#include "tests/support/five_masters.h"
#include "tests/support/granted.h"
#include "tests/support/program.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

class SqlitePaths : public ::testing::Test {
 protected:
  static ClientOptions at(const std::filesystem::path& path) {
    return lock_options("sqlite:" + path.string(), 30s);
  }
  static std::string refusal_at(const std::filesystem::path& path) {
    const auto lease = lock_manager(at(path)).try_acquire("job");
    return lease ? "granted" : lease.error().message();
  }
  // Each file of the directory with its content.
  [[nodiscard]] std::map<std::string, std::string> files() const {
    std::map<std::string, std::string> all;
    for (const auto& entry : std::filesystem::directory_iterator(place_)) {
      std::ifstream file(entry.path());
      all[entry.path()].assign(std::istreambuf_iterator<char>(file), {});
    }
    return all;
  }
  void look_with_each_command() const {
    for (const std::vector<std::string>& command :
         {std::vector<std::string>{"status"}, {"doctor"}, {"list"}, {"inspect", "job"}}) {
      std::vector<std::string> arguments{REDLOCK_PROGRAM, "--nodes", "sqlite:" + file_.string()};
      arguments.insert(arguments.end(), command.begin(), command.end());
      EXPECT_NE(Program(arguments).wait(), 64);
    }
  }
  void execute(const char* sql) const {
    sqlite3* database = nullptr;
    sqlite3_open(file_.c_str(), &database);
    EXPECT_EQ(sqlite3_exec(database, sql, nullptr, nullptr, nullptr), SQLITE_OK);
    sqlite3_close(database);
  }

  const SqliteDirectory directory_;
  const std::filesystem::path file_ = directory_.file();
  const std::filesystem::path place_ = file_.parent_path();
  const std::filesystem::path other_ = place_ / "other.db";
};

TEST_F(SqlitePaths, SymbolicLinkHasTheLocksOfItsFile) {
  std::filesystem::create_symlink(file_.filename(), other_);
  ASSERT_TRUE(admin::init(at(other_), {.force = true})->done) << "the file does not exist yet";
  auto locks = lock_manager(at(other_));
  auto held = locks.try_acquire("job");
  ASSERT_TRUE(held) << held.error().message();
  EXPECT_EQ(lock_manager(at(file_)).try_acquire("job").error().code, ErrorCode::contended);
  EXPECT_TRUE(held->extend());

  std::filesystem::remove(other_);
  std::filesystem::create_symlink("third.db", other_);
  EXPECT_FALSE(granted(locks.try_acquire("next"))) << "new clients find another file";
}

TEST_F(SqlitePaths, HardLinksAreRefused) {
  ASSERT_TRUE(admin::init(at(file_), {.force = true})->done);
  std::filesystem::create_hard_link(file_, other_);
  for (const auto& path : {file_, other_}) EXPECT_THAT(refusal_at(path), HasSubstr("hard links"));
  EXPECT_THAT(admin::doctor(at(file_))->at(0).what, HasSubstr("hard links"));
  std::filesystem::remove(other_);
  EXPECT_EQ(refusal_at(file_), "granted");
}

TEST_F(SqlitePaths, FileThatIsMountedAloneIsRefused) {
  if (Program({"/usr/bin/unshare", "--mount", "true"}).wait() != 0)
    GTEST_SKIP() << "needs the right to mount";
  ASSERT_TRUE(admin::init(at(file_), {.force = true})->done);
  std::ofstream(other_).close();
  Program run({"/usr/bin/unshare", "--mount", "sh", "-c",
               R"(mount --bind "$1" "$2" && "$0" --nodes "sqlite:$2" run --try job -- true)", REDLOCK_PROGRAM,
               file_, other_});
  EXPECT_NE(run.wait(), 0);
  EXPECT_THAT(run.output(), HasSubstr("mount the directory"));
}

TEST_F(SqlitePaths, LookingChangesNoFile) {
  look_with_each_command();
  EXPECT_TRUE(files().empty());
  for (const char* sql : {"CREATE TABLE customers (name)", "PRAGMA journal_mode = WAL"}) {
    execute(sql);
    const auto before = files();
    look_with_each_command();
    EXPECT_EQ(files(), before) << sql;
  }
  ASSERT_TRUE(admin::init(at(file_), {.force = true})->done);
  const auto before = files();
  look_with_each_command();
  EXPECT_EQ(files(), before);
}

TEST_F(SqlitePaths, LookingAsAnotherUserLeavesNoFile) {
  if (::geteuid() != 0) GTEST_SKIP() << "needs root, to be another user";
  ASSERT_EQ(::chmod(place_.c_str(), 01777), 0);
  ASSERT_TRUE(admin::init(at(file_), {.force = true})->done);
  const auto before = files();
  ASSERT_EQ(::seteuid(65534), 0);
  const auto status = admin::status(at(file_));
  ASSERT_EQ(::seteuid(0), 0);
  EXPECT_TRUE(status->ready) << status->nodes.at(0).text;
  EXPECT_EQ(files(), before);
}

TEST_F(SqlitePaths, BackupThatSqliteRestoresMakesTheNodeSettle) {
  const auto copy = [](const std::filesystem::path& from, const std::filesystem::path& to) {
    sqlite3* source = nullptr;
    sqlite3* target = nullptr;
    sqlite3_open(from.c_str(), &source);
    sqlite3_open(to.c_str(), &target);
    sqlite3_busy_timeout(target, 10000);
    sqlite3_backup* backup = sqlite3_backup_init(target, "main", source, "main");
    EXPECT_EQ(sqlite3_backup_step(backup, -1), SQLITE_DONE);
    sqlite3_backup_finish(backup);
    sqlite3_close(source);
    sqlite3_close(target);
  };
  ASSERT_TRUE(admin::init(at(file_), {.force = true})->done);
  copy(file_, other_);
  auto holders = lock_manager(at(file_));
  auto rivals = lock_manager(at(file_));
  ASSERT_TRUE(rivals.try_acquire("warm"));
  const auto held = holders.try_acquire("job", {.ttl = 30s, .watchdog = false});
  ASSERT_TRUE(held) << held.error().message();
  copy(other_, file_);
  EXPECT_FALSE(granted(rivals.try_acquire("job"))) << "on a connection from before";
  copy(other_, file_);
  EXPECT_NE(refusal_at(file_), "granted");
}

TEST_F(SqlitePaths, WorkOfAnotherProgramEndsNoLock) {
  ASSERT_TRUE(admin::init(at(file_), {.force = true})->done);
  auto locks = lock_manager(at(file_));
  auto held = locks.try_acquire("job");
  ASSERT_TRUE(held) << held.error().message();
  execute(
      "PRAGMA busy_timeout = 10000; CREATE TABLE customers (name); REINDEX; ANALYZE; PRAGMA "
      "wal_checkpoint(TRUNCATE)");
  EXPECT_TRUE(held->extend());
  EXPECT_EQ(admin::status(at(file_))->nodes.at(0).state, admin::GuardState::ready);
}

}  // namespace
}  // namespace redlock::test
