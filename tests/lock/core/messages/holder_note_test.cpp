// The notes that say who holds a lock. Their format is stored on nodes, so it must never change.
#include "lock/core/messages/holder_note.h"

#include <gtest/gtest.h>

namespace redlock::core {
namespace {

using namespace std::chrono_literals;

TEST(HolderNote, TheFormatIsTheReleasedOne) {
  const std::string text =
      holder_text(holder_identity("app7", "report.sh", 4711), 1700000000123456us, "import");
  EXPECT_EQ(text, "holder1\n1700000000123\n4711\napp7\nreport.sh\nimport");
  const auto info = read_holder_text(text);
  ASSERT_TRUE(info);
  EXPECT_EQ(info->since.time_since_epoch(), 1700000000123ms);
  EXPECT_EQ(info->process_id, 4711);
  EXPECT_EQ(info->host, "app7");
  EXPECT_EQ(info->program, "report.sh");
  EXPECT_EQ(info->note, "import");
}

TEST(HolderNote, ANoteStaysInItsLine) {
  const auto info = read_holder_text(holder_text(holder_identity("a\nb", "c\rd", 1), 0us, "two\nlines\x7f"));
  ASSERT_TRUE(info);
  EXPECT_EQ(info->host, "a b");
  EXPECT_EQ(info->program, "c d");
  EXPECT_EQ(info->note, "two lines ");
}

TEST(HolderNote, LaterVersionsMayAppendLines) {
  EXPECT_EQ(read_holder_text("holder1\n1\n2\nh\np\nnote\nmore")->note, "note");
}

TEST(HolderNote, AnythingElseIsNone) {
  for (const char* text :
       {"", "holder1", "holder2\n1\n2\nh\np\nn", "holder1\n1\n2\nh\np", "holder1\nx\n2\nh\np\nn",
        "holder1\n-1\n2\nh\np\nn", "holder1\n99999999999999999\n2\nh\np\nn",
        "holder1\n99999999999999999999\n2\nh\np\nn", "holder1\n1\n2x\nh\np\nn"})
    EXPECT_FALSE(read_holder_text(text)) << text;
}

TEST(HolderNote, HasTheFencingTokenAfterTheLineOfTheValue) {
  EXPECT_EQ(holder_text("2\nh\np", 1ms, "", "", 7), "holder1\n1\n2\nh\np\n\n\n7");
  const auto info = read_holder_text(holder_text("2\nh\np", 1ms, "", "v", 7) + "\nmore").value();
  EXPECT_EQ(info.value, "v");
  EXPECT_EQ(info.fencing_token, 7U);
  EXPECT_FALSE(read_holder_text(holder_text("2\nh\np", 1ms, "", "v")).value().fencing_token);
}

}  // namespace
}  // namespace redlock::core
