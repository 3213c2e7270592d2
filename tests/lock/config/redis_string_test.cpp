// Connection strings of StackExchange.Redis, alone and in lists.
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "redlock/node_url.h"
#include "tests/support/mentions.h"
#include "tests/support/substrings.h"

namespace redlock {
namespace {

using redlock::test::Facts;
using redlock::test::mentions;

TEST(RedisString, MeansTheSameAsItsUrl) {
  const std::pair<const char*, const char*> cases[] = {
      {"h:6379,password=x,ssl=true,abortConnect=false", "rediss://:x@h:6379"},
      {"h,abortConnect=false", "redis://h:6379"},
      {"h,ssl=true", "rediss://h:6380"},
      {" h:1 , PASSWORD = a b ,, Ssl=False,\r\n  User=u,", "redis://u:a%20b@h:1"},
      {"h,password=aB+c/d%41;e@f:g==", "redis://:aB+c%2Fd%2541;e%40f%3Ag==@h"},
      {"h,password=,user=,serviceName=,sslHost=,proxy=None,tunnel=", "redis://h"},
      {"[::1]:7,defaultDatabase=3", "redis://[::1]:7/3"},
      {"!/run/a b.sock,password=x,defaultDatabase=1", "unix://:x@/run/a%20b.sock?db=1"},
      {"h,ssl=1,sslProtocols=Tls12|Tls13,checkCertificateRevocation=false,sslHost=i",
       "rediss://h:6380?sslHost=i"},
      {"h,connectTimeout=5000,syncTimeout=1,asyncTimeout=1,connectRetry=3,keepAlive=9,name=app,allowAdmin="
       "true,"
       "channelPrefix=p:,version=6.0,resolveDns=true,tiebreaker=,configChannel=,protocol=resp3,setlib=no",
       "redis://h?connect_timeout=5"},
      {"h,name=Order Service,channelPrefix=shop/live,defaultDatabase=-1,sslProtocols=0", "redis://h"},
      {"h,ssl=true,sslProtocols=15360", "rediss://h:6380"},
      {"h,topologyRefreshSeconds=60,sharedSubscriptionConnection=true,defaults=enterprise,"
       "maintNotifications=auto,maintMovingEndpointType=auto,maintRelaxedTimeout=10,"
       "maintRelaxedWindowMax=30,maintPostEventRelaxed=20",
       "redis://h"},
      {"h:10000,defaults=AMR", "rediss://h:10000"},
      {"h:6380,defaults=azure", "rediss://h:6380"},
      {"h:6379,defaults=azure", "redis://h"},
      // Azure's hosts have TLS without the key.
      {"c.redis.cache.windows.net:6380,password=x", "rediss://:x@c.redis.cache.windows.net:6380"},
      {"c.redis.cache.windows.net,password=x", "redis://:x@c.redis.cache.windows.net:6379"},
      {"c.westus.REDIS.azure.net:10000,password=x", "rediss://:x@c.westus.REDIS.azure.net:10000"},
      {"c.westus.redis.azure.net:10000,ssl=false", "redis://c.westus.redis.azure.net:10000"},
      // Sentinels get the master's login unless they have their own.
      {"a,b:1,serviceName=m,ssl=true,defaultDatabase=2", "rediss+sentinel://a:26379,b:1/m/2"},
      {"a,serviceName=m,password=x", "redis+sentinel://:x@a/m?sentinel_user=default&sentinel_password=x"},
      {"a,serviceName=m,user=u,password=x,sentinelPassword=", "redis+sentinel://u:x@a/m"},
      {"a,serviceName=m,user=u,password=x,sentinelUser=v,sentinelPassword=y",
       "redis+sentinel://u:x@a/m?sentinel_user=v&sentinel_password=y"},
  };
  for (const auto& [text, same] : cases) {
    const auto url = parse_node_url(text);
    ASSERT_TRUE(url) << text << ": " << url.error();
    EXPECT_EQ(url, parse_node_url(same)) << text;
    const auto list = split_node_urls(text);
    ASSERT_EQ(list.size(), 1U) << text;
    EXPECT_EQ(parse_node_url(list.front()), url) << text;
  }
}

TEST(RedisString, IsRefusedWithTheReasonAndWithoutThePassword) {
  const Facts split_password{"unknown parameter", "password", "%2C"};
  const Facts list_advice{"list", "quotes", "line"};
  const std::pair<const char*, Facts> cases[] = {
      {"a:1,b:1,password=secret", {"redis+cluster://host1,host2/TAG"}},
      {"h,password=a,secret", {"key=value", "%2C"}},
      {"h,password=a,secret=b", split_password},
      {"h,password=a,,secret=b", split_password},
      {"h,serviceName=m,sentinelPassword=a,secret=b", split_password},
      {"h,secret=", {"parameter 1", "not recognized"}},
      {"h,secret==", {"parameter 1", "not recognized"}},
      {"h,passwordsecret=a", {"parameter 1", "not recognized"}},
      {"h,password=secret,ssl=true,abortConect=false", {"'abortConect'", "not recognized"}},
      {"h:0,password=secret", {"port", "65535"}},
      {"::1,password=secret", {"brackets"}},
      {"!@abstract,password=secret", {"absolute"}},
      {"u:secret@h,ssl=true", {"invalid character", "host"}},
      {"h,ssl=secret", {"'ssl'", "true", "false"}},
      {"h,ssl=true,ssl=false", {"'ssl'", "twice"}},
      {"!/s,ssl=true", {"Unix socket"}},
      {"h,defaults=secret", {"'defaults'", "amr"}},
      {"h,ssl=true,sslProtocols=12288", {"'sslProtocols'", "Tls12"}},
      {"h,name=Order Service ssl=true", {"'name'", "space", "separator"}},
      {"h,defaultDatabase=-2", {"'defaultDatabase'", "number"}},
      {"h,sslHost=i", {"'sslHost'", "TLS", "ssl=true"}},
      {"h,ssl=true,sslProtocols=Tls13", {"'sslProtocols'", "Tls12"}},
      {"h,ssl=true,checkCertificateRevocation=true", {"'checkCertificateRevocation'", "revocation"}},
      {"h,proxy=Twemproxy", {"'proxy'", "not supported"}},
      {"h,tunnel=http://u:secret@i", {"'tunnel'", "not supported"}},
      {"h,$EVAL=", {"'$EVAL'", "command"}},
      {"h,serviceName=m;password=secret", {"'serviceName'", "commas"}},
      {"h,sentinelPassword=secret", {"'sentinelPassword'", "redis+sentinel://"}},
      {"h,abortConnect=false&defaultDatabase=3", {"another parameter"}},
      {"h,password=secret;ssl=true", {"another parameter"}},
      {"a:1,abortConnect=false|b:1", {"another parameter"}},
      // Several nodes without quotes must not become one.
      {"a:1,password=secret,b:1,password=secret", list_advice},
      {"a,password=secret;b,password=secret", list_advice},
      {"a:1,password=secret b:1,ssl=true", list_advice},
      {"a:1,abortConnect=false;b:1,abortConnect=false", list_advice},
      {"a:1,name=shop b:1,abortConnect=false", list_advice},
      {"a,name=shop b.example.org,abortConnect=false", list_advice},
      {"a,name=shop b,name=shop", list_advice},
      {"a:1 b:1,password=secret", list_advice},
      {"a:1,password=secret;redis://b", {"another URL"}},
  };
  for (const auto& [text, why] : cases) {
    const auto url = parse_node_url(text);
    ASSERT_FALSE(url) << text;
    EXPECT_TRUE(mentions(url.error(), why)) << text;
    EXPECT_THAT(url.error(), Not(HasSubstr("secret"))) << text;
    EXPECT_EQ(split_node_urls(text), std::vector<std::string>{text});
  }
}

TEST(RedisString, NeedsItsHost) {
  for (const char* text : {",password=x", " ,h,password=x"}) {
    const auto url = parse_node_url(text);
    ASSERT_FALSE(url) << text;
    EXPECT_TRUE(mentions(url.error(), {"connection string", "start", "host"}));
  }
}

TEST(RedisString, EndsInAListWithItsQuotesOrItsLine) {
  const std::vector<std::string> three{"redis://:x%3by@a:1", "rediss://b:6380", "redis://c"};
  for (const char* list :
       {R"("a:1,password=x;y" "b,ssl=true" redis://c)", R"("a:1,password=x;y","b,ssl=true","redis://c")",
        R"('a:1,password=x;y'; "b,ssl=true", redis://c)", R"("'a:1,password=x;y' 'b,ssl=true' redis://c")",
        "a:1,password=x;y\nb,ssl=true\nredis://c\n", "\"a:1,password=x;y\nb,ssl=true\nredis://c\"",
        "\r\n a:1,\r\n password=x;y,\r\n\r\n b,ssl=true,\r\n redis://c"})
    EXPECT_EQ(split_node_urls(list), three) << list;
  EXPECT_EQ(split_node_urls("redis://a,redis://b,'c,ssl=true'"),
            (std::vector<std::string>{"redis://a", "redis://b", "rediss://c:6380"}));
}

TEST(RedisString, MayHaveSemicolons) {
  const std::pair<const char*, const char*> cases[] = {
      {"server=h:7;password=x;db=3", "redis://:x@h:7/3"},
      {" Db=0; Server = h ;UserName=u;Password=a=;Timeout=3000;", "redis://u:a%3D@h"},
      {"server=h:7", "redis://h:7"},
      {"h:7;password=x;ssl=true", "rediss://:x@h:7"}};
  for (const auto& [text, url] : cases) {
    EXPECT_EQ(parse_node_url(text), parse_node_url(url).value()) << text;
    EXPECT_EQ(parse_node_url(split_node_urls(text).at(0)), parse_node_url(url)) << text;
  }
}

TEST(RedisString, IsNeitherADatabaseNorAListWithSemicolons) {
  for (const char* text : {"server=h;password=x;db=shop", "server=h;uid=u;db=3", "server=h:3306;db=3",
                           "mysql:server=h;db=3", "a:1;password=x;b:2", "server=a:1;db=3;server=b:2",
                           "server=a:1,b:2;db=3", "a:1;password=x,b:2", "server=h:7;password='x'"}) {
    const auto url = parse_node_url(text);
    EXPECT_TRUE(!url || url->is_database()) << text;
  }
}

}  // namespace
}  // namespace redlock
