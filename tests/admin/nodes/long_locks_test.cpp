// The scans for long locks, and how long `redlock replace` waits for their repair.
#include "admin/nodes/repair_wait.h"
#include "tests/admin/nodes/nodes_driver.h"

namespace redlock::admin {
namespace {

class NodesLongLocks : public NodesDriver {
 protected:
  EndangeredLocks scan() { return find_endangered_locks(shot, change, 30s); }
  MissingCopies missing() { return count_missing_copies(shot, probe_nodes(shot, options), 30s); }
  void pass_to(Millis time) {
    at(time, [] {});
    shot.run_until([time] { return now() >= time; });
  }
  std::string state_at(Millis time) {
    pass_to(time);
    return wait.is_over(shot, change) ? "over" : wait.refusal().empty() ? "waits" : wait.refusal();
  }

  using Counts = std::vector<std::size_t>;
  // Node 0 leaves.
  core::NodeChange change{core::NodeSet::first(3), 2, core::NodeSet::first(3) - core::NodeSet::first(1), 2};
  OneShot shot = open();
  RepairWait wait{options, "a,b,c", true};
};

TEST_F(NodesLongLocks, EveryPageIsReadAndAnOverflowProvesNothing) {
  nodes[2].index.overflows = true;
  long_lock("kkk", 1h, 1);
  long_lock("kk-", 1h, 2);
  long_lock("k-k", 1h, 1023);
  long_lock("kk-", 0s, 3);
  const EndangeredLocks found = scan();
  EXPECT_EQ(found.scan.locks, 3U);
  EXPECT_TRUE(mentions(found.refusal("lock:", "REMEDY "), {"2 long locks", "'job-2'", "REMEDY"}));
  EXPECT_TRUE(mentions(found.description("other:"), {"'lock:job-2'", "--prefix"}));
  EXPECT_EQ(long_locks_text(1), "1 long lock");
}

TEST_F(NodesLongLocks, ANodeThatMissesAPageDoesNotCount) {
  nodes[2].index.overflows = nodes[0].hangs = true;
  at(1ms, [] { nodes[0].hangs = false; });
  nodes[1].delay = 100ms;
  at(850ms, [] { nodes[1].index_error = Cause::permission; });
  EXPECT_TRUE(mentions(scan().refusal("", ""), {label(1), "permission"}));
  EXPECT_EQ(nodes[0].index_reads, 1);
  EXPECT_TRUE(scan().is_complete);
  EXPECT_TRUE(mentions(EndangeredLocks{}.refusal("", ""), {"enough"}));
}

TEST_F(NodesLongLocks, ACopyIsMissingIfTwoScansAgree) {
  long_lock("kkk", 1h, 1);
  long_lock("k--", 1h, 2);
  long_lock("kk-", 30s, 3);
  EXPECT_EQ(missing().locks, (Counts{0, 0, 0}));
  EXPECT_EQ(nodes[0].index_reads, 1);
  long_lock("k-k", 30001ms, 4);
  long_lock("-kk", 1h, 5);
  at(249ms, [] {
    long_lock("k--", 1h, 5);
    long_lock("kk-", 1h, 6);
  });
  nodes[0].index.has_agent = true;
  const MissingCopies found = missing();
  EXPECT_EQ(found.locks, (Counts{0, 1, 0}));
  EXPECT_TRUE(found.has_agent);
}

TEST_F(NodesLongLocks, OnlyNodesThatWillVoteNeedCopies) {
  long_lock("k--");
  nodes[2].state.reading.master = false;
  EXPECT_EQ(missing().locks, (Counts{0, 1, 0}));
  nodes[1].on_probe = [](NodeProbe& probe) { probe.unguarded = true; };
  EXPECT_EQ(missing().locks, (Counts{0, 0, 0}));
  EXPECT_EQ(nodes[0].index_reads, 2);
}

TEST_F(NodesLongLocks, WithoutAnAgentThereIsNoWait) {
  long_lock("kk-");
  EXPECT_TRUE(mentions(state_at(0s), {"lock 'job-1'", "start", "a,b,c"}));
}

TEST_F(NodesLongLocks, TheWaitEndsMaxTtlAfterTheLastRepair) {
  nodes[0].index.has_agent = true;
  long_lock("kk-", 1h, 1);
  long_lock("kk-", 1h, 2);
  EXPECT_EQ(state_at(1s), "waits");
  EXPECT_EQ(state_at(31008ms), "waits");
  long_lock("--k", 1h, 1);
  EXPECT_EQ(state_at(32s), "waits");
  EXPECT_EQ(state_at(62008ms), "waits");
  EXPECT_TRUE(mentions(state_at(62009ms), {"'job-2'", "run", "a,b,c"}));
}

TEST_F(NodesLongLocks, ANodeThatFailsGetsAtLeastFiveSeconds) {
  options.max_ttl = 1s;
  long_lock("kkk");
  nodes[2].index_error = Cause::loading;
  EXPECT_EQ(state_at(0s), "waits");
  EXPECT_EQ(state_at(5004ms), "waits");
  EXPECT_TRUE(mentions(state_at(5005ms), {label(2)}));
}

TEST_F(NodesLongLocks, AnIncompleteScanClearsNoLock) {
  nodes[0].index.has_agent = true;
  long_lock("kk-");
  for (const Cause cause : {Cause::loading, Cause::none, Cause::loading, Cause::none}) {
    nodes[0].index_error = nodes[1].index_error = cause;
    EXPECT_EQ(state_at(now() + 1s), "waits");
  }
  change.denials = 4;
  nodes[0].index.has_agent = false;
  EXPECT_EQ(state_at(5s), "waits");
}

TEST_F(NodesLongLocks, ScansTakeAQuarterOfTheTimeAndIgnoreNewLocks) {
  nodes[0].index.has_agent = true;
  nodes[0].delay = 100ms;
  long_lock("kk-");
  EXPECT_EQ(state_at(0s), "waits");
  long_lock("--k");
  long_lock("kk-", 1h, 2);
  EXPECT_EQ(state_at(399ms), "waits");
  EXPECT_EQ(state_at(400ms), "over");
}

TEST_F(NodesLongLocks, FarBelowTheLimitOneBucketOfEachVoterIsSampled) {
  const auto sample = [&] { return sample_long_locks(shot, probe_nodes(shot, options), "lock:"); };
  long_lock("kk-", 1h, 0);
  nodes[0].state.reading.master = false;
  nodes[1].on_probe = [](NodeProbe& probe) { probe.unguarded = true; };
  EXPECT_EQ(sample().value().ratio, 0);
  EXPECT_EQ(nodes[2].index_reads, 1);
  nodes[2].index_error = Cause::loading;
  EXPECT_FALSE(sample());
}

TEST_F(NodesLongLocks, NearTheLimitSixteenBucketsOfTheFullestNodeAreSampled) {
  for (std::uint64_t i = 0; i < 800; ++i) long_lock("-k-", 1h, i / 16 * core::IndexRange::kBuckets + i % 16);
  const LongLockUsage usage = sample_long_locks(shot, probe_nodes(shot, options), "lock:").value();
  EXPECT_NEAR(usage.ratio, 0.512, 1e-6);
  EXPECT_EQ(usage.largest_group, "job");
  EXPECT_EQ(nodes[0].index_reads, 1);
  EXPECT_EQ(nodes[1].index_reads, 16);
}

}  // namespace
}  // namespace redlock::admin
