// Tests what happens to locks in an SQLite file if the file is missing, cannot be used, or is replaced while
// it is open.
#include <grp.h>
#include <gtest/gtest.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "databases/sqlite/connection.h"
#include "databases/sqlite/dialect.h"
#include "databases/sqlite/file.h"
#include "tests/databases/drivers/client.h"
#include "tests/databases/drivers/sqlite_client.h"
#include "tests/databases/sqlite_directory.h"
#include "tests/support/mentions.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

namespace fs = std::filesystem;
using End = sql::Outcome::End;

sql::Outcome take(Client& client, const std::string& key) {
  return client.run(sqlite::dialect().acquire,
                    {sql::Bytes{key}, "token", std::int64_t{60'000}, std::int64_t{0}, std::int64_t{0}});
}
std::string server_of(const std::string& path) {
  Client client(to(path));
  const auto outcome = client.run(sqlite::dialect().facts);
  return outcome.rows.empty() ? "" : outcome.rows[0].at(1).value_or("");
}
mode_t mode_of(const std::string& path) {
  struct stat found {};
  EXPECT_EQ(stat(path.c_str(), &found), 0) << path;
  return found.st_mode & 0777;
}

// Opens the file and returns why that failed.
Client::End refusal(const std::string& path) {
  const Client client(to(path));
  EXPECT_FALSE(client.ready());
  EXPECT_THAT(client.end().value_or(Client::End{}).text, Not(HasSubstr("\n")));
  return client.end().value_or(Client::End{});
}

TEST(SqliteFile, HasThePermissionsOfItsDirectory) {
  const SqliteDirectory directory;
  const mode_t mask = umask(077);
  for (const auto& [mode, expected] : {std::pair{0700, 0600}, {0755, 0644}, {0775, 0664}, {01777, 0644}}) {
    const auto within = directory.path() / std::to_string(mode);
    fs::create_directory(within);
    fs::permissions(within, static_cast<fs::perms>(mode));
    const Client client(to(within / "locks.db"));
    ASSERT_TRUE(client.ready()) << client.end().value_or(Client::End{}).text;
    for (const auto* end : {"", "-wal", "-shm"})
      EXPECT_EQ(mode_of(within / (std::string("locks.db") + end)), static_cast<mode_t>(expected)) << end;
    EXPECT_EQ(std::distance(fs::directory_iterator(within), {}), 3) << "nothing else is left there";
  }
  umask(mask);
}

TEST(SqliteFile, RefusalNamesTheCause) {
  const SqliteDirectory directory;
  EXPECT_TRUE(
      mentions(refusal(directory.file("missing/locks.db")).text, {directory.file("missing"), "not exist"}));
  EXPECT_TRUE(mentions(refusal(directory.path()).text, {"regular file"}));
  std::ofstream(directory.file("text")) << std::string(5000, 'x');
  EXPECT_THAT(refusal(directory.file("text")).text, HasSubstr("not a database"));
  EXPECT_THAT(refusal(directory.file("text") + "/locks.db").text, HasSubstr("not a directory"));
}

// Opens the file as a user who owns nothing, and returns why that failed. Without root's permissions, it is
// this user.
std::string refusal_for_others(const std::string& path) {
  std::array<int, 2> ends{};
  EXPECT_EQ(pipe(ends.data()), 0);
  const pid_t child = fork();
  if (child == 0) {
    constexpr uid_t kNobody = 65534;
    if (geteuid() == 0 && (setgroups(0, nullptr) != 0 || setgid(kNobody) != 0 || setuid(kNobody) != 0))
      _exit(1);
    const auto end = refusal(path);
    const auto text = (end.cause == Cause::permission ? "permission: " : "other: ") + end.text;
    _exit(write(ends[1], text.data(), text.size()) > 0 ? 0 : 1);
  }
  close(ends[1]);
  std::string text(1000, '\0');
  const auto size = read(ends[0], text.data(), text.size());
  close(ends[0]);
  EXPECT_EQ(waitpid(child, nullptr, 0), child);
  text.resize(static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
  return text;
}

TEST(SqliteFile, MissingPermissionsAreNamed) {
  const SqliteDirectory directory;
  server_of(directory.file());
  fs::permissions(directory.file(), static_cast<fs::perms>(0444));
  fs::permissions(directory.path(), static_cast<fs::perms>(0555));
  EXPECT_TRUE(mentions(refusal_for_others(directory.file()), {"permission:", "write", directory.file()}));
  EXPECT_TRUE(
      mentions(refusal_for_others(directory.file("new.db")), {"permission:", "create", "Permission denied"}));
  fs::permissions(directory.file(), static_cast<fs::perms>(0666));
  EXPECT_TRUE(mentions(refusal_for_others(directory.file()),
                       {"permission:", directory.path().string(), "-wal", "-shm"}));
  fs::permissions(directory.path(), static_cast<fs::perms>(0700));
}

TEST(SqliteFile, FullDiskRefusesOnlyWhatNeedsSpace) {
  const SqliteDirectory directory;
  Client client(to(directory.file()));
  ASSERT_EQ(take(client, "lock").end, End::done);
  const sql::Statement full{"PRAGMA max_page_count = 1"};  // SQLite then makes it the present size
  ASSERT_EQ(client.run(full).end, End::done);
  const auto refused = take(client, std::string(5000, 'x'));
  EXPECT_EQ(refused.end, End::refused);
  EXPECT_EQ(refused.cause, Cause::misconfigured);
  EXPECT_EQ(refused.text, "database or disk is full");
  EXPECT_EQ(client.run(sqlite::dialect().release, {sql::Bytes{"lock"}, "token"}).changed, 1);
}

TEST(SqliteFile, NetworkFileSystemsAreRefused) {
  for (const auto type : {NFS_SUPER_MAGIC, static_cast<int>(CIFS_SUPER_MAGIC), V9FS_MAGIC})
    EXPECT_FALSE(sqlite::is_local(static_cast<std::uint32_t>(type), ""));
  for (const auto type : {EXT4_SUPER_MAGIC, TMPFS_MAGIC, OVERLAYFS_SUPER_MAGIC})
    EXPECT_TRUE(sqlite::is_local(static_cast<std::uint32_t>(type), ""));
  EXPECT_FALSE(sqlite::is_local(FUSE_SUPER_MAGIC, "fuse.sshfs"));
  EXPECT_TRUE(sqlite::is_local(FUSE_SUPER_MAGIC, "fuseblk"));
}

TEST(SqliteFile, NewFileIsAnotherServer) {
  const SqliteDirectory directory;
  const auto first = server_of(directory.file());
  EXPECT_FALSE(first.empty());
  EXPECT_EQ(server_of(directory.file()), first) << "the same after all processes have closed it";
  fs::copy_file(directory.file(), directory.file("copy"));
  EXPECT_NE(server_of(directory.file("copy")), first);
  fs::remove(directory.file());
  EXPECT_NE(server_of(directory.file()), first);
}

// What somebody does to the file while it is open, so that its locks no longer count.
struct Mishap {
  const char* name;
  std::function<void(const std::string& path, const std::string& backup)> happen;
  const char* text;
};
class SqliteMishap : public testing::TestWithParam<Mishap> {};

TEST_P(SqliteMishap, EndsTheConnectionBeforeAnotherVote) {
  const SqliteDirectory directory;
  const auto path = directory.file(), backup = directory.file("backup");
  const auto before = server_of(path);
  fs::copy_file(path, backup);
  // The locks since the backup have reached the file itself, since the last process that closes it writes
  // them there.
  const auto use = [&] {
    Client client(to(path));
    return take(client, "since the backup").end;
  };
  ASSERT_EQ(use(), End::done);
  Client client(to(path));
  ASSERT_EQ(take(client, "lock").end, End::done);
  ASSERT_EQ(take(client, "lock").end, End::done);
  GetParam().happen(path, backup);

  const auto vote = take(client, "another");
  EXPECT_EQ(vote.end, End::unknown);
  EXPECT_TRUE(vote.rows.empty());
  client.run_until([&] { return client.end().has_value(); });
  EXPECT_THAT(client.end()->text, HasSubstr(GetParam().text));
}
void delete_side_file(const std::string& path, const char* end) {
  fs::remove(path + end);
}
INSTANTIATE_TEST_SUITE_P(
    Of, SqliteMishap,
    testing::Values(
        Mishap{"Deleted", [](const auto& path, const auto&) { fs::remove(path); }, "deleted"},
        Mishap{"Moved", [](const auto& path, const auto&) { fs::rename(path, path + ".old"); }, "moved"},
        Mishap{"Replaced", [](const auto& path, const auto& backup) { fs::rename(backup, path); },
               "replaced"},
        Mishap{"Overwritten",
               [](const auto& path, const auto& backup) {
                 fs::copy_file(backup, path, fs::copy_options::overwrite_existing);
               },
               "older copy"},
        Mishap{"WithoutWal", [](const auto& path, const auto&) { delete_side_file(path, "-wal"); }, "-wal"},
        Mishap{"WithoutShm", [](const auto& path, const auto&) { delete_side_file(path, "-shm"); }, "-shm"}),
    [](const auto& info) { return info.param.name; });

}  // namespace
}  // namespace redlock::test
