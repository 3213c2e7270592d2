// Requests for shared locks: several readers have the lock, or several clients with a numbered permit each.
// src/lock/core/base/share.h explains shares.
#include <algorithm>
#include <utility>

#include "databases/record/execution.h"
#include "lock/core/guard/guard_facts.h"

namespace redlock::record {

using core::Millis;
using core::ReplyKind;
using core::Share;
using core::Sharing;

namespace {

Holders::iterator find_holder(Holders& holders, Token token) {
  return std::find_if(holders.begin(), holders.end(),
                      [&](const Holder& holder) { return holder.token == token; });
}

bool remove_holder(Holders& holders, Token token) {
  return std::erase_if(holders, [&](const Holder& holder) { return holder.token == token; }) > 0;
}

}  // namespace

Holders live_holders(const Entry& entry, Millis now) {
  Holders live;
  for (const Holder& holder : entry.holders)
    if (holder.ends >= now) live.push_back(holder);
  return live;
}

Holders Execution::find_holders() {
  const Entry* key = find_key();
  return key != nullptr ? live_holders(*key, now_) : Holders{};
}

bool Execution::has_share(const Holders& holders, Token token) {
  return std::any_of(holders.begin(), holders.end(),
                     [&](const Holder& holder) { return holder.token == token; });
}

// Begins with a permit that depends on the token. So a client gets the same permit on all nodes, even if
// several clients ask at the same moment.
std::optional<Share> Execution::free_share(const Holders& holders, Sharing sharing, Token token) {
  const bool readers = !holders.empty() && holders.front().share == Share::reader;
  if (sharing == Sharing::readers) {
    if (holders.empty() || readers) return Share::reader;
    return std::nullopt;
  }
  const auto permits = static_cast<std::uint16_t>(sharing);
  if (readers || holders.size() >= permits) return std::nullopt;
  const auto is_taken = [&](std::uint16_t number) {
    return std::any_of(holders.begin(), holders.end(),
                       [&](const Holder& holder) { return holder.share == Share{number}; });
  };
  std::uint16_t number = static_cast<std::uint16_t>((token.low & UINT32_MAX) % permits + 1);
  while (is_taken(number)) number = static_cast<std::uint16_t>(number % permits + 1);
  return Share{number};
}

void Execution::store(Holders holders) {
  if (holders.empty()) {
    record_.key.reset();
    return;
  }
  Millis latest = now_ + Millis{1};
  for (const Holder& holder : holders) latest = std::max(latest, holder.ends);
  record_.key = Entry{{}, latest, std::move(holders)};
}

// For permits, returns the time until the first one expires. There is one exception. If the key outlives
// max_ttl, the node's clock was set back, and the key contains permits of holders that are gone. Then return
// the key's whole TTL, because the client shortens such a key only if a reply shows that TTL.
Millis Execution::time_left(const Entry& key, Sharing sharing, Millis max_ttl) const {
  Millis left = key.expires - now_;
  if (!core::has_permits(sharing) || left > core::max_key_lifetime(max_ttl)) return left;
  for (const Holder& holder : live_holders(key, now_)) left = std::min(left, holder.ends - now_);
  return left;
}

core::Reply Execution::answer(const core::JoinRequest& request) {
  const Entry* key = find_key();
  const auto refused = [&](Millis left) { return core::Reply{ReplyKind::held, Cause::held, left}; };
  if (key != nullptr && !key->shared()) return refused(key->expires - now_);
  Holders holders = find_holders();
  const auto share = free_share(holders, request.sharing, request.token);
  bool refuses = !share || has_share(holders, request.token);
  const WaitQueue* queue = key != nullptr ? find_queue() : nullptr;
  if (queue != nullptr)
    for (const auto& [waiter, queued] : queue->entries)
      if (queued.expires > now_ &&
          (request.sharing != Sharing::readers || queued.sharing != Sharing::readers))
        refuses = true;
  if (refuses) return refused(time_left(*key, request.sharing, request.max_ttl));
  holders.push_back({request.token, now_ + request.ttl, *share});
  store(std::move(holders));
  core::Reply reply{ReplyKind::granted};
  reply.share = *share;
  if (request.proposal != core::kNoFencing)
    reply.fencing = count({request.proposal, request.max_ttl}).fencing;
  return reply;
}

// Reservations of a permit are served in the order in which they were made.
bool Execution::take_permit(Holders& holders, Holder wanted) {
  remove_holder(holders, wanted.token);
  if (!holders.empty() && holders.front().share == Share::reader) return false;
  const Token reservation = reservation_of(wanted.token);
  auto place = find_holder(holders, reservation);
  if (place == holders.end() || place->share != wanted.share) {
    remove_holder(holders, reservation);
    place = holders.emplace(holders.end());
  }
  const bool is_taken =
      std::any_of(holders.begin(), place, [&](const Holder& holder) { return holder.share == wanted.share; });
  *place = {is_taken ? reservation : wanted.token, wanted.ends, wanted.share};
  return !is_taken;
}

bool Execution::needs_exchange(const core::EnterRequest& request) {
  if (request.permit == Share::whole || !scripts_.reserves) return false;
  Holders holders = find_holders();
  const auto mine = find_holder(holders, request.token);
  return mine != holders.end() ? mine->share != request.permit
                               : has_share(holders, reservation_of(request.token));
}

std::optional<core::Reply> Execution::exchange_permit(const core::EnterRequest& request) {
  Holders holders = find_holders();
  const bool has_permit = take_permit(holders, {request.token, now_ + request.ttl, request.permit});
  store(std::move(holders));
  if (has_permit) return std::nullopt;
  core::Reply reply{ReplyKind::held, Cause::held, find_key()->expires - now_};
  reply.arrival = request.arrival;
  reply.holder = 1;
  reply.node_time = clock_;
  return reply;
}

core::Reply Execution::extend_share(const core::ExtendRequest& request) {
  Entry* key = find_key();
  const auto extended = [&](Millis ends) {
    if (ends < now_ + request.ttl) return now_ + request.ttl;
    return request.trims_ttl ? std::min(ends, now_ + core::max_key_lifetime(request.max_ttl)) : ends;
  };
  core::Reply granted{ReplyKind::granted};
  const auto raise_counter = [&] {
    if (request.fencing != core::kNoFencing) raise({request.fencing, request.max_ttl});
  };
  Holders holders = find_holders();
  if (key != nullptr && !key->shared()) {
    if (key->owner != request.token) return {ReplyKind::held, Cause::held, key->expires - now_};
    if (request.share == Share::any) {
      key->expires = extended(key->expires);
      raise_counter();
      return granted;
    }
    holders = {{request.token, key->expires, request.share}};
  }
  const bool reserves = request.heal && request.share != Share::reader && scripts_.reserves;
  auto mine = find_holder(holders, request.token);
  const bool wrong = mine != holders.end() && request.share != Share::any && mine->share != request.share;
  if (wrong) {
    holders.erase(mine);
    mine = holders.end();
  }
  granted.restored = mine == holders.end();
  if (mine != holders.end()) {
    mine->ends = extended(mine->ends);
  } else if (reserves) {
    take_permit(holders, {request.token, now_ + request.ttl, request.share});
    mine = find_holder(holders, request.token);
  } else if (request.heal) {
    const bool reads = request.share == Share::reader;
    const bool free = std::all_of(holders.begin(), holders.end(), [&](const Holder& holder) {
      return reads ? holder.share == Share::reader
                   : holder.share != Share::reader && holder.share != request.share;
    });
    if (free) mine = holders.insert(holders.end(), {request.token, now_ + request.ttl, request.share});
  }
  const bool has = mine != holders.end();
  if (has) granted.share = mine->share;
  if (has || wrong || reserves) store(holders);
  if (has) {
    raise_counter();
    return granted;
  }
  if (holders.empty() || !request.heal) return {ReplyKind::missing, Cause::missing};
  return {ReplyKind::held, Cause::held, find_key()->expires - now_};
}

core::Reply Execution::leave(const core::RemoveRequest& request) {
  using core::HandOver;
  Holders holders = find_holders();
  const bool had_reservation = remove_holder(holders, reservation_of(request.token));
  const bool had = remove_holder(holders, request.token) || had_reservation;
  const core::Reply answer =
      had ? core::Reply{ReplyKind::granted} : core::Reply{ReplyKind::held, Cause::held};
  if (had) store(holders);
  if (request.hand_over == HandOver::not_queued) return answer;
  WaitQueue* queue = find_queue();
  if (queue == nullptr) return answer;
  remove_entry(*queue, request.token);
  if (had ? request.hand_over != HandOver::nobody : !holders.empty())
    hand_over({request.waiter, false, {request.proposal, request.max_ttl}}, *queue);
  drop_if_empty();
  return answer;
}

}  // namespace redlock::record
