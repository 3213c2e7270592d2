// Durations as text: which texts are accepted, and why others are refused. Each duration that the library
// writes can be read again.
#include "redlock/duration.h"

#include <gtest/gtest.h>

#include <limits>
#include <string>
#include <string_view>

#include "tests/support/mentions.h"
#include "tests/support/substrings.h"

namespace redlock {
namespace {

using std::chrono::milliseconds;
using namespace std::chrono_literals;
using redlock::test::mentions;

TEST(Duration, ReadsANumberAndAUnit) {
  const std::pair<const char*, milliseconds> cases[] = {
      {"250ms", 250ms},
      {"10s", 10s},
      {"2m", 2min},
      {"1h", 1h},
      {"0ms", 0ms},
      {"0s", 0ms},
      {"0h", 0ms},
      {"007s", 7s},
      {"90s", 90s},
      {"10000h", 10000h},
      {"600000m", 600000min},
      {"36000000s", 36000000s},
      {"36000000000ms", 10000h},
      {"1h30m", 90min},
      {"1h0m1s1ms", 3601001ms},
      {"1.5s", 1500ms},
      {"0.25s", 250ms},
      {"1.001s", 1001ms},
      {"1.50000000000000000000000000h", 90min},
      {"0.0000025h", 9ms},
      {"2.0ms", 2ms},
      {"1m1.5s", 61500ms},
      {"5 s", 5s},
      {" 5s ", 5s},
      {"1h 30\tm", 90min},
      {"1.5 s", 1500ms},
      {"0", 0ms},
      {" 00 ", 0ms},
      {"0.0", 0ms},
  };
  for (const auto& [text, expected_value] : cases) {
    const auto read = parse_duration(text);
    ASSERT_TRUE(read) << text << ": " << read.error();
    EXPECT_EQ(*read, expected_value) << text;
  }
}

TEST(Duration, RefusesEverythingElseAndSaysWhy) {
  const std::pair<std::string, std::string_view> cases[] = {
      {"", "duration"},
      {"10", "no unit"},
      {"01", "no unit"},
      {"0.5", "no unit"},
      {"1h 0", "no unit"},
      {"0 0", "unknown unit"},
      {"s", "begin"},
      {"-5s", "begin"},
      {"+5s", "begin"},
      {"  ", "duration"},
      {"1 0s", "unknown unit"},
      {"1. 5s", "no digits"},
      {"5 m s", "unknown unit"},
      {"5\u00a0s", "unknown unit"},
      {"5S", "unknown unit"},
      {"5sec", "unknown unit"},
      {"5us", "unknown unit"},
      {"30m1h", "out-of-order"},
      {"1m1m", "out-of-order"},
      {"1h30", "no unit"},
      {"1h 30", "no unit"},
      {"1h-30m", "unknown unit"},
      {std::string("5s\0", 3), "unknown unit"},
      {"1,5s", "comma"},
      {"1.s", "no digits"},
      {".5s", "begin"},
      {"1.5", "no unit"},
      {"1.5ms", "whole number"},
      {"1.0001s", "whole number"},
      {"0.00000000000000000000000000001h", "whole number"},
      {"10000h1ms", "10000h"},
      {"10000.5h", "10000h"},
      {"10001h", "10000h"},
      {"600001m", "10000h"},
      {"36000001s", "10000h"},
      {"36000000001ms", "10000h"},
      {"9223372036854775807h", "10000h"},
      {"9223372036854775808ms", "10000h"},
      {"99999999999999999999999999ms", "10000h"},
  };
  for (const auto& [text, why] : cases) {
    const auto read = parse_duration(text);
    ASSERT_FALSE(read) << text;
    EXPECT_TRUE(mentions(read.error(), {why})) << text;
    const bool is_well_formed = why == "10000h" || why == "whole number";
    const bool has_syntax_hint = has_substr(read.error(), "250ms");
    EXPECT_EQ(has_syntax_hint, !is_well_formed) << read.error();
    EXPECT_THAT(read.error(), Not(HasSubstr(std::string(1, '\0'))));
  }
}

TEST(Duration, ErrorsAreOneShortLineWhateverTheTextWas) {
  const auto read = parse_duration(std::string(100000, '\n'));
  ASSERT_FALSE(read);
  EXPECT_LT(read.error().size(), 300U);
  EXPECT_THAT(read.error(), Not(HasSubstr("\n")));
}

TEST(Duration, WritesTheShortestExactForm) {
  const std::pair<milliseconds, const char*> cases[] = {
      {0ms, "0s"},        {1ms, "1ms"}, {999ms, "999ms"}, {1000ms, "1s"}, {1500ms, "1500ms"},
      {59s, "59s"},       {60s, "1m"},  {90s, "90s"},     {90min, "90m"}, {60min, "1h"},
      {10000h, "10000h"}, {-5s, "-5s"}, {-1ms, "-1ms"},
  };
  for (const auto& [duration, text] : cases) EXPECT_EQ(format_duration(duration), text);
  EXPECT_EQ(format_duration(milliseconds::min()), "-9223372036854775808ms");
  EXPECT_EQ(format_duration(milliseconds::max()), "9223372036854775807ms");
}

TEST(Duration, ReadsBackWhatItWrote) {
  for (std::int64_t step : {1, 7, 999, 1000, 59999, 60000, 3599999, 3600000}) {
    for (std::int64_t i = 0; i < 500; ++i) {
      const milliseconds duration(step * i);
      const auto read = parse_duration(format_duration(duration));
      ASSERT_TRUE(read) << format_duration(duration);
      ASSERT_EQ(*read, duration);
    }
  }
}

}  // namespace
}  // namespace redlock
