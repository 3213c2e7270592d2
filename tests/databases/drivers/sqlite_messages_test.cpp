// Tests messages between connections to the same SQLite file.
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "databases/sqlite/connection.h"
#include "databases/sqlite/dialect.h"
#include "databases/sqlite/messages.h"
#include "tests/databases/drivers/client.h"
#include "tests/databases/drivers/sqlite_client.h"
#include "tests/databases/sqlite_directory.h"

namespace redlock::test {
namespace {

using sql::Bytes;
using End = sql::Outcome::End;
using Heard = std::vector<std::string>;

void listen(Client& client, const std::string& channel) {
  std::optional<End> end;
  ASSERT_TRUE(client.connection().listen(channel, [&](const sql::Outcome& outcome) { end = outcome.end; }));
  EXPECT_FALSE(end) << "called back from inside the call";
  client.run_until([&] { return end.has_value(); });
  EXPECT_EQ(end, End::done);
}
std::string json(const std::string& channel, const std::string& payload) {
  return "[\"" + channel + "\",\"" + payload + "\"]";
}
// Makes the lock's row, and returns how many rows that changed. There is no change if the row exists.
std::int64_t insert(Client& client, const std::string& key, const std::string& messages) {
  const auto outcome = client.run(
      sqlite::dialect().insert,
      {Bytes{key}, "token", std::int64_t{0}, std::int64_t{0}, nullptr, "[" + messages + "]", nullptr});
  EXPECT_EQ(outcome.end, End::done) << outcome.text;
  return outcome.changed;
}
void hear(Client& client, std::size_t messages) {
  client.run_until([&] { return client.messages().size() >= messages; });
}

TEST(SqliteMessages, AreSentOnlyWithAChange) {
  const SqliteDirectory directory;
  Client waiter(to(directory.file())), holder(to(directory.file()));
  listen(waiter, "w");
  EXPECT_EQ(insert(holder, "a", json("w", "one")), 1);
  EXPECT_EQ(insert(holder, "a", json("w", "not sent")), 0);
  const auto write = [&](std::int64_t version, const std::string& payload) {
    return holder
        .run(sqlite::dialect().write, {Bytes{"a"}, version, "token", std::int64_t{0}, std::int64_t{0},
                                       nullptr, "[" + json("w", payload) + "]", nullptr})
        .changed;
  };
  EXPECT_EQ(write(7, "not sent"), 0);
  const auto version = holder.run(sqlite::dialect().read, {Bytes{"a"}}).rows.at(0).at(6);
  EXPECT_EQ(write(std::stoll(version.value()), "two"), 1);
  EXPECT_EQ(insert(holder, "b", ""), 1);
  EXPECT_EQ(insert(holder, "c", json("nobody", "lost") + "," + json("w", "three")), 1);
  hear(waiter, 3);
  EXPECT_EQ(waiter.messages(), (Heard{"w: one", "w: two", "w: three"}));
}

TEST(SqliteMessages, ReachTheirChannelOfTheirFile) {
  const SqliteDirectory directory;
  Client one(to(directory.file())), two(to(directory.file())), other(to(directory.file("other.db")));
  listen(one, "1");
  listen(one, "1b");
  listen(two, "2");
  listen(other, "1");
  EXPECT_FALSE(two.connection().listen("1", [](const sql::Outcome&) { ADD_FAILURE(); })) << "in use";
  insert(two, "a", json("1", "a") + "," + json("1b", "b") + "," + json("2", "c"));
  insert(other, "a", json("1", "d") + "," + json("2", "lost"));
  hear(one, 2);
  hear(two, 1);
  hear(other, 1);
  EXPECT_EQ(one.messages().size(), 2U);
  EXPECT_EQ(two.messages(), Heard{"2: c"});
  EXPECT_EQ(other.messages(), Heard{"1: d"});
}

TEST(SqliteMessages, MayNameTheLongestKeys) {
  const SqliteDirectory directory;
  Client waiter(to(directory.file())), holder(to(directory.file()));
  listen(waiter, "w");
  const std::string longest(4300, 'f');
  insert(holder, "a", json("w", std::string(100'000, 'x')) + "," + json("w", "") + "," + json("w", longest));
  hear(waiter, 1);
  EXPECT_EQ(waiter.messages(), Heard{"w: " + longest}) << "others are no messages of this library";
}

TEST(SqliteMessages, NeverBlockTheSender) {
  const SqliteDirectory directory;
  Client waiter(to(directory.file())), holder(to(directory.file()));
  listen(waiter, "w");
  std::string all = json("w", "0");
  for (int i = 1; i < 5000; ++i) all += "," + json("w", std::to_string(i));
  EXPECT_EQ(insert(holder, "a", all), 1);  // meanwhile nobody reads
  hear(waiter, 1);
  EXPECT_EQ(waiter.messages().front(), "w: 0");
}

TEST(SqliteMessages, AFloodIsCut) {
  uv_loop_t loop;
  uv_loop_init(&loop);
  const std::string file = "test-" + std::to_string(getpid());
  int heard = 0;
  sqlite::Inbox inbox("w", [&](std::string_view, std::string_view) { ++heard; });
  ASSERT_TRUE(inbox.open(&loop, file));
  const auto began = std::chrono::steady_clock::now();
  constexpr int kSent = 50'000;
  for (int i = 0; i < kSent; ++i) {
    sqlite::send_messages(file, "[" + json("w", "x") + "]");
    uv_run(&loop, UV_RUN_NOWAIT);
  }
  const auto took =
      std::chrono::duration_cast<std::chrono::seconds>(std::chrono::steady_clock::now() - began);
  EXPECT_GT(heard, 0);
  EXPECT_LE(heard, 5000 * (took.count() + 2));
  inbox.close([] {});
  uv_run(&loop, UV_RUN_DEFAULT);
  EXPECT_EQ(uv_loop_close(&loop), 0);
}

TEST(SqliteMessages, AConnectionMayCloseWhileTheyArrive) {
  const SqliteDirectory directory;
  Client holder(to(directory.file()));
  for (int i = 0; i < 20; ++i) {
    Client waiter(to(directory.file()));
    listen(waiter, "w");  // the name is free again
    insert(holder, std::to_string(i), json("w", "a") + "," + json("w", "b") + "," + json("w", "c"));
    if (i % 2 == 0) hear(waiter, 1);
    const auto before = waiter.messages().size();
    waiter.close();
    EXPECT_EQ(waiter.messages().size(), before) << "a message after the end";
  }
}

TEST(SqliteMessages, PassBetweenParentAndChild) {
  const SqliteDirectory directory;
  Client parent(to(directory.file()));
  listen(parent, "parent");
  const pid_t child = fork();
  if (child == 0) {
    bool good = false;
    {
      Client client(to(directory.file()));
      listen(client, "child");
      insert(client, "a", json("parent", "hello"));
      good = client.run_until([&] { return !client.messages().empty(); });
    }
    _exit(good && !testing::Test::HasFailure() ? 0 : 1);
  }
  hear(parent, 1);
  EXPECT_EQ(parent.messages(), Heard{"parent: hello"});
  insert(parent, "b", json("child", "hello"));
  int status = 0;
  ASSERT_EQ(waitpid(child, &status, 0), child);
  EXPECT_EQ(status, 0);
}

}  // namespace
}  // namespace redlock::test
