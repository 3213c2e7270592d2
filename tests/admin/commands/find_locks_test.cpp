// find_locks() on real masters: it finds every held lock from as few nodes as possible, and does not block
// them.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "redlock/admin.h"
#include "tests/support/five_masters.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

using Names = std::vector<std::string>;

// The number of SCAN commands that the server has executed.
int scans(const RedisServer& server) {
  const std::string stats = server.command({"INFO", "commandstats"});
  const std::string line = "cmdstat_scan:calls=";
  const auto at = stats.find(line);
  return at == std::string::npos ? 0 : std::stoi(stats.substr(at + line.size()));
}

class FindLocksTest : public FiveMasters {
 protected:
  void SetUp() override {
    FiveMasters::SetUp();
    leaves_keys();
    for (int i = 0; i < 5; ++i) servers()[i].command({"CONFIG", "RESETSTAT"});
  }
  void TearDown() override {
    for (int i = 0; i < 5; ++i)
      if (servers()[i].running()) {
        servers()[i].resume();
        servers()[i].command({"ACL", "SETUSER", "default", "+@all"});
      }
    FiveMasters::TearDown();
  }
  // Sets the key on three nodes, beginning with node `first`. That is a quorum, as a held lock has at least.
  static void hold(const std::string& key, int first = 0) {
    for (int i = 0; i < 3; ++i) servers()[(first + i) % 5].command({"SET", key, "x", "PX", "600000"});
  }
  static admin::FoundLocks find(const std::string& pattern = "*", const ClientOptions& from = options()) {
    auto found = admin::find_locks(from, {.pattern = pattern});
    if (!found) throw std::runtime_error(found.error().message());
    return std::move(*found);
  }
  static Names names(const admin::FoundLocks& found) {
    Names names;
    for (const LockName& name : found.names) names.push_back(name.str());
    return names;
  }
  static int searched() {
    int nodes = 0;
    for (int i = 0; i < 5; ++i) nodes += servers()[i].running() && scans(servers()[i]) > 0 ? 1 : 0;
    return nodes;
  }
};

TEST_F(FindLocksTest, ThreeOfFiveNodesShowEveryLockWhereverItsKeysAre) {
  Names all;
  for (int first = 0; first < 5; ++first) {
    all.push_back("lock " + std::to_string(first));
    hold("lock:" + all.back(), first);
  }
  servers()[0].command({"SET", "other:a", "x"});
  const auto found = find();
  EXPECT_TRUE(found.complete);
  EXPECT_EQ(names(found), all);
  EXPECT_EQ(found.nodes.size(), 3U);
  for (const NodeReport& node : found.nodes) EXPECT_EQ(node.vote, Vote::granted) << node.text;
  EXPECT_EQ(searched(), 3);
}

TEST_F(FindLocksTest, ThePatternIsThatOfAShellAndThePrefixIsPlainText) {
  for (const char* name : {"order:1", "order:2", "order:10", "a*b", "axb", "a[1]"})
    hold("l*[o]?\\ck:" + std::string(name));
  hold("lXo?ck:other");
  auto from = options();
  from.prefix = "l*[o]?\\ck:";
  EXPECT_EQ(names(find("order:?", from)), (Names{"order:1", "order:2"}));
  EXPECT_EQ(names(find("order:*", from)), (Names{"order:1", "order:10", "order:2"}));
  EXPECT_EQ(names(find("a\\*b", from)), Names{"a*b"});
  EXPECT_EQ(names(find("a[*x]b", from)), (Names{"a*b", "axb"}));
  EXPECT_EQ(names(find("a\\[1\\]", from)), Names{"a[1]"});
  EXPECT_EQ(names(find("order", from)), Names{});
  EXPECT_EQ(find("*", from).names.size(), 6U);
  const auto empty = admin::find_locks(from, {.pattern = ""});
  ASSERT_FALSE(empty);
  EXPECT_EQ(empty.error().code, ErrorCode::invalid);
}

TEST_F(FindLocksTest, SkipsTheLibrarysOwnKeysAndKeysThatNameNoLock) {
  hold("redlock:line:a");
  hold("a");
  hold(std::string(LockName::kMaxBytes, 'b'));
  hold(std::string(LockName::kMaxBytes + 1, 'c'));
  auto from = options();
  from.prefix = "";
  EXPECT_EQ(names(find("*", from)), (Names{"a", std::string(LockName::kMaxBytes, 'b')}));
  hold("p:");  // a key without a name after the prefix
  from.prefix = "p:";
  EXPECT_EQ(names(find("*", from)), Names{});
}

TEST_F(FindLocksTest, OtherNodesReplaceThoseThatAreDownOrRefuse) {
  hold("lock:a", 2);
  servers()[0].kill();
  servers()[1].command({"ACL", "SETUSER", "default", "-scan"});
  const auto found = find();
  EXPECT_TRUE(found.complete);
  EXPECT_EQ(names(found), Names{"a"});
  EXPECT_EQ(searched(), 3);
}

TEST_F(FindLocksTest, WithTooFewNodesTheResultIsIncompleteAndSaysWhy) {
  hold("lock:a", 2);
  servers()[0].kill();
  for (int i = 1; i < 3; ++i) servers()[i].command({"ACL", "SETUSER", "default", "-scan"});
  const auto found = find();
  EXPECT_FALSE(found.complete);
  EXPECT_EQ(names(found), Names{"a"}) << "the result has what the others know";
  ASSERT_EQ(found.nodes.size(), 5U);
  EXPECT_EQ(found.nodes[0].vote, Vote::unknown);
  EXPECT_NE(found.nodes[0].cause, Cause::none);
  for (std::size_t i = 1; i < 3; ++i) {
    EXPECT_EQ(found.nodes[i].vote, Vote::refused);
    EXPECT_EQ(found.nodes[i].cause, Cause::permission);
    EXPECT_THAT(found.nodes[i].text, HasSubstr("scan"));
  }
}

TEST_F(FindLocksTest, ARequestToStopEndsTheWaitForSilentNodes) {
  for (int i = 0; i < 3; ++i) servers()[i].hang();
  auto patient = options();
  patient.connect_timeout = 300s;
  std::stop_source stop;
  const auto begun = Clock::now();
  const auto found = admin::find_locks(
      patient,
      {.progress = [&](std::size_t, std::size_t) { stop.request_stop(); }, .stop = stop.get_token()});
  EXPECT_LT(Clock::now() - begun, 200s);
  ASSERT_TRUE(found) << found.error().message();
  EXPECT_FALSE(found->complete);
}

// A node serves other clients between two commands, but not during a script or a transaction.
TEST(FindLocks, ANodeWithManyKeysServesOthersDuringTheSearch) {
  constexpr int kKeys = 200000;
  const RedisServer server({.durable = false, .password = {}, .settings = {}});
  for (int done = 0; done < kKeys; done += 5000)  // in one script, this could outlast the fixture's timeout
    server.command({"EVAL", "for i = 1, 5000 do redis.call('SET', 'other:' .. ARGV[1] + i, 'x') end", "0",
                    std::to_string(done)});
  server.command({"SET", "lock:a", "x", "PX", "600000"});
  ASSERT_EQ(server.key_count(), kKeys + 1);
  ClientOptions options;
  options.guard.enabled = false;
  options.nodes = {server.url()};
  options.connect_timeout = 60s;
  server.command({"CONFIG", "RESETSTAT"});
  const auto found = admin::find_locks(options);
  ASSERT_TRUE(found && found->complete);
  EXPECT_EQ(found->names, std::vector{*LockName::make("a")});
  EXPECT_GE(scans(server), kKeys / 1000);
  const std::string commands = server.command({"INFO", "commandstats"});
  EXPECT_THAT(commands, Not(HasSubstr("cmdstat_keys")));
  // A script or a transaction with a SCAN inside would have its time, too.
  const auto microseconds = [&](const std::string& command) {
    const auto at = commands.find("cmdstat_" + command + ":");
    return at == std::string::npos ? 0 : std::stoll(commands.substr(commands.find("usec=", at) + 5));
  };
  EXPECT_LT(microseconds("eval") + microseconds("evalsha") + microseconds("exec"), microseconds("scan") / 2)
      << commands;
}

}  // namespace
}  // namespace redlock::test
