// Texts of options: they are kept in the object itself, and one that is too long is a mistake.
#include "redlock/short_text.h"

#include <gtest/gtest.h>

#include <type_traits>

#include "redlock/options.h"

namespace redlock {
namespace {

// g++ 12 copies options in a co_await expression byte by byte.
static_assert(std::is_trivially_copyable_v<ShortText>);

TEST(ShortText, KeepsATextOfAnyStringType) {
  EXPECT_EQ(ShortText("report").view(), "report");
  EXPECT_EQ(ShortText(std::string("report")).view(), "report");
  EXPECT_TRUE(ShortText().empty());
  EXPECT_EQ(std::string(ShortText("a\0b")), "a");
}

TEST(ShortText, ALongerTextIsAMistakeOfTheOptions) {
  const std::string longest(ShortText::kLongest, 'x');
  EXPECT_FALSE(ShortText(longest).is_cut());
  EXPECT_TRUE(ShortText(longest + 'x').is_cut());
  EXPECT_EQ(ShortText(longest + 'x').view(), longest);
}

}  // namespace
}  // namespace redlock
