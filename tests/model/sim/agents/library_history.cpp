#include "tests/model/sim/agents/library_history.h"

#include <algorithm>

#include "tests/support/verify/history.h"

namespace redlock::sim {

std::vector<std::string> LibraryHistory::violations() const {
  std::vector<std::string> found;
  found.reserve(missed_counts.size() + refused_ttls.size() + broken_bounds.size());
  for (const std::string& error : refused_ttls) found.push_back("MAXTTL: a permitted command got " + error);
  for (const std::string& who : missed_counts) found.push_back("A2: " + who + " finds its counter missing");
  for (const std::string& how : broken_bounds) found.push_back("L8: " + how);
  for (auto later = sections.begin(); later != sections.end(); ++later)
    for (auto earlier = sections.begin(); earlier != later; ++earlier) {
      if (earlier->name != later->name) continue;
      const auto both = [&] {
        return later->name + " of " + earlier->who + " from " + verify::seconds(earlier->granted) +
               ", and of " + later->who + " from " + verify::seconds(later->granted);
      };
      if (later->granted < std::min(earlier->until, later->until))
        found.push_back("A1: two holders: " + both());
      const bool have_tokens = earlier->fencing != core::kNoFencing && later->fencing != core::kNoFencing;
      // Answers to concurrent commands may arrive in any order.
      const bool is_outdated = earlier->granted < later->asked && earlier->fencing > later->fencing;
      if (have_tokens && (is_outdated || earlier->fencing == later->fencing))
        found.push_back("S5: the fencing token does not grow: " + both());
    }
  return found;
}

}  // namespace redlock::sim
