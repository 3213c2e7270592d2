// What the database stores as text, and how rows are read. The formats stay readable for later versions, so
// the tests have them in full.
#include <gtest/gtest.h>

#include <string>

#include "databases/record/record_text.h"
#include "databases/sql/access/facts.h"
#include "databases/sql/table/hand_over_text.h"
#include "databases/sql/table/row.h"

namespace redlock::sql {
namespace {

using core::Millis;

constexpr auto kMark = "1 00000000000000010000000000000002 00000000000000030000000000000004 1 30000 default";

core::Mark mark() {
  return {{1, 2}, {3, 4}, 0, {1, Millis{30000}, core::Deployment("default")}};
}

TEST(SqlTexts, TheMarkIsOneLine) {
  EXPECT_EQ(mark_text(mark()), kMark);
  EXPECT_EQ(read_mark(kMark), mark());
  for (const std::string text :
       {"", "1", "2 00000000000000010000000000000002 00000000000000030000000000000004 1 30000 x",
        "1 1 2 1 30000 default"})
    EXPECT_FALSE(read_mark(text)) << text;
  EXPECT_FALSE(read_mark(std::string(kMark) + " more"));
}

TEST(SqlTexts, FactsTellTheGuardWhatTheDatabaseIs) {
  const auto facts = [](const Cell& history, const Cell& mark, const Cell& settles) {
    return read_facts({"1700000000123456", "a server", history, "1", mark, settles}, {}, {}).value();
  };
  const auto plain = facts("1", std::nullopt, std::nullopt);
  EXPECT_EQ(plain.reading.node_time, core::Micros{1700000000123456});
  EXPECT_EQ(plain.reading.mark_state, core::MarkState::missing);
  EXPECT_FALSE(plain.reading.settling);
  EXPECT_NE(plain.reading.history, facts("2", std::nullopt, std::nullopt).reading.history);
  EXPECT_EQ(plain.server, facts("2", std::nullopt, std::nullopt).server);
  EXPECT_EQ(facts("1", kMark, std::nullopt).reading.mark, mark());
  EXPECT_EQ(facts("1", "whatever", std::nullopt).reading.mark_state, core::MarkState::garbled);
  const auto settles = facts("1", kMark, "1700000000223");
  EXPECT_TRUE(settles.reading.settling);
  EXPECT_EQ(settles.reading.settling_left, Millis{100});
  EXPECT_FALSE(facts("1", kMark, "1700000000122").reading.settling) << "that is over";
  EXPECT_FALSE(read_facts({"12", "a server", "1"}, {}, {}));
  EXPECT_FALSE(read_facts({"soon", "a server", "1", "1", std::nullopt, std::nullopt}, {}, {}));
}

TEST(SqlTexts, AHandOverMessageNamesLockAndHeartbeat) {
  const core::HandOverMessage message{{1, 2}, core::Round{7}, 1700, core::Share::reader};
  const std::string text = hand_over_text("lock:\n", message);
  EXPECT_EQ(text, "1 00000000000000010000000000000002 7 1700 65535 6c6f636b3a0a");
  const auto heard = read_hand_over_text(text);
  ASSERT_TRUE(heard);
  EXPECT_EQ(heard->key, "lock:\n");
  EXPECT_EQ(heard->message, message);
  EXPECT_FALSE(read_hand_over_text(text + "0")) << "half a byte";
  EXPECT_FALSE(read_hand_over_text("1 2 3"));
  EXPECT_EQ(channel_of(core::Waiter{0xabc}), "redlock_0000000000000abc");
}

Row row(const Cell& version, const Cell& owner, const Cell& expires, const Cell& fence, const Cell& more) {
  return {"1700000000000000",
          "a server",
          "1",
          "1",
          std::nullopt,
          std::nullopt,
          version,
          owner,
          expires,
          fence,
          more};
}

TEST(SqlRows, ARowIsALocksRecord) {
  constexpr Millis kNow{1700000000000};
  const auto none = read_row(row({}, {}, {}, {}, {}), kNow);
  ASSERT_TRUE(none);
  EXPECT_FALSE(none->version);
  const std::string token = Token{1, 2}.to_string();
  const auto held = read_row(row("3", token, "1700000005000", "17", {}), kNow);
  ASSERT_TRUE(held);
  EXPECT_EQ(held->version, 3);
  EXPECT_EQ(held->record.key, (record::Entry{{1, 2}, Millis{1700000005000}}));
  EXPECT_EQ(held->record.counter.value, 17);
  Parameters written;
  append_columns(held->record, written);
  EXPECT_EQ(std::get<std::string>(written.at(0)), token);
  EXPECT_EQ(std::get<std::int64_t>(written.at(1)), 1700000005000);
  EXPECT_EQ(std::get<std::int64_t>(written.at(2)), 17);
  EXPECT_TRUE(std::holds_alternative<std::nullptr_t>(written.at(3)));
}

TEST(SqlRows, SharedHoldersAreInTheColumnMore) {
  constexpr Millis kNow{1700000000000};
  record::LockRecord shared;
  shared.key =
      record::Entry{{}, Millis{1700000005000}, {{{1, 2}, Millis{1700000005000}, core::Share::reader}}};
  Parameters written;
  append_columns(shared, written);
  EXPECT_TRUE(std::holds_alternative<std::nullptr_t>(written.at(0))) << "nobody has it alone";
  const auto more = std::get<std::string>(written.at(3));
  const auto read = read_row(row("1", {}, "1700000005000", "0", more), kNow);
  ASSERT_TRUE(read);
  EXPECT_EQ(read->record.key, shared.key);
}

TEST(SqlRows, ARowThatNobodyHereWroteIsRefused) {
  EXPECT_FALSE(read_row(row("1", "somebody", "1700000005000", "0", {}), Millis{0}));
  EXPECT_FALSE(read_row(row("1", {}, "1700000005000", "0", "a note"), Millis{0}));
  EXPECT_FALSE(read_row(row("1", {}, {}, "0", {}), Millis{0}));
  EXPECT_FALSE(read_row({"1700000000000000"}, Millis{0}));
}

}  // namespace
}  // namespace redlock::sql
