// Which TCP ports of the agent need a client password.
#include "cli/settings/port_access.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "tests/support/mentions.h"
#include "tests/support/substrings.h"

namespace redlock::cli {
namespace {

struct PortCase {
  ClientOptions client{.nodes = {"redis://a"}};
  std::string also{};
  bool is_dev = false;
  std::string host = "127.0.0.1";
  std::string reason{};  // a part of the error

  [[nodiscard]] std::optional<std::string> error() const {
    return open_port_error({host, 6380}, client, also, is_dev);
  }
};

TlsOptions with_client_certificate() {
  return {.certificate_file = "/client.pem", .key_file = "/client.key"};
}

TEST(AgentPort, NeedsNoPasswordIfTheAgentLendsNoAccess) {
  const std::vector<PortCase> cases{
      {},
      {.host = "127.8.0.1"},
      {.host = "::1"},
      {.client = {.nodes = {"redis://a/2", "redis://b", "redis://c"}}},
      {.client = {.nodes = {"rediss://a"}, .tls = {.ca_file = "/ca.pem"}}},
      {.client = {.nodes = {"redis+sentinel://a,b/master"}}},
      {.client = {.nodes = {"redis+cluster://a,b/tag"}}},
      {.also = "redis://old"},
      {.client = {}, .is_dev = true},
      {.client = {.nodes = {"redis://:secret@a"}}, .is_dev = true},
      {.client = {.password = "secret", .tls = with_client_certificate()},
       .also = "redis://old",
       .is_dev = true},
  };
  for (std::size_t row = 0; row < cases.size(); ++row) EXPECT_EQ(cases[row].error(), std::nullopt) << row;
}

TEST(AgentPort, OtherwiseTheErrorNamesTheReasonAndBothCuresButNoSecret) {
  const auto provider = [](const CredentialsRequest&) { return Credentials{"secret", "secret"}; };
  const std::vector<PortCase> cases{
      {.host = "0.0.0.0", .reason = "other hosts"},
      {.host = "::", .reason = "other hosts"},
      {.is_dev = true, .host = "10.0.0.1", .reason = "other hosts"},
      {.client = {.nodes = {"redis://:secret@a"}}, .reason = "credentials for a:6379"},
      {.client = {.nodes = {"redis://secret@a"}}, .reason = "credentials"},
      {.client = {.nodes = {"redis://a?password=secret"}}, .reason = "credentials"},
      {.client = {.nodes = {"redis://a", "redis://:secret@b", "redis://c"}}, .reason = "b:6379"},
      {.client = {.nodes = {"redis://a"}, .password = "secret"}, .reason = "credentials"},
      {.client = {.nodes = {"redis://a"}, .user = "secret"}, .reason = "credentials"},
      {.client = {.nodes = {"redis://a"}, .password_file = "/secret"}, .reason = "credentials"},
      {.client = {.nodes = {"redis://a"}, .credentials = provider}, .reason = "credentials"},
      {.client = {.nodes = {"rediss://a"}, .tls = with_client_certificate()}, .reason = "certificate"},
      {.client = {.nodes = {"redis+sentinel://a/master?sentinel_password=secret"}}, .reason = "credentials"},
      {.client = {.nodes = {"redis+sentinel://:secret@a/master"}}, .reason = "credentials"},
      {.client = {.nodes = {"redis+cluster://:secret@a/tag"}}, .reason = "credentials"},
      {.client = {.nodes = {"unix:///run/redis.sock"}}, .reason = "socket /run/redis.sock"},
      {.client = {.nodes = {"postgresql://a/shop"}}, .reason = "database"},
      {.client = {.nodes = {"mariadb://app:secret@a/shop"}}, .reason = "database"},
      {.client = {.nodes = {"sqlite:/locks.db?dev=true"}}, .reason = "database /locks.db"},
      {.client = {.nodes = {"unknown://:secret@a"}}, .reason = "nodes"},
      {.also = "redis://:secret@old", .reason = "credentials for old:6379"},
      {.also = "redis://:secret@old", .is_dev = true, .reason = "credentials for old:6379"},
      {.also = "unix:///run/old.sock", .reason = "socket /run/old.sock"},
      {.client = {.nodes = {"redis://a"}, .tls = with_client_certificate()},
       .also = "rediss://old",
       .reason = "certificate for old:6379"},
  };
  for (std::size_t row = 0; row < cases.size(); ++row) {
    const std::string error = cases[row].error().value_or("");
    EXPECT_THAT(error, HasSubstr(cases[row].reason)) << row;
    EXPECT_TRUE(test::mentions(error, {cases[row].host, "6380", "--client-password-file", "unix:PATH"}))
        << row;
    EXPECT_THAT(error, Not(HasSubstr("secret"))) << row;
  }
}

}  // namespace
}  // namespace redlock::cli
