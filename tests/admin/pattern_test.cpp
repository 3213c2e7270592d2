// Databases search by the patterns of Redis, which redlock then applies itself.
#include "admin/base/pattern.h"

#include <gtest/gtest.h>

#include <string>

namespace redlock::admin {
namespace {

TEST(Pattern, MatchesAsRedisDoes) {
  EXPECT_TRUE(matches("*", ""));
  EXPECT_TRUE(matches("", ""));
  EXPECT_FALSE(matches("", "a"));
  EXPECT_TRUE(matches("a*c*e", "abcde"));
  EXPECT_TRUE(matches("*ab", "aab"));
  EXPECT_FALSE(matches("*ab", "aba"));
  EXPECT_FALSE(matches("a?", "a"));
  EXPECT_TRUE(matches("[a-c][^a-c]", "bd"));
  EXPECT_FALSE(matches("[a-c][^a-c]", "bb"));
  EXPECT_TRUE(matches("[c-a]", "b")) << "the ends may be in any order";
  EXPECT_TRUE(matches("[\\]-]", "]"));
  EXPECT_TRUE(matches("[a\\]]", "a"));
  EXPECT_TRUE(matches("[ab", "b")) << "a set without an end";
  EXPECT_FALSE(matches("[]", "a"));
  EXPECT_TRUE(matches("\\*\\", "*\\"));
  EXPECT_TRUE(matches(std::string("a\0?", 3), std::string("a\0b", 3)));
}

TEST(Pattern, ManyStarsTakeNoLongerThanTheText) {
  std::string stars;
  for (int i = 0; i < 100; ++i) stars += "*a";
  EXPECT_FALSE(matches(stars + "b", std::string(2000, 'a')));
}

TEST(Pattern, PrefixIsTakenLiterally) {
  EXPECT_TRUE(matches(key_pattern("[x]*:", "a?"), "[x]*:ab"));
  EXPECT_FALSE(matches(key_pattern("[x]*:", "a?"), "x:ab"));
  EXPECT_EQ(common_start(key_pattern("[x]*:", "a?")), "[x]*:a");
  EXPECT_EQ(common_start("*"), "");
}

}  // namespace
}  // namespace redlock::admin
