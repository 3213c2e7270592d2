// The names of a call for several locks: duplicates, one name, none, too many.
#include "lock/core/api/lock_request.h"

#include <gtest/gtest.h>

#include "tests/support/mentions.h"

namespace redlock::core {
namespace {

using redlock::test::mentions;

std::vector<std::string> distinct(const std::vector<std::string>& names) {
  std::vector<std::string> found;
  const auto checked = distinct_names(names);
  for (const LockName& name : *checked) found.push_back(name.str());
  return found;
}

TEST(LockNames, KeepTheirOrderAndCountOnce) {
  EXPECT_EQ(distinct({"b", "a", "b", "c", "a"}), (std::vector<std::string>{"b", "a", "c"}));
  EXPECT_EQ(distinct({"a", "a"}), std::vector<std::string>{"a"});
}

TEST(LockNames, NoneAndTooManyAreErrorsThatSayWhatIsWrong) {
  EXPECT_EQ(distinct_names({}).error().code, ErrorCode::invalid);
  EXPECT_TRUE(mentions(distinct_names({}).error().detail, {"names", "empty"}));
  EXPECT_EQ(distinct_names({"a", ""}).error().code, ErrorCode::invalid);
  std::vector<std::string> many;
  for (std::size_t i = 0; i < kMaxNames; ++i) many.push_back(std::to_string(i));
  many.push_back("0");  // the same lock again does not count
  EXPECT_EQ(distinct_names(many)->size(), kMaxNames);
  many.push_back("one more");
  EXPECT_TRUE(mentions(distinct_names(many).error().detail, {"1000", "1001"}));
}

}  // namespace
}  // namespace redlock::core
