// Tests connections to an SQLite file: statements that meet those of other processes, a busy thread pool,
// forks, and the end of a connection at any moment.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <sqlite3.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <csignal>
#include <filesystem>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "databases/sqlite/connection.h"
#include "databases/sqlite/dialect.h"
#include "tests/databases/drivers/dialect_contract.h"
#include "tests/databases/drivers/sqlite_client.h"
#include "tests/databases/sqlite_directory.h"

namespace redlock::test {
namespace {

using sql::Bytes;
using End = sql::Outcome::End;

const std::string kToken = "0123456789abcdef0123456789abcdef";
constexpr std::int64_t kMinute = 60'000;

const Backend& file_for_contract() {
  static const SqliteDirectory directory;
  static const Backend backend{to(directory.file()),
                               sqlite::dialect(),
                               true,
                               {{"UPDATE redlock_node SET server = lower(hex(randomblob(16)))"}}};
  return backend;
}
INSTANTIATE_TEST_SUITE_P(Sqlite, DialectContract, testing::Values(&file_for_contract));

sql::Parameters acquire(const std::string& key, const std::string& token = kToken) {
  return {Bytes{key}, token, kMinute, std::int64_t{0}, std::int64_t{0}};
}
bool takes(Client& client, const std::string& key, const std::string& token = kToken) {
  const auto outcome = client.run(sqlite::dialect().acquire, acquire(key, token));
  EXPECT_EQ(outcome.end, End::done) << outcome.text;
  return outcome.rows.size() == 1;
}

// Another program that writes the same file, and holds its lock.
class Writer {
 public:
  explicit Writer(const std::string& path) {
    EXPECT_EQ(sqlite3_open(path.c_str(), &database_), SQLITE_OK);
    run("BEGIN IMMEDIATE");
  }
  ~Writer() { sqlite3_close(database_); }
  Writer(const Writer&) = delete;
  Writer& operator=(const Writer&) = delete;
  void run(const char* text) {
    EXPECT_EQ(sqlite3_exec(database_, text, nullptr, nullptr, nullptr), SQLITE_OK);
  }

 private:
  sqlite3* database_ = nullptr;
};

TEST(SqliteConnection, StatementsRunInTheOrderOfTheCalls) {
  const SqliteDirectory directory;
  Client client(to(directory.file()));
  std::vector<int> order;
  int taken = 0;
  for (int i = 0; i < 100; ++i) {
    client.connection().execute(sqlite::dialect().acquire, acquire("lock"),
                                [&, i](const sql::Outcome& outcome) {
                                  order.push_back(2 * i);
                                  taken += static_cast<int>(outcome.rows.size());
                                });
    client.connection().execute(sqlite::dialect().release, {Bytes{"lock"}, kToken},
                                [&, i](const sql::Outcome&) { order.push_back(2 * i + 1); });
  }
  EXPECT_TRUE(order.empty()) << "called back from inside the call";
  client.run_until([&] { return order.size() == 200; });
  EXPECT_EQ(taken, 100);
  for (int i = 0; i < 200; ++i) EXPECT_EQ(order.at(static_cast<std::size_t>(i)), i);
}

TEST(SqliteConnection, StatementThatMeetsALongTransactionIsAConflict) {
  const SqliteDirectory directory;
  Client client(to(directory.file()));
  ASSERT_TRUE(takes(client, "before"));
  {
    Writer writer(directory.file());
    const auto outcome = client.run(sqlite::dialect().acquire, acquire("lock"));
    EXPECT_EQ(outcome.end, End::conflict) << outcome.text;
    EXPECT_EQ(client.run(sqlite::dialect().read, {Bytes{"before"}}).end, End::done) << "nobody waits to read";
    writer.run("COMMIT");
  }
  EXPECT_TRUE(takes(client, "lock")) << "the same statement works now";
}

TEST(SqliteConnection, ProcessesTakeTurns) {
  const SqliteDirectory directory;
  constexpr int kThreads = 4, kTurns = 200;
  std::atomic<int> inside = 0, overlaps = 0, turns = 0;
  std::vector<std::thread> threads;
  for (int i = 0; i < kThreads; ++i)
    threads.emplace_back([&, token = std::to_string(i)] {
      Client client(to(directory.file()));  // all open the new file at once
      while (client.ready() && turns < kTurns) {
        const auto outcome = client.run(sqlite::dialect().acquire, acquire("lock", token));
        if (outcome.end == End::conflict || outcome.rows.empty()) continue;
        if (inside++ != 0) ++overlaps;
        --inside;
        ++turns;
        while (client.run(sqlite::dialect().release, {Bytes{"lock"}, token}).end == End::conflict) {
        }
      }
      EXPECT_TRUE(client.ready()) << (client.end() ? client.end()->text : "");
    });
  for (auto& thread : threads) thread.join();
  EXPECT_GE(turns, kTurns);
  EXPECT_EQ(overlaps, 0);
}

TEST(SqliteConnection, LongUseKeepsTheWalShort) {
  const SqliteDirectory directory;
  Client client(to(directory.file()));
  // Each commit adds at least 1 kB.
  for (int round = 0; round < 5; ++round) {
    int outcomes = 0;
    for (int i = 0; i < 3000; ++i)
      client.connection().execute(
          sqlite::dialect().note, {std::to_string(i % 10), "text", kMinute},
          [&](const sql::Outcome& outcome) { outcomes += static_cast<int>(outcome.changed); });
    client.run_until([&] { return outcomes == 3000; });
  }
  EXPECT_LT(std::filesystem::file_size(directory.file() + "-wal"), 9'000'000U);
}

TEST(SqliteConnection, ThreadPoolThatIsBusyDelaysNothing) {
  const SqliteDirectory directory;
  Client client(to(directory.file()));
  std::atomic<bool> free = false;
  std::vector<uv_work_t> work(8);  // the pool has four threads
  int ended = 0;
  uv_loop_t other;
  uv_loop_init(&other);
  for (auto& one : work) {
    one.data = &free;
    uv_queue_work(
        &other, &one,
        [](uv_work_t* request) {
          while (!*static_cast<std::atomic<bool>*>(request->data)) std::this_thread::yield();
        },
        [](uv_work_t*, int) {});
  }
  client.connection().execute(sqlite::dialect().acquire, acquire("lock"), [&](const sql::Outcome& outcome) {
    EXPECT_EQ(outcome.end, End::done);
    ++ended;
  });
  client.run_until([&] { return ended == 1; });
  free = true;
  uv_run(&other, UV_RUN_DEFAULT);
  EXPECT_EQ(uv_loop_close(&other), 0);
}

TEST(SqliteConnection, ClosedAtAnyMoment) {
  const SqliteDirectory directory;
  for (int statements = 0; statements < 20; ++statements) {
    Client client(to(directory.file()));
    int outcomes = 0;
    bool listens = false;
    for (int i = 0; i < statements; ++i)
      client.connection().execute(sqlite::dialect().acquire, acquire("lock"), [&](const sql::Outcome&) {
        if (++outcomes == statements / 2)
          client.connection().listen("waiter", [&](const sql::Outcome&) { listens = true; });
      });
    if (statements % 2 == 0) client.run_until([&] { return outcomes >= statements / 2; });
    const auto before = std::pair(outcomes, listens);
    client.close();
    EXPECT_EQ(std::pair(outcomes, listens), before) << "an outcome after the end";
  }
  // Before the file is open.
  uv_loop_t loop;
  uv_loop_init(&loop);
  bool closed = false;
  const auto never = [] { ADD_FAILURE() << "an event after the end"; };
  auto connection = to(directory.file())(
      &loop, {.ready = never, .ended = [&](Cause, const std::string&) { never(); }, .notified = {}});
  connection->close([&] { closed = true; });
  uv_run(&loop, UV_RUN_DEFAULT);
  EXPECT_TRUE(closed);
  EXPECT_EQ(uv_loop_close(&loop), 0);
}

TEST(SqliteConnection, CommitSurvivesTheEndOfTheProcess) {
  const SqliteDirectory directory;
  const pid_t child = fork();
  if (child == 0) {
    Client client(to(directory.file()));
    if (takes(client, "lock")) std::raise(SIGKILL);
    _exit(1);
  }
  int status = 0;
  ASSERT_EQ(waitpid(child, &status, 0), child);
  ASSERT_TRUE(WIFSIGNALED(status));
  Client client(to(directory.file()));
  EXPECT_FALSE(takes(client, "lock", "other")) << "the lock was forgotten";
}

// Returns which other process has a lock on the file that keeps others from deleting the WAL
// (sqlite.org/lockingv3.html). This process must not use the file meanwhile: when the descriptor is closed,
// it loses its own locks.
pid_t locked_by(const std::string& path) {
  const int file = open(path.c_str(), O_RDWR | O_CLOEXEC);
  struct flock lock {};
  lock.l_type = F_WRLCK;
  lock.l_whence = SEEK_SET;
  lock.l_start = 0x40000002;
  lock.l_len = 510;
  EXPECT_EQ(fcntl(file, F_GETLK, &lock), 0);
  close(file);
  return lock.l_type == F_UNLCK ? 0 : lock.l_pid;
}

// The child inherits SQLite's memory of the locks that its parent has on the file, but not the locks.
TEST(SqliteConnection, ForkedChildHasLocksOfItsOwn) {
  const SqliteDirectory directory;
  Client parent(to(directory.file()));
  ASSERT_TRUE(takes(parent, "parent"));
  std::array<int, 2> to_parent{}, to_child{};
  ASSERT_EQ(pipe(to_parent.data()), 0);
  ASSERT_EQ(pipe(to_child.data()), 0);
  char byte = 0;
  const pid_t child = fork();
  if (child == 0) {
    Client client(to(directory.file()));
    bool good = !takes(client, "parent", "other") && takes(client, "child");
    good = write(to_parent[1], "1", 1) == 1 && read(to_child[0], &byte, 1) == 1 && good;
    good = takes(client, "child 2") && good;
    client.close();
    _exit(good ? 0 : 1);
  }
  ASSERT_EQ(read(to_parent[0], &byte, 1), 1);
  EXPECT_TRUE(takes(parent, "parent 2")) << "the child closed only its copies";
  parent.close();
  EXPECT_EQ(locked_by(directory.file()), child);
  ASSERT_EQ(write(to_child[1], "1", 1), 1);
  int status = 0;
  ASSERT_EQ(waitpid(child, &status, 0), child);
  EXPECT_EQ(status, 0);
  for (const int end : {to_parent[0], to_parent[1], to_child[0], to_child[1]}) close(end);

  Client client(to(directory.file()));
  for (const auto* key : {"parent", "parent 2", "child", "child 2"})
    EXPECT_FALSE(takes(client, key, "other")) << key;
}

// A fork may come while statements run.
TEST(SqliteConnection, ForkWaitsForStatements) {
  const SqliteDirectory directory;
  Client parent(to(directory.file()));
  for (int i = 0; i < 20; ++i) {
    int outcomes = 0;
    for (int j = 0; j < 50; ++j)
      parent.connection().execute(sqlite::dialect().acquire,
                                  acquire(std::to_string(i) + "/" + std::to_string(j)),
                                  [&](const sql::Outcome&) { ++outcomes; });
    const pid_t child = fork();
    if (child == 0) {
      Client client(to(directory.file()));
      _exit(takes(client, std::to_string(i)) ? 0 : 1);
    }
    parent.run_until([&] { return outcomes == 50; });
    int status = 0;
    ASSERT_EQ(waitpid(child, &status, 0), child);
    EXPECT_EQ(status, 0);
    EXPECT_FALSE(takes(parent, std::to_string(i), "other"));
  }
}

}  // namespace
}  // namespace redlock::test
