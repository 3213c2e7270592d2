// The locks of --also, on the modelled nodes of keeper_driver.h and a real old server whose clock stands
// still.
#include "agent/server/moving_locks.h"

#include "agent/keeper/state/contents.h"
#include "tests/agent/keeper/commands/command_text.h"
#include "tests/agent/keeper/keeper_driver.h"
#include "tests/support/own_loop.h"
#include "tests/support/redis_server.h"

namespace redlock::agent {
namespace {

using namespace std::chrono_literals;

class MovingStore : public keeper::KeeperDriver {
 protected:
  MovingStore() {
    server.stop_clock(os::wall_clock());
    connect(server.url());
  }
  ~MovingStore() override { disconnect(); }

  void connect(const std::string& url, ClientOptions options = {}) {
    if (moving) disconnect();
    options.connect_timeout = 30s;
    auto made = OldServer::connect(loop, options, url).value();
    old = made.get();
    moving.emplace(*first.keeper, std::move(made));
  }
  void disconnect() {
    if (!is_closed) moving->close();
    loop.drain();
  }
  // Virtual time passes only when the old server has answered everything.
  template <class Result>
  expected<Result, std::string> await(const auto& start) {
    std::optional<expected<Result, std::string>> result;
    run(first, [&] { start([&](expected<Result, std::string> got) { result = std::move(got); }); });
    for (int round = 0; round < 50 && !result; ++round) {
      bool is_idle = false;
      old->look("other", [&](const auto&) { is_idle = true; });
      loop.run_until([&] { return is_idle; });
      run(first, [] {});
      if (!result && round > 3) pass(100ms);
    }
    return result.value();
  }
  // Returns the outcome, the value and TTL on the old server, and the value on the nodes.
  std::string apply(const Change& change) {
    const auto outcome = await<keeper::Outcome>([&](const auto& done) { moving->make(change, done); });
    if (outcome && outcome->made && change.kind == Change::Kind::take) token = outcome->token;
    last = outcome;
    return (!outcome        ? keeper::text_of(Reply::error(outcome.error()))
            : outcome->made ? "made"
                            : "refused") +
           ", " + (on_old("EXISTS n") == "1" ? on_old("GET n") + " " + on_old("PTTL n") : "-") + ", " +
           look(second).value().value.value_or("-");
  }
  std::string take(Millis ttl = 10s) { return apply({Change::Kind::take, "n", "a", ttl}); }
  std::string extend(Millis ttl, bool is_tentative = false) {
    return apply({.kind = Change::Kind::extend,
                  .name = "n",
                  .value = is_tentative ? "a" : "b",
                  .ttl = ttl,
                  .token = token,
                  .before = "a",
                  .is_tentative = is_tentative});
  }
  std::string release() {
    return apply({.kind = Change::Kind::release, .name = "n", .token = token, .before = "a"});
  }
  expected<KeyState, std::string> read(const std::string& name = "n") {
    return await<KeyState>([&](const auto& done) { moving->look(name, done); });
  }
  std::string on_old(const std::string& command) { return server.command(keeper::words_of(command)); }

  test::RedisServer server{
      {.durable = false, .password = {}, .settings = {}, .clock_shim = REDLOCK_CLOCK_SHIM}};
  test::OwnLoop loop;
  OldServer* old = nullptr;
  std::optional<MovingLocks> moving;
  bool is_closed = false;
  Token token;
  expected<keeper::Outcome, std::string> last;
};

// The agent closes the old server when it begins to stop, but still finishes its jobs on the nodes.
TEST_F(MovingStore, AReleaseThatEndsAfterTheCloseLeavesTheOldServerAlone) {
  ASSERT_EQ(take(), "made, a 10300, a");
  hung = core::NodeSet::first(kNodes);
  run(first, [&] {
    moving->make({.kind = Change::Kind::release, .name = "n", .token = token, .before = "a"},
                 [](const auto&) { ADD_FAILURE() << "answered"; });
  });
  moving->close();
  is_closed = true;
  hung = {};
  pass(10ms);
  loop.drain();
  pass(10ms);
  EXPECT_EQ(keys_of(token), 0);
  EXPECT_EQ(on_old("GET n"), "a");
}

TEST_F(MovingStore, TheKeyOnTheOldServerComesFirstAndEndsLast) {
  before_request = [this](const client::test::Sent& sent) {
    const auto request = core::value_request(sent.request);
    EXPECT_TRUE(sent.key != kKey || request->step == core::ValueRequest::Step::read ||
                on_old("EXISTS n") == "1");
  };
  EXPECT_EQ(take(), "made, a 10300, a");
  EXPECT_EQ(await<keeper::Peek>([&](const auto& done) { moving->peek("n", token, done); })->state.token,
            token);
  EXPECT_EQ(release(), "made, -, -");
  EXPECT_EQ(take(30s), "made, a 30700, a");
  EXPECT_EQ(extend(20s), "made, b 20500, b");
  EXPECT_NE(last->valid_until, core::Instant{});
  EXPECT_EQ(server.key_count(), 1);
}

TEST_F(MovingStore, ATakeNeedsBothSides) {
  on_old("SET n a PX 500");
  EXPECT_EQ(take(), "refused, a 500, -");
  on_old("DEL n");
  first.unreachable = core::NodeSet::first(3);
  EXPECT_EQ(take(), "NOQUORUM, -, -");
  first.unreachable = {};
  KeeperDriver::take(second, "theirs");
  EXPECT_EQ(take(), "refused, -, theirs");
}

TEST_F(MovingStore, AnExtensionRestoresAMissingKeyButYieldsToAnotherHolder) {
  take();
  on_old("DEL n");
  EXPECT_EQ(extend(30s), "made, b 30700, b");
  on_old("SET n theirs PX 500");
  EXPECT_EQ(extend(20s), "refused, theirs 500, -");
}

TEST_F(MovingStore, AReleaseLeavesTheKeyOfAnotherHolder) {
  take();
  on_old("SET n theirs PX 500");
  EXPECT_EQ(release(), "made, theirs 500, -");
}

TEST_F(MovingStore, OfTheChangesThatTheNodesDoNotConfirmOnlyAFailedReleaseFollows) {
  take();
  const Token ours = std::exchange(token, {9, 9});
  EXPECT_EQ(extend(20s), "refused, a 10300, a");
  EXPECT_EQ(release(), "refused, a 10300, a");
  token = ours;
  first.unreachable = core::NodeSet::first(3);
  EXPECT_EQ(extend(20s), "NOQUORUM, a 10300, a");
  EXPECT_EQ(release(), "NOQUORUM, -, a");
}

TEST_F(MovingStore, ATentativeExtensionOnlyLengthensOurKey) {
  take();
  EXPECT_EQ(extend(5s, true), "made, a 10300, a");
  EXPECT_EQ(extend(20s, true), "made, a 20500, a");
  on_old("PERSIST n");
  EXPECT_EQ(extend(20s, true), "made, a -1, a");
  on_old("SET n theirs PX 500");
  EXPECT_EQ(extend(20s, true), "made, theirs 500, a");
}

TEST_F(MovingStore, ALockOfTheOldServerIsTakenOverOnlyFromItsHolder) {
  EXPECT_EQ(extend(20s), "refused, -, -");
  on_old("SET n theirs PX 500");
  EXPECT_EQ(extend(20s), "refused, theirs 500, -");
  EXPECT_EQ(release(), "refused, theirs 500, -");
  on_old("SET n a");
  EXPECT_EQ(release(), "made, -, -");
  on_old("SET n a");
  EXPECT_EQ(extend(20s), "made, b 20500, b");
  EXPECT_NEAR(read().value().left / 1.0ms, 20000, 60);
  on_old("SET n a");
  EXPECT_EQ(extend(20s), "refused, b 20500, b") << "the nodes have another holder";
}

TEST_F(MovingStore, AChangeThatKeepsATtlAboveMaxTtlLeavesTheLockOnTheOldServerAlone) {
  const auto keep = [this](Millis left) {
    return apply({.kind = Change::Kind::extend,
                  .name = "n",
                  .value = "b",
                  .ttl = left,
                  .keeps_ttl = true,
                  .before = "a"});
  };
  on_old("SET n a");
  EXPECT_EQ(keep(keeper::kEndless), "made, b -1, -");
  EXPECT_EQ(keep(keeper::kEndless), "refused, b -1, -");
  on_old("SET n a PX 30001");
  EXPECT_EQ(keep(30001ms), "made, b 30001, -");
  on_old("SET n a PX 30000");
  EXPECT_EQ(keep(30s), "made, b 30700, b");
}

TEST_F(MovingStore, TheOldServerIsReadOnlyIfTheNodesHaveNoHolder) {
  EXPECT_EQ(read(), KeyState{KeyState::Kind::missing});
  on_old("SET n old PX 500");
  EXPECT_EQ(read(), (KeyState{KeyState::Kind::held, {}, "old", 500ms}));
  on_old("PERSIST n");
  EXPECT_EQ(read().value().left, keeper::kEndless);
  KeeperDriver::take(second, "new");
  EXPECT_EQ(read().value().value, "new");
  first.unreachable = core::NodeSet::first(3);
  EXPECT_FALSE(read());
}

TEST_F(MovingStore, DatabaseZeroStandsForThatOfTheUrl) {
  connect(server.url() + "/3", {.password = "secret", .user = "of-the-nodes"});
  for (const char* name : {"x", "db2:y"}) apply({Change::Kind::take, name, "a", 10s});
  EXPECT_EQ(read("db3:x").value().value, "a");
  EXPECT_EQ(read("y").value().kind, KeyState::Kind::missing);
  on_old("SWAPDB 0 2");
  EXPECT_EQ(on_old("GET y"), "a");
}

TEST_F(MovingStore, AFailureOfTheOldServerIsNeverASuccessOrAFreeLock) {
  take();
  on_old("ACL SETUSER default -@write");
  EXPECT_EQ(extend(20s), "NOQUORUM, a 10300, b");
  EXPECT_EQ(release(), "NOQUORUM, a 10300, -");
  EXPECT_EQ(take(), "NOQUORUM, a 10300, -");
  server.kill();
  EXPECT_FALSE(read());
}

TEST_F(MovingStore, OnlyStringsAreShared) {
  EXPECT_EQ(apply({Change::Kind::take, "n", keeper::stored_text({keeper::Contents::Type::signal, "1"}), 10s}),
            "ERR, -, -");
}

TEST_F(MovingStore, TheOldServerGetsNoneOfTheNodesCredentials) {
  const auto provider = [](const CredentialsRequest&) { return Credentials{"of-the-nodes", "secret"}; };
  for (const ClientOptions& options : {ClientOptions{.password_file = "/missing"},
                                       {.credentials = provider},
                                       {.tls = {.ca_file = "/missing"}}}) {
    connect(server.url(), options);
    EXPECT_TRUE(read());
  }
}

}  // namespace
}  // namespace redlock::agent
