// An Indirect behaves like a direct member: it is copied, moved and compared by value.
#include "lock/core/base/indirect.h"

#include <gtest/gtest.h>

#include <string>

namespace redlock::core {
namespace {

TEST(Indirect, IsCopiedAndComparedByValue) {
  const Indirect<std::string> none;
  EXPECT_FALSE(none);
  Indirect<std::string> a(std::string("a"));
  Indirect<std::string> b = a;
  EXPECT_EQ(a, b);
  *b = "b";
  EXPECT_EQ(*a, "a");
  EXPECT_NE(a, b);
  a = b;
  EXPECT_EQ(a->size(), 1U);
  EXPECT_EQ(a, b);
  EXPECT_NE(a, none);
  a = none;
  EXPECT_EQ(a, none);
  a = b;
  a.reset();
  EXPECT_FALSE(a);
  Indirect<std::string>& same = b;
  b = same;
  EXPECT_EQ(*b, "b");
}

}  // namespace
}  // namespace redlock::core
