// Finds the most similar name. Compares names by the Damerau-Levenshtein distance, in its simple form
// (optimal string alignment).
#include "lock/settings/suggest.h"

#include <algorithm>
#include <cstddef>
#include <numeric>

namespace redlock::settings {

namespace {

constexpr std::size_t kMaxNameSize = 60;  // longer names are not compared, since that takes too long
constexpr std::size_t kMaxEdits = 2;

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
  if (name.size() > kMaxNameSize) return best;
  // Compare names without these beginnings: all options share the first one, and all variables the second
  // one.
  const auto bare = [](std::string_view candidate) {
    for (const std::string_view beginning : {"--", "REDLOCK_"})
      if (candidate.starts_with(beginning)) candidate.remove_prefix(beginning.size());
    return candidate;
  };
  std::size_t min_distance = kMaxEdits + 1;
  for (const std::string& candidate : known) {
    const std::size_t edits = distance(bare(name), bare(candidate));
    const bool alike = edits <= (std::min(bare(name).size(), bare(candidate).size()) > 4 ? kMaxEdits : 1);
    if (alike && edits < min_distance) {
      min_distance = edits;
      best = candidate;
    }
  }
  if (best || bare(name).empty()) return best;
  const auto begins = [&](const std::string& candidate) { return bare(candidate).starts_with(bare(name)); };
  const auto count = std::ranges::count_if(known, begins);
  // Several options begin with "password". Whoever writes only that most likely means the first one, the
  // file.
  if (count == 1 || (count > 1 && bare(name).starts_with("pass")))
    best = *std::ranges::find_if(known, begins);
  return best;
}

}  // namespace redlock::settings
