#include "cli/display/holder.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "cli/display/lock_table.h"
#include "cli/system/text.h"

namespace redlock::cli {

std::string holder_text(const admin::HolderInfo& info) {
  // An agent does not know the process behind a TCP connection.
  const std::string process = info.process_id == 0 ? "" : fmt::format(", pid {}", info.process_id);
  return fmt::format("{} on {}{}", info.program.empty() ? "a client" : visible(info.program),
                     visible(info.host), process);
}

std::string shown_value(const admin::HolderInfo& info) {
  constexpr std::size_t kMaxBytes = 64;
  constexpr std::size_t kMaxWordBytes = 20;
  const std::string owner = info.value.value_or("");
  std::size_t word = 0;
  const auto fits = [&word](char byte) {
    word = std::isalnum(static_cast<unsigned char>(byte)) != 0 ? word + 1 : 0;
    return word == 0 ? std::string_view(".:-_/@").find(byte) != std::string_view::npos
                     : word <= kMaxWordBytes;
  };
  const bool has_password = owner.find('@', owner.find(':')) != std::string::npos;
  return owner.size() <= kMaxBytes && !has_password && std::ranges::all_of(owner, fits) ? owner : "";
}

std::optional<std::string> who_holds(const admin::Inspection& lock) {
  std::optional<admin::HolderInfo> info = lock.info;
  for (const admin::Holder& holder : lock.holders)
    if (holder.info && (!info || holder.info->since < info->since)) info = holder.info;
  if (!info) return std::nullopt;
  const std::string since = time_of_day(std::chrono::system_clock::to_time_t(info->since));
  std::string text = fmt::format("{}, since {} ({} ago)", holder_text(*info), since, time_text(age(*info)));
  if (!info->note.empty()) text += fmt::format(", for '{}'", visible(info->note));
  if (const std::string value = shown_value(*info); !value.empty())
    text += fmt::format(", with the value '{}'", value);
  if (lock.holders.size() > 1) text += fmt::format(", and {} more", lock.holders.size() - 1);
  return text;
}

std::chrono::milliseconds age(const admin::HolderInfo& info, std::chrono::system_clock::time_point now) {
  const auto held = now - info.since;
  return std::max(std::chrono::floor<std::chrono::milliseconds>(held), std::chrono::milliseconds{0});
}

}  // namespace redlock::cli
