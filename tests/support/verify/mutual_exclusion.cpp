// Goes through the holds of each lock in the order of their grants, and remembers those that have not ended.
// A hold is the time for which one client had the lock.
#include "tests/support/verify/mutual_exclusion.h"

#include <algorithm>
#include <map>
#include <string_view>

namespace redlock::verify {

TrueTime Overlap::to() const {
  return std::min(first.end(), second.end());
}

namespace {

// Returns the hold that forbids `next`, or null. `active` has the holds that have not ended when `next`
// begins. If several of them forbid it, the one that ends last is returned.
const Hold* conflict(const std::vector<const Hold*>& active, const Hold& next) {
  const bool has_permit = next.sharing != kExclusive && next.sharing != kReaders;
  std::size_t permits = next.sharing;
  std::size_t taken = 1;
  const Hold* farthest = nullptr;
  const auto consider = [&](const Hold* hold) {
    if (farthest == nullptr || hold->end() > farthest->end()) farthest = hold;
  };
  for (const Hold* hold : active) {
    const bool alike = has_permit ? hold->sharing != kExclusive && hold->sharing != kReaders
                                  : next.sharing == kReaders && hold->sharing == kReaders;
    if (!alike) consider(hold);
    if (!alike || !has_permit) continue;
    permits = std::max<std::size_t>(permits, hold->sharing);
    ++taken;
  }
  if (farthest == nullptr && has_permit && taken > permits)
    for (const Hold* hold : active) consider(hold);
  return farthest;
}

}  // namespace

std::vector<Overlap> overlaps(const History& history) {
  std::map<std::string_view, std::vector<const Hold*>> by_name;
  for (const auto& hold : history.holds())
    // A hold without duration overlaps nothing.
    if (hold.end() > hold.granted) by_name[hold.name].push_back(&hold);

  std::vector<Overlap> found;
  for (auto& [name, holds] : by_name) {
    std::stable_sort(holds.begin(), holds.end(),
                     [](const Hold* a, const Hold* b) { return a->granted < b->granted; });
    std::vector<const Hold*> active;
    for (const Hold* hold : holds) {
      std::erase_if(active, [&](const Hold* other) { return other->end() <= hold->granted; });
      if (const Hold* other = conflict(active, *hold)) found.push_back({*other, *hold});
      active.push_back(hold);
    }
  }
  return found;
}

std::string describe(const Overlap& overlap) {
  return "two valid leases for \"" + overlap.first.name + "\" from " + seconds(overlap.from()) + " to " +
         seconds(overlap.to()) + "\n" + table({overlap.first, overlap.second});
}

}  // namespace redlock::verify
