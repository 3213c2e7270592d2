// Parses node URLs: every part of a URL, and every way to get it wrong. Error messages never contain the
// password.
#include "redlock/node_url.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/support/mentions.h"
#include "tests/support/substrings.h"

namespace redlock {
namespace {

using redlock::test::Facts;
using redlock::test::mentions;

NodeUrl tcp(std::string host, std::uint16_t port = 6379, std::uint32_t database = 0) {
  NodeUrl url;
  url.host = std::move(host);
  url.port = port;
  url.database = database;
  return url;
}

NodeUrl socket(std::string path, std::uint32_t database = 0) {
  NodeUrl url;
  url.transport = NodeUrl::Transport::unix_socket;
  url.path = std::move(path);
  url.database = database;
  return url;
}

NodeUrl with_login(NodeUrl url, std::string user, std::string password) {
  url.user = std::move(user);
  url.password = std::move(password);
  url.has_password = true;
  return url;
}

NodeUrl with_tls(NodeUrl url) {
  url.tls = true;
  return url;
}

NodeUrl with_user(NodeUrl url, std::string user) {
  url.user = std::move(user);
  return url;
}

NodeUrl sentinel(std::string master, std::vector<NodeUrl::Endpoint> sentinels, std::uint32_t database = 0) {
  NodeUrl url;
  url.transport = NodeUrl::Transport::sentinel;
  url.master = std::move(master);
  url.sentinels = std::move(sentinels);
  url.database = database;
  return url;
}

NodeUrl with_sentinel_login(NodeUrl url, std::string user, std::string password) {
  url.sentinel_user = std::move(user);
  url.sentinel_password = std::move(password);
  url.has_sentinel_password = true;
  return url;
}

TEST(NodeUrl, ReadsEveryPart) {
  using namespace std::string_literals;
  const std::pair<const char*, NodeUrl> cases[] = {
      {"redis://h", tcp("h")},
      {"redis://h/", tcp("h")},
      {"REDIS://h", tcp("h")},
      {"redis://10.0.0.1:6380", tcp("10.0.0.1", 6380)},
      {"redis://h:1", tcp("h", 1)},
      {"redis://h:65535/15", tcp("h", 65535, 15)},
      {"redis://h/2147483647", tcp("h", 6379, 2147483647)},
      {"redis://Some-Host_1.example", tcp("Some-Host_1.example")},
      {"redis://%68ost", tcp("host")},
      {"redis://[::1]", tcp("::1")},
      {"redis://[2001:db8::7]:7000/3", tcp("2001:db8::7", 7000, 3)},
      {"redis://[fe80::1%25eth0]", tcp("fe80::1%eth0")},
      {"rediss://h", with_tls(tcp("h"))},
      {"Rediss://user:pw@[::1]:1/2", with_tls(with_login(tcp("::1", 1, 2), "user", "pw"))},
      {"redis://:pw@h", with_login(tcp("h"), "", "pw")},
      {"redis://:@h", with_login(tcp("h"), "", "")},
      {"redis://user@h", with_user(tcp("h"), "user")},
      {"redis://user:@h", with_login(tcp("h"), "user", "")},
      {"redis://user:pw@[::1]:1/2", with_login(tcp("::1", 1, 2), "user", "pw")},
      {"redis://u%3as:p%40%2F%3a%25%00@h", with_login(tcp("h"), "u:s", "p@/:%\0"s)},
      {"unix:///run/redis.sock", socket("/run/redis.sock")},
      {"Unix:///s", socket("/s")},
      {"unix:///with%20blank%3f?db=4", socket("/with blank?", 4)},
      {"unix:///a@b:c", socket("/a@b:c")},
      {"unix://user:pw@/s?db=0", with_login(socket("/s"), "user", "pw")},
      {"unix://:p%2fw@/s", with_login(socket("/s"), "", "p/w")},
      {"unix://user@/s", with_user(socket("/s"), "user")},
      {"redis+sentinel://h/m", sentinel("m", {{"h", 26379}})},
      {"Redis+Sentinel://h/m/", sentinel("m", {{"h", 26379}})},
      {"redis+sentinel://h:1,10.0.0.2,[::1],[::2]:4/my-master.1_/15",
       sentinel("my-master.1_", {{"h", 1}, {"10.0.0.2", 26379}, {"::1", 26379}, {"::2", 4}}, 15)},
      {"redis+sentinel://h/a%2Fb%40%3f", sentinel("a/b@?", {{"h", 26379}})},
      {"rediss+sentinel://user:p%2Cw@h,i/m",
       with_tls(with_login(sentinel("m", {{"h", 26379}, {"i", 26379}}), "user", "p,w"))},
      {"redis+sentinel://u:a,b@h/m", with_login(sentinel("m", {{"h", 26379}}), "u", "a,b")},
      {"redis+sentinel://user@h/m", with_user(sentinel("m", {{"h", 26379}}), "user")},
      {"redis+sentinel://h/m?sentinel_password=p%26%40w",
       with_sentinel_login(sentinel("m", {{"h", 26379}}), "", "p&@w")},
      {"redis+sentinel://h/m/3?sentinel_user=s&sentinel_password=p",
       with_sentinel_login(sentinel("m", {{"h", 26379}}, 3), "s", "p")},
      {"redis+sentinel://h/m/?sentinel_password=p=w&sentinel_user=",
       with_sentinel_login(sentinel("m", {{"h", 26379}}), "", "p=w")},
  };
  for (const auto& [text, right] : cases) {
    const auto url = parse_node_url(text);
    ASSERT_TRUE(url) << text << ": " << url.error();
    EXPECT_EQ(*url, right) << text;
  }
}

// In each URL, `secret` is in a place where a password may be, also after common typing errors. So no error
// message may contain it.
TEST(NodeUrl, RefusesBadUrlsWithTheReasonAndWithoutThePassword) {
  const Facts schemes{"scheme", "redis://", "sqlite:/"};
  const Facts misplaced_at{"@", "%40", "%2F", "%3F", "%23"};
  const std::pair<std::string, Facts> cases[] = {
      {"", {"empty"}},
      {"secret", schemes},
      {"user:secret@host:6379", schemes},
      {"http://user:secret@h", schemes},
      {"secret://h", schemes},
      {"redis:/h", schemes},
      {"rediss://user:secret@h:0", {"port"}},
      {"rediss://user:secret@h/x", {"database"}},
      {"redis://", {"missing host"}},
      {"redis://:secret@", {"missing host"}},
      {"redis://:secret@:6379", {"missing host"}},
      {"redis://@h", {"missing credentials", "@"}},
      {"redis://user:secret@h:99999", {"port", "1", "65535"}},
      {"redis://user:secret@h:65536", {"port"}},
      {"redis://user:secret@h:0", {"port"}},
      {"redis://user:secret@h:", {"port"}},
      {"redis://user:secret@h:-1", {"port"}},
      {"redis://user:secret@h:+1", {"port"}},
      {"redis://user:secret@h:6379x", {"port"}},
      {"redis://user:secret", {"port"}},
      {"redis://user:secret@h/x", {"database"}},
      {"redis://user:secret@h/-1", {"database"}},
      {"redis://user:secret@h/1/2", {"database"}},
      {"redis://user:secret@h/2147483648", {"database"}},
      {"redis://user:secret@h/99999999999999999999", {"database"}},
      {"redis://user:secret@h#x", {"database", "redis://host:6379/0"}},
      {"redis://user:sec@ret@h", {"one @", "%40"}},
      {"redis://user:sec/ret@h", misplaced_at},
      {"redis://user:sec?ret@h", misplaced_at},
      {"redis://user:sec#ret@h", misplaced_at},
      {"redis://user:sec:ret@h", {"':'", "%3A"}},
      {"redis://user:secret%@h", {"password", "%25"}},
      {"redis://user:secret%4@h", {"password", "%25"}},
      {"redis://user:secret%zz@h", {"password", "%25"}},
      {"redis://secret%:x@h", {"user", "%25"}},
      {"redis://h%", {"host", "%25"}},
      {"redis://h%00", {"invalid character", "host"}},
      {"redis://a%2Fb", {"invalid character", "host"}},
      {"redis://" + std::string(254, 'h'), {"host", "253"}},
      {"redis://user:secret@::1", {"brackets"}},
      {"redis://%3A%3A1", {"brackets"}},
      {"redis://[::1", {"missing ]"}},
      {"redis://[::1]6379", {"expected ':'"}},
      {"redis://[h]", {"invalid", "IPv6"}},
      {"redis://[127.0.0.1]", {"invalid", "IPv6"}},
      {"redis://[::1%25]", {"invalid", "IPv6"}},
      {"redis://[]", {"missing host"}},
      {"redis://user:sec ret@h", {"percent-encoded"}},
      {"redis://user:secret@h\n", {"percent-encoded"}},
      {std::string("redis://h\0x", 11), {"percent-encoded"}},
      {"redis://h\xc3\xb6st", {"percent-encoded"}},
      {"unix://", {"absolute"}},
      {"unix://run/redis.sock", {"absolute"}},
      {"unix://user:secret@run/redis.sock", {"absolute"}},
      {"unix://user:sec/ret@/s", {"absolute"}},
      {"unix://user:sec@ret@/s", {"absolute"}},
      {"unix://:secret@", {"absolute"}},
      {"unix:///", {"directory"}},
      {"unix:///run/", {"directory"}},
      {"unix:///a%00b", {"NUL byte"}},
      {"unix:///" + std::string(107, 'p'), {"path", "107 bytes"}},
      {"unix:///s%", {"path", "%25"}},
      {"unix:///s?db=", {"database"}},
      {"unix:///s?db=x", {"database"}},
      {"unix:///s?secret=", {"parameter 1", "not recognized"}},
      {"unix:///s?", {"db=1", "%26"}},
      {"redis://:secret@a,b", {"comma", "host", "redis+sentinel://"}},
      {"rediss://a:1,b:2", {"comma", "host", "redis+sentinel://"}},
      {"redis+sentinels://h/m", schemes},
      {"redis+sentinel://", {"Sentinel 1", "missing host"}},
      {"redis+sentinel:///m", {"Sentinel 1", "missing host"}},
      {"redis+sentinel://:secret@/m", {"Sentinel 1", "missing host"}},
      {"redis+sentinel://h,/m", {"Sentinel 2", "missing host"}},
      {"redis+sentinel://h,,i/m", {"Sentinel 2", "missing host"}},
      {"redis+sentinel://user:secret@h,i:0/m", {"Sentinel 2", "port", "65535"}},
      {"redis+sentinel://h,::1/m", {"brackets"}},
      {"redis+sentinel://h,i,h/m", {"Sentinel 3", "duplicate"}},
      {"redis+sentinel://1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16/m", {"15 Sentinels"}},
      {"redis+sentinel://user:secret@h", {"missing", "master name"}},
      {"redis+sentinel://user:secret@h?sentinel_user=x", {"missing", "master name"}},
      {"redis+sentinel://user:secret@h/", {"master name", "empty"}},
      {"redis+sentinel://user:secret@h//1", {"master name", "empty"}},
      {"redis+sentinel://h/?sentinel_password=secret", {"master name", "empty"}},
      {"redis+sentinel://h/" + std::string(254, 'm'), {"master name", "253"}},
      {"redis+sentinel://h/m%", {"master name", "%25"}},
      {"redis+sentinel://h/m%20n", {"invalid character", "master name"}},
      {"redis+sentinel://h/m,n", {"invalid character", "master name"}},
      {"redis+sentinel://user:secret@h/m/x", {"database"}},
      {"redis+sentinel://user:secret@h/m/1/2", {"database"}},
      {"redis+sentinel://user:secret@h/m#x", {"database", "redis://host:6379/0"}},
      {"redis+sentinel://h/m/1#secret", {"database"}},
      {"redis+sentinel://user:sec@ret@h/m", {"one @", "%40"}},
      {"redis+sentinel://user:sec/ret@h/m", {"master name", "%40", "%2F"}},
      {"redis+sentinel://h/m?sentinel_password=sec@ret", {"master name", "%40", "%2F"}},
      {"redis+sentinel://h/m?", {"db=1", "%26"}},
      {"redis+sentinel://h/m?sentinel_password", {"db=1", "%26"}},
      {"redis+sentinel://h/m?sentinel_password=sec&ret", {"&", "%26"}},
      {"redis+sentinel://h/m?sentinel_password=secret&", {"&", "%26"}},
      {"redis+sentinel://h/m?sentinel_password=secret%", {"'sentinel_password'", "%25"}},
      {"redis+sentinel://h/m?sentinel_user=secret%&sentinel_password=x", {"'sentinel_user'", "%25"}},
      {"redis+sentinel://h/m?sentinel_user=u", {"sentinel_user", "sentinel_password"}},
      {"redis+sentinel://h/m?sentinel_password=secret&sentinel_password=x", {"'sentinel_password'", "twice"}},
      {"redis+sentinel://h/m?sentinel_user=u&sentinel_user=u", {"'sentinel_user'", "twice"}},
  };
  for (const auto& [text, why] : cases) {
    const auto url = parse_node_url(text);
    ASSERT_FALSE(url) << text;
    EXPECT_TRUE(mentions(url.error(), why)) << text;
    for (const char* word : {"secret", "ret@", "sec@", "sec:", "sec/"})
      EXPECT_THAT(url.error(), Not(HasSubstr(word))) << text;
    EXPECT_THAT(url.error(), Not(HasSubstr("\n")));
  }
}

TEST(NodeUrl, AcceptsTheLongestPathAndHost) {
  EXPECT_TRUE(parse_node_url("unix:///" + std::string(106, 'p')));
  EXPECT_TRUE(parse_node_url("redis://" + std::string(253, 'h')));
}

TEST(NodeUrl, LabelsAreSafeToPrint) {
  const std::pair<const char*, const char*> cases[] = {
      {"redis://user:secret@h", "h:6379"},
      {"redis://h:1/0", "h:1"},
      {"redis://:secret@h:1/2", "h:1/2"},
      {"redis://[::1]:7000", "[::1]:7000"},
      {"redis://[fe80::1%25eth0]/1", "[fe80::1%eth0]:6379/1"},
      {"unix://user:secret@/run/s", "/run/s"},
      {"unix:///run/s?db=2", "/run/s?db=2"},
      {"unix:///run/%1b%0as", "/run/\\x1b\\x0as"},
      {"redis+sentinel://u:secret@h,i/m?sentinel_password=secret", "m@h:26379"},
      {"redis+sentinel://[::1]:7,h/m/2", "m@[::1]:7/2"},
  };
  for (const auto& [text, label] : cases) EXPECT_EQ(parse_node_url(text)->label(), label) << text;
}

// Inserts every possible byte at every position, and replaces every byte by every other. The parser must not
// crash, and no label or error message may contain the password.
void one_wrong_byte_anywhere_in(const std::string& text) {
  for (std::size_t at = 0; at <= text.size(); ++at) {
    for (int byte = 0; byte < 256; ++byte) {
      for (const std::size_t over : {0U, 1U}) {
        auto changed = text;
        changed.replace(at, std::min(over, text.size() - at), 1, static_cast<char>(byte));
        const auto url = parse_node_url(changed);
        const auto& said = url ? url->label() : url.error();
        ASSERT_THAT(said, Not(HasSubstr("unter"))) << changed;
      }
    }
  }
}

TEST(NodeUrl, AnyWrongByteAnywhereShowsNoPassword) {
  one_wrong_byte_anywhere_in("redis://us:hunter2@[::1]:6379/3");
  one_wrong_byte_anywhere_in("redis+sentinel://u:hunter2@h,[::1]:1/m/3?sentinel_password=hunter2");
  one_wrong_byte_anywhere_in("postgresql://u:hunter2@[::1]:1/d?lock=table&sslmode=require");
  one_wrong_byte_anywhere_in("rediss://h:1/2?username=u&password=hunter2&protocol=3");
  one_wrong_byte_anywhere_in("h:6379,password=hunter/a+b=,ssl=true");
  one_wrong_byte_anywhere_in("h,i,serviceName=m,sentinelPassword=hunter=");
  one_wrong_byte_anywhere_in("mariadb://u@h/d?password=hunter2&socket=/s");
}

TEST(NodeUrlList, ACommaBetweenSentinelsDoesNotSplitTheList) {
  using Urls = std::vector<std::string>;
  const std::pair<const char*, Urls> cases[] = {
      {"", {""}},
      {"redis://a", {"redis://a"}},
      {" redis://a:1 ,\tredis://b,unix:///s\n", {"redis://a:1", "redis://b", "unix:///s"}},
      {"redis://a,b", {"redis://a", "b"}},
      {"redis://a,", {"redis://a", ""}},
      {",redis://a,,redis://b", {"", "redis://a", "", "redis://b"}},
      {"redis+sentinel://a,b:1,[::1]/m", {"redis+sentinel://a,b:1,[::1]/m"}},
      {"redis+sentinel://a,b/m,redis+sentinel://a,b/n/1?sentinel_password=p",
       {"redis+sentinel://a,b/m", "redis+sentinel://a,b/n/1?sentinel_password=p"}},
      {"redis://x, REDISS+Sentinel://a,b/m ,redis://y",
       {"redis://x", "REDISS+Sentinel://a,b/m", "redis://y"}},
      {"redis+sentinel://u:p,w@a,b/m,redis://y", {"redis+sentinel://u:p,w@a,b/m", "redis://y"}},
      // Typing errors: a faulty URL must not change how the other URLs are split.
      {"redis+sentinel://a,b,redis://y", {"redis+sentinel://a,b", "redis://y"}},
      {"redis+sentinel://a,b, unix:///s", {"redis+sentinel://a,b", "unix:///s"}},
      {"redis+sentinel://a,/m,redis://y", {"redis+sentinel://a,/m", "redis://y"}},
      {"redis+sentinel://a/m,b", {"redis+sentinel://a/m", "b"}},
      {"redis+sentinel://a/m,", {"redis+sentinel://a/m", ""}},
      {"redis+sentinel://a?x,b", {"redis+sentinel://a?x", "b"}},
      {"redis+sentinel://,", {"redis+sentinel://,"}},
      // Databases. Their URLs always have a '/' after the host.
      {"postgresql://a/b,mysql://c/d", {"postgresql://a/b", "mysql://c/d"}},
      {"mariadb://u:p,w@a/b,sqlite:/c", {"mariadb://u:p,w@a/b", "sqlite:/c"}},
      {"postgresql://a,b/c", {"postgresql://a,b/c"}},
      {"postgresql://a,redis://b", {"postgresql://a", "redis://b"}},
      {"sqlite:/a,sqlite:///b", {"sqlite:/a", "sqlite:///b"}},
      {"sqlite:/a%2Cb", {"sqlite:/a%2Cb"}},
  };
  for (const auto& [list, urls] : cases) EXPECT_EQ(split_node_urls(list), urls) << list;
}

TEST(NodeUrlList, OtherSeparatorsAndQuotesAreAccepted) {
  using Urls = std::vector<std::string>;
  const Urls two{"redis://a:7001", "redis://b:7002/1"};
  for (const char* list : {"redis://a:7001;redis://b:7002/1", "redis://a:7001; redis://b:7002/1",
                           "redis://a:7001 redis://b:7002/1", "redis://a:7001\nredis://b:7002/1\n",
                           "\r\n  redis://a:7001\r\n  redis://b:7002/1\r\n",
                           "redis://a:7001,\nredis://b:7002/1", "\"redis://a:7001,redis://b:7002/1\"",
                           "'redis://a:7001','redis://b:7002/1'", "\"redis://a:7001\", \"redis://b:7002/1\"",
                           "'redis://a:7001' 'redis://b:7002/1'", "\"redis://a:7001;redis://b:7002/1\""})
    EXPECT_EQ(split_node_urls(list), two) << list;
  EXPECT_EQ(split_node_urls("redis://:p,w@a,redis://b,redis://u:,,@c"),
            (Urls{"redis://:p,w@a", "redis://b", "redis://u:,,@c"}));
  EXPECT_EQ(split_node_urls("redis+sentinel://a,b/m;redis://c"),
            (Urls{"redis+sentinel://a,b/m", "redis://c"}));
  // Do not split a list with an empty part, which may come from a variable that was not set. Do not split it
  // either if a part is no URL.
  for (const char* list :
       {"redis://a;;redis://b", "redis://a;", ";redis://a", "redis://a;b", "redis://a b", "a;b"})
    EXPECT_EQ(split_node_urls(list), Urls{list}) << list;
}

// A path may contain quotes and commas, so a wrong split still gives valid URLs. They name other sockets or
// files.
TEST(NodeUrlList, QuotesDoNotChangeThePaths) {
  for (const std::string list : {"unix:///a.sock,unix:///b.sock", "sqlite:/a.db,sqlite:/b.db",
                                 "sqlite:/a.db,", "postgresql://h/shop,", "redis://a,redis://b"}) {
    const auto urls = split_node_urls(list);
    ASSERT_EQ(urls.size(), 2U) << list;
    EXPECT_EQ(split_node_urls('"' + list + '"'), urls);
    EXPECT_EQ(split_node_urls(" '" + list + "'\r\n"), urls);
  }
  using Urls = std::vector<std::string>;
  EXPECT_EQ(split_node_urls("'sqlite:/a.db','sqlite:/b.db'"), (Urls{"sqlite:/a.db", "sqlite:/b.db"}));
  EXPECT_EQ(split_node_urls("'redis://a',mariadb://h/d?password=p'"),
            (Urls{"redis://a", "mariadb://h/d?password=p'"}));
}

TEST(NodeUrlList, CommaInsideAQuotedPathBelongsToIt) {
  using Urls = std::vector<std::string>;
  EXPECT_EQ(split_node_urls("'sqlite:/a,b.db'"), Urls{"sqlite:/a%2Cb.db"});
  EXPECT_EQ(split_node_urls("'unix:///a,b.sock'"), Urls{"unix:///a%2Cb.sock"});
  EXPECT_EQ(split_node_urls("'unix:///a.sock',b:7002"), (Urls{"unix:///a.sock", "b:7002"}));
}

// Somebody may pass the wrong file. If every run of its words were tried as a URL, this test would time out.
TEST(NodeUrlList, ManyWordsAreNotTriedAsPasswords) {
  std::string list = "word";
  for (int i = 1; i < 20'000; ++i) list += ",word";
  EXPECT_EQ(split_node_urls(list).size(), 20'000U);
}

// The text before the comma is a URL, too. The result must mean the same without its quotes.
TEST(NodeUrlList, QuotedPasswordKeepsItsComma) {
  for (const char* list : {"'redis://user:12,34@h'", "'mariadb://h/d?password=12,34'"}) {
    const auto urls = split_node_urls(list);
    ASSERT_EQ(urls.size(), 1U) << list;
    EXPECT_EQ(parse_node_url(urls[0]).value().password, "12,34");
    EXPECT_EQ(split_node_urls(urls[0]), urls);
  }
}

}  // namespace
}  // namespace redlock
