// Finds the most similar name. Compares names by the Damerau-Levenshtein distance, in its simple form (optimal string
// alignment).
#include "cli/system/suggest.h"

#include <algorithm>
#include <cstddef>
#include <numeric>

namespace redlock::cli {

namespace {

constexpr std::size_t kMax = 60;  // longer names are not compared, since that takes too long
constexpr std::size_t kMaxSlips = 2;

std::size_t distance(std::string_view a, std::string_view b) {
  std::vector<std::size_t> before(b.size() + 1), row(b.size() + 1), next(b.size() + 1);
  std::iota(row.begin(), row.end(), 0U);
  for (std::size_t i = 0; i < a.size(); ++i) {
    next[0] = i + 1;
    for (std::size_t j = 0; j < b.size(); ++j) {
      next[j + 1] = std::min({row[j + 1] + 1, next[j] + 1, row[j] + (a[i] == b[j] ? 0U : 1U)});
      if (i > 0 && j > 0 && a[i] == b[j - 1] && a[i - 1] == b[j])
        next[j + 1] = std::min(next[j + 1], before[j - 1] + 1);
    }
    before.swap(row);
    row.swap(next);
  }
  return row.back();
}

}  // namespace

std::optional<std::string> nearest(std::string_view name, const std::vector<std::string>& known) {
  std::optional<std::string> best;
  if (name.size() > kMax) return best;
  // Compare names without these beginnings: all options share the first one, and all variables the second
  // one.
  const auto bare = [](std::string_view word) {
    for (const std::string_view beginning : {"--", "REDLOCK_"})
      if (word.starts_with(beginning)) word.remove_prefix(beginning.size());
    return word;
  };
  std::size_t least = kMaxSlips + 1;
  for (const std::string& word : known) {
    const std::size_t far = distance(bare(name), bare(word));
    const bool alike = far <= (std::min(bare(name).size(), bare(word).size()) > 4 ? kMaxSlips : 1);
    if (alike && far < least) {
      least = far;
      best = word;
    }
  }
  if (best || bare(name).empty()) return best;
  const auto begins = [&](const std::string& word) { return bare(word).starts_with(bare(name)); };
  const auto count = std::count_if(known.begin(), known.end(), begins);
  // Several options begin with "password". Whoever writes only that most likely means the first one, the file.
  if (count == 1 || (count > 1 && bare(name).starts_with("pass")))
    best = *std::find_if(known.begin(), known.end(), begins);
  return best;
}

}  // namespace redlock::cli
