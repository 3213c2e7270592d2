// Reads lists of nodes as people write them. A list with two meanings must be an error: a wrong node costs
// votes.
#include "lock/settings/node_list.h"

#include <gtest/gtest.h>

#include <random>

#include "lock/config/node_url_list.h"
#include "tests/support/mentions.h"
#include "tests/support/substrings.h"

namespace redlock::settings {
namespace {

using Nodes = std::vector<std::string>;
using redlock::test::Facts;
using redlock::test::mentions;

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
    EXPECT_TRUE(mentions(nodes.error(), {"X: URL " + std::to_string(number), "empty", "variable"})) << text;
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
  const Facts schemes{"scheme", "redis://", "sqlite:/"};
  const Facts bare_host{"missing", "redis://", "rediss://"};
  const Facts split_password{"redis://", "password", "%2C", "%3B"};
  const struct {
    const char* text;
    int position;  // of the URL that the error names; 0: none
    Facts facts;
  } lists[] = {
      {"", 0, {"list", "empty", "redis://"}},
      {" , ;", 0, {"list", "empty"}},
      {"5", 0, schemes},
      {"none", 0, schemes},
      {"redis://u:secret@h:port", 0, {"port", "65535"}},
      {"redis://a,redis://u:secret@h:port", 2, {"port", "65535"}},
      {"redis://:sec,ret@h@i", 1, {"one @", "%40"}},
      {"redis://a,::1", 2, {"':'", "IPv6"}},
      {"a:99999", 0, {"port", "65535"}},
      {"http://a", 0, schemes},
      {"h1:1/0,h2:1/0", 1, schemes},
      // The part after the comma may belong to a password, or be a second node. So the list is refused.
      {"redis://u:1234,secret@h", 2, split_password},
      {"u:secret@h", 0, split_password},
      // A bare host after a full URL may need that URL's TLS, password or database, too. So the list is
      // refused.
      {"rediss://a,b,c", 2, bare_host},
      {"redis://:secret@a,b", 2, bare_host},
      {"a,redis://b/1", 1, bare_host},
      {"redis+sentinel://a/m,b", 2, bare_host},
      {"unix:///run/a,b", 2, bare_host},
      {"postgresql://u:secret@a,b/d", 1, {"comma", "host", "primary"}},
      {"postgresql://a,b/d", 1, {"comma", "host", "primary"}},
      {"postgresql://u:secret@a", 0, {"missing", "database name"}},
      {"sqlite:locks.db", 0, {"path", "absolute"}},
      {"redis://a,sqlite:locks.db", 2, {"path", "absolute"}},
      {"redis://a,mysql://u:secret@b", 2, {"missing", "database name"}},
      // Hosts alongside a connection string may be a part of it, or of its password.
      {"a:1,\nb:1,abortConnect=false", 1, bare_host},
      {"a:1,password=sec\nsecret.b", 2, bare_host},
      {"a:1,b:1,password=secret", 0, {"redis+cluster://", "serviceName"}},
      {"redis://a,password=secret", 2, {"key=value", "'?'"}},
      {"redis://a,b:1,password=secret", 3, {"key=value", "'?'"}},
      {"redis://a?password=secret,ssl=true", 2, {"key=value", "'?'"}},
      {"redis://a?password=secret,b:1", 2, bare_host},
      // A comment after a URL is refused, because it names no node.
      {"redis://a ; ours", 2, schemes},
      {"redis://a,redis://b our masters", 3, schemes},
      {"a:1, b ours", 2, schemes},
  };
  for (const auto& [text, position, facts] : lists) {
    const auto nodes = parse_nodes("X", text);
    ASSERT_FALSE(nodes) << text;
    const std::string place = position == 0 ? "X: " : "X: URL " + std::to_string(position) + ": ";
    EXPECT_TRUE(nodes.error().starts_with(place)) << text << ": " << nodes.error();
    EXPECT_EQ(nodes.error().starts_with("X: URL "), position != 0) << text << ": " << nodes.error();
    EXPECT_TRUE(mentions(nodes.error(), facts)) << text;
    for (const char* word : {"secret", "sec,", "ret@", "1234"})
      EXPECT_THAT(nodes.error(), Not(HasSubstr(word)));
  }
}

TEST(ParseNodes, ListsOfOtherLanguages) {
  const Nodes two{"redis://a:1", "redis://[::1]:2"};
  for (const char* text :
       {R"(["redis://a:1","redis://[::1]:2"])", "['redis://a:1', 'redis://[::1]:2']",
        " [redis://a:1, redis://[::1]:2]\n", "[\r\n  'redis://a:1',\r\n  'redis://[::1]:2',\r\n]",
        "('redis://a:1', 'redis://[::1]:2')", "(redis://a:1 redis://[::1]:2)",
        "{'redis://a:1', 'redis://[::1]:2'}", R"('["redis://a:1", "redis://[::1]:2"]')",
        R"("["redis://a:1", "redis://[::1]:2"]")", "- redis://a:1\n- redis://[::1]:2\n",
        "  - 'redis://a:1'\n  - 'redis://[::1]:2'", "'''\nredis://a:1\nredis://[::1]:2\n'''",
        "redis://a:1,\\\n  redis://[::1]:2", "redis://a:1 \\\r\nredis://[::1]:2",
        "redis://a:1\\\n,redis://[::1]:2"}) {
    EXPECT_EQ(parse_nodes("X", text), two) << text;
    EXPECT_EQ(options::with_split_nodes({.nodes = {text}}).nodes, two) << text;
  }
  EXPECT_EQ(parse_nodes("X", "[a:1, [::1]:2]"), two);
  EXPECT_EQ(parse_nodes("X", "[::1]:2,[::2]"), (Nodes{"redis://[::1]:2", "redis://[::2]"}));
  EXPECT_EQ(parse_nodes("X", "['a,ssl=true', 'b,ssl=true']"), parse_nodes("X", "'a,ssl=true' 'b,ssl=true'"));
  EXPECT_EQ(options::with_split_nodes({.nodes = {"['redis://a']"}}).nodes, Nodes{"redis://a"});
}

TEST(ParseNodes, ListSyntaxThatCouldBeMisreadIsNamed) {
  const std::pair<const char*, const char*> lists[] = {{"['redis://a',", "bracket"},
                                                       {"(a:1,b:1", "bracket"},
                                                       {"['redis://a', null]", "quotes"},
                                                       {R"([{"host": "a", "port": 1}])", "bracket"},
                                                       {R"(["redis://:secret\u0026@a"])", "backslashes"},
                                                       {"redis://a,redis://b,\\", "backslash"},
                                                       {"redis://a,redis://b\\\n  c:1", "backslash"},
                                                       {"[redis://a,redis://b,]", "empty"},
                                                       {"['redis://a', '']", "empty"},
                                                       {"- redis://a - redis://b", "YAML"},
                                                       {"redis://a # first\nredis://b", "comments"},
                                                       {"[]", "empty"}};
  for (const auto& [text, cause] : lists) {
    const auto nodes = parse_nodes("X", text);
    ASSERT_FALSE(nodes) << text;
    EXPECT_TRUE(mentions(nodes.error(), {cause})) << text;
    EXPECT_THAT(nodes.error(), Not(HasSubstr("secret")));
    EXPECT_TRUE(validate(ClientOptions{.nodes = {text}})) << text;
  }
  EXPECT_TRUE(mentions(validate(ClientOptions{.nodes = {"['redis://a',"}})->detail, {"bracket"}));
}

// For any text, parse_nodes() returns valid URLs or an error, and never hangs.
TEST(ParseNodes, AnyPieces) {
  std::mt19937 random(7);
  const std::string pieces[] = {"redis://", "rediss://", "redis+sentinel://",
                                "://",      "a",         "h:1",
                                ",",        ";",         " ",
                                "'",        "@",         ":",
                                "/m",       "[:",        "]",
                                "%",        "[",         "\\\n",
                                "- ",       "1",         "\xff"};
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
}  // namespace redlock::settings
