// When `redlock probe` considers the long locks of node 0 repaired.
#include "admin/nodes/repair_watch.h"

#include "tests/admin/nodes/nodes_driver.h"

namespace redlock::admin {
namespace {

class NodesRepairWatch : public NodesDriver {
 protected:
  NodesRepairWatch() { begin("ppp"); }

  // A letter for each node. p: present; s: takes 1 s to answer; f: present, but fails; d: denies access; -:
  // absent.
  void begin(std::string_view layout, bool stays = false) {
    start(layout.size());
    shot.emplace(open());
    watch.emplace(stays, 30s);
    for (std::size_t n = 0; n < layout.size(); ++n) {
      if (layout[n] != '-') watch->note_present(core::node_at(static_cast<int>(n)));
      if (layout[n] == 's') nodes[n].delay = 1s;
      if (layout[n] == 'd') nodes[n].index_error = Cause::permission;
      if (layout[n] == 'f' || layout[n] == '-') nodes[n].index_error = Cause::not_connected;
    }
  }
  std::string check() {
    const RepairWatch::Backlog found = watch->check(*shot, core::node_at(0));
    if (!found.is_complete) return "incomplete";
    return std::to_string(found.locks) + (found.is_checked ? "" : " unchecked") +
           (found.is_denied ? " denied" : "") + (found.has_agent ? " agent" : "");
  }

  std::optional<RepairWatch> watch;
  std::optional<OneShot> shot;
};

TEST_F(NodesRepairWatch, ItCountsTheDefectsOfThisNodeOnAllPages) {
  nodes[1].index.overflows = nodes[1].index.has_agent = true;
  long_lock("-kk", 1h, 1);
  long_lock("k--", 1h, 1023);
  long_lock("kk-", 1h, 3);
  EXPECT_EQ(check(), "2 agent");
}

TEST_F(NodesRepairWatch, NewDefectsCountOnlyAfterAReset) {
  long_lock("-kk");
  EXPECT_EQ(check(), "1");
  long_lock("k--");
  long_lock("-kk", 1h, 2);
  EXPECT_EQ(check(), "0");
  const int reads = nodes[0].index_reads;
  EXPECT_EQ(check(), "0");
  EXPECT_EQ(nodes[0].index_reads, reads);
  watch->reset();
  EXPECT_EQ(check(), "1");
}

TEST_F(NodesRepairWatch, ItNeedsThisNodeAndAMajorityUnlessWaitingIsPointless) {
  const std::map<std::string, std::string> verdicts{{"f", "0"},
                                                    {"ppf", "0"},
                                                    {"fpp", "incomplete"},
                                                    {"f--", "incomplete"},
                                                    {"pff", "incomplete"},
                                                    {"ppff", "incomplete"},
                                                    {"pdf", "incomplete"},
                                                    {"p--", "0 unchecked"},
                                                    {"pdd", "0 unchecked"},
                                                    {"pf-", "0 unchecked"},
                                                    {"dpp", "0 unchecked denied"},
                                                    {"spp", "0"},
                                                    {"pss", "0"},
                                                    {"ps-", "0 unchecked"}};
  for (const auto& [layout, verdict] : verdicts) {
    begin(layout);
    EXPECT_EQ(check(), verdict) << layout;
  }
}

TEST_F(NodesRepairWatch, OnlyASpotCheckWithoutLocksSkipsANodeThatIsPresent) {
  const std::vector<std::function<void()>> reasons{[this] { begin("pf-", true); }, [this] { watch->reset(); },
                                                   [] { long_lock("k"); },
                                                   [] { nodes[0].index.overflows = true; }};
  for (const auto& reason : reasons) {
    begin("pf-");
    reason();
    EXPECT_EQ(check(), "incomplete");
  }
}

TEST_F(NodesRepairWatch, AnUncheckedResultIsNotFinalAndAKnownDefectIsNotForgotten) {
  begin("p--", true);
  long_lock("-kk");
  EXPECT_EQ(check(), "0 unchecked");
  nodes[1].index_error = Cause::none;
  EXPECT_EQ(check(), "1");
  nodes[1].index_error = Cause::not_connected;
  EXPECT_EQ(check(), "incomplete");
}

TEST_F(NodesRepairWatch, ItWaitsForSlowNodesAsLongAsTheyMatter) {
  for (const auto& [layout, delay] : {std::pair{"ps-", 199ms}, {"psf", 2199ms}}) {
    begin(layout);
    nodes[1].delay = delay;
    long_lock("-k-");
    EXPECT_EQ(check(), "1") << layout;
  }
  begin("pps");
  EXPECT_EQ(check(), "0");
  EXPECT_EQ(now(), 0ms);
  begin("pff");
  nodes[1].delay = 5ms;
  check();
  EXPECT_EQ(now(), 5ms);
  begin("ppp");
  nodes[2].delay = 19ms;
  long_lock("k--");
  EXPECT_EQ(check(), "1") << "only the last node shows that this is a leftover";
}

TEST_F(NodesRepairWatch, ALateAnswerDoesNotCountForTheNextPage) {
  begin("ppf");
  nodes[1].delay = 3500ms;
  EXPECT_EQ(check(), "incomplete");
  EXPECT_EQ(check(), "incomplete");
}

TEST_F(NodesRepairWatch, ComparisonsTakeAQuarterOfTheTime) {
  begin("spp");
  long_lock("-kk");
  EXPECT_EQ(check(), "1");
  watch->reset();
  EXPECT_EQ(check(), "1");
  EXPECT_EQ(now(), 4s);
  long_lock("k--");
  for (const Millis time : {6999ms, 7000ms}) {
    at(time, [] {});
    shot->run_until([time] { return now() >= time; });
    EXPECT_EQ(check(), time < 7s ? "1" : "0");
  }
}

}  // namespace
}  // namespace redlock::admin
