// Checks that a message contains certain facts, such as a parameter, a limit or a node, whatever its wording.
#pragma once

#include <gtest/gtest.h>

#include <cctype>
#include <string>
#include <string_view>
#include <vector>

namespace redlock::test {

using Facts = std::vector<std::string_view>;

// Whether `fact` occurs in `text` other than inside a longer word or number: "15ms" does not mention "5ms".
inline bool mentions_fact(std::string_view text, std::string_view fact) {
  const auto is_word = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
  const auto splits_word = [&](std::size_t at) {
    return at > 0 && at < text.size() && is_word(text[at - 1]) && is_word(text[at]);
  };
  for (auto at = text.find(fact); at != std::string_view::npos; at = text.find(fact, at + 1))
    if (!splits_word(at) && !splits_word(at + fact.size())) return true;
  return false;
}

// Succeeds if `text` mentions all the facts, in any order.
inline ::testing::AssertionResult mentions(std::string_view text, const Facts& facts) {
  for (const std::string_view fact : facts)
    if (!mentions_fact(text, fact))
      return ::testing::AssertionFailure() << "\"" << fact << "\" is missing from: " << text;
  return ::testing::AssertionSuccess() << text;
}

// Whether a single line mentions all the facts.
inline bool any_mentions(const std::vector<std::string>& lines, const Facts& facts) {
  for (const std::string& line : lines)
    if (mentions(line, facts)) return true;
  return false;
}

}  // namespace redlock::test
