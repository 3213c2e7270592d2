#include "cli/run/command_environment.h"

#include <fmt/format.h>

#include <string_view>

#include "cli/settings/settings.h"

namespace redlock::cli {

std::vector<std::string> command_environment(const char* const* environment,
                                             const std::vector<OuterLock>& locks,
                                             std::optional<std::uint64_t> fence) {
  std::vector<std::string> result;
  for (; *environment != nullptr; ++environment) {
    const std::string_view entry = *environment;
    const std::string_view key = entry.substr(0, entry.find('='));
    if (key == "REDLOCK_PASSWORD" || key == "REDLOCK_NAME" || key == "REDLOCK_TOKEN") continue;
    if (key == "REDLOCK_FENCE" || key == "REDLOCK_OUTER") continue;
    if ((key == "REDLOCK_NODES" || key == "REDLOCK_ALSO") && has_password(entry)) continue;
    result.emplace_back(entry);
  }
  result.push_back(fmt::format("REDLOCK_NAME={}", locks.front().name));
  result.push_back(fmt::format("REDLOCK_TOKEN={}", locks.front().token));
  std::vector<OuterLock> others = outer_locks();
  others.insert(others.end(), locks.begin() + 1, locks.end());
  if (const std::string outer = format_outer(others, locks.size() - 1); !outer.empty())
    result.push_back("REDLOCK_OUTER=" + outer);
  if (fence) result.push_back(fmt::format("REDLOCK_FENCE={}", *fence));
  return result;
}

}  // namespace redlock::cli
