// The stored forms of the index of long locks.
#include "storage/core/long_index.h"

#include <gtest/gtest.h>

namespace redlock::core {
namespace {

const std::string kIndexedToken = Token{1, 2}.to_string();
const std::string kIndexedVersion(40, '3');

TEST(LongIndex, ABucketHasALineForEachLock) {
  const std::string start = "1800000000000 " + kIndexedToken + ' ' + kIndexedVersion + ' ';
  const std::vector<IndexEntry> expected{{{1, 2}, "lock:a"}, {{1, 2}, "a b\n%"}};
  EXPECT_EQ(read_index_bucket(start + "lock:a\n" + start + "a%20b%0a%25\n"), expected);
  EXPECT_EQ(read_index_bucket(""), std::vector<IndexEntry>{});
  for (const std::string& line : {start + "\n", start + "%\n", std::string("1 x 3 lock:a\n")})
    EXPECT_FALSE(read_index_bucket(line)) << line;
}

TEST(LongIndex, ANoteHasOneLock) {
  const std::string start = kIndexedToken + kIndexedVersion;
  EXPECT_EQ(read_index_note(start + "6120"), (IndexEntry{{1, 2}, "a "}));
  for (const std::string& text : {start, start + "6", 'x' + start + "6"})
    EXPECT_FALSE(read_index_note(text)) << text;
}

TEST(LongIndex, TheNamesOfNotesSortLikeTheirBuckets) {
  EXPECT_LT(index_note_prefix(999) + kIndexedToken, index_note_prefix(1000));
}

}  // namespace
}  // namespace redlock::core
