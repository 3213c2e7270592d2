// Prefixes that were damaged by copy and paste are valid, but cause a warning.
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "redlock/options.h"
#include "tests/support/substrings.h"

namespace redlock {
namespace {

std::vector<std::string> warnings_for_prefix(const char* prefix) {
  ClientOptions options;
  options.nodes = {"redis://a", "redis://b", "redis://c"};
  options.prefix = prefix;
  EXPECT_FALSE(validate(options)) << prefix;
  return warnings(options);
}

TEST(Prefix, TheWarningShowsWhatWasPasted) {
  const std::pair<const char*, const char*> rows[] = {
      {"“lock:”", "'“lock:”' contains typographic quotes"},
      {"‘lock:’", "typographic quotes"},
      {"«lock:»", "typographic quotes"},
      {"\u00a0lock:", "'<U+00A0>lock:' contains invisible characters"},
      {"lock:\u202f", "lock:<U+202F>"},
      {"lock\u200b:", "lock<U+200B>:"},
      {"\ufefflock:", "<U+FEFF>lock:"},
      {"lock:\r", "lock:\\x0d"},
      {"lock:\xa0", "lock:\\xa0"},
  };
  for (const auto& [prefix, expected] : rows) {
    const auto lines = warnings_for_prefix(prefix);
    ASSERT_EQ(lines.size(), 1U) << expected;
    EXPECT_THAT(lines[0], HasSubstr(expected));
  }
}

TEST(Prefix, OrdinaryTextInAnyLanguageCausesNoWarning) {
  for (const char* prefix : {"", "lock:", "my app:", "{a}:", "schlüssel:", "锁:", "à:"})
    EXPECT_TRUE(warnings_for_prefix(prefix).empty()) << prefix;
}

}  // namespace
}  // namespace redlock
