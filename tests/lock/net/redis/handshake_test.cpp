// The handshake is the first commands that a client sends on a connection. The tests check these commands,
// and what each reply means for the node, without a server.
#include "lock/net/discovery/handshake.h"

#include <gtest/gtest.h>

#include "tests/support/mentions.h"
#include "tests/support/substrings.h"
#include "tests/support/transport.h"

namespace redlock::net {
namespace {

using redis::Value;
using Step = Handshake::Step;
using redlock::test::mentions;

Value value(Value::Type type, std::string text, std::int64_t integer = 0) {
  Value result;
  result.type = type;
  result.text = std::move(text);
  result.integer = integer;
  return result;
}

Value ok() {
  return value(Value::Type::status, "OK");
}
Value error(std::string text) {
  return value(Value::Type::error, std::move(text));
}

NodeUrl url_with(std::string user, std::string password, std::uint32_t database) {
  NodeUrl url = test::tcp_url(6379);
  url.user = std::move(user);
  url.has_password = !password.empty();
  url.password = std::move(password);
  url.database = database;
  return url;
}

TEST(Handshake, SendsNoMoreThanIsNeeded) {
  const std::string rest =
      "*2\r\n$6\r\nCLIENT\r\n$2\r\nID\r\n"
      "*3\r\n$6\r\nCLIENT\r\n$7\r\nSETNAME\r\n$7\r\nredlock\r\n"
      "*2\r\n$4\r\nINFO\r\n$6\r\nserver\r\n"
      "*3\r\n$7\r\nEVALSHA\r\n$40\r\n0000000000000000000000000000000000000000\r\n$1\r\n0\r\n";
  EXPECT_EQ(Handshake(url_with("", "", 0)).begin(), rest);
  EXPECT_EQ(Handshake(url_with("", "pw", 0)).begin(), "*2\r\n$4\r\nAUTH\r\n$2\r\npw\r\n" + rest);
  EXPECT_EQ(Handshake(url_with("ann", "pw", 12)).begin(),
            "*3\r\n$4\r\nAUTH\r\n$3\r\nann\r\n$2\r\npw\r\n*2\r\n$6\r\nSELECT\r\n$2\r\n12\r\n" + rest);
}

TEST(Handshake, ReadsTheClientIdAndTheRunId) {
  Handshake handshake(url_with("", "pw", 1));
  for (int connection = 1; connection <= 2; ++connection) {
    handshake.begin();
    EXPECT_EQ(handshake.on_value(ok()), Step::more);
    EXPECT_EQ(handshake.on_value(ok()), Step::more);
    EXPECT_EQ(handshake.on_value(value(Value::Type::integer, "", connection)), Step::more);
    EXPECT_EQ(handshake.on_value(ok()), Step::more);
    EXPECT_EQ(
        handshake.on_value(value(Value::Type::bulk, "# Server\r\nredis_mode:standalone\r\nrun_id:abc\r\n")),
        Step::more);
    EXPECT_EQ(handshake.on_value(error("NOSCRIPT No matching script.")), Step::ready);
    EXPECT_EQ(handshake.shortcomings(), "");
    EXPECT_EQ(handshake.identity().client_id, connection);
    EXPECT_EQ(handshake.identity().run_id, "abc");
  }
}

TEST(Handshake, ToleratesForbiddenCommandsButNoFailedAuthentication) {
  Handshake handshake(url_with("", "", 0));
  handshake.begin();
  EXPECT_EQ(handshake.on_value(error("NOPERM no permission to run 'client|id'")), Step::more);
  EXPECT_EQ(handshake.on_value(error("ERR unknown command 'CLIENT'")), Step::more);
  EXPECT_EQ(handshake.on_value(error("NOPERM no permission to run 'info'")), Step::more);
  EXPECT_EQ(handshake.on_value(error("NOPERM no permission to run 'evalsha'")), Step::ready);
  for (const char* part : {"CLIENT ID is unavailable", "; INFO is unavailable", "; EVALSHA is unavailable",
                           "(NOPERM no permission to run 'info')"})
    EXPECT_THAT(handshake.shortcomings(), HasSubstr(part));
  EXPECT_EQ(handshake.identity().client_id, 0);
  EXPECT_FALSE(handshake.identity().same_server(handshake.identity())) << "unknown is not the same";

  handshake.begin();
  EXPECT_EQ(handshake.on_value(error("NOAUTH Authentication required.")), Step::refused);
  EXPECT_EQ(handshake.refusal().kind, core::ReplyKind::failed);
  EXPECT_EQ(handshake.refusal().cause, Cause::authentication);
  EXPECT_EQ(handshake.complaint(), "NOAUTH Authentication required.");

  handshake.begin();
  // Exact text: Redis's own error is the input.
  EXPECT_EQ(handshake.on_value(error("ERR max number of clients reached")), Step::refused);
  EXPECT_EQ(handshake.refusal().kind, core::ReplyKind::unknown);
  EXPECT_EQ(handshake.refusal().cause, Cause::max_clients);
}

TEST(Handshake, AuthenticationAndDatabaseMustSucceed) {
  Handshake handshake(url_with("", "pw", 1));
  handshake.begin();
  EXPECT_EQ(handshake.on_value(error("ERR unknown command 'AUTH', with args beginning with: 'pw'")),
            Step::refused);
  EXPECT_EQ(handshake.refusal().cause, Cause::authentication);
  EXPECT_EQ(handshake.complaint(), "ERR unknown command 'AUTH'");
  handshake.begin();
  EXPECT_EQ(handshake.on_value(ok()), Step::more);
  // Exact text: Redis's own error is the input.
  EXPECT_EQ(handshake.on_value(error("ERR DB index is out of range")), Step::refused);
  EXPECT_EQ(handshake.refusal().cause, Cause::other);
  handshake.begin();
  EXPECT_EQ(handshake.on_value(ok()), Step::more);
  EXPECT_EQ(handshake.on_value(error("NOPERM no permission to run 'select'")), Step::refused);
  EXPECT_EQ(handshake.refusal().kind, core::ReplyKind::failed);
}

// Runs a handshake. `info` is the reply to INFO. `script` is the reply to a command that tests whether the
// client may run scripts. Returns the result of the last step.
Handshake::Step after(Handshake& handshake, const Value& info, const Value& script) {
  handshake.begin();
  EXPECT_EQ(handshake.on_value(value(Value::Type::integer, "", 1)), Step::more);
  EXPECT_EQ(handshake.on_value(ok()), Step::more);
  const auto step = handshake.on_value(info);
  return step == Step::more ? handshake.on_value(script) : step;
}

TEST(Handshake, ServersThatCannotKeepLocksAreRefusedWithTheReason) {
  Handshake handshake(url_with("", "", 0));
  const auto no_script = error("NOSCRIPT No matching script.");
  const auto info = [](const char* mode) {
    return value(Value::Type::bulk, std::string("# Server\r\nredis_mode:") + mode + "\r\nrun_id:a\r\n");
  };
  EXPECT_EQ(after(handshake, info("standalone"), no_script), Step::ready);
  EXPECT_EQ(after(handshake, info("cluster"), no_script), Step::refused);
  EXPECT_TRUE(mentions(handshake.complaint(), {"Redis Cluster", "redis+cluster://"}));
  EXPECT_EQ(handshake.refusal().kind, core::ReplyKind::unknown);
  EXPECT_EQ(after(handshake, info("sentinel"), no_script), Step::refused);
  EXPECT_THAT(handshake.complaint(), HasSubstr("Sentinel"));
  for (const char* line : {"server_mode:", "redict_mode:"})  // how Valkey 8 and Redict name redis_mode
    for (const char* mode : {"cluster", "sentinel"}) {
      const auto other = value(Value::Type::bulk,
                               "redis_version:7.2.4\r\n" + (line + std::string(mode)) + "\r\nrun_id:a\r\n");
      EXPECT_EQ(after(handshake, other, no_script), Step::refused) << line << mode;
    }
  for (const char* text :
       {"ERR unknown command 'EVALSHA', with args beginning with: ", "ERR unsupported command",
        "ERR 'evalsha' command is not supported", "ERR Scripting is disabled"}) {
    EXPECT_EQ(after(handshake, info("standalone"), error(text)), Step::refused) << text;
    EXPECT_TRUE(mentions(handshake.complaint(), {"EVAL", "EVALSHA", "ERR"}));
  }
  // These errors are temporary: the server can store locks, so the client accepts it.
  for (const char* text :
       {"LOADING Redis is loading the dataset in memory", "BUSY Redis is busy running a script"})
    EXPECT_EQ(after(handshake, info("standalone"), error(text)), Step::ready) << text;
  EXPECT_EQ(after(handshake, info("standalone"), ok()), Step::protocol_error);
}

// Sentinels may name a server that is not a master, or no longer one. So the client must check the role of
// the server.
TEST(Handshake, ChecksTheRoleOfAMasterNamedBySentinels) {
  const auto after_role = [](const Value& role) {
    Handshake handshake(url_with("", "", 0));
    handshake.want_master();
    handshake.begin();
    handshake.on_value(value(Value::Type::integer, "", 1));
    handshake.on_value(ok());
    handshake.on_value(value(Value::Type::bulk, "run_id:abc\r\n"));
    const Step step = handshake.on_value(role);
    return std::pair(step, std::move(handshake));
  };
  const auto [step, handshake] = after_role(value(Value::Type::bulk, "# Replication\r\nrole:slave\r\n"));
  EXPECT_EQ(step, Step::refused);
  EXPECT_EQ(handshake.refusal().kind, core::ReplyKind::failed);
  EXPECT_EQ(handshake.refusal().cause, Cause::read_only);
  EXPECT_TRUE(mentions(handshake.complaint(), {"Sentinels", "master", "replica"}));
  EXPECT_EQ(after_role(value(Value::Type::bulk, "role:master\r\n")).first, Step::more);
  EXPECT_EQ(after_role(ok()).first, Step::protocol_error);
  // Without permission for INFO, the client cannot read the role. It accepts the server: a replica would
  // refuse writes anyway.
  const auto forbidden = after_role(error("NOPERM no permissions to run the 'info' command"));
  EXPECT_EQ(forbidden.first, Step::more);
  EXPECT_TRUE(mentions(forbidden.second.shortcomings(), {"INFO", "replica"}));
}

TEST(Handshake, AServerThatSendsOneErrorAndClosesGaveTheReason) {
  Handshake handshake(url_with("", "", 0));
  handshake.begin();
  EXPECT_FALSE(handshake.turned_away());
  EXPECT_EQ(handshake.on_value(error("DENIED Redis is running in protected mode")), Step::more);
  EXPECT_TRUE(handshake.turned_away());
  EXPECT_EQ(handshake.refusal().cause, Cause::permission);
  EXPECT_EQ(handshake.on_value(ok()), Step::more);
  EXPECT_FALSE(handshake.turned_away());
}

TEST(Handshake, AReplyOfTheWrongTypeIsAProtocolError) {
  Handshake handshake(url_with("", "pw", 0));
  handshake.begin();
  EXPECT_EQ(handshake.on_value(value(Value::Type::integer, "", 1)), Step::protocol_error);
  handshake.begin();
  EXPECT_EQ(handshake.on_value(ok()), Step::more);
  EXPECT_EQ(handshake.on_value(ok()), Step::protocol_error);
}

}  // namespace
}  // namespace redlock::net
