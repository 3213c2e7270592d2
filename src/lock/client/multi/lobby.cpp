#include "lock/client/multi/lobby.h"

#include <algorithm>
#include <utility>

namespace redlock::client {
namespace {

core::Micros max_delay(const Lobby::Member& member) {
  constexpr core::Micros kMax{1000000};
  return member.deadline.at() ? std::min(member.deadline.timeout() / 2, kMax) : kMax;
}

bool has_time_to_collect(const Lobby::Member& member, core::Instant now) {
  return member.deadline.leaves(std::min<core::Micros>(core::Millis{200}, member.deadline.timeout() / 2),
                                now);
}

}  // namespace

bool Lobby::enter(Member& member, std::span<const LockName> names, core::Instant now) {
  member.since = now;
  for (const LockName& name : names) {
    Claim& claim = member.claims.emplace_back(claims_.try_emplace(name).first)->second;
    claim.was_shared = ++claim.members > 1;
  }
  const auto is_shared = [](Claims::iterator one) { return one->second.members > 1; };
  const bool may_overtake = is_due_ && std::ranges::any_of(member.claims, is_shared);
  if (!may_overtake && !obstacle(member, now)) return claim(member, now), true;

  if (waiting_.empty()) first_since_ = now;
  member.place = waiting_.insert(waiting_.end(), &member);
  context_.unstarted_calls += member.claims.size();
  renew_reservation(now);
  set_timer(member, now + max_delay(member), now);
  scheduler_.arm();
  return false;
}

void Lobby::set_timer(const Member& member, core::Instant at, core::Instant now) {
  scheduler_.set_timer({Machine::multi, member.slot},
                       core::sooner(at, member.deadline.at().value_or(at), now));
}

// A name that its owner is not using would stay idle, so such a claim lapses, like a reservation. New
// ones do not prolong that wait unless calls get their locks, since all may be waiting for another client.
std::optional<int> Lobby::obstacle(const Member& member, core::Instant now) const {
  const auto is_recent = [&](core::Instant since) { return !core::passed(since + max_delay(member), now); };
  const bool yields =
      reserver_ != nullptr && reserver_->claims.size() > member.claims.size() && is_recent(reserved_at_);
  std::optional<int> found;
  for (std::size_t name = 0; name < member.claims.size(); ++name) {
    const Claim& claim = member.claims[name]->second;
    if (claim.is_in_use) return static_cast<int>(name);
    if (!is_recent(member.since) && !is_recent(claim.served_at)) continue;
    if ((claim.owner != nullptr && is_recent(claim.owner->since)) || (claim.is_reserved && yields))
      found = static_cast<int>(name);
  }
  return found;
}

void Lobby::claim(Member& member, core::Instant now) {
  member.since = now;
  for (const auto one : member.claims) one->second.owner = &member;
}

void Lobby::set_in_use(const Member& member, int name, bool is_in_use) {
  if (member.claims.empty()) return;
  Claim& claim = member.claims[static_cast<std::size_t>(name)]->second;
  const auto has_lapsed = [&](const Member& owner) {
    return core::passed(owner.since + max_delay(owner), scheduler_.now());
  };
  if (is_in_use && !claim.is_in_use && claim.owner != &member &&
      (claim.owner == nullptr || has_lapsed(*claim.owner)))
    claim.owner = &member;
  if (claim.owner != &member) return;
  claim.is_in_use = is_in_use;
  if (!is_in_use) review_later(claim);
}

void Lobby::on_holder(const Member& member, core::Instant now) {
  for (const auto one : member.claims) one->second.cause.on_holder(now);
}

bool Lobby::has_seen_holder(const Member& member, core::Instant now) {
  return std::ranges::any_of(member.claims, [&](Claims::iterator one) {
    return one->second.cause.cause(core::Sharing::exclusive, member.deadline.timeout(), now) ==
           ErrorCode::contended;
  });
}

void Lobby::leave(Member& member, bool was_served) {
  if (member.place) stop_waiting(member);
  for (const auto one : std::exchange(member.claims, {})) {
    Claim& claim = one->second;
    if (was_served) {
      claim.served_at = scheduler_.now();
      claim.cause.on_holder(claim.served_at);
    }
    if (claim.owner == &member) {
      claim.owner = nullptr;
      claim.is_in_use = false;
    }
    if (claim.owner == nullptr) review_later(claim);
    if (--claim.members == 0) claims_.erase(one);
  }
}

void Lobby::stop_waiting(Member& member) {
  if (waiting_.front() == &member) first_since_ = scheduler_.now();
  if (reserver_ == &member) reserve(nullptr);
  waiting_.erase(*std::exchange(member.place, std::nullopt));
  context_.unstarted_calls -= member.claims.size();
}

// All clients wait for the same shared name first, so that calls for the same names do not each get a
// different one. If only one name is shared, a call must not keep it idle just to learn that another is held.
void Lobby::admit(Member& member, core::Instant now) {
  stop_waiting(member);
  claim(member, now);
  const auto rank = [](Claims::iterator one) {
    return std::pair(!one->second.was_shared, std::string_view(one->first.str()));
  };
  const auto first = std::ranges::min_element(member.claims, {}, rank);
  const auto shared = std::ranges::count_if(member.claims, [](auto one) { return one->second.was_shared; });
  start_(member.slot, {static_cast<int>(first - member.claims.begin()), shared > 1});
}

// The oldest call must not starve, and one that times out learns the cause from the lock in its way. Both
// start without a claim, which would hold up the calls for their other names.
void Lobby::on_timer(Member& member, core::Instant now) {
  const auto name = obstacle(member, now);
  const bool is_over = member.deadline.has_passed(now);
  if (!name) return admit(member, now);
  if (is_over || (waiting_.front() == &member && core::passed(first_since_ + max_delay(member), now))) {
    stop_waiting(member);
    return start_(member.slot, {*name});
  }
  set_timer(member, next_lapse(member, now), now);
}

// A lapse is no event that would cause a review.
core::Instant Lobby::next_lapse(const Member& member, core::Instant now) const {
  core::Instant next = now + max_delay(member);
  const auto consider = [&](core::Instant since) {
    if (const auto lapse = since + max_delay(member); !core::passed(lapse, now))
      next = core::sooner(next, lapse, now);
  };
  for (const auto one : member.claims) {
    const Claim& claim = one->second;
    consider(claim.served_at);
    if (claim.owner != nullptr) consider(claim.owner->since);
    if (claim.is_reserved) consider(reserved_at_);
  }
  return next;
}

void Lobby::reserve(Member* member) {
  for (const Member* one : {std::exchange(reserver_, member), member})
    for (std::size_t name = 0; one != nullptr && name < one->claims.size(); ++name)
      one->claims[name]->second.is_reserved = one == member;
}

// Under overload, a call for many names would never find all of them free. So one call at a time keeps
// smaller ones from its names. The newest has the most time, unless it waits for a lock that is held for
// long.
void Lobby::renew_reservation(core::Instant now) {
  if (waiting_.empty() || (reserver_ != nullptr && !core::passed(reserved_at_ + max_delay(*reserver_), now)))
    return;
  Member& newest = *waiting_.back();
  const auto is_stuck = [&](Claims::iterator one) {
    return one->second.is_in_use && core::passed(one->second.owner->since + max_delay(newest), now);
  };
  reserve(std::ranges::any_of(newest.claims, is_stuck) ? nullptr : &newest);
  reserved_at_ = now;
}

// The oldest calls go first, unless they are about to time out, as they always are under lasting overload.
void Lobby::review_later(const Claim& freed) {
  if (freed.members == 1 || waiting_.empty() || std::exchange(is_due_, true)) return;
  scheduler_.begin_later([this] {
    is_due_ = false;
    const core::Instant now = scheduler_.now();
    std::vector<Member*> members(waiting_.begin(), waiting_.end());
    if (!members.empty() && !has_time_to_collect(*members.front(), now)) std::ranges::reverse(members);
    for (Member* const member : members)
      if (!obstacle(*member, now)) admit(*member, now);
    renew_reservation(now);
  });
}

}  // namespace redlock::client
