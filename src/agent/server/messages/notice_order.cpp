#include "agent/server/messages/notice_order.h"

namespace redlock::agent {

void NoticeOrder::add(std::uint64_t sender, std::uint64_t number, Notice notice, core::Instant now) {
  constexpr std::size_t kMaxSenders = 10'000;  // every restart of an agent adds one
  if (delivered_.size() > kMaxSenders && held_.empty()) delivered_.clear();
  const std::uint64_t latest = delivered_.try_emplace(sender, number - 1).first->second;
  if (number <= latest) return;
  held_.try_emplace({sender, number}, Held{std::move(notice), now + kMaxDelay});
  if (number == latest + 1 || held_.size() > kMaxHeld) deliver_through(sender, number);
}

std::optional<core::Instant> NoticeOrder::expire(core::Instant now) {
  std::map<std::uint64_t, std::uint64_t> overdue;  // the highest number, by sender
  for (const auto& [id, held] : held_)
    if (core::passed(held.deadline, now)) overdue[id.first] = id.second;
  for (const auto& [sender, number] : overdue) deliver_through(sender, number);
  std::optional<core::Instant> next;
  for (const auto& [id, held] : held_) next = core::sooner(next.value_or(held.deadline), held.deadline, now);
  return next;
}

void NoticeOrder::deliver_through(std::uint64_t sender, std::uint64_t number) {
  std::uint64_t& latest = delivered_.at(sender);
  for (auto at = held_.lower_bound({sender, 0}); at != held_.end(); at = held_.erase(at)) {
    const auto [from, next] = at->first;
    if (from != sender || (next > number && next != latest + 1)) return;
    latest = next;
    deliver_(at->second.notice);
  }
}

}  // namespace redlock::agent
