// Hand-written histories of leases. The checker must report fencing tokens that do not increase (rule S5). It
// must accept a token that is larger by only one.
#include "tests/support/verify/fencing_order.h"

#include <gtest/gtest.h>

namespace redlock::verify {
namespace {

using namespace std::chrono_literals;

void grant(History& history, TrueTime at, const std::string& token, std::uint64_t fencing,
           const std::string& name = "x", TrueTime until = 99s) {
  history.granted(at, "p-" + token, name, token, until);
  if (fencing != 0) history.fenced(token, fencing);
}

History two_tokens(std::uint64_t first, std::uint64_t second) {
  History h;
  grant(h, 1s, "t1", first);
  h.ended(2s, "t1", Ending::released);
  grant(h, 3s, "t2", second);
  return h;
}

TEST(FencingOrder, CatchesASmallerAndAnEqualToken) {
  for (const std::uint64_t second : {4U, 10U}) {
    const auto found = disorders(two_tokens(10, second));
    ASSERT_EQ(found.size(), 1U) << second;
    EXPECT_EQ(found[0].first.token, "t1");
    EXPECT_EQ(found[0].second.fencing, second);
  }
}

TEST(FencingOrder, ATokenThatIsLargerByOneIsFine) {
  EXPECT_TRUE(disorders(two_tokens(10, 11)).empty());
}

// The new fencing token must be above the largest one so far, not only above the last one.
TEST(FencingOrder, CatchesATokenBelowThatOfAnEarlyHolder) {
  History h = two_tokens(10, 7);
  grant(h, 4s, "t3", 9);
  const auto found = disorders(h);
  ASSERT_EQ(found.size(), 2U);
  EXPECT_EQ(found[1].first.token, "t1");
  EXPECT_EQ(found[1].second.token, "t3");
}

TEST(FencingOrder, OtherNamesAndHoldersWithoutATokenAreIgnored) {
  History h;
  grant(h, 1s, "t1", 10);
  grant(h, 2s, "t2", 5, "y");
  grant(h, 3s, "t3", 0);
  grant(h, 4s, "t4", 11);
  EXPECT_TRUE(disorders(h).empty());
}

TEST(FencingOrder, OrdersByTimeOfGrantNotOfRecording) {
  History h;
  grant(h, 3s, "t2", 11);
  grant(h, 1s, "t1", 10);
  EXPECT_TRUE(disorders(h).empty());
  History g;
  grant(g, 3s, "t2", 10);
  grant(g, 1s, "t1", 11);
  EXPECT_EQ(disorders(g).size(), 1U);
}

// Fencing tokens must also increase between two leases that overlap, and after a holder that died.
TEST(FencingOrder, HowAHoldEndedDoesNotMatter) {
  for (const auto how : {Ending::open, Ending::released, Ending::lost, Ending::died}) {
    History h;
    grant(h, 1s, "t1", 10);
    if (how != Ending::open) h.ended(2s, "t1", how);
    grant(h, 3s, "t2", 10);
    EXPECT_EQ(disorders(h).size(), 1U) << to_string(how);
  }
}

TEST(FencingOrder, AGrantThatWasReportedAfterItsEndIsIgnored) {
  History h;
  grant(h, 1s, "t1", 10);
  grant(h, 5s, "t2", 9, "x", 5s);
  EXPECT_TRUE(disorders(h).empty());
  History g;
  grant(g, 1s, "t1", 10);
  grant(g, 5s, "t2", 9, "x", 5s + 1us);
  EXPECT_EQ(disorders(g).size(), 1U);
}

TEST(FencingOrder, AnAdoptedLeaseKeepsItsToken) {
  History h;
  grant(h, 1s, "t1", 10);
  h.granted(2s, "q", "x", "t1", 99s);
  h.fenced("t1", 10);
  EXPECT_TRUE(disorders(h).empty());
  grant(h, 3s, "t2", 10);  // no other lease may have the same fencing token
  EXPECT_EQ(disorders(h).size(), 1U);
  History g;
  grant(g, 1s, "t1", 10);
  g.granted(2s, "q", "x", "t1", 99s);
  g.fenced("t1", 9);  // the fencing token of a lease must not become smaller
  EXPECT_EQ(disorders(g).size(), 1U);
}

TEST(FencingOrder, HoldersOfSharesAreInOrderOnlyWithExclusiveOnes) {
  const auto shared = [](const std::vector<std::pair<std::uint64_t, bool>>& grants) {
    History h;
    for (std::size_t i = 0; i < grants.size(); ++i) {
      const std::string token = "t" + std::to_string(i);
      grant(h, TrueTime{1s} * static_cast<int>(i + 1), token, grants[i].first);
      h.shared(token, grants[i].second ? kReaders : kExclusive);
    }
    return disorders(h).size();
  };
  EXPECT_EQ(shared({{5, true}, {4, true}}), 0U);
  EXPECT_EQ(shared({{5, true}, {4, true}, {6, false}}), 0U);
  EXPECT_EQ(shared({{5, true}, {4, true}, {5, false}}), 1U);
  EXPECT_EQ(shared({{5, false}, {5, true}}), 1U);
}

TEST(FencingOrder, TheReportNamesBothTokens) {
  const auto text = describe(disorders(two_tokens(10, 4)).at(0));
  EXPECT_EQ(text.substr(0, text.find('\n')), "fencing token 4 for \"x\" was granted after 10");
}

}  // namespace
}  // namespace redlock::verify
