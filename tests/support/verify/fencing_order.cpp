// Goes through the holders of each lock in the order of their grants, and remembers the largest fencing
// token.
#include "tests/support/verify/fencing_order.h"

#include <algorithm>
#include <map>
#include <string_view>

namespace redlock::verify {

std::vector<Disorder> disorders(const History& history) {
  std::map<std::string_view, std::vector<const Hold*>> by_name;
  // Skip a lease that was over before its holder learned of the grant. Nobody could use it, and the next
  // holder may have learned of its own grant earlier.
  for (const auto& hold : history.holds())
    if (hold.fencing != 0 && hold.until > hold.granted) by_name[hold.name].push_back(&hold);

  std::vector<Disorder> found;
  for (auto& [name, holds] : by_name) {
    std::stable_sort(holds.begin(), holds.end(),
                     [](const Hold* a, const Hold* b) { return a->granted < b->granted; });
    // Clients that share the lock may get their fencing tokens in any order. So the token of such a client
    // must be larger only than those of earlier exclusive holders.
    const Hold* largest = nullptr;
    const Hold* largest_exclusive = nullptr;
    for (const Hold* hold : holds) {
      const Hold* before = hold->sharing == kExclusive ? largest : largest_exclusive;
      const bool same_lease = before != nullptr && before->token == hold->token;
      const bool above = before == nullptr || hold->fencing > before->fencing;
      if (!above && !(same_lease && hold->fencing == before->fencing)) found.push_back({*before, *hold});
      if (largest == nullptr || hold->fencing > largest->fencing) largest = hold;
      if (hold->sharing == kExclusive && above) largest_exclusive = hold;
    }
  }
  return found;
}

std::string describe(const Disorder& disorder) {
  return "fencing token " + std::to_string(disorder.second.fencing) + " for \"" + disorder.second.name +
         "\" was granted after " + std::to_string(disorder.first.fencing) + "\n" +
         table({disorder.first, disorder.second});
}

}  // namespace redlock::verify
