// When a link looks for a new master, and when it leaves the connected server (rule S19).
#include "lock/client/links/master_search.h"

#include <gtest/gtest.h>

#include <chrono>

namespace redlock::client {
namespace {

using namespace std::chrono_literals;
using core::MasterChoice;
using core::Naming;
using Source = MasterSearch::Source;
using SearchStep = MasterSearch::Step;

constexpr core::ServerId kFormer{1, 1};
constexpr core::ServerId kSuccessor{1, 2};
constexpr core::Micros kStart = 100s;

MasterChoice named(const char* host, Naming naming = Naming::confirmed, core::ServerId run_id = {}) {
  return {{host, 1}, naming, run_id};
}

bool polls(MasterSearch& search, const std::optional<MasterChoice>& found, core::Micros now = kStart) {
  (void)search.begin_poll(now);
  return search.on_polled(found, false, now);
}

MasterSearch connected(Source source, Naming naming = Naming::confirmed) {
  MasterSearch search(source, {.connect_timeout = 1s, .poll_every = 5s});
  if (source == Source::sentinels) polls(search, named("former", naming));
  search.connected(kFormer, kStart);
  return search;
}

// A stock master that has had one replica.
core::Reading master_with(std::size_t replicas) {
  core::Reading reading;
  reading.master = true;
  reading.mark_state = core::MarkState::present;
  reading.replication.record = core::ReplicaRecord{.replicas = 1, .server = kFormer, .history = {2, 2}};
  reading.replication.links.assign(replicas, {1, true, true});
  return reading;
}

TEST(MasterSearch, AReplicaIsLeftAtOnceUnlessTheUrlHasItsAddress) {
  for (const Source source : {Source::url, Source::sentinels, Source::cluster}) {
    MasterSearch search = connected(source);
    search.on_reply(Cause::read_only);
    EXPECT_EQ(search.decide(kStart), source == Source::url ? SearchStep::stay : SearchStep::leave_replica);
    search.on_check({});
    EXPECT_EQ(search.decide(kStart + 1s), SearchStep::leave_replica);
  }
}

TEST(MasterSearch, AMasterWithoutItsReplicasIsLeftOnceItsAddressLeadsToAnother) {
  MasterSearch search = connected(Source::url);
  const auto step_at = [&](core::Micros now, std::size_t replicas) {
    search.on_check(master_with(replicas));
    return search.decide(now);
  };
  EXPECT_EQ(step_at(kStart + 1s, 1), SearchStep::stay);
  EXPECT_EQ(step_at(kStart + 1s, 0), SearchStep::ask_address);
  EXPECT_EQ(step_at(kStart + 2s, 0), SearchStep::stay) << "one query at a time";
  search.on_address_answer(std::nullopt);
  EXPECT_EQ(step_at(kStart + 2s, 0), SearchStep::ask_address);
  search.on_address_answer(kFormer);
  EXPECT_EQ(step_at(kStart + 3s, 0), SearchStep::ask_address);
  search.on_address_answer(kSuccessor);
  EXPECT_EQ(step_at(kStart + 3s, 0), SearchStep::leave_master);
}

TEST(MasterSearch, SentinelsArePolledEverySecondWhileTheMasterLacksItsReplicas) {
  MasterSearch search = connected(Source::sentinels);
  EXPECT_EQ(search.next_poll(), kStart + 5s);
  search.on_check(master_with(0));
  EXPECT_EQ(search.decide(kStart), SearchStep::stay);
  EXPECT_EQ(search.next_poll(), kStart + 1s);
  EXPECT_FALSE(polls(search, named("former"), kStart + 1s));
  search.on_check(master_with(1));
  EXPECT_FALSE(search.has_findings());
  EXPECT_EQ(search.next_poll(), kStart + 6s);
}

TEST(MasterSearch, FindingsEndWithTheirConnection) {
  MasterSearch search = connected(Source::sentinels);
  search.on_replica();
  search.disconnected();
  search.on_reply(Cause::read_only);
  EXPECT_FALSE(search.has_findings());
  EXPECT_EQ(search.next_poll(), std::nullopt);
}

TEST(MasterSearch, ATieKeepsTheConnectionButWithdrawsTheMajority) {
  MasterSearch search = connected(Source::sentinels);
  search.on_check(master_with(1));
  EXPECT_FALSE(polls(search, named("successor", Naming::tie)));
  EXPECT_EQ(search.naming(), Naming::minority);
  EXPECT_FALSE(polls(search, std::nullopt));
  EXPECT_TRUE(polls(search, named("successor")));
}

TEST(MasterSearch, AServerWithoutItsReplicasIsLeftForTheWinnerOfATie) {
  core::Reading with_minimum = master_with(0);
  with_minimum.replication = {.has_minimum = true};
  for (const core::Reading& reading : {master_with(0), with_minimum}) {
    MasterSearch search = connected(Source::sentinels);
    search.on_check(reading);
    EXPECT_TRUE(polls(search, named("successor", Naming::tie)));
  }
}

TEST(MasterSearch, AnotherSpellingIsTheSameServerAndEndsATie) {
  MasterSearch search = connected(Source::sentinels, Naming::tie);
  EXPECT_FALSE(polls(search, std::nullopt));
  EXPECT_EQ(search.naming(), Naming::tie);
  EXPECT_FALSE(polls(search, named("alias", Naming::confirmed, kFormer)));
  EXPECT_EQ(search.naming(), Naming::confirmed);
}

TEST(MasterSearch, AnEmptyServerThatAMinorityNamesIsLocatedOnceMore) {
  MasterSearch search(Source::sentinels, {.connect_timeout = 1s, .poll_every = 5s});
  core::Verification empty;
  empty.reading.master = true;
  polls(search, named("empty", Naming::minority));
  EXPECT_TRUE(search.must_locate_again(empty));
  const MasterSearch::Poll second = search.begin_poll(kStart);
  EXPECT_TRUE(second.needs_majority && second.awaits_all);
  EXPECT_FALSE(search.must_locate_again(empty));
}

}  // namespace
}  // namespace redlock::client
