// Reads and writes the variable REDLOCK_OUTER. It is a list of TOKEN:NAME, separated by spaces. In a name,
// all bytes but letters, digits and a few signs are written as %XX.
#include "cli/acquire/outer_locks.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "cli/settings/settings.h"
#include "cli/system/text.h"
#include "lock/config/text/url_parts.h"
#include "lock/core/base/hex.h"
#include "redlock/admin.h"

namespace redlock::cli {

std::vector<OuterLock> outer_locks() {
  std::vector<OuterLock> locks;
  const std::string others = environment("REDLOCK_OUTER").value_or("");
  for (const std::string_view entry : split(others, ' '))
    if (const auto colon = entry.find(':'); colon != std::string_view::npos)
      if (auto name = core::percent_decoded(entry.substr(colon + 1)))
        locks.push_back({std::move(*name), std::string(entry.substr(0, colon))});
  const auto name = environment("REDLOCK_NAME");
  const auto token = environment("REDLOCK_TOKEN");
  if (name && token) locks.push_back({*name, *token});
  return locks;
}

std::string format_outer(const std::vector<OuterLock>& locks, std::size_t own) {
  // A job may start the next job in the background, which starts another one, and so on. Each job adds its
  // lock to the list, so keep only the latest locks.
  constexpr std::size_t kMax = 16;
  std::vector<OuterLock> latest;  // the last lock of each name, in the order of `locks`
  for (auto lock = locks.rbegin(); lock != locks.rend() && latest.size() < kMax + own; ++lock) {
    const bool known =
        std::ranges::any_of(latest, [&](const OuterLock& it) { return it.name == lock->name; });
    if (!known) latest.insert(latest.begin(), *lock);
  }
  std::string text;
  for (const OuterLock& lock : latest)
    text += fmt::format("{}{}:{}", text.empty() ? "" : " ", lock.token, options::encoded(lock.name));
  return text;
}

std::optional<Failure> refuse_outer(const ClientOptions& client, const LockName& name) {
  std::vector<std::string> tokens;
  for (const OuterLock& lock : outer_locks())
    if (lock.name == name.str()) tokens.push_back(lock.token);
  if (tokens.empty()) return std::nullopt;
  const auto found = admin::inspect(client, {name});
  if (!found) return std::nullopt;  // the attempt to acquire the lock will report the error
  const admin::Inspection& lock = found->front();
  const auto is_ours = [&](const std::string& owner) {
    return std::find(tokens.begin(), tokens.end(), owner) != tokens.end();
  };
  // Refuse the lock even if the outer `redlock run` has only a share of it. Otherwise three processes could
  // wait for each other forever. This process waits behind a client that wants the whole lock. That client
  // waits for the outer `redlock run`, which waits for this process.
  const bool shares =
      std::ranges::any_of(lock.holders, [&](const admin::Holder& holder) { return is_ours(holder.token); });
  const bool ours = shares || is_ours(lock.owner);
  if (lock.verdict != admin::Verdict::held || !ours) return std::nullopt;
  return usage(
      fmt::format("'{}' is held by the enclosing 'redlock run', so waiting for it could deadlock; remove the "
                  "nested redlock command, or use a different lock name",
                  name.str()));
}

}  // namespace redlock::cli
