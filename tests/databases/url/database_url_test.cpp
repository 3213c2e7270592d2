// Parses the URLs of databases: every part, and every way to get it wrong. Error messages never contain the
// password. Then: which files may be nodes together.
#include <gtest/gtest.h>

#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "redlock/node_url.h"
#include "redlock/options.h"
#include "tests/support/mentions.h"
#include "tests/support/substrings.h"

namespace redlock {
namespace {

using Transport = NodeUrl::Transport;
using redlock::test::Facts;
using redlock::test::mentions;

NodeUrl server(Transport transport, std::string host, std::uint16_t port, std::string database) {
  NodeUrl url;
  url.transport = transport;
  url.host = std::move(host);
  url.port = port;
  url.database_name = std::move(database);
  return url;
}

NodeUrl postgresql(std::string host, std::string database, std::uint16_t port = 5432) {
  return server(Transport::postgresql, std::move(host), port, std::move(database));
}

NodeUrl mariadb(std::string host, std::string database, std::uint16_t port = 3306) {
  return server(Transport::mariadb, std::move(host), port, std::move(database));
}

NodeUrl file(std::string path) {
  NodeUrl url;
  url.transport = Transport::sqlite;
  url.path = std::move(path);
  return url;
}

NodeUrl logged_in(NodeUrl url, std::string user, std::string password) {
  url.user = std::move(user);
  url.password = std::move(password);
  url.has_password = true;
  return url;
}

NodeUrl with_session_locks(NodeUrl url, std::uint16_t connections = 20) {
  url.session_locks = true;
  url.connections = connections;
  return url;
}

NodeUrl with(NodeUrl url, std::vector<std::pair<std::string, std::string>> parameters, bool tls = false) {
  url.parameters = std::move(parameters);
  url.tls = tls;
  return url;
}

TEST(DatabaseUrl, ReadsEveryPart) {
  const std::pair<const char*, NodeUrl> cases[] = {
      {"postgresql://h/shop", postgresql("h", "shop")},
      {"postgres://h/shop", postgresql("h", "shop")},
      {"PostgreSQL://h:1/shop", postgresql("h", "shop", 1)},
      {"mariadb://h/shop", mariadb("h", "shop")},
      {"mysql://[2001:db8::7]:3307/shop", mariadb("2001:db8::7", "shop", 3307)},
      {"postgresql://u%3as:p%40%2Fw@h/my%20shop%2F1", logged_in(postgresql("h", "my shop/1"), "u:s", "p@/w")},
      {"postgresql://u:a,b@h/d", logged_in(postgresql("h", "d"), "u", "a,b")},
      {"mariadb://:@h/d", logged_in(mariadb("h", "d"), "", "")},
      {"postgresql://h/d?lock=table", postgresql("h", "d")},
      {"postgresql://h/d?lock=session", with_session_locks(postgresql("h", "d"))},
      {"mariadb://h/d?connections=1000&lock=session", with_session_locks(mariadb("h", "d"), 1000)},
      {"postgresql://h/d?user=u&password=p%26w", logged_in(postgresql("h", "d"), "u", "p&w")},
      {"mariadb://h/d?password=p=w&user=u", logged_in(mariadb("h", "d"), "u", "p=w")},
      {"postgresql://h/d?sslmode=verify-full&options=-c%20a%3Db&lock=session",
       with_session_locks(
           with(postgresql("h", "d"), {{"sslmode", "verify-full"}, {"options", "-c a=b"}}, true))},
      {"postgresql://h/d?sslmode=prefer", with(postgresql("h", "d"), {{"sslmode", "prefer"}})},
      {"mariadb://h/d?ssl-mode=REQUIRED", with(mariadb("h", "d"), {{"ssl-mode", "REQUIRED"}}, true)},
      {"mariadb://h/d?ssl=true&a=", with(mariadb("h", "d"), {{"ssl", "true"}, {"a", ""}}, true)},
      // The local server, at its default place or at another Unix socket.
      {"postgresql:///shop", postgresql("", "shop")},
      {"postgresql://u:p@/shop", logged_in(postgresql("", "shop"), "u", "p")},
      {"postgresql:///shop?host=/run/pg&port=5433", postgresql("/run/pg", "shop", 5433)},
      {"postgresql://%2Frun%2fpg:5433/shop", postgresql("/run/pg", "shop", 5433)},
      {"mariadb:///shop?socket=/run/m.sock", mariadb("/run/m.sock", "shop")},
      {"mariadb:///shop?unix_socket=/run/m.sock", mariadb("/run/m.sock", "shop")},
      {"sqlite:/var/lib/locks.db", file("/var/lib/locks.db")},
      {"sqlite:///var/lib/locks.db", file("/var/lib/locks.db")},
      {"sqlite:////var/lib/locks.db", file("/var/lib/locks.db")},  // as SQLAlchemy writes it
      {"SQLite:/a%20b%3f%23%c3%b6.db?lock=table", file("/a b?#\xc3\xb6.db")},
  };
  for (const auto& [text, right] : cases) {
    const auto url = parse_node_url(text);
    ASSERT_TRUE(url) << text << ": " << url.error();
    EXPECT_EQ(*url, right) << text;
  }
}

TEST(DatabaseUrl, RefusesBadUrlsWithTheReasonAndWithoutThePassword) {
  const std::pair<std::string, Facts> cases[] = {
      {"postgresql:/h/d", {"scheme", "postgresql://"}},
      {"postgresql+ssh://u:secret@h/d", {"scheme", "postgresql://"}},
      {"postgresql://u:secret@h", {"missing", "database name"}},
      {"postgresql://u:secret@h/", {"missing", "database name"}},
      {"postgresql://u:secret@h?lock=table", {"missing", "database name"}},
      {"mariadb://", {"missing", "database name"}},
      {"mariadb://u:secret@h/d/e", {"database name", "%2F", "%23"}},
      {"mariadb://h/d#secret", {"database name", "%2F", "%23"}},
      {"mariadb://h/d?a=secret#x", {"#", "parameter", "%23"}},
      {"mariadb://h/d%00", {"NUL byte"}},
      {"mariadb://h/" + std::string(257, 'd'), {"database name", "256 bytes"}},
      {"postgresql://u:secret%00@h/d", {"NUL byte"}},
      {"postgresql://u:secret@a,b/d", {"comma", "host", "primary"}},
      {"postgresql://::1/d", {"brackets"}},
      {"postgresql://h:0/d", {"port", "65535"}},
      {"postgresql://u:sec/ret@h/d", {"@", "%40", "%2F", "%3F", "%23"}},
      {"postgresql://u:sec@ret@h/d", {"one @", "%40"}},
      {"postgresql://h/d?password=sec@ret", {"@", "%40", "%2F", "%3F", "%23"}},
      {"postgresql://u:secret@h/d?password=secret", {"password", "twice"}},
      {"postgresql://h/d?password=secret&password=x", {"parameter", "twice"}},
      {"postgresql://u@h/d?user=secret", {"user", "twice"}},
      {"postgresql://h/d?password=sec&ret", {"lock=table", "%26"}},
      {"postgresql://h/d?", {"lock=table", "%26"}},
      {"postgresql://h/d?=secret", {"lock=table", "%26"}},
      {"postgresql://h/d?p%61ssword=secret", {"lock=table", "%26"}},
      {"postgresql://h/d?password=secret%", {"parameter value", "%25"}},
      {"postgresql://h/d?lock=row", {"'lock'", "'table'", "'session'"}},
      {"postgresql://h/d?connections=5", {"'connections'", "lock=session"}},
      {"postgresql://h/d?lock=session&connections=0", {"'connections'", "1", "1000"}},
      {"postgresql://h/d?lock=session&connections=1001", {"'connections'", "1", "1000"}},
      {"postgresql://h/d?lock=session&connections=5x", {"'connections'", "1", "1000"}},
      {"postgresql://h/d?host=/run", {"host", "twice"}},
      {"postgresql:///d?host=other", {"absolute"}},
      {"postgresql:///d?host=/" + std::string(107, 's'), {"socket", "107 bytes"}},
      {"postgresql:///d?port=x", {"port", "65535"}},
      {"mariadb://h/d?host=i", {"host", "database", "'?'"}},
      {"postgresql://h/d?dbname=e", {"host", "database", "'?'"}},
      {"mariadb://u:secret@/d", {"missing host", "?socket="}},
      {"sqlite:", {"missing", "path", "sqlite:/"}},
      {"sqlite://", {"host", "sqlite:/var/lib/app/locks.db"}},
      {"sqlite://host/a.db", {"host", "sqlite:/var/lib/app/locks.db"}},
      {"sqlite://a.db", {"host", "sqlite:/var/lib/app/locks.db"}},
      {"sqlite::memory:", {"absolute"}},
      {"sqlite:/", {"directory"}},
      {"sqlite:/var/", {"directory"}},
      {"sqlite:/a%00", {"NUL byte"}},
      {"sqlite:/a#b", {"%23"}},
      {"sqlite:/a%", {"path", "%25"}},
      {"sqlite:/a?lock=session", {"?lock=table", "%3F"}},
      {"sqlite:/a?nolock=1", {"?lock=table", "%3F"}},
      {"sqlite:/" + std::string(500, 'p'), {"path", "500 bytes"}},
  };
  for (const auto& [text, why] : cases) {
    const auto url = parse_node_url(text);
    ASSERT_FALSE(url) << text;
    EXPECT_TRUE(mentions(url.error(), why)) << text;
    for (const char* word : {"secret", "ret@", "sec@", "sec/"})
      EXPECT_THAT(url.error(), Not(HasSubstr(word))) << text;
    EXPECT_THAT(url.error(), Not(HasSubstr("\n")));
  }
}

// A job of cron runs in another directory than a shell. With a relative path, each would lock a file of its
// own.
TEST(DatabaseUrl, ARelativeFileIsRefusedWithTheAbsoluteOne) {
  const auto here = std::filesystem::current_path();
  const auto suggestion = [](const char* text) {
    const auto error = parse_node_url(text).error();
    return error.substr(error.rfind(' ') + 1);
  };
  EXPECT_EQ(suggestion("sqlite:locks.db"), "sqlite:" + (here / "locks.db").string());
  EXPECT_EQ(suggestion("sqlite:./a/../locks.db"), "sqlite:" + (here / "locks.db").string());
  EXPECT_EQ(suggestion("sqlite:~/locks.db"), "sqlite:" + std::string(std::getenv("HOME")) + "/locks.db");
  EXPECT_EQ(suggestion("sqlite::memory:"), "sqlite:/var/lib/app/locks.db");
  for (const char* text : {"sqlite:locks.db", "sqlite:./a/../locks.db", "sqlite:~/locks.db"})
    EXPECT_TRUE(parse_node_url(suggestion(text))) << text;
}

TEST(DatabaseUrl, LabelsAreSafeToPrint) {
  const std::pair<const char*, const char*> cases[] = {
      {"postgresql://u:secret@h/shop?sslpassword=secret", "h:5432/shop"},
      {"postgresql://[::1]:7/my%0ashop", "[::1]:7/my\\x0ashop"},
      {"postgresql:///shop", "localhost:5432/shop"},
      {"postgresql:///shop?host=/run/pg&password=secret", "/run/pg:5432/shop"},
      {"mariadb://h/shop?lock=session", "h:3306/shop"},
      {"mariadb:///shop?socket=/run/m.sock", "/run/m.sock/shop"},
      {"sqlite:/var/lib/locks.db", "/var/lib/locks.db"},
  };
  for (const auto& [text, label] : cases) {
    const auto url = parse_node_url(text);
    ASSERT_TRUE(url) << text << ": " << url.error();
    EXPECT_EQ(url->label(), label) << text;
  }
}

std::string faults_of_list(std::vector<std::string> nodes) {
  ClientOptions options;
  options.nodes = std::move(nodes);
  const auto error = validate(options);
  return error ? error->detail : "";
}

TEST(DatabaseNodes, OneFileIsOneNodeHoweverItIsNamed) {
  const std::filesystem::path directory = std::filesystem::path(testing::TempDir()) / "redlock_one_file";
  std::filesystem::create_directories(directory);
  std::filesystem::remove(directory / "link");
  std::filesystem::create_symlink(directory, directory / "link");
  const auto first = "sqlite:" + (directory / "a.db").string();
  for (const char* other : {"a.db", "./a.db", "link/a.db", "link/link/a.db"})
    EXPECT_TRUE(mentions(faults_of_list({first, "sqlite:" + (directory / other).string()}),
                         {"same server", "node 1"}))
        << other;
  EXPECT_EQ(faults_of_list({first, "sqlite:" + (directory / "b.db").string()}), "");
  std::filesystem::remove_all(directory);
}

// Two machines with a file each and a common server would have two votes of three each.
TEST(DatabaseNodes, AFileOfOneMachineIsNoNodeAlongsideServers) {
  const auto text = faults_of_list({"sqlite:/a.db", "redis://b", "postgresql://c/d"});
  EXPECT_TRUE(mentions(text, {"SQLite", "other nodes"}));
  EXPECT_EQ(faults_of_list({"redis://b", "mariadb://d/e", "postgresql://c/d"}), "");
}

}  // namespace
}  // namespace redlock
