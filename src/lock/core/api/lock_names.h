// Checks the names of a call for several locks.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "redlock/error.h"
#include "redlock/name.h"
#include "redlock/result.h"

namespace redlock::core {

// Each name costs every node a command per extension, and the client about 2 KB. A call for so many locks is
// more likely a mistake, such as a list that was never cleared.
inline constexpr std::size_t kMaxNames = 1000;

// Returns each name once, in the order of the list. If a call took the same lock twice, it would wait for
// itself. Error: `invalid`, if there is no name, if there are too many, or if one of them is not valid.
//
// It is inline because redlock::testing needs it too, and the shared library exports nothing of the core.
inline expected<std::vector<LockName>, Error> distinct_names(const std::vector<std::string>& names) {
  const auto invalid = [](std::string why) {
    return unexpected<Error>(Error{ErrorCode::invalid, std::move(why), {}, {}});
  };
  if (names.empty()) return invalid("the list of names is empty, so there is nothing to lock");
  std::vector<LockName> distinct;
  std::set<std::string_view> known;
  for (const std::string& name : names) {
    if (!known.insert(name).second) continue;
    auto checked = LockName::make(name);
    if (!checked) return unexpected<Error>(std::move(checked.error()));
    distinct.push_back(std::move(*checked));
  }
  if (distinct.size() > kMaxNames)
    return invalid("one call can acquire at most " + std::to_string(kMaxNames) + " locks, not " +
                   std::to_string(distinct.size()));
  return distinct;
}

// The Error::detail of a call for several locks: which lock failed and, unless it is empty, `why`.
inline std::string detail_for_lock(const std::string& name, const std::string& why = {}) {
  return "'" + name + "'" + (why.empty() ? "" : ": " + why);
}

}  // namespace redlock::core
