// How single values on the command line are parsed, and how times are written.
#include "cli/settings/arguments.h"

#include <gtest/gtest.h>

#include "cli/display/lock_table.h"

namespace redlock::cli {
namespace {

using namespace std::chrono_literals;
using namespace std::string_literals;

TEST(ParseName, PrintableUtf8) {
  for (const auto& name : {"a"s, "stock:42"s, " a b "s, "gr\u00f6\u00dfe"s, "\u00a0"s, "\u20ac"s,
                           "\U0001f512"s, "\U0010ffff"s, std::string(1024, 'x')}) {
    const auto parsed = parse_name(name);
    ASSERT_TRUE(parsed) << parsed.error();
    EXPECT_EQ(parsed->str(), name);
  }
}

TEST(ParseName, EverythingElseIsRefused) {
  for (const auto& name : {""s,
                           std::string(1025, 'x'),
                           "a\nb"s,
                           "\x1b[0m"s,
                           "\x7f"s,
                           "\0"s,
                           "\x80"s,
                           "\xc0\x80"s,
                           "\xc1\xbf"s,
                           "\xc3"s,
                           "\xc3("s,
                           "\xe0\x80\x80"s,
                           "\xe2\x82"s,
                           "\xed\xa0\x80"s,
                           "\xf0\x80\x80\x80"s,
                           "\xf4\x90\x80\x80"s,
                           "\xf5\x80\x80\x80"s,
                           "\xff"s,
                           "\u0085"s,
                           "\u2028"s}) {
    const auto parsed = parse_name(name);
    ASSERT_FALSE(parsed) << printable(name);
    EXPECT_EQ(parsed.error().substr(0, 4), "NAME");
    EXPECT_EQ(printable(parsed.error()), parsed.error());
  }
}

TEST(ParseNumber, OnlyDecimalIntegersInTheRange) {
  EXPECT_EQ(parse_number("0", 0, 255), 0);
  EXPECT_EQ(parse_number("255", 0, 255), 255);
  for (const char* text : {"", "256", "-1", "1x", " 1", "99999999999999999999"})
    EXPECT_FALSE(parse_number(text, 0, 255)) << text;
}

TEST(TimeText, RoundsDown) {
  EXPECT_EQ(time_text(0ms), "0ms");
  EXPECT_EQ(time_text(999ms), "999ms");
  EXPECT_EQ(time_text(1999ms), "1.9s");
  EXPECT_EQ(time_text(59999ms), "59.9s");
  EXPECT_EQ(time_text(725s), "12m 5s");
  EXPECT_EQ(time_text(2h + 59s), "2h 0m");
  EXPECT_EQ(time_text(24h), "1d 0h");
  EXPECT_EQ(time_text(10000h), "416d 16h");
}

TEST(TtlText, ACenturyIsNoTime) {
  EXPECT_EQ(ttl_text(10000h), "416d 16h");
  EXPECT_EQ(ttl_text(std::chrono::years{100} - 1h).find_first_of("0123456789"), std::string::npos);
}

}  // namespace
}  // namespace redlock::cli
