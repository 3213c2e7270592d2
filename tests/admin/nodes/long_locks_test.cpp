// Which entries of the index count as long locks, and when they stop a command.
#include "admin/locks/long_locks.h"

#include <algorithm>
#include <numeric>

#include "admin/nodes/full_status.h"
#include "tests/admin/nodes/nodes_driver.h"

namespace redlock::admin {
namespace {

class NodesLongLocks : public NodesDriver {
 protected:
  LongLocks find() { return find_long_locks(shot, probe_nodes(shot, options), options); }
  std::string refusal() {
    return refusal_for_long_locks(shot, probe_nodes(shot, options), options, {30302ms, 2});
  }

  OneShot shot = open();
};

TEST_F(NodesLongLocks, ALockCountsOnceWithItsLongestKeyOnAnyNode) {
  long_lock("k--", 1h, 0);
  long_lock("-k-", 2h, 0);
  long_lock("--k", core::kEndlessKeyTtl - 1h, 1023);
  long_lock("kkk", 0s, 3);
  const LongLocks found = find();
  EXPECT_TRUE(found.complete);
  ASSERT_EQ(found.count, 2U);
  EXPECT_EQ(found.longest.at(0).name, "job-1023");
  EXPECT_FALSE(found.longest.at(0).time_left);
  EXPECT_EQ(found.longest.at(1).key, "lock:job-0");
  EXPECT_EQ(found.longest.at(1).time_left, 2h);
  EXPECT_TRUE(
      mentions(refusal(), {"2 long locks", "'job-1023'", "no expiry", "'job-0'", "2h", "redlock break"}));
}

TEST_F(NodesLongLocks, ALockWithAnotherPrefixCounts) {
  long_lock("kkk");
  options.prefix = "other:";
  EXPECT_EQ(find().longest.at(0).name, "");
  EXPECT_TRUE(mentions(refusal(), {"1 long lock", "'lock:job-1'", "--prefix"}));
}

TEST_F(NodesLongLocks, AKeyWithinTheAgentsMarginIsWaitedOut) {
  long_lock("kkk", 30302ms, 1);
  EXPECT_EQ(refusal(), "");
  EXPECT_EQ(now(), 0ms);
  long_lock("-k-", 32306ms, 2);  // 30 s with the largest margin
  EXPECT_EQ(find().count, 0U);
  EXPECT_EQ(refusal(), "");
  EXPECT_EQ(now(), 2004ms);
  long_lock("--k", 32308ms, 3);
  EXPECT_EQ(find().count, 1U);
}

TEST_F(NodesLongLocks, TheMarginGrowsWithMaxTtl) {
  const Millis day = 24h;
  EXPECT_FALSE(outlasts_quarantine(day + day / 99 + 2003ms, core::max_key_lifetime(day)));
  EXPECT_TRUE(outlasts_quarantine(day + day / 99 + 5s, core::max_key_lifetime(day)));
}

TEST_F(NodesLongLocks, ALargeIndexIsReadCompletelyInSmallPages) {
  for (std::uint64_t id = 0; id < 10'000; ++id) long_lock("-k-", 1h + Millis{static_cast<int>(id)}, id);
  const LongLocks found = find();
  EXPECT_EQ(found.count, 10'000U);
  ASSERT_EQ(found.longest.size(), 10U);
  EXPECT_TRUE(mentions(long_locks_text(found), {"'job-9999'", "9997 more"}));
  const std::vector<int>& pages = nodes[0].index_pages;
  EXPECT_EQ(std::accumulate(pages.begin(), pages.end(), 0), 1024);
  EXPECT_LT(std::ranges::max(pages), 100);
}

TEST_F(NodesLongLocks, AnEmptyIndexTakesFourPages) {
  EXPECT_EQ(refusal(), "");
  EXPECT_EQ(nodes[0].index_pages, (std::vector{2, 16, 128, 878}));
}

TEST_F(NodesLongLocks, EachNodeThatAnswersMustSendItsIndex) {
  nodes[1].index_error = Cause::permission;
  EXPECT_TRUE(mentions(refusal(), {label(1), "permission", "redlock:index1:*"}));
  EXPECT_EQ(nodes[1].index_pages.size(), 1U);
  long_lock("k--");
  const LongLocks found = find();
  EXPECT_EQ(found.count, 1U);
  EXPECT_FALSE(found.complete);
  EXPECT_TRUE(mentions(found.error, {label(1)}));
}

TEST_F(NodesLongLocks, TheNodesThatAnswerMustMeetEveryMajority) {
  make_unreadable(0);
  EXPECT_TRUE(find().complete);
  EXPECT_EQ(refusal(), "");
  nodes[1].state.reading.master = false;
  EXPECT_FALSE(find().complete);
  EXPECT_TRUE(mentions(refusal(), {"too few"}));
  EXPECT_EQ(witnesses_among(4), 2U);
}

TEST_F(NodesLongLocks, ADatabaseWithoutTablesHasNoIndex) {
  nodes[0].on_probe = [](NodeProbe& probe) { probe.unguarded = true; };
  nodes[1].lacks_tables = true;
  nodes[0].index_error = nodes[1].index_error = Cause::other;
  EXPECT_TRUE(find().complete);
}

TEST_F(NodesLongLocks, AStatusThatCountsNoLocksReadsTheIndexOnlyForTheExporter) {
  long_lock("kkk");
  EXPECT_EQ(status(options, {.count_locks = false})->long_locks.count, 0U);
  EXPECT_TRUE(nodes[0].index_pages.empty());
  EXPECT_EQ(full_status(options, {{.count_locks = false}, true})->status.long_locks.count, 1U);
}

}  // namespace
}  // namespace redlock::admin
