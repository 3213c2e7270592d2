// What a program that links only redlock::lock makes of database nodes.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "redlock/lock_manager.h"
#include "redlock/node_url.h"
#include "tests/support/mentions.h"

namespace redlock::test {
namespace {

TEST(NoDatabases, EveryFormatGetsOneLineThatSaysWhatToLinkAndHidesThePassword) {
  for (const char* node : {"postgresql://app:secret@db/shop", "jdbc:mysql://db/shop?password=secret",
                           "postgres://app:a,secret@db/shop", "postgresql+psycopg2://app:secret@db/shop",
                           "sqlite:/var/lib/locks.db", "Host=db;Password=secret;Database=shop",
                           "mysql:Server=db;Pwd=a,secret=b", "host=db dbname=shop password=secret",
                           "app:secret@tcp(db:3306)/shop", "app:123,secret=x@tcp(db)/shop"}) {
    const std::vector<std::string> nodes = split_node_urls(node);
    EXPECT_EQ(nodes, std::vector<std::string>{node});
    const auto manager = LockManager::create({.nodes = nodes});
    ASSERT_FALSE(manager) << node;
    const std::string message = manager.error().message();
    EXPECT_EQ(manager.error().code, ErrorCode::invalid);
    EXPECT_TRUE(mentions(message, {"redlock::redlock", "driver"})) << node;
    EXPECT_FALSE(mentions(message, {"secret"})) << message;
    EXPECT_EQ(message.find('\n'), std::string::npos) << message;
  }
}

TEST(NoDatabases, RedisNodesThatResembleDatabasesAreAccepted) {
  for (const char* node :
       {"postgres:6379", "redis://mysql", "redis://:a=b@host", "mysql:6379,password=a@tcp(b)/c",
        "host:7;password=a", "server=host:7;password=a;db=3", "host,password=a=b",
        "!/run/redis.sock,user=a,password=b", "unix:///a@tcp(b)/c"}) {
    const auto url = parse_node_url(node);
    EXPECT_TRUE(url) << node << ": " << url.error();
  }
}

}  // namespace
}  // namespace redlock::test
