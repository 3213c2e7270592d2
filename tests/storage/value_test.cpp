// The record of a lock, and what a node reports. Scripts write the same formats, so they are spelled out
// here.
#include "storage/core/value.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>

namespace redlock::core {
namespace {

using namespace std::chrono_literals;

const ValueRecord kSampleRecord{{1, 2, 3}, 4ms, {{5, 6, 7}, 4'000'000'008}, "body"};
const std::string kSampleText =
    "000000000100000000020000000003"
    "0000000000004"
    "0000000005000000000600000000074000000008body";

TEST(StoredRecord, ItsNumbersHaveFixedWidths) {
  EXPECT_EQ(record_text(kSampleRecord), kSampleText);
  EXPECT_EQ(read_record(kSampleText), kSampleRecord);
  EXPECT_EQ(read_record(record_text({.key_end = -1ms})), ValueRecord{});
  EXPECT_FALSE(read_record(kSampleText.substr(0, 82)));
  EXPECT_FALSE(read_record('x' + kSampleText.substr(1)));
}

TEST(StoredRecord, ItRefusesSmallerEpochsAndVersions) {
  const ValueRecord record{.promised = {2}, .version = {{2}, 5}};
  EXPECT_FALSE(record.refuses({{2}, 5}));
  EXPECT_TRUE(record.refuses({{2}, 4}));
  EXPECT_TRUE(ValueRecord{.promised = {2}}.refuses({{1}, 9}));
}

TEST(StoredRecord, ItShowsWhetherItsKeyShouldExistAndWhetherTheLockIsLong) {
  EXPECT_TRUE(kSampleRecord.outlasts_key(1ms));
  EXPECT_FALSE(kSampleRecord.outlasts_key(2ms));
  for (const char* body : {"s 1", "s 9 0", "s 357 356 1\n", "s 9223372036854775807 0 1\n"})
    EXPECT_TRUE(ValueRecord{.body = body}.is_long()) << body;
  for (const char* body : {"", "s ", "s 0", "s :", "s11", "s 356 356 1\n", "s\n 1"})
    EXPECT_FALSE(ValueRecord{.body = body}.is_long()) << body;
  EXPECT_EQ(ValueRecord{.body = "s 356 400 1\n"}.rest(), 356ms);
}

TEST(StoredRecord, ANodeReportsItWithTheOwnerAndTheNote) {
  const Found found{{1, 2}, true, 3, kSampleRecord, "note"};
  const std::string owner = found.owner.to_string();
  EXPECT_EQ(found_text(found), owner + "1" + "0000003" + "0000087" + kSampleText + "note");
  for (const Found& one : {found, Found{}, Found{.is_counter = true}})
    EXPECT_EQ(read_found(found_text(one)), one);
  EXPECT_EQ(read_found(std::string(32, '-') + std::string(15, '0')).value().owner, kOtherOwner);
  EXPECT_FALSE(read_found(owner));
  EXPECT_FALSE(read_found(owner + "0" + "0000000" + "0000001" + "x"));
  EXPECT_EQ(read_found(found_text({.waiting = 10'000'001})), Found{.waiting = 1}) << "no digit spills over";
}

}  // namespace
}  // namespace redlock::core
