// What `redlock init` checks and writes, with and without --force.
#include "tests/admin/nodes/nodes_driver.h"

namespace redlock::admin {
namespace {

class NodesInit : public NodesDriver {
 protected:
  void start_empty(std::size_t count = 3) {
    start(count);
    for (std::size_t n = 0; n < count; ++n) flush(n);
  }
  std::string run(const InitOptions& how = {}) { return outcomes(init(options, how)); }
  std::string force(std::size_t n) { return run({.force_nodes = {urls[n]}}); }
};

TEST_F(NodesInit, EmptyNodesSettleBeforeItReturns) {
  start_empty();
  nodes[2].state.reading.was_replica = true;
  std::vector<Millis> shown;
  ASSERT_EQ(run({.progress = [&](Millis left) { shown.push_back(left); }}), "mmm done");
  for (std::size_t n = 0; n < 3; ++n) {
    ASSERT_EQ(nodes[n].marks.size(), 1U);
    EXPECT_EQ(nodes[n].settles_until, nodes[n].marked_at + (n == 2 ? 42302ms : 30302ms));
    EXPECT_EQ(copy_on(n).place, n);
    EXPECT_EQ(result.nodes[n].settling, 0ms);
  }
  EXPECT_GE(now(), nodes[2].settles_until);
  EXPECT_LT(now(), 44s);
  ASSERT_GT(shown.size(), 30U);
  EXPECT_GT(shown.front(), 42s);
  EXPECT_TRUE(std::ranges::is_sorted(shown, std::greater<>()));
}

TEST_F(NodesInit, ReadyNodesNeedNeitherAWriteNorAWait) {
  EXPECT_EQ(run(), "uuu done");
  EXPECT_EQ(writes(), 0U);
  EXPECT_LT(now(), 1s);
}

TEST_F(NodesInit, ARunningQuarantineIsNeitherShortenedNorRestarted) {
  nodes[1].settles_until = 9s;
  EXPECT_EQ(run(), "umu done");
  EXPECT_EQ(writes(), 0U);
  EXPECT_GE(now(), 9s);
  EXPECT_LT(now(), 10s);
}

TEST_F(NodesInit, AnEmptiedOrRestartedNodeSettlesAndKeepsTheList) {
  flush(0);
  restart(1);
  const auto kept = nodes[1].state.voters;
  EXPECT_EQ(run(), "mmu done");
  EXPECT_GE(now(), 30302ms);
  EXPECT_EQ(writes(), 2U);
  EXPECT_EQ(nodes[1].state.voters, kept);
}

TEST_F(NodesInit, ARestartDuringTheWaitStartsAnotherQuarantine) {
  flush(0);
  nodes[0].on_probe = [](NodeProbe& probe) {
    if (now() > 10s && now() < 14s) probe.fail(Cause::not_connected, {});
    if (now() > 10s && nodes[0].marks.size() == 1) flush(0);
  };
  EXPECT_EQ(run(), "muu done");
  EXPECT_EQ(nodes[0].marks.size(), 2U);
  EXPECT_GE(now(), 44s);
}

TEST_F(NodesInit, TheWaitEndsIfANodeNeverVotes) {
  flush(0);
  nodes[0].on_probe = [](NodeProbe&) { nodes[0].settles_until = now() + 30s; };
  EXPECT_EQ(run(), "fuu");
  EXPECT_TRUE(mentions(text(0), {"redlock status"}));
  start(3);
  flush(1);
  nodes[1].on_probe = [](NodeProbe& probe) {
    if (nodes[1].probes > 5) probe.fail(Cause::not_connected, {});
  };
  EXPECT_EQ(run(), "ufu");
  EXPECT_EQ(result.nodes[1].cause, Cause::not_connected);
}

TEST_F(NodesInit, AStoppedWaitLeavesTheNodesSettling) {
  start_empty();
  std::stop_source source;
  EXPECT_EQ(run({.progress = [&](Millis) { source.request_stop(); }, .stop = source.get_token()}),
            "cancelled");
  EXPECT_LT(now(), 2s);
  EXPECT_GT(nodes[0].settles_until, 30s);
}

TEST_F(NodesInit, ForcedEmptyNodesVoteAtOnceAndShareOneList) {
  start_empty();
  nodes[1].state.reading.lost = 4;
  ASSERT_EQ(run({.force = true}), "mmm done");
  for (std::size_t n = 0; n < 3; ++n) {
    ASSERT_EQ(nodes[n].marks.size(), 1U);
    EXPECT_EQ(nodes[n].marks[0].mark, (core::Mark{{1, n}, {2, n}, n == 1 ? 4 : 0, settings_of(options)}));
    EXPECT_EQ(nodes[n].marks[0].voters, "");
    EXPECT_FALSE(nodes[n].settles_until);
    list.id = copy_on(0).list.id;
    EXPECT_EQ(copy_on(n), (core::VoterRecord{{1, n}, n, core::Deployment("default"), list}));
    EXPECT_EQ(result.nodes[n].node, label(n));
    EXPECT_EQ(result.nodes[n].found, GuardState::unmarked);
    EXPECT_EQ(nodes[n].probes, 1);
  }
  EXPECT_NE(list.id, 0U);
  EXPECT_TRUE(result.notes.empty());
}

TEST_F(NodesInit, ListsAreWrittenInTheOrderOfServerIdsUntilAClientWasFaster) {
  start_empty();
  restart(0);
  nodes[2].on_probe = [this](NodeProbe&) { store(2, 2, list); };
  EXPECT_EQ(run({.force = true}), "mmm done");
  EXPECT_EQ(nodes[1].listed_at.size(), 1U);
  EXPECT_EQ(copy_on(2).list.id, 7U);
  EXPECT_EQ(nodes[0].state.voters, "");
}

TEST_F(NodesInit, OnlyANewDeploymentOfSeveralNodesGetsAList) {
  flush(0);
  EXPECT_EQ(force(0), "muu done");
  EXPECT_EQ(writes(), 1U);
  start_empty();
  nodes[2].on_probe = [](NodeProbe& probe) { probe.fail(Cause::loading, {}); };
  EXPECT_EQ(force(0), "muu done");
  EXPECT_EQ(writes(), 1U);
  for (const std::size_t count : {1U, 2U}) {
    start_empty(count);
    run();
    EXPECT_EQ(nodes[0].listed_at.size(), count - 1);
  }
}

TEST_F(NodesInit, ForceAcceptsAnyMarkOfTheDeployment) {
  const std::map<GuardState, std::function<void()>> states{
      {GuardState::ready, [] {}},
      {GuardState::settling, [] { nodes[1].settles_until = 9s; }},
      {GuardState::changed, [] { restart(1); }}};
  for (const auto& [state, prepare] : states) {
    start(3);
    flush(0);
    flush(2);
    prepare();
    nodes[1].on_probe = [](NodeProbe& probe) { probe.mark = "as read"; };
    EXPECT_EQ(force(1), "umu done");
    EXPECT_EQ(result.nodes[1].found, state);
    EXPECT_EQ(nodes[1].marks.at(0).expected, "as read");
    EXPECT_EQ(run({.force = true, .force_nodes = {urls[1]}}), "mmm done");
  }
}

TEST_F(NodesInit, AnUnfitNodeStopsEveryCallThatWouldMarkIt) {
  const std::map<std::string, std::function<void(NodeProbe&)>> faults{
      {"reachable", [](NodeProbe& probe) { probe.fail(Cause::timed_out, {}); }},
      {"redlock init", [](NodeProbe& probe) { probe.fail(Cause::loading, {}); }},
      {"REPLICAOF", [](NodeProbe& probe) { probe.role = "replica"; }},
      {"read-only",
       [](NodeProbe& probe) {
         probe.role = "replica";
         probe.database = true;
       }},
      {"maxmemory", [](NodeProbe& probe) { probe.write_error = {Cause::out_of_memory}; }},
      {"maxmemory-policy", [](NodeProbe& probe) { probe.found.evicts = true; }}};
  for (const auto& [fact, fault] : faults) {
    start_empty();
    nodes[1].on_probe = fault;
    for (const auto& refused : {init(options), init(options, {.force = true}), reconfigure(options)}) {
      EXPECT_EQ(outcomes(refused), "uru");
      EXPECT_TRUE(mentions(text(1), {fact}));
      EXPECT_EQ(result.nodes[1].cause == Cause::timed_out, fact == "reachable");
    }
    EXPECT_EQ(writes(), 0U);
    EXPECT_EQ(force(0), "muu done") << fact;
  }
}

TEST_F(NodesInit, AnAliasOrSessionLocksStopEvenACallForAnotherNode) {
  nodes[2].state = nodes[1].state;
  EXPECT_EQ(force(0), "urr");
  start(3);
  nodes[2].on_probe = [](NodeProbe& probe) { probe.unguarded = true; };
  EXPECT_EQ(force(0), "uur");
}

TEST_F(NodesInit, ForceNeverOverridesOtherSettings) {
  settings(2).max_ttl = 60s;
  EXPECT_EQ(force(0), "uur");
  EXPECT_EQ(force(2), "uur");
  EXPECT_TRUE(mentions(text(2), {"--heal"}));
  settings(1).max_ttl = 60s;
  EXPECT_EQ(run({.force = true}), "urr");
  EXPECT_TRUE(mentions(text(2), {"--reconfigure"}));
}

TEST_F(NodesInit, ForceDoesNotAddANodeToTheList) {
  options.nodes[2] = urls[3];
  EXPECT_EQ(force(3), "uur");
  EXPECT_EQ(force(0), "muu done");
}

TEST_F(NodesInit, ForceIsRefusedEvenIfALongLockWouldEndWithinAQuarantine) {
  flush(2);
  long_lock("k--", 10s);
  EXPECT_EQ(force(2), "uur");
  EXPECT_TRUE(mentions(text(2), {"'job-1'", "redlock break"}));
  EXPECT_EQ(run({.force = true}), "rrr");
  nodes[0].index.at(0).ttl = 0s;
  EXPECT_EQ(force(2), "uum done");
}

TEST_F(NodesInit, ForceIsRefusedIfItCannotCheckForLongLocks) {
  nodes[0].index_error = Cause::permission;
  EXPECT_EQ(force(2), "uur");
  make_unreadable(0);
  make_unreadable(1);
  EXPECT_EQ(force(2), "uur");
  EXPECT_TRUE(mentions(text(2), {"too few"}));
}

TEST_F(NodesInit, AFailedWriteFailsTheCall) {
  start_empty();
  nodes[0].refuses_writes = true;
  answer_mark(1, kNoAnswer);
  EXPECT_EQ(run(), "ffm");
  EXPECT_TRUE(mentions(text(0), {"MISCONF", "'redlock init'"}));
  EXPECT_EQ(result.nodes[2].settling, 30302ms);
  EXPECT_FALSE(mentions(text(0), {"may"}));
  EXPECT_TRUE(mentions(text(1), {"may"}));
  EXPECT_EQ(result.nodes[1].cause, Cause::timed_out);
}

TEST_F(NodesInit, AConcurrentMarkCountsOnlyIfTheNodeVotes) {
  answer_mark(1, kChangedMeanwhile);
  EXPECT_EQ(run({.force = true}), "mmm done");
  nodes[1].on_mark = [] {
    nodes[1].settles_until = 30s;
    return kChangedMeanwhile;
  };
  EXPECT_EQ(run({.force = true}), "mfm");
}

TEST_F(NodesInit, InvalidCallsWriteNothing) {
  EXPECT_EQ(force(3), "invalid");
  for (const char* deployment : {"being-reconfigured", "no spaces"}) {
    options.guard.deployment = deployment;
    EXPECT_EQ(run(), "invalid");
  }
  options.guard = {.enabled = false};
  EXPECT_EQ(run(), "invalid");
  EXPECT_EQ(writes(), 0U);
}

TEST_F(NodesInit, AServerThatLacksFieldsIsNotCalledUnreachable) {
  nodes[0].on_probe = [](NodeProbe& probe) {
    probe.fail(Cause::unverified, "run_id");
    probe.missing.add(core::InfoLine::run_id);
  };
  EXPECT_EQ(force(0), "ruu");
  EXPECT_EQ(text(0), "run_id");
}

TEST_F(NodesInit, ADevelopmentClientWritesNothing) {  // I6
  start_empty();
  for (std::string& url : options.nodes) url += "?dev=true";
  const Init nothing = init(options).value();
  EXPECT_TRUE(nothing.done);
  EXPECT_EQ(nothing.notes.size(), 1U);
  EXPECT_FALSE(reconfigure(options));
  options.max_ttl = 0s;
  EXPECT_FALSE(init(options));
  EXPECT_EQ(writes(), 0U);
}

}  // namespace
}  // namespace redlock::admin
