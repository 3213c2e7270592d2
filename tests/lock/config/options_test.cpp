// Tests the checks of options: each fault alone, several faults at once, and warnings. S2 and S6 are rules of
// docs/internals/protocol.md.
#include "redlock/options.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <string>

#include "lock/config/password_file.h"
#include "lock/core/base/ttl.h"
#include "lock/core/messages/request.h"
#include "lock/core/vote/validity.h"
#include "redlock/node_url.h"
#include "tests/support/mentions.h"
#include "tests/support/substrings.h"

namespace redlock {
namespace {

using namespace std::chrono_literals;
using redlock::test::Facts;
using redlock::test::mentions;
using std::chrono::milliseconds;

ClientOptions good() {
  ClientOptions options;
  options.nodes = {"redis://a", "redis://b", "redis://c"};
  return options;
}

std::string errors(const ClientOptions& options) {
  const auto error = validate(options);
  if (!error) return "";
  EXPECT_EQ(error->code, ErrorCode::invalid);
  return error->detail;
}

std::string errors(const AcquireOptions& options, const ClientOptions& client = good()) {
  const auto error = validate(options, client);
  if (!error) return "";
  EXPECT_EQ(error->code, ErrorCode::invalid);
  return error->detail;
}

std::string faults_with_nodes(std::vector<std::string> nodes) {
  auto options = good();
  options.nodes = std::move(nodes);
  return errors(options);
}

TEST(ClientOptions, DefaultsWithNodesAreValid) {
  EXPECT_EQ(errors(good()), "");
  EXPECT_EQ(faults_with_nodes({"redis://a"}), "");
  EXPECT_EQ(faults_with_nodes({"unix:///a", "redis://a", "redis://a:1", "redis://[::1]"}), "");
}

TEST(ClientOptions, LimitsTheNumberOfNodes) {
  EXPECT_TRUE(mentions(faults_with_nodes({}), {"no nodes"}));
  std::vector<std::string> nodes;
  for (int i = 0; i < core::kMaxNodes; ++i) nodes.push_back("redis://n" + std::to_string(i));
  EXPECT_EQ(faults_with_nodes(nodes), "");
  nodes.emplace_back("redis://one-more");
  EXPECT_TRUE(mentions(faults_with_nodes(nodes), {"16", "maximum", "15"}));
}

// Two names for one server would give that server two votes (S6).
TEST(ClientOptions, FindsTheSameServerTwice) {
  const std::pair<const char*, const char*> duplicates[] = {
      {"redis://a", "redis://a"},
      {"redis://a", "redis://A:6379/5"},
      {"redis://a", "redis://user:pw@a"},
      {"redis://[::1]", "redis://[0:0:0:0:0:0:0:1]"},
      {"redis://[2001:DB8::1]", "redis://[2001:db8::1]:6379"},
      {"unix:///run/s", "unix:///run/s?db=1"},
      {"unix:///run/s", "unix:///run//./s"},
      {"unix:///run/s", "unix://:pw@/run/x/../s"},
      {"redis+sentinel://a,b/m", "redis+sentinel://:pw@B:26379,c/m/1?sentinel_password=pw"},
      {"redis+sentinel://a/m", "rediss+sentinel://c,A/m"},
      {"postgresql://a/shop", "postgres://joe:pw@A:5432/shop?sslmode=require"},
      {"postgresql://a/shop", "postgresql://a/another"},
      {"postgresql:///shop?host=/run/pg", "postgresql://%2Frun%2F%2Fpg:5432/shop"},
      {"mariadb://[::1]/shop", "mysql://joe:pw@[0::1]/shop?lock=session"},
      {"postgresql:///shop", "postgresql://localhost/shop"},
  };
  for (const auto& [one, other] : duplicates) {
    const auto text = faults_with_nodes({one, "redis://between", other});
    EXPECT_TRUE(mentions(text, {"node 3:", "same server", "node 1"})) << one << " " << other;
    EXPECT_THAT(text, Not(HasSubstr("pw")));
  }
  EXPECT_EQ(faults_with_nodes({"unix:///run/s", "unix:///run/S"}), "");
  EXPECT_EQ(faults_with_nodes({"redis+sentinel://a,b/m", "redis+sentinel://a,b/n"}), "");
  EXPECT_EQ(faults_with_nodes({"redis+sentinel://a/m", "redis+sentinel://b/m", "redis://a:26379"}), "");
}

TEST(ClientOptions, InvalidNodesAreNotReportedAsDuplicates) {
  const std::string why = parse_node_url("x").error();
  EXPECT_EQ(faults_with_nodes({"x", "x"}), "node 1: " + why + "; node 2: " + why);
}

TEST(ClientOptions, AUserNeedsAPassword) {
  auto options = good();
  options.nodes[1] = "redis://joe@b";
  EXPECT_TRUE(
      mentions(errors(options), {"node 2", "b:6379", "colon before", ":password@host", "user:@host"}));
  options.password = "pw";
  EXPECT_EQ(errors(options), "");
  options = good();
  options.nodes = {"postgresql://joe@b/shop"};  // may know its user by the name of the system's user
  EXPECT_EQ(errors(options), "");
  options = good();
  options.user = "joe";
  EXPECT_TRUE(mentions(errors(options), {"user", "password"}));
  options.password = "";
  EXPECT_EQ(errors(options), "");
}

TEST(ClientOptions, DurationsHaveLimits) {
  const std::pair<const char*, milliseconds ClientOptions::*> members[] = {
      {"max_ttl", &ClientOptions::max_ttl},
      {"connect_timeout", &ClientOptions::connect_timeout},
      {"min_node_timeout", &ClientOptions::min_node_timeout},
  };
  for (const auto& [name, member] : members) {
    for (const auto wrong : {0ms, -1ms, milliseconds::min()}) {
      auto options = good();
      options.*member = wrong;
      EXPECT_TRUE(mentions(errors(options), {name, "minimum", "1ms"}));
    }
    auto options = good();
    options.*member = milliseconds::max();
    EXPECT_TRUE(mentions(errors(options), {name, "10000h"}));
    options.*member = 1ms;
    EXPECT_EQ(errors(options), "");
    options.*member = 10000h;
    EXPECT_EQ(errors(options), "");
  }
}

TEST(ClientOptions, ReportsAllErrorsAtOnceAndNoPassword) {
  ClientOptions options;
  options.nodes = {"redis://u:hunter2@h:99999", "redis://a", "redis://:hunter2@a/1"};
  options.max_ttl = 0ms;
  options.connect_timeout = -5s;
  options.max_waiters_per_name = 0;
  options.user = "u";
  const auto text = errors(options);
  EXPECT_TRUE(mentions(text, {"node 1", "65535"}));
  EXPECT_TRUE(mentions(text, {"node 3: a:6379/1", "same server", "node 2"}));
  EXPECT_TRUE(mentions(
      text, {"user", "password", "max_ttl", "0s", "connect_timeout", "-5s", "max_waiters_per_name"}));
  EXPECT_THAT(text, Not(HasSubstr("hunter2")));
  EXPECT_TRUE(validate(options)->message().ends_with(": " + text));
}

// Creates a temporary directory for password files and other files.
class ClientOptionsFiles : public testing::Test {
 protected:
  ClientOptionsFiles() {
    std::string pattern = (std::filesystem::temp_directory_path() / "redlock-options-XXXXXX").string();
    if (mkdtemp(pattern.data()) == nullptr) throw std::runtime_error("no temporary directory");
    directory_ = pattern;
  }
  ~ClientOptionsFiles() override { std::filesystem::remove_all(directory_); }
  [[nodiscard]] std::string write(const std::string& name, const std::string& text) const {
    std::ofstream(directory_ + "/" + name, std::ios::binary) << text;
    return directory_ + "/" + name;
  }

  std::string directory_;
};

TEST_F(ClientOptionsFiles, APasswordFileNeedsARegularFileWithAShortFirstLine) {
  auto options = good();
  options.password_file = write("good", "hunter2\nand more\n");
  options.user = "u";
  EXPECT_EQ(errors(options), "");
  options.password = "hunter2";
  EXPECT_TRUE(mentions(errors(options), {"'password'", "'password_file'"}));
  options.password.reset();
  options.password_file = write("empty", "\nhunter2\n");
  EXPECT_TRUE(mentions(errors(options), {"first line", "empty"}));
  options.password_file = write("long", std::string(4096, 'x'));
  EXPECT_TRUE(mentions(errors(options), {"4095 bytes"}));
  options.password_file = write("longest", std::string(4095, 'x'));
  EXPECT_EQ(errors(options), "");
  options.password_file = directory_ + "/none";
  EXPECT_THAT(errors(options), HasSubstr("No such file"));
  options.password_file = directory_;
  EXPECT_TRUE(mentions(errors(options), {directory_, "regular file"}));
}

// The same password, as editors, PowerShell and Windows save it.
TEST_F(ClientOptionsFiles, APasswordIsTheSameHoweverItsFileWasSaved) {
  using namespace std::string_literals;
  for (const std::string& saved :
       {"h\u00fcnter2"s, "h\u00fcnter2\n"s, "h\u00fcnter2\r\n"s, "\xef\xbb\xbfh\u00fcnter2\r\n"s}) {
    const auto password = options::read_password_file(write("password", saved));
    ASSERT_TRUE(password) << password.error();
    EXPECT_EQ(*password, "h\u00fcnter2");
  }
}

// If the library shortened a password, the server would refuse it, and the server's error would not show why.
TEST_F(ClientOptionsFiles, APasswordIsNeverShortened) {
  using namespace std::string_literals;
  const std::pair<std::string, Facts> files[] = {
      {"\xff\xfeh\0u\0n\0\r\0\n\0"s, {"NUL", "UTF-8"}},
      {"\xfe\xff\0h\0u\0n\0\n"s, {"NUL", "UTF-8"}},
      {"h\0u\0n\0t\0\r\0\n\0"s, {"NUL", "UTF-8"}},
      {"hun\0ter2\n"s, {"NUL"}},
      {"\xef\xbb\xbf" + std::string(4094, 'x'), {"4095 bytes"}},
  };
  for (const auto& [saved, why] : files) {
    const auto password = options::read_password_file(write("password", saved));
    ASSERT_FALSE(password) << why.front() << ": " << *password;
    EXPECT_TRUE(mentions(password.error(), why));
    EXPECT_THAT(password.error(), Not(HasSubstr("hun")));
  }
  // A password need not be UTF-8, and later lines do not matter.
  const auto password = options::read_password_file(write("password", "h\xfcn\n\0"s));
  ASSERT_TRUE(password) << password.error();
  EXPECT_EQ(*password, "h\xfcn");
}

TEST(PasswordDoubts, AreReportedForSpacesQuotesAndEncodings) {
  for (const char* password : {" x", "x ", "x\t", "x\r"})
    EXPECT_THAT(options::doubt_about_password(password), HasSubstr("whitespace")) << password;
  for (const char* password : {"'x'", "\"x\""})
    EXPECT_THAT(options::doubt_about_password(password), HasSubstr("quotes")) << password;
  EXPECT_THAT(options::doubt_about_password("h\xfcnter2"), HasSubstr("not valid UTF-8"));
  for (const char* password : {"", "x", "h\u00fcnter2", "'", "'x", "x y", "'x\""})
    EXPECT_EQ(options::doubt_about_password(password), "") << password;
}

TEST_F(ClientOptionsFiles, TlsOptionsMustFitEachOther) {
  auto options = good();
  const auto file = write("pem", "");
  options.tls.ca_file = file;
  EXPECT_TRUE(mentions(errors(options), {"TLS", "rediss://", "?sslmode=verify-full"}));
  options.nodes = {"rediss://a", "rediss://b", "rediss://c"};
  EXPECT_EQ(errors(options), "");
  EXPECT_TRUE(warnings(options).empty());
  options.tls.certificate_file = file;
  EXPECT_TRUE(mentions(errors(options), {"tls.certificate_file", "tls.key_file"}));
  options.tls.key_file = directory_ + "/none";
  options.tls.verify = false;
  EXPECT_TRUE(mentions(errors(options),
                       {"tls.ca_file", "tls.verify", "tls.key_file", options.tls.key_file, "No such"}));
  for (const auto& name :
       {std::string(254, 'a'), std::string("a\0b", 3), std::string("a b"), std::string("\n")}) {
    options.tls = {};
    options.tls.server_name = name;
    EXPECT_TRUE(mentions(errors(options), {"tls.server_name", "host name"}));
  }
  options.tls.server_name = "a.example";
  EXPECT_EQ(errors(options), "");
  options.tls = {};
  options.tls.verify = false;
  options.nodes[0] = "redis://a";
  EXPECT_EQ(errors(options), "");
  ASSERT_EQ(warnings(options).size(), 2U);
  EXPECT_TRUE(mentions(warnings(options)[0], {"1 of 3", "without TLS"}));
  EXPECT_TRUE(mentions(warnings(options)[1], {"tls.verify"}));
}

TEST(ClientOptions, ATlsOptionKeepsTheCommonPasswordFromNetworksWithoutTls) {
  auto options = good();
  options.password = "secret";
  options.tls.server_name = "a.example";
  options.nodes = {"rediss://a", "redis://b", "rediss://c"};
  EXPECT_TRUE(mentions(errors(options), {"tls.server_name", "b:6379", "password", "rediss://"}));
  options.nodes = {"rediss://a", "redis://:own@b", "unix:///c"};
  EXPECT_EQ(errors(options), "");
}

TEST(ClientOptions, WarnsAboutUnwiseNumbersOfNodes) {
  auto options = good();
  EXPECT_TRUE(warnings(options).empty());
  options.nodes.resize(1);
  ASSERT_EQ(warnings(options).size(), 1U);
  EXPECT_TRUE(mentions(warnings(options)[0], {"single node", "redundancy"}));
  options.nodes = {"postgresql://a/shop"};
  EXPECT_TRUE(warnings(options).empty());
  options.nodes = {"sqlite:/a.db"};
  EXPECT_TRUE(warnings(options).empty());
  options.nodes.resize(4, "redis://x");
  ASSERT_EQ(warnings(options).size(), 1U);
  EXPECT_TRUE(mentions(warnings(options)[0], {"4 nodes", "3 nodes", "odd"}));
  options.nodes.resize(2);
  EXPECT_TRUE(mentions(warnings(options)[0], {"2 nodes", "single node", "3 nodes"}));
}

TEST(AcquireOptions, DefaultsAreValid) {
  EXPECT_EQ(errors(AcquireOptions{}), "");
}

// A ttl is accepted exactly if it is longer than its drift, so that the lease has some validity (S2).
TEST(AcquireOptions, TtlIsLongerThanItsDrift) {
  for (int ms = -10; ms <= 1000; ++ms) {
    AcquireOptions options;
    options.ttl = milliseconds{ms};
    const bool works = core::ttl_of(options) > core::drift(core::ttl_of(options)) + core::kSignalMargin;
    EXPECT_EQ(errors(options).empty(), works) << ms;
  }
}

TEST(AcquireOptions, TtlIsAtMostMaxTtl) {
  AcquireOptions options;
  options.ttl = 30s;
  EXPECT_EQ(errors(options), "");
  options.ttl = 30001ms;
  EXPECT_TRUE(mentions(errors(options), {"ttl", "30001ms", "max_ttl", "30s"}));
  options.ttl = milliseconds::max();
  EXPECT_TRUE(mentions(errors(options), {"ttl", "10000h"}));
}

TEST(AcquireOptions, MinValidityIsLessThanTtlLessDrift) {
  AcquireOptions options;
  options.ttl = 10s;  // the drift is 102 ms, so at most 9898 ms remain
  options.min_validity = 9897ms;
  EXPECT_EQ(errors(options), "");
  options.min_validity = 9898ms;
  EXPECT_TRUE(mentions(errors(options), {"min_validity", "9898ms", "ttl", "10s"}));
  options.min_validity = -1ms;
  EXPECT_TRUE(mentions(errors(options), {"min_validity", "negative"}));
  options.min_validity = milliseconds::max();
  EXPECT_NE(errors(options), "");
}

TEST(AcquireOptions, WaitAndMaxHoldHaveLimits) {
  AcquireOptions options;
  options.wait = 0ms;
  options.max_hold = 5ms;
  EXPECT_EQ(errors(options), "");
  options.wait = -1ms;
  options.max_hold = 0ms;
  EXPECT_TRUE(mentions(errors(options), {"wait", "-1ms", "max_hold", "0s", "5ms"}));
  options.wait = milliseconds::max();
  options.max_hold = milliseconds::max();
  EXPECT_TRUE(mentions(errors(options), {"wait", "max_hold", "10000h"}));
}

TEST(AcquireOptions, MaxHoldMustExceedMinValidity) {
  AcquireOptions options;
  options.min_validity = 2s;
  options.max_hold = 2001ms;
  EXPECT_EQ(errors(options), "");
  options.max_hold = 2s;
  EXPECT_TRUE(mentions(errors(options), {"max_hold", "min_validity", "2s"}));
}

TEST(AcquireOptions, MinHoldIsAtMostMaxTtlAndMaxHold) {
  AcquireOptions options;
  options.min_hold = 30s;
  EXPECT_EQ(errors(options), "");
  options.max_hold = 30s;
  EXPECT_EQ(errors(options), "");
  options.max_hold = 29s;
  EXPECT_TRUE(mentions(errors(options), {"min_hold", "30s", "max_hold", "29s"}));
  options.max_hold.reset();
  options.min_hold = 31s;
  EXPECT_TRUE(mentions(errors(options), {"min_hold", "31s", "max_ttl", "30s", "release()"}));
  options.min_hold = -1ms;
  EXPECT_TRUE(mentions(errors(options), {"min_hold", "negative"}));
}

TEST(AcquireOptions, ReportsAllErrorsAtOnce) {
  AcquireOptions options;
  options.ttl = 1ms;
  options.wait = -1ms;
  options.min_validity = -1ms;
  options.max_hold = -1ms;
  EXPECT_TRUE(mentions(errors(options), {"ttl", "wait", "-1ms", "min_validity", "negative", "max_hold"}));
}

}  // namespace
}  // namespace redlock
