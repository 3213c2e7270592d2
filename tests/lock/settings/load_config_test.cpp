// The configuration file and the environment as C++ and C programs load them.
#include <gtest/gtest.h>
#include <uv.h>

#include <filesystem>
#include <fstream>
#include <set>

#include "lock/settings/settings_table.h"
#include "redlock/c.h"
#include "redlock/config.h"
#include "tests/support/certificates.h"
#include "tests/support/mentions.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

using namespace std::chrono_literals;
using Texts = std::vector<std::string>;

class LoadConfig : public testing::Test {
 protected:
  void SetUp() override {
    for (const auto& option : settings::kSettings)
      if (option.variable != nullptr) uv_os_unsetenv(option.variable);
    uv_os_unsetenv("REDLOCK_PASSWORD");
  }
  void TearDown() override {
    for (const std::string& name : variables_) uv_os_unsetenv(name.c_str());
  }
  void set(const std::string& name, const std::string& value) {
    uv_os_setenv(variables_.insert(name).first->c_str(), value.c_str());
  }
  std::string write(const std::string& text, const std::string& name = "redlock.conf") {
    const std::filesystem::path path = directory / name;
    std::filesystem::create_directories(path.parent_path());
    std::ofstream(path, std::ios::binary) << text;
    return directory / name;
  }
  ClientOptions loaded(const std::optional<std::string>& file, const ClientOptions& defaults = {}) {
    const auto options = load_config(file, defaults);
    EXPECT_TRUE(options) << options.error().message();
    return options.value_or(ClientOptions{});
  }
  std::string error_of(const std::string& text) {
    const auto options = load_config(write(text));
    EXPECT_TRUE(!options && options.error().code == ErrorCode::invalid) << text;
    return options ? "" : options.error().message();
  }

  TempDirectory directory;

 private:
  std::set<std::string> variables_;
};

TEST_F(LoadConfig, EachSettingReachesItsMember) {
  for (const char* name : {"password", "ca.pem", "cert.pem", "key.pem"}) write("text\n", name);
  const auto options = loaded(
      write("nodes = rediss://a,rediss://b,rediss://c\npassword-file = password\ntls-ca = ca.pem\n"
            "tls-cert = cert.pem\ntls-key = key.pem\ntls-server-name = locks\nprefix = shop:\nttl = 20s\n"
            "max-ttl = 1m\ndeployment = shop\nguard-grace = 9s\nno-guard = true\nno-line = TRUE\n"
            "connect-timeout = 2s\nnode-timeout = 70ms\ncolor = never\nlog-format = json\npassword-timeout = "
            "1s\n"));
  EXPECT_EQ(options.nodes, (Texts{"rediss://a", "rediss://b", "rediss://c"}));
  for (const auto& [path, name] : {std::pair{options.password_file.value_or(""), "password"},
                                   {options.tls.ca_file, "ca.pem"},
                                   {options.tls.certificate_file, "cert.pem"},
                                   {options.tls.key_file, "key.pem"}})
    EXPECT_EQ(std::filesystem::path(path), std::filesystem::path(directory / name));
  EXPECT_EQ((Texts{options.tls.server_name, options.prefix, options.guard.deployment}),
            (Texts{"locks", "shop:", "shop"}));
  EXPECT_EQ(options.default_ttl, 20s);
  EXPECT_EQ(
      std::tuple(options.max_ttl, options.guard.grace, options.connect_timeout, options.min_node_timeout),
      std::tuple(60s, 9s, 2s, 70ms));
  EXPECT_FALSE(options.guard.enabled || options.waiting_line);
  EXPECT_FALSE(loaded(write("nodes = rediss://a\ntls-no-verify = true")).tls.verify);
}

TEST_F(LoadConfig, OnlyTheFirstFileOfTheSearchOrderIsRead) {
  write("nodes = redis://home\nprefix = home:", "xdg/redlock/redlock.conf");
  set("XDG_CONFIG_HOME", directory / "xdg");
  EXPECT_EQ(loaded({}).nodes, Texts{"redis://home"});
  set("REDLOCK_CONFIG", write("nodes = redis://variable", "variable.conf"));
  EXPECT_EQ(loaded({}).nodes, Texts{"redis://variable"});
  EXPECT_EQ(loaded({}).prefix, "lock:");
  EXPECT_EQ(loaded(write("nodes = redis://argument")).nodes, Texts{"redis://argument"});
  EXPECT_TRUE(mentions(load_config(directory / "missing.conf").error().message(), {"missing.conf"}));
}

TEST_F(LoadConfig, VariablesOverrideTheFileAndTheFileOverridesTheDefaults) {
  set("REDLOCK_NODES", "a:1,b:1,c:1");
  set("REDLOCK_PASSWORD", "secret");
  set("REDLOCK_DEPLOYMENT", "");
  const auto options = loaded(write("nodes = redis://file\ndeployment = shop\npassword-file = missing"),
                              {.prefix = "own:", .guard = {.deployment = "own"}});
  EXPECT_EQ(options.nodes, (Texts{"redis://a:1", "redis://b:1", "redis://c:1"}));
  EXPECT_EQ((Texts{options.password.value_or(""), options.guard.deployment, options.prefix}),
            (Texts{"secret", "shop", "own:"}));
  EXPECT_EQ(options.default_ttl, std::nullopt);
}

TEST_F(LoadConfig, TheGuardStaysOnForNodesThatReplaceThoseOfDevelopment) {
  EXPECT_TRUE(loaded(write("nodes = redis://a?dev=true")).guard.enabled);
}

TEST_F(LoadConfig, AMistakeIsNamedWithItsPlaceAndWithoutThePassword) {
  const std::pair<std::string, Facts> mistakes[] = {
      {"", {"no nodes", "REDLOCK_NODES"}},
      {"nodes = redis://a\nmax_ttl = 1m", {"redlock.conf:2", "'max-ttl'"}},
      {"nodes = redis://a\nttl = 1m", {"redlock.conf:2", "1m", "30s"}},
      {"nodes = redis://a\ntls-no-verify = true", {"redlock.conf:2: tls-no-verify is set", "rediss://"}},
      {"nodes = redis://a\npassword-file = missing", {"redlock.conf:2", "missing"}},
      {"nodes = tcp://secret@a", {"redlock.conf:1", "colon before", ":password@host"}},
      {"ttl = 1s\nredis://secret@a?db=1", {"redlock.conf:2", "nodes ="}},
      {"ttl = redis://:secret@a", {"redlock.conf:1"}},
      {std::string(70000, '#'), {"64 KiB"}}};
  for (const auto& [text, facts] : mistakes) {
    EXPECT_TRUE(mentions(error_of(text), facts));
    EXPECT_THAT(error_of(text), Not(HasSubstr("secret")));
  }
}

TEST_F(LoadConfig, NoVariableIsSilentlyWithoutEffect) {
  Texts lines;
  set("REDLOCK_MAXTTL", "1m");
  set("REDLOCK_ALSO", "redis://old");
  loaded(write("nodes = redis://a"),
         {.log = [&](LogLevel, std::string_view line) { lines.emplace_back(line); }});
  ASSERT_EQ(lines.size(), 1U);
  EXPECT_TRUE(mentions(lines[0], {"REDLOCK_MAXTTL", "REDLOCK_MAX_TTL"}));
  set("REDLOCK_PREFIX", "other:");
  EXPECT_TRUE(mentions(error_of("nodes = redis://a"), {"REDLOCK_PREFIX", "prefix = other:"}));
  set("REDLOCK_TLS_CAFILE", "ca.pem");
  EXPECT_TRUE(mentions(error_of("nodes = redis://a"), {"REDLOCK_TLS_CAFILE"}));
}

TEST_F(LoadConfig, APasswordCommandNeedsAnotherSourceOfThePassword) {
  const std::string text = "nodes = redis://app@a\npassword-command = get-token";
  EXPECT_TRUE(mentions(error_of(text), {"redlock.conf:2", "credentials provider"}));
  ClientOptions defaults;
  defaults.credentials = [](const CredentialsRequest&) { return Credentials{}; };
  EXPECT_TRUE(loaded(write(text), defaults).credentials);
  set("REDLOCK_PASSWORD", "secret");
  EXPECT_EQ(loaded(write(text)).password, "secret");
}

TEST_F(LoadConfig, TheSettingsOfACProgramOverrideTheFile) {
  const auto opened = [](const std::string& file, const std::vector<redlock_setting>& settings) {
    redlock_manager manager = 0;
    if (redlock_open_config(file.c_str(), settings.data(), settings.size(), &manager) != REDLOCK_OK)
      return Texts{redlock_message()};
    Texts values;
    for (const char* name : {"prefix", "max_ttl", "default_ttl"}) {
      EXPECT_EQ(redlock_get_setting(manager, name), REDLOCK_OK);
      values.emplace_back(redlock_message());
    }
    for (const char* name : {"password", static_cast<const char*>(nullptr)})
      EXPECT_EQ(redlock_get_setting(manager, name), REDLOCK_INVALID);
    redlock_close(manager);
    return values;
  };
  const std::string node = "unix:///nonexistent/redlock.sock";
  const std::string text = "nodes = " + node + "\nprefix = shop:\nmax-ttl = 1m\n";
  EXPECT_EQ(opened(write(text), {}), (Texts{"shop:", "60000ms", ""}));
  // If the lists were joined, the node would be a duplicate.
  EXPECT_EQ(opened(write(text + "ttl = 2s\npassword-command = get-token"),
                   {{"max_ttl", "5s"}, {"nodes", node.c_str()}, {"credentials", "true"}}),
            (Texts{"shop:", "5000ms", "2000ms"}));
  EXPECT_TRUE(mentions(opened(write(text + "tll = 2s"), {}).front(), {"redlock.conf:4", "'ttl'"}));
}

}  // namespace
}  // namespace redlock::test
