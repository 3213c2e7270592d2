#include "lock/core/guard/replica_group.h"

#include <algorithm>
#include <functional>
#include <span>
#include <vector>

namespace redlock::core {
namespace {

constexpr std::string_view kResetCommand = "'redlock init --reconfigure --old-is-off'";

// A promoted only replica needs nobody, because the former master needed it.
bool is_heir(const Replication& shown, ServerId server) {
  const ReplicaRecord& record = *shown.record;
  return record.replicas == 1 && record.server != server && shown.inherited == record.history;
}

}  // namespace

ReplicaGroup::ReplicaGroup(const Reading& reading, ServerId server, const Rules& rules)
    : following_(reading.replication.following()), stored_(reading.replication.record) {
  REDLOCK_ASSERT(reading.failed == Cause::none && reading.master);
  const Replication& shown = reading.replication;
  const bool is_new_master = stored_ && (stored_->server != server || stored_->history != reading.history);
  const int recorded = stored_ && !is_heir(shown, server) ? stored_->replicas : 0;
  size_ = std::max(recorded, following_);
  needed_ = std::max(required_replicas(size_), shown.has_minimum || rules.needs_one ? 1 : 0);
  current_ = {static_cast<std::uint16_t>(size_), server, reading.history, shown.syncs.value_or(0)};

  if (shown.is_record_corrupt) {
    state_ = State::corrupt;
  } else if (shown.links.size() < reading.replicas || (size_ > 0 && !(shown.offset && shown.syncs))) {
    state_ = State::hidden;
  } else if (is_new_master) {
    state_ = State::new_master;
  } else if (size_ > recorded) {
    state_ = State::grown;
  } else if (needed_ > 0) {
    state_ = State::recorded;
    if (stored_) count_old_links(shown, rules.old_age);
  }
}

// The server lists links in the order of their arrival, so the new ones are the last. Some of those may have
// ended already, like that of a backup; then only the ages can clear the others.
void ReplicaGroup::count_old_links(const Replication& shown, Micros old_age) {
  const std::int64_t listed = std::ssize(shown.links);
  const std::int64_t made = current_.syncs - stored_->syncs;  // negative after CONFIG RESETSTAT
  const auto first = [&shown](std::int64_t count) {
    return std::span(shown.links).first(static_cast<std::size_t>(std::max<std::int64_t>(count, 0)));
  };
  // An old link that hangs must not stand in for a new one that works.
  const auto suffice = [&](std::int64_t count) {
    return count >= needed_ &&
           (following_ < needed_ || std::ranges::count_if(first(count), &ReplicaLink::follows) >= needed_);
  };
  std::int64_t old = made < 0 ? 0 : listed - made;
  needs_ages_ = made != 0 && !suffice(old);
  if (needs_ages_) {
    if (shown.ages) {
      // Either list may lack a link that has just ended.
      const auto aged = std::ranges::count_if(*shown.ages, [old_age](auto age) { return age > old_age; });
      old = std::min<std::int64_t>(aged, listed - (std::ssize(*shown.ages) - aged));
      are_ages_refused_ = shown.ages->empty();
    }
    if (!suffice(old)) state_ = shown.ages || listed < needed_ ? State::broken : State::doubted;
  }
  if (old < needed_) return;
  std::vector<std::int64_t> offsets;
  for (const ReplicaLink& link : first(old)) offsets.push_back(link.is_online ? link.acknowledged : 0);
  std::ranges::sort(offsets, std::greater{});
  confirmed_offset_ = offsets[static_cast<std::size_t>(needed_) - 1];
}

std::optional<ReplicaRecord> ReplicaGroup::current() const {
  return size_ > 0 ? std::optional(current_) : std::nullopt;
}

std::optional<RecordChange> ReplicaGroup::change() const {
  using enum RecordChange::Reason;
  if (state_ == State::new_master) return RecordChange{new_master, stored_, current()};
  if (state_ == State::broken)
    return RecordChange{are_ages_refused_ ? unknown_ages : new_links, stored_, current()};
  if (state_ != State::grown) return std::nullopt;
  ReplicaRecord next = current_;
  if (stored_) next.syncs = stored_->syncs;  // the new links are not old yet
  return RecordChange{update, stored_, next};
}

std::string ReplicaGroup::describe() const {
  if (state_ == State::corrupt)
    return "the key redlock:replicas has an invalid value; make sure that no former master is running, and "
           "run " +
           std::string(kResetCommand);
  if (state_ == State::hidden)
    return "the server hides its replicas or their offsets, so it may have been replaced unnoticed; if the "
           "service stops a former master before it promotes a replica, add replica_proof=off to the URL";
  const std::string count = std::to_string(following_) + " of " + std::to_string(std::max(size_, needed_)) +
                            " replicas follow this master";
  if (following_ < needed_)
    return count + (needed_ > 1 ? " and " + std::to_string(needed_) + " must" : "") +
           ", so it may have been replaced; if it was, use the new master, and otherwise start a replica. "
           "Only if the missing servers are off for good, run " +
           std::string(kResetCommand);
  if (state_ != State::recorded) return count + ", but that is not recorded in the key redlock:replicas yet";
  return count + ", but too few have confirmed its latest writes; check the replicas and their lag";
}

}  // namespace redlock::core
