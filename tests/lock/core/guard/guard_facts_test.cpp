// The plain values that the guard works with (guard_facts.h, slot_facts.h, info_lines.h).
#include "lock/core/guard/guard_facts.h"

#include <gtest/gtest.h>

#include "tests/support/substrings.h"

namespace redlock::core::test {
namespace {

using namespace std::chrono_literals;

TEST(ServerId, IsKnownIfEitherHalfIsSet) {
  EXPECT_FALSE(ServerId{}.known());
  EXPECT_TRUE((ServerId{1, 0}.known()));
  EXPECT_TRUE((ServerId{0, 1}.known()));
}

TEST(Deployment, HasOnlyLettersDigitsDotsDashesAndUnderscores) {
  std::string allowed;
  for (int code = 0; code < 256; ++code) {
    const char c = static_cast<char>(code);
    if (Deployment::fits(std::string{'a', c})) allowed += c;
  }
  EXPECT_EQ(allowed, "-.0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz");
}

TEST(Deployment, HasOneTo32Characters) {
  for (const std::size_t size : {0U, 33U}) EXPECT_FALSE(Deployment::fits(std::string(size, 'x')));
  for (const std::size_t size : {1U, 32U})
    EXPECT_EQ(Deployment(std::string(size, 'x')).view(), std::string(size, 'x'));
  EXPECT_EQ(Deployment().view(), "");
}

TEST(DeploymentSettings, AreShownWithTheirValues) {
  EXPECT_EQ(text_of(DeploymentSettings{1, 30s, Deployment("shop")}), "1 node, max_ttl 30s, deployment shop");
  EXPECT_EQ(text_of(DeploymentSettings{2, 5s, Deployment("a")}), "2 nodes, max_ttl 5s, deployment a");
}

TEST(SettleTime, RoundsTheDriftUp) {
  EXPECT_EQ(max_key_lifetime(100ms), 103ms);
  EXPECT_EQ(max_key_lifetime(101ms), 105ms);
}

TEST(InfoLines, OnlyTheMissingOnesAreNamed) {
  for (std::size_t i = 0; i < 6; ++i) {
    InfoLines missing;
    missing.add(static_cast<InfoLine>(i));
    const std::array names{"role",   "master_replid", "evicted_keys",
                           "run_id", "maxmemory",     "maxmemory_policy"};
    EXPECT_THAT(describe_missing(missing), HasSubstr(std::string(" no ") + names.at(i) + ",")) << i;
  }
  InfoLines two;
  for (const InfoLine line : {InfoLine::run_id, InfoLine::role}) two.add(line);
  EXPECT_THAT(describe_missing(two), HasSubstr(" no role or run_id,"));
}

TEST(Evictions, AResetCountIsHarmlessOnlyOnANodeThatNeverEvicts) {
  Verification found;
  found.reading.mark.lost = 5;
  EXPECT_FALSE(found.may_have_lost_keys());
  found.eviction = Eviction::counted;
  EXPECT_TRUE(found.may_have_lost_keys());
}

TEST(Evictions, TheReceiptOfAnotherDatabaseProvesNothing) {
  Verification found;
  found.eviction = Eviction::watched;
  found.receipted_spaces = {1};
  EXPECT_TRUE(found.may_have_lost_keys());
  found.receipt.space = 1;
  EXPECT_FALSE(found.may_have_lost_keys());
}

TEST(Evictions, AtTheErrorLimitOnlyANodeWithItsOwnReceiptVotes) {  // S13
  for (const bool at_limit : {false, true}) {
    Verification found;
    found.eviction = Eviction::watched;
    found.receipted_spaces = {1};
    found.evicts = found.at_error_limit = at_limit;
    found.set_lock_space(1);
    EXPECT_FALSE(found.evicts || found.lacks_receipt());
    found.set_lock_space(2);
    EXPECT_TRUE(found.lacks_receipt());
    EXPECT_EQ(found.evicts, at_limit) << "below the limit, settling issues the receipt";
  }
}

TEST(Evictions, OnlyAWatchedNodeNeedsAReceipt) {  // S13
  Verification found;
  found.receipt = {3, 4};
  for (const Eviction eviction : {Eviction::none, Eviction::counted, Eviction::watched}) {
    found.eviction = eviction;
    const bool is_watched = eviction == Eviction::watched;
    EXPECT_EQ(found.needed_receipt(), is_watched ? std::optional(found.receipt) : std::nullopt);
    EXPECT_EQ(found.lacks_receipt(), is_watched);
  }
}

TEST(Evictions, ACountThatFellButIsNotZeroShowsNewOnes) {
  Verification found;
  found.reading.mark.lost = 5;
  found.reading.lost = 1;
  EXPECT_TRUE(found.may_have_lost_keys());
}

// Marks store this number, so clients of all versions must agree on it.
TEST(Epochs, AreInTheUpperBitsOfTheCount) {
  EXPECT_EQ(with_epoch(5, 3), 0x400'0000'0005);
  EXPECT_EQ(with_epoch(0x400'0000'0005, 0x10'0001), 0x200'0000'0005);
  EXPECT_EQ(with_epoch(0, 0xf'ffff), 0x1000'0000'0000'0000);
}

TEST(Epochs, WrapAround) {
  const struct {
    std::int64_t marked;
    std::int64_t ours;
    bool is_later;
  } rows[] = {
      {4, 3, true},        {3, 3, false},        {2, 3, false},        {0, 0xf'ffff, true},
      {0x7'ffff, 0, true}, {0x8'0000, 0, false}, {4, 0x30'0003, true},
  };
  for (const auto& row : rows)
    EXPECT_EQ(is_from_later_epoch(with_epoch(0, row.marked), row.ours), row.is_later) << &row - rows;
  EXPECT_FALSE(is_from_later_epoch(5, 0xf'fffe)) << "this count has no epoch";
}

TEST(Epochs, TheGraceOfASlotOutlastsTheWordOfAMaster) {  // C3
  EXPECT_EQ(kNamedFor, 10s);
  EXPECT_EQ(kMinSlotGrace, 12s);
}

}  // namespace
}  // namespace redlock::core::test
