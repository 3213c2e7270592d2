// Parameters of other clients in the URL of a Redis node.
#include "lock/config/redis_parameters.h"
#include "lock/config/node_parameters.h"

#include <gtest/gtest.h>

#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "tests/support/mentions.h"
#include "tests/support/substrings.h"

namespace redlock {
namespace {

using redlock::test::Facts;
using redlock::test::mentions;

TEST(RedisParameters, AreHonouredOrHaveNoEffect) {
  const std::pair<const char*, const char*> cases[] = {
      {"redis://h/1?protocol=3", "redis://h/1"},
      {"redis://h?db=2", "redis://h/2"},
      {"redis://h/?database=2", "redis://h/2"},
      {"redis://h/2?db=2", "redis://h/2"},
      {"redis://h?username=u&password=a+b%26=", "redis://u:a+b&=@h"},
      {"redis://u@h?password=p", "redis://u:p@h"},
      {"unix:///s?db=1&user=u&pass=p&protocol=resp3", "unix://u:p@/s?db=1"},
      {"redis://h?ssl=true", "rediss://h:6379"},
      {"redis://h?ssl_cert_reqs=none", "redis://h"},
      {"redis://h?socket_timeout=5&retry_on_timeout=True&health_check_interval=30&max_connections=9",
       "redis://h"},
      {"redis://h?read_timeout=3s&pool_size=10&client_name=app&max_retries=-1&read_only=false", "redis://h"},
      {"redis://h?family=0&maxRetriesPerRequest=3&timeout=10s&clientName=app&persistent=1", "redis://h"},
      {"rediss://h#insecure", "rediss://h?ssl_cert_reqs=CERT_NONE"},
      {"rediss://h?verifyPeer=NONE", "rediss://h?skip_verify=true"},
      {"rediss://h?ssl_cert_reqs=required&ssl_check_hostname=false", "rediss://h?ssl[verify_peer]=1"},
      {"redis+sentinel://a,b/m?db=1&password=p&protocol=2", "redis+sentinel://:p@a,b/m/1"},
      {"redis://h?name=shop%2Forders&password=a?b=", "redis://:a%3Fb=@h"},
      {"redis://h?replica_proof=on", "redis://h"},
      {"redis://h?replicaProof=false", "redis://h?replica_proof=off"},
      {"valkey://h", "redis://h"},
      {"VALKEYS://h/1", "rediss://h/1"},
      {"valkeys+sentinel://a,b/m", "rediss+sentinel://a,b/m"},
  };
  for (const auto& [text, same] : cases) {
    const auto url = parse_node_url(text);
    ASSERT_TRUE(url) << text << ": " << url.error();
    EXPECT_EQ(url, parse_node_url(same)) << text;
    EXPECT_EQ(split_node_urls(text), std::vector<std::string>{text});
  }
}

TEST(RedisParameters, AreRefusedByNameAndWithoutThePassword) {
  const std::pair<const char*, Facts> cases[] = {
      {"redis://:secret@h/0?colour=secret", {"'colour'", "not recognized"}},
      {"redis://h?password=a&secret=b", {"unknown parameter", "password", "%26"}},
      {"redis://h?password=a&secret", {"&", "%26"}},
      {"redis://h?password=a@secret", {"@", "%40"}},
      {"redis://:secret@h?password=secret", {"'password'", "credentials"}},
      {"redis://h/0?db=2", {"'db'", "path"}},
      {"redis://h?db=1&database=2", {"'database'", "twice"}},
      // A wrong separator must not make a node, a database or TLS vanish, nor show a password.
      {"redis://h?timeout=5?db=3", {"'timeout'", "another parameter"}},
      {"redis://h?timeout=5/3", {"'timeout'", "another parameter"}},
      {"redis://h?client_name=app/3", {"'client_name'", "another parameter"}},
      {"redis://h?name=a?colour=red", {"'name'", "another parameter"}},
      {"redis://h?password=secret?ssl=true", {"'password'", "another parameter"}},
      {"redis://h:1?password=secret;i:2", {"'password'", "next node"}},
      {"redis://h&password=secret", {"invalid character", "host"}},
      {"redis+sentinel://h,password=secret/m", {"invalid character", "host"}},
      {"redis+sentinel://h/m&password=secret", {"?", "first parameter"}},
      {"unix:///s&password=secret", {"?", "first parameter"}},
      {"redis://h?protocol=4", {"'protocol'", "2", "3"}},
      {"redis://h?keyPrefix=app:", {"'keyPrefix'", "'prefix'"}},
      {"redis://h?addr=i:7001", {"redis+cluster://"}},
      {"redis://h?master_name=m", {"redis+sentinel://"}},
      {"redis://h?route_randomly=true", {"'route_randomly'", "replicas"}},
      {"redis://h?dial_timeout=soon", {"'dial_timeout'", "duration"}},
      {"redis://h?ssl_cert_reqs=required", {"'ssl_cert_reqs'", "TLS", "rediss://"}},
      {"rediss://h?ssl=false", {"'ssl'", "TLS", "scheme"}},
      {"rediss://h?ssl_cert_reqs=", {"'ssl_cert_reqs'", "required", "none"}},
      {"rediss://h?ssl_ciphers=HIGH", {"'ssl_ciphers'", "not supported"}},
      {"rediss://h?ssl_password=secret", {"'ssl_password'", "tls.key_file"}},
      {"rediss://h?ssl_validate_ocsp=true", {"'ssl_validate_ocsp'", "revocation"}},
  };
  for (const auto& [text, why] : cases) {
    const auto url = parse_node_url(text);
    ASSERT_FALSE(url) << text;
    EXPECT_TRUE(mentions(url.error(), why)) << text;
    EXPECT_THAT(url.error(), Not(HasSubstr("secret"))) << text;
  }
}

TEST(RedisParameters, ConnectTimeoutsHaveTheUnitOfTheirLibrary) {
  for (const std::string query : {"connectTimeout=2500", "socket_connect_timeout=2.5", "connect_timeout=2.5",
                                  "dial_timeout=2500ms", "dial_timeout=2.5s"})
    EXPECT_EQ(options::connect_timeout_of(parse_node_url("redis://h?" + query).value()).count(), 2500)
        << query;
}

TEST(RedisParameters, ThoseAboutTlsMustAgreeWithTheSettings) {
  const std::tuple<const char*, TlsOptions, TlsOptions> cases[] = {
      // the node, settings that agree, and settings that do not
      {"rediss://h?ssl_cert_reqs=none", {.verify = false}, {}},
      {"rediss://h?ssl_cert_reqs=required", {}, {.verify = false}},
      {"rediss://h?skip_verify=false", {}, {.verify = false}},
      {"h,ssl=true,sslHost=H", {}, {.server_name = "i"}},
      {"h,ssl=true,sslHost=i", {.server_name = "i"}, {}},
      {"rediss://h?ssl_ca_certs=/ca", {.ca_file = "/ca"}, {}},
      {"rediss://h?ssl_certfile=/c", {.certificate_file = "/c"}, {.certificate_file = "/d"}},
      {"rediss://h?ssl_keyfile=/k", {.key_file = "/k"}, {}},
  };
  for (const auto& [node, same, other] : cases) {
    EXPECT_EQ(options::tls_mismatch(parse_node_url(node).value(), same), std::nullopt) << node;
    ClientOptions client;
    client.nodes = {node};
    client.tls = other;
    const auto error = validate(client);
    ASSERT_TRUE(error) << node;
    EXPECT_TRUE(error->detail.starts_with("node 1: ")) << error->detail;
  }
}

TEST(RedisParameters, DoNotSwallowTheNextNodeOfAList) {
  for (const std::string query : {"?protocol=3", "?client_name=app", "?password=p", "?password=a,b,c&db=1"})
    for (const char* between : {",", ";", " ", "\n", "' '"}) {
      const std::vector<std::string> nodes{"redis://a" + query, "redis://b" + query};
      const std::string quote = *between == '\'' ? "'" : "";
      const std::string list = quote + nodes[0] + between + nodes[1] + quote;
      EXPECT_EQ(split_node_urls(list), nodes) << list;
    }
  EXPECT_EQ(split_node_urls("mariadb://h/d?password=a,b").size(), 1U);
}

TEST(RedisParameters, CredentialsCanBeRemovedWhereverTheyAre) {
  const std::pair<const char*, const char*> cases[] = {
      {"redis://u:p@h/1", "redis://h/1"},
      {"redis://h?user=u&ssl=true&password=p&ssl_certfile=/c&db=1", "redis://h?ssl=true&db=1"},
      {"h,user=u,password=p@q,ssl=true", "rediss://h:6380"},
      {"redis+sentinel://:p@a/m?sentinel_password=q", "redis+sentinel://a/m?sentinel_password=q"},
  };
  for (const auto& [node, without] : cases) EXPECT_EQ(options::without_login(node), without);
}

}  // namespace
}  // namespace redlock
