// Agents up to version 0.8 grant locks that last longer than max_ttl, or have no TTL. These stay held,
// readable and releasable, also while such an agent runs alongside.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "tests/agent/keeper/program_driver.h"

namespace redlock::keeper {
namespace {

class StoredLongLock : public ProgramDriver {
 protected:
  static constexpr NodeSet kAll = NodeSet::first(kNodes);

  std::int64_t seconds_left() { return ask(second, {"TTL", "n"}).number; }
};

TEST_F(StoredLongLock, ItExcludesOthersAndIsReadableUntilItsEnd) {
  store_long_lock("me", 1h);
  pass(59min);
  EXPECT_EQ(ask(first, {"SET", "n", "you", "NX", "EX", "30"}), Reply::nil());
  EXPECT_TRUE(ask(first, {"SET", "n", "you", "EX", "30"}).is_error(WireError::generic));
  EXPECT_EQ(ask(first, {"GET", "n"}), Reply::bulk("me"));
  EXPECT_EQ(seconds_left(), 60);
  pass(2min);
  EXPECT_EQ(ask(first, {"SET", "n", "you", "NX", "EX", "30"}), Reply::ok());
}

TEST_F(StoredLongLock, ItsReleaseLeavesATombstoneThatRefusesItsFormerAgent) {
  for (const bool settles : {false, true}) {
    for (auto& node : nodes) node.data = {};
    ASSERT_TRUE(store_long_lock("me", kEndless).made);
    settling = settles ? kAll : NodeSet();
    EXPECT_EQ(ask(first, if_owner("me", {"DEL", "n"})) == Reply::integer(1), !settles);
    pass(30s);  // as long as that agent's lease can last
    EXPECT_FALSE(store_long_lock("me", kEndless).made);
    EXPECT_EQ(copies(), 0);
  }
}

TEST_F(StoredLongLock, ANewValueOrARefusedChangeKeepsItsTtl) {
  for (const Millis ttl : {Millis{1h}, kEndless}) {
    for (auto& node : nodes) node.data = {};
    const Outcome stored = store_long_lock("me", ttl);
    pass(10min);
    for (Agent* agent : {&first, &first, &second})
      EXPECT_EQ(ask(*agent, {"SET", "n", "new", "XX", "KEEPTTL"}), Reply::ok());
    EXPECT_TRUE(ask(first, {"EXPIRE", "n", "3600"}).is_error(WireError::max_ttl));
    const Change outdated{Change::Kind::extend, "n", "me", 1s, false, stored.token, stored.change, "me"};
    EXPECT_FALSE(make(first, outdated).value().made);
    pass(10min);
    EXPECT_EQ(ask(first, {"GET", "n"}), Reply::bulk("new"));
    EXPECT_EQ(seconds_left(), ttl == kEndless ? -1 : 2400);
  }
}

TEST_F(StoredLongLock, AReadThatSpreadsItsRecordKeepsItsTtl) {
  const Token token = store_long_lock("me", 1h).token;
  pass(10min);
  ++nodes[0].data.values.at(token).record.version.write;
  EXPECT_EQ(seconds_left(), 3000);
  ASSERT_EQ(nodes[1].data.values.at(token).record.version, next_version(kSeen));
  pass(50min);
  EXPECT_EQ(copies(), kNodes);
}

TEST_F(StoredLongLock, APermittedExtensionMakesItAnOrdinaryLock) {
  const Token token = store_long_lock("me", kEndless).token;
  pass(1h);
  EXPECT_EQ(seconds_left(), -1);
  EXPECT_EQ(ask(first, if_owner("me", {"EXPIRE", "n", "10"})), Reply::integer(1));
  EXPECT_EQ(read_body(nodes[0].data.values.at(token).record.body).value().rest, 0ms);
  EXPECT_EQ(seconds_left(), 10);
  pass(11s);
  EXPECT_EQ(copies(), 0);
}

TEST_F(StoredLongLock, OneThatIsReportedBetweenItsTwoWritesLastsAlthoughItsAgentDies) {  // A2
  store_long_lock("me", 1h, true);
  pass(1s);
  EXPECT_EQ(seconds_left(), 3599);
  pass(3599s);
  EXPECT_EQ(copies(), kNodes);
}

TEST_F(StoredLongLock, AFailedReleaseThatCannotBeRepeatedIsReported) {
  std::vector<std::string> dropped;
  operations_of(first).backlog().gave_up = [&](const std::string& name) { dropped.push_back(name); };
  store_long_lock("me", kEndless);
  first.unreachable = kAll;
  EXPECT_TRUE(ask(first, {"DEL", "n"}).is_error(WireError::no_quorum));
  first.unreachable = {};
  pass(1s);
  EXPECT_EQ(dropped, std::vector<std::string>{"n"});
  EXPECT_EQ(ask(first, {"DEL", "n"}), Reply::integer(1));
}

}  // namespace
}  // namespace redlock::keeper
