// Reads lists of nodes as people write them. A list with two meanings must be an error: a wrong node costs
// votes.
#include "cli/settings/node_list.h"

#include <gtest/gtest.h>

#include <random>

namespace redlock::cli {
namespace {

using Nodes = std::vector<std::string>;

TEST(ParseNodes, ListsOfUrls) {
  const std::pair<const char*, Nodes> lists[] = {
      {"redis://a, redis://b:1 ,unix:///c", {"redis://a", "redis://b:1", "unix:///c"}},
      {"redis+sentinel://a,b:1/m,redis://c", {"redis+sentinel://a,b:1/m", "redis://c"}},
      {"\"sqlite:/o'neil/db\"", {"sqlite:/o'neil/db"}},
      {"postgresql://h/d?search_path=a,b redis://c", {"postgresql://h/d?search_path=a,b", "redis://c"}},
      {"unix:///a;redis://:secret@b", {"unix:///a", "redis://:secret@b"}},
      {"sqlite:/a;sqlite:/b", {"sqlite:/a", "sqlite:/b"}},
      {"redis://a;b:1", {"redis://a", "redis://b:1"}},
      {"redis://a;redis://b", {"redis://a", "redis://b"}},
      {"redis://a,\n  redis://b\n", {"redis://a", "redis://b"}},
      {"redis://a\n  redis://b\n", {"redis://a", "redis://b"}},
  };
  for (const auto& [text, nodes] : lists) EXPECT_EQ(parse_nodes("X", text), nodes) << text;
}

// An empty entry often comes from a variable that is not set, such as $B in "redis://a,$B,redis://c".
TEST(ParseNodes, AnEmptyEntryIsAnError) {
  const std::pair<const char*, int> lists[] = {{"redis://a,,redis://c", 2},
                                               {"redis://a,redis://b,", 3},
                                               {",redis://b,redis://c", 1},
                                               {"a:1,,c:1", 2},
                                               {"redis://a; ;redis://c", 2},
                                               {"a:1,b:1,", 3},
                                               {",b:1,c:1", 1},
                                               {"a:1,b:1,\n", 3},
                                               {"redis://a \"\" redis://c", 2},
                                               {"'' 'redis://b'", 1},
                                               {"'redis://a' 'redis://b' ''", 3},
                                               {"'a,ssl=true' '' 'c,ssl=true'", 2},
                                               {"'a,ssl=true',,'c,ssl=true'", 2},
                                               {"'a,ssl=true',", 2}};
  for (const auto& [text, number] : lists) {
    const auto nodes = parse_nodes("X", text);
    ASSERT_FALSE(nodes) << text;
    EXPECT_EQ(nodes.error(), "X: URL " + std::to_string(number) +
                                 " is empty; check for an unset variable or an extra separator");
  }
}

TEST(ParseNodes, HostsWithoutAScheme) {
  const Nodes two{"redis://127.0.0.1:17101", "redis://127.0.0.1:17102"};
  for (const char* text : {"127.0.0.1:17101,127.0.0.1:17102", "127.0.0.1:17101, 127.0.0.1:17102 ",
                           "127.0.0.1:17101 127.0.0.1:17102", "127.0.0.1:17101;127.0.0.1:17102",
                           "\"127.0.0.1:17101\",'127.0.0.1:17102'", "redis://127.0.0.1:17101,127.0.0.1:17102",
                           "127.0.0.1:17101,redis://127.0.0.1:17102"})
    EXPECT_EQ(parse_nodes("X", text), two) << text;
  EXPECT_EQ(parse_nodes("X", "redis-1,redis_2.example,[::1],[::1]:7,localhost"),
            (Nodes{"redis://redis-1", "redis://redis_2.example", "redis://[::1]", "redis://[::1]:7",
                   "redis://localhost"}));
  EXPECT_EQ(parse_nodes("X", "localhost"), Nodes{"redis://localhost"});
  EXPECT_EQ(parse_nodes("X", "redis.example"), Nodes{"redis://redis.example"});
}

TEST(ParseNodes, PasswordsWithSeparators) {
  for (const char* between : {",", ";", " ", "\n", ", ", " ; "})
    for (const char* password : {"a,b", "a;b", ",;", "a'b", "a,b;c", "1,2"}) {
      const Nodes nodes{std::string("redis://:") + password + "@h1",
                        std::string("redis://:") + password + "@h2"};
      EXPECT_EQ(parse_nodes("X", nodes[0] + between + nodes[1]), nodes) << nodes[0] << between;
    }
}

TEST(ParseNodes, TheRestIsRefusedWithoutAPassword) {
  const std::pair<const char*, const char*> lists[] = {
      {"", "X: the node list is empty; use redis://"},
      {" , ;", "X: the node list is empty"},
      {"5", "X: the scheme must be redis://"},
      {"none", "X: the scheme must be redis://"},
      {"redis://u:secret@h:port", "X: the port"},
      {"redis://a,redis://u:secret@h:port", "X: URL 2: the port"},
      {"redis://:sec,ret@h@i", "X: URL 1: more than one @"},
      {"redis://a,::1", "X: URL 2: more than one ':'"},
      {"a:99999", "X: the port must be a number"},
      {"http://a", "X: the scheme must be redis://"},
      {"h1:1/0,h2:1/0", "X: URL 1: the scheme must be redis://"},
      // The part behind the comma may belong to a password, or be a second node. So the list is refused.
      {"redis://u:1234,secret@h",
       "X: URL 2: expected redis:// or rediss://; if a password contains a node separator, "
       "encode "
       "it (',' as %2C and ';' as %3B)"},
      {"u:secret@h", "X: expected redis:// or rediss://"},
      // A bare host behind a full URL may need that URL's TLS, password or database, too. So the list is
      // refused.
      {"rediss://a,b,c", "X: URL 2: missing redis:// or rediss://; the scheme can be omitted"},
      {"redis://:secret@a,b", "X: URL 2: missing redis://"},
      {"a,redis://b/1", "X: URL 1: missing redis://"},
      {"redis+sentinel://a/m,b", "X: URL 2: missing redis://"},
      {"unix:///run/a,b", "X: URL 2: missing redis://"},
      {"postgresql://u:secret@a,b/d", "X: URL 1: unexpected comma in the host"},
      {"postgresql://a,b/d", "X: URL 1: unexpected comma in the host"},
      {"postgresql://u:secret@a", "X: missing database name"},
      {"sqlite:locks.db", "X: the file path must be absolute"},
      {"redis://a,sqlite:locks.db", "X: URL 2: the file path must be absolute"},
      {"redis://a,mysql://u:secret@b", "X: URL 2: missing database name"},
      // Hosts beside a connection string may be a part of it, or of its password.
      {"a:1,\nb:1,abortConnect=false", "X: URL 1: missing redis://"},
      {"a:1,password=sec\nsecret.b", "X: URL 2: missing redis://"},
      {"a:1,b:1,password=secret", "X: a connection string with multiple hosts"},
      {"redis://a,password=secret", "X: URL 2: expected a node but found key=value"},
      {"redis://a,b:1,password=secret", "X: URL 3: expected a node but found key=value"},
      {"redis://a?password=secret,ssl=true", "X: URL 2: expected a node but found key=value"},
      {"redis://a?password=secret,b:1", "X: URL 2: missing redis://"},
      // A comment behind a URL is refused, because it names no node.
      {"redis://a ; ours", "X: URL 2: the scheme must be redis://"},
      {"redis://a,redis://b our masters", "X: URL 3: the scheme must be redis://"},
      {"a:1, b ours", "X: URL 2: the scheme must be redis://"},
  };
  for (const auto& [text, part] : lists) {
    const auto nodes = parse_nodes("X", text);
    ASSERT_FALSE(nodes) << text;
    EXPECT_NE(nodes.error().find(part), std::string::npos) << text << ": " << nodes.error();
    for (const char* word : {"secret", "sec,", "ret@", "1234"})
      EXPECT_EQ(nodes.error().find(word), std::string::npos) << nodes.error();
  }
}

// For any text, parse_nodes() returns valid URLs or an error, and never hangs.
TEST(ParseNodes, AnyPieces) {
  std::mt19937 random(7);
  const std::string pieces[] = {"redis://", "rediss://", "redis+sentinel://",
                                "://",      "a",         "h:1",
                                ",",        ";",         " ",
                                "'",        "@",         ":",
                                "/m",       "[:",        "]",
                                "%",        "1",         "\xff"};
  int read = 0;
  for (int round = 0; round < 20000; ++round) {
    std::string text;
    for (auto n = random() % 10; n > 0; --n) text += pieces[random() % std::size(pieces)];
    const auto nodes = parse_nodes("X", text);
    if (!nodes) continue;
    ++read;
    ASSERT_FALSE(nodes->empty()) << text;
    for (const std::string& node : *nodes) EXPECT_EQ(parse_nodes("X", node), Nodes{node}) << text;
  }
  EXPECT_GT(read, 100);
}

}  // namespace
}  // namespace redlock::cli
