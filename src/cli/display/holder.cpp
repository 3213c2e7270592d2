#include "cli/display/holder.h"

#include <fmt/format.h>

#include <algorithm>

#include "cli/display/lock_table.h"
#include "cli/system/text.h"

namespace redlock::cli {

std::string holder_text(const admin::HolderInfo& info) {
  return fmt::format("{} on {}, pid {}", visible(info.program), visible(info.host), info.process_id);
}

std::optional<std::string> who_holds(const admin::Inspection& lock) {
  std::optional<admin::HolderInfo> info = lock.info;
  for (const admin::Holder& holder : lock.holders)
    if (holder.info && (!info || holder.info->since < info->since)) info = holder.info;
  if (!info) return std::nullopt;
  const std::string since = time_of_day(std::chrono::system_clock::to_time_t(info->since));
  std::string text = fmt::format("{}, since {} ({} ago)", holder_text(*info), since, time_text(age(*info)));
  if (!info->note.empty()) text += fmt::format(", for '{}'", visible(info->note));
  if (lock.holders.size() > 1) text += fmt::format(", and {} more", lock.holders.size() - 1);
  return text;
}

std::chrono::milliseconds age(const admin::HolderInfo& info, std::chrono::system_clock::time_point now) {
  const auto held = now - info.since;
  return std::max(std::chrono::floor<std::chrono::milliseconds>(held), std::chrono::milliseconds{0});
}

}  // namespace redlock::cli
