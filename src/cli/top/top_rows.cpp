#include "cli/top/top_rows.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "cli/list/list_text.h"

namespace redlock::cli {

std::size_t count_lines(const std::string& text) {
  return static_cast<std::size_t>(std::count(text.begin(), text.end(), '\n'));
}

void LockRows::replace(HeldLocks all) {
  seen_ = std::move(all);
  latest_ = {};
  held_ = seen_.locks.size();
  arrange(seen_.locks, wanted_);
}

void LockRows::update(const std::vector<LockName>& asked, HeldLocks seen) {
  latest_ = std::move(seen);
  for (const LockName& name : asked) {
    if (std::ranges::count(latest_.locks, name.str(), &HeldLock::name) > 0) continue;
    const bool unclear = std::ranges::count(latest_.unclear, name.str()) > 0;
    latest_.locks.push_back({.name = name.str(), .token = {}, .state = unclear ? "unknown" : "free now"});
  }
}

void LockRows::press(Key key) {
  constexpr std::array kOrders = {ListOrder::age, ListOrder::left, ListOrder::waiting, ListOrder::name};
  switch (key) {
    case Key::sort:
      wanted_.order = kOrders[(static_cast<std::size_t>(wanted_.order) + 1) % kOrders.size()];
      arrange(seen_.locks, wanted_);
      top_ = 0;
      break;
    case Key::up:
    case Key::page_up:
      top_ -= std::min(top_, key == Key::up ? 1 : page_);
      break;
    case Key::down:
    case Key::page_down:
      top_ += key == Key::down ? 1 : page_;
      break;
    case Key::first:
      top_ = 0;
      break;
    case Key::last:
      top_ = seen_.locks.size();
      break;
    case Key::quit:
      break;
  }
  stay_inside();
}

void LockRows::stay_inside() {
  top_ = std::min(top_, seen_.locks.size() - std::min(page_, seen_.locks.size()));
}

std::vector<HeldLock> LockRows::rows(std::size_t first, std::size_t count) const {
  std::vector<HeldLock> some;
  for (std::size_t i = first; i < std::min(first + count, seen_.locks.size()); ++i) {
    const auto later = std::ranges::find(latest_.locks, seen_.locks[i].name, &HeldLock::name);
    some.push_back(later == latest_.locks.end() ? seen_.locks[i] : *later);
  }
  return some;
}

// Formats a whole block of rows, so that the columns keep their widths while the user scrolls through it.
std::string LockRows::table(std::size_t width, bool colored) const {
  const std::size_t skipped = top_ % kFewLocks;
  const std::string block = locks_table(rows(top_ - skipped, kFewLocks + page_), width, colored);
  std::string text;
  std::size_t line = 0;
  for (std::size_t at = 0; at < block.size() && line <= skipped + page_; ++line) {
    const std::size_t end = block.find('\n', at) + 1;
    if (line == 0 || line > skipped) text.append(block, at, end - at);
    at = end;
  }
  return text;
}

std::string LockRows::text(const std::string& remarks, std::size_t width, std::size_t height, bool colored) {
  std::string summary = "  " + locks_summary(seen_.locks, held_, wanted_);
  const std::string later = doubts_text(latest_, width);
  std::string doubts = (later.empty() ? doubts_text(seen_, width) : later) + remarks;
  if (held_ == 0 && !seen_.unclear.empty()) return doubts;  // those locks may be held
  if (seen_.locks.empty()) return summary + "\n" + doubts;
  const std::size_t others = count_lines(doubts) + 2;  // with the summary and the heading of the table
  page_ = height > others ? height - others : 1;
  stay_inside();
  if (page_ < seen_.locks.size()) summary += fmt::format(" ({} to {} shown)", top_ + 1, top_ + page_);
  return summary + "\n" + doubts + table(width, colored);
}

std::vector<LockName> LockRows::shown() const {
  std::vector<LockName> names;
  for (const HeldLock& lock : rows(top_, page_))
    if (auto name = LockName::make(lock.name)) names.push_back(std::move(*name));
  return names;
}

}  // namespace redlock::cli
