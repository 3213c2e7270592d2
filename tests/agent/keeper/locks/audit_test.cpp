// Tests which long locks the audit repairs, and its pace.
#include "agent/keeper/locks/audit.h"

#include <gtest/gtest.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tests/agent/keeper/bare_nodes.h"

namespace redlock::keeper {
namespace {

class KeeperAudit : public BareNodes {
 protected:
  KeeperAudit() {
    host.jitter = 3;
    host.finish_iteration();
  }

  // Each letter is a lock. "X" belongs to another prefix. "?" is an error, and "+" an overflow.
  void answer_with(int node, std::string_view locks) {
    core::IndexPage page{.overflows = locks == "+"};
    for (const char name : page.overflows ? "" : locks)
      page.entries.push_back({{1, static_cast<std::uint64_t>(name)},
                              std::string(name == 'X' ? "else:" : "lock:") + name,
                              "1",
                              1h,
                              1h});
    answer(node, {locks == "?" ? core::ReplyKind::failed : core::ReplyKind::granted}, core::index_text(page));
  }
  void show(const std::array<std::string_view, 3>& pages) {
    for (int node = 0; node < 3; ++node) answer_with(node, pages.at(static_cast<std::size_t>(node)));
  }
  // Returns the microseconds until the next page is read.
  std::int64_t show_on_all(std::string_view locks) {
    show({locks, locks, locks});
    return wait_for_request();
  }

  LockContext context{nodes, {}};
  std::string repaired;
  Audit audit{context, [this](const std::string& name, Token /*token*/, RepairBatch::Done done) {
                repaired += name;
                nodes.later(std::move(done));
              }};
};

TEST_F(KeeperAudit, AnIndexWithoutDefectsIsReadFiveTimesInMaxTtl) {
  for (int pass = 0; pass < 3; ++pass) EXPECT_EQ(show_on_all("ab"), 6'000'000);
  EXPECT_EQ(repaired, "");
}

TEST_F(KeeperAudit, ItRepairsOnlyItsOwnDefectsThatTwoReadsShow) {
  show({"Xabc", "Xabc", "c"});
  EXPECT_EQ(wait_for_request(), 10'000);
  show({"Xabc", "Xabc", "a"});
  EXPECT_EQ(repaired, "b");
  show({"Xabc", "Xabc", "a"});
  EXPECT_EQ(wait_for_request(), 5'990'000);
  EXPECT_EQ(repaired, "b");
}

TEST_F(KeeperAudit, ItLeavesALockThatDependsOnANodeWithoutAnAnswer) {
  show({"a", "", "?"});
  EXPECT_EQ(wait_for_request(), 6'000'000);
}

TEST_F(KeeperAudit, ItIsFastForTwoPassesAfterARepairThatHelped) {
  for (const bool helps : {false, true}) {
    show_on_all("+");
    show({"ab", "ab", ""});
    wait_for_request();
    show({"ab", "ab", ""});
    show({"ab", "ab", helps ? "a" : ""});
    EXPECT_EQ(wait_for_request(), helps ? 200 : 4000);
    for (int page = 1; page < 8; ++page) show_on_all("");
  }
  for (const int pause : {100, 2000, 2000}) {
    show_on_all("+");
    EXPECT_EQ(show_on_all("a"), pause);
    for (int page = 1; page < 8; ++page) show_on_all("");
  }
}

TEST_F(KeeperAudit, ADefectThatVanishesByItselfDoesNotSpeedItUp) {
  show_on_all("+");
  show({"a", "a", ""});
  wait_for_request();
  EXPECT_EQ(show_on_all("a"), 2000);
}

TEST_F(KeeperAudit, EachPassHasARandomOrderAndAPageWithoutAnswersIsReadAgain) {
  for (const int first_bucket : {3 * 128, 5 * 128}) {
    show_on_all("+");
    EXPECT_EQ(last_request().range.first, first_bucket);
    EXPECT_EQ(show_on_all("?"), 6'000'000);
    EXPECT_EQ(last_request().range.first, first_bucket);
    host.jitter = 5;
    for (int page = 0; page < 8; ++page) show_on_all("");
  }
}

TEST_F(KeeperAudit, ItEstimatesTheNumberOfLongLocksFromCompletePages) {
  context.stored_long_locks = 3;
  show({"?", "a", "?"});
  wait_for_request();
  EXPECT_EQ(context.stored_long_locks, 1U);
  show({"+", "", "?"});
  wait_for_request();
  show_on_all("?");
  EXPECT_EQ(context.stored_long_locks, 1U);
  show_on_all("+");
  const std::pair<const char*, std::size_t> pages_of_64[] = {{"a", 64}, {"ab", 72}, {"abc", 192}, {"", 168}};
  for (const auto& [locks, estimate] : pages_of_64) {
    show_on_all(locks);
    EXPECT_EQ(context.stored_long_locks, estimate);
  }
  show({"a", "a", ""});
  wait_for_request();
  show_on_all("abc");
  EXPECT_EQ(context.stored_long_locks, 155U) << "a page counts once";
}

TEST_F(KeeperAudit, ABusyNodeIsAwaitedBeyondItsTimeoutButNotOneThatHangs) {
  show_on_all("+");
  for (const int node : {0, 1}) answer_with(node, "");
  time_out(2);
  EXPECT_EQ(wait_for_request(), 7'500'000);
  for (const int node : {0, 1}) answer_with(node, "");
  host.advance(1s);
  time_out(2);
  EXPECT_EQ(wait_for_request(), 0);
  for (int late = 0; late < 2; ++late) answer_with(2, "");
  EXPECT_EQ(show_on_all("a"), 2000) << "late answers are ignored";
}

TEST_F(KeeperAudit, AnAnswerThatComesBetweenTwoPagesIsIgnored) {
  show_on_all("+");
  for (const int node : {0, 1}) answer_with(node, "a");
  host.advance(7500ms);
  answer_with(2, "");
  EXPECT_EQ(wait_for_request(), 2000);
}

TEST_F(KeeperAudit, NoPageIsReadWhileRepairsRun) {
  std::vector<RepairBatch::Done> running;
  for (int node = 0; node < 3; ++node) answer_with(node, "?");
  Audit slow{context, [&](const auto& /*name*/, Token /*token*/, auto done) { running.push_back(done); }};
  host.finish_iteration();
  show({"a", "a", ""});
  wait_for_request();
  show({"a", "a", ""});
  wait_for_request();
  EXPECT_EQ(show_on_all("?"), 6'000'000);
  EXPECT_EQ(running.size(), 1U);
}

TEST_F(KeeperAudit, TheQuotaFollowsTheFullestPage) {
  show({"?", "", "a"});
  EXPECT_EQ(context.quota.largest_group(), "a");
}

}  // namespace
}  // namespace redlock::keeper
