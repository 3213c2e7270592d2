// Requests of clients that wait for the lock, and of those that give it up: entering the wait queue, removing
// an entry, and handing over a released lock.
#include <algorithm>
#include <utility>
#include <vector>

#include "databases/record/execution.h"

namespace redlock::record {

using core::Millis;
using core::ReplyKind;
using core::Share;
using core::Waiter;

namespace {

constexpr Millis kQueueTtl = std::chrono::seconds(10);
// If a client is still not subscribed this long after it joined the queue, its process has probably ended.
constexpr core::Micros kTimeToSubscribe = std::chrono::seconds(2);
// The giver's clock may lag the fencing counter. The waiter's cohort then still gets so many tokens.
constexpr core::Fencing kCohortStep = 64;

}  // namespace

std::vector<std::pair<core::Arrival, Waiter>> in_order(const WaitQueue& queue) {
  std::vector<std::pair<core::Arrival, Waiter>> order;
  for (const auto& [waiter, queued] : queue.entries) order.emplace_back(queued.arrival, waiter);
  std::sort(order.begin(), order.end());
  return order;
}

WaitQueue* Execution::find_queue() {
  auto& queue = record_.queue;
  if (queue && now_ > queue->expires) queue.reset();
  return queue ? &*queue : nullptr;
}

void Execution::drop_if_empty() {
  const auto& queue = record_.queue;
  if (queue && queue->entries.empty() && queue->later.empty() && !queue->last) record_.queue.reset();
}

void Execution::gather_queue() {
  if (scripts_.later == 0 || !record_.queue) return;
  WaitQueue& queue = *record_.queue;
  if (queue.later.empty()) return;
  queue.entries.merge(queue.later);
  queue.later.clear();
}

void Execution::part_queue() {
  if (scripts_.later == 0 || !record_.queue || record_.queue->entries.size() <= scripts_.entries) return;
  WaitQueue& queue = *record_.queue;
  const auto order = in_order(queue);
  for (std::size_t i = scripts_.entries; i < order.size(); ++i)
    queue.later.insert(queue.entries.extract(order[i].second));
}

core::Reply Execution::answer(const core::EnterRequest& request) {
  const bool exchanges = needs_exchange(request);
  if (const auto reserved = exchanges ? exchange_permit(request) : std::nullopt) return *reserved;
  const WaitQueue* known = find_queue();
  Entry* key = find_key();
  if (key != nullptr && (key->owner == request.token || has_share(find_holders(), request.token)))
    return renew(request, *key, exchanges);

  if (known == nullptr) record_.queue.emplace();
  WaitQueue& queue = *record_.queue;
  const auto old = queue.entries.find(request.waiter);
  const core::Arrival arrival = request.arrival != core::kNoArrival ? request.arrival
                                : old != queue.entries.end()        ? old->second.arrival
                                                                    : clock_.count();
  queue.entries[request.waiter] = {arrival,
                                   request.token,
                                   request.heartbeat,
                                   request.ttl,
                                   now_ + request.stay,
                                   request.proposal != core::kNoFencing,
                                   request.with_check && !request.polls,
                                   request.polls,
                                   request.sharing};
  queue.expires = now_ + kQueueTtl;

  const bool wants_share = request.sharing != core::Sharing::exclusive;
  const bool joins = key != nullptr && key->shared() && wants_share &&
                     (request.take_free || request.sharing == core::Sharing::readers);
  std::optional<core::Reply> granted;
  if (key == nullptr ? request.take_free : joins)
    granted = hand_over({request.waiter, true, {request.proposal, request.max_ttl}}, queue);
  limit(queue);
  return granted ? *granted : position(request, queue, arrival);
}

// The reply to a client that has the lock already, or a share of it. Extends that, and removes the client's
// queue entry.
core::Reply Execution::renew(const core::EnterRequest& request, Entry& key, bool has_exchanged) {
  core::Reply granted{ReplyKind::granted};
  if (key.owner == request.token) {
    key.expires = std::max(key.expires, now_ + request.ttl);
  } else {
    Holders holders = find_holders();
    for (Holder& holder : holders) {
      if (holder.token != request.token) continue;
      granted.share = holder.share;
      holder.ends = std::max(holder.ends, now_ + request.ttl);
      break;
    }
    store(std::move(holders));
  }
  bool handed = false;
  if (WaitQueue* queue = find_queue(); queue != nullptr) {
    handed = queue->last && queue->last->token == request.token;
    queue->entries.erase(request.waiter);
    if (handed && request.arrival != core::kNoArrival)
      queue->last = Successor{request.token, request.arrival, request.waiter};
    drop_if_empty();
  }
  if (request.proposal == core::kNoFencing) return granted;
  const core::Reply counted = count({request.proposal, request.max_ttl}, handed && !has_exchanged ? 0 : 1);
  granted.fencing = counted.fencing;
  if (granted.share == Share::whole) granted.skipped = counted.skipped;
  return granted;
}

// The reply to a client that has to wait: who has the lock, and who is before the client in the queue.
core::Reply Execution::position(const core::EnterRequest& request, const WaitQueue& queue,
                                core::Arrival arrival) {
  const Entry* key = find_key();
  const Holders holders = find_holders();
  const bool permit_is_free = key != nullptr && key->shared() && core::has_permits(request.sharing) &&
                              free_share(holders, request.sharing, request.token);
  const bool others_have_it = key != nullptr && !permit_is_free;
  core::Reply reply{others_have_it ? ReplyKind::held : ReplyKind::missing,
                    others_have_it ? Cause::held : Cause::missing,
                    others_have_it ? time_left(*key, request.sharing, request.max_ttl) : core::kNoTimeLeft};
  reply.arrival = arrival;
  reply.node_time = clock_;
  if (key != nullptr) reply.holder = key->shared() ? 1 : key->owner.low & core::kHolderBits;
  const auto before = [&](core::Arrival other, Waiter who) {
    return std::pair{other, who} < std::pair{arrival, request.waiter};
  };
  reply.rank = static_cast<std::uint16_t>(
      std::count_if(queue.entries.begin(), queue.entries.end(),
                    [&](const auto& queued) { return before(queued.second.arrival, queued.first); }));
  // There may be no entry of this client. Either the queue is full, or the hand-over removed the entry since
  // another one with the same token got a share. The client then ranks after all others.
  if (!queue.entries.contains(request.waiter)) reply.rank = static_cast<std::uint16_t>(queue.entries.size());
  reply.after = key != nullptr && queue.last &&
                (key->owner == queue.last->token || has_share(key->holders, queue.last->token)) &&
                before(queue.last->arrival, queue.last->waiter);
  return reply;
}

void Execution::limit(WaitQueue& queue) const {
  const std::size_t most = scripts_.entries + scripts_.later;
  if (queue.entries.size() <= most) return;
  std::erase_if(queue.entries, [&](const auto& queued) { return queued.second.expires <= now_; });
  if (queue.entries.size() > most) queue.entries.erase(in_order(queue).back().second);
}

// Removes the key if it has this token. Also removes the token's queue entry, even if another client has the
// lock: the sender no longer wants the lock.
core::Reply Execution::answer(const core::RemoveRequest& request) {
  using core::HandOver;
  const Entry* key = find_key();
  if (key != nullptr && key->shared()) return leave(request);
  const bool others = key != nullptr && key->owner != request.token;
  const core::Reply answer = key == nullptr ? core::Reply{ReplyKind::missing, Cause::missing}
                             : others       ? core::Reply{ReplyKind::held, Cause::held}
                                            : core::Reply{ReplyKind::granted};
  const bool was_ours = key != nullptr && !others;
  if (was_ours) record_.key.reset();
  if (request.hand_over == HandOver::not_queued) return answer;
  WaitQueue* queue = find_queue();
  if (queue == nullptr) return answer;
  remove_entry(*queue, request.token);
  const bool hands_over = was_ours ? request.hand_over != HandOver::nobody
                                   : !others && request.hand_over == HandOver::ours_or_free;
  if (hands_over) hand_over({request.waiter, false, {request.proposal, request.max_ttl}}, *queue);
  drop_if_empty();
  return answer;
}

void Execution::leave_queue(Token token) {
  gather_queue();
  if (WaitQueue* queue = find_queue()) remove_entry(*queue, token);
  drop_if_empty();
  part_queue();
}

// Removes the earliest entry with this token. The library never uses one token for two entries, but the test
// that compares this code with a real Redis server does.
void Execution::remove_entry(WaitQueue& queue, Token token) {
  auto found = queue.entries.end();
  for (auto queued = queue.entries.begin(); queued != queue.entries.end(); ++queued)
    if (queued->second.token == token &&
        (found == queue.entries.end() || queued->second.arrival < found->second.arrival))
      found = queued;
  if (found != queue.entries.end()) queue.entries.erase(found);
}

core::Reply Execution::answer(const core::KeepRequest& request) {
  Entry* key = find_key();
  if (WaitQueue* queue = find_queue(); queue != nullptr) {
    remove_entry(*queue, request.token);
    drop_if_empty();
  }
  if (key == nullptr) return {ReplyKind::missing, Cause::missing};
  Holders holders = find_holders();
  const bool has = has_share(holders, request.token);
  const Token reservation = reservation_of(request.token);
  if (has || has_share(holders, reservation)) {
    for (Holder& holder : holders)
      if (holder.token == request.token || holder.token == reservation) holder.ends = now_ + request.ttl;
    store(std::move(holders));
    return has ? core::Reply{ReplyKind::granted} : core::Reply{ReplyKind::held, Cause::held};
  }
  if (key->owner != request.token) return {ReplyKind::held, Cause::held};
  key->expires = now_ + request.ttl;
  return {ReplyKind::granted};
}

core::Reply Execution::answer(const core::LookRequest& /*request*/) {
  core::Reply reply{ReplyKind::granted};
  const WaitQueue* queue = find_queue();
  if (queue == nullptr) return reply;
  for (const auto& [waiter, queued] : queue->entries) {
    if (queued.expires <= now_) continue;
    reply.arrival = ++reply.rank == 1 ? queued.arrival : std::min(reply.arrival, queued.arrival);
  }
  return reply;
}

// Hands the lock to the first clients in order of arrival: to one that wants it alone, or to as many as can
// share it. Passes over clients that are not subscribed. Removes expired entries on the way.
std::optional<core::Reply> Execution::hand_over(const Giver& giver, WaitQueue& queue) {
  std::optional<core::Reply> own;
  for (const auto& [arrival, waiter] : in_order(queue)) {
    const QueueEntry queued = queue.entries.at(waiter);
    const Holders holders = find_holders();
    if (queued.expires <= now_ || has_share(holders, queued.token)) {
      queue.entries.erase(waiter);
      continue;
    }
    const bool exclusive = queued.sharing == core::Sharing::exclusive;
    const auto share = exclusive ? Share::whole : free_share(holders, queued.sharing, queued.token);
    if (!share || (exclusive && !holders.empty())) break;
    const bool gives_up = !giver.enters && waiter == giver.waiter;
    if (gives_up) continue;
    const bool is_barred = queued.polls ? scripts_.barred == Scripts::Barred::guarded_and_polling
                                        : queued.with_check && scripts_.barred != Scripts::Barred::nobody;
    if (is_barred) break;
    const auto granted = hand_to(giver, waiter, queued, *share);
    if (!granted) {
      const bool is_new = clock_.count() - queued.arrival <= kTimeToSubscribe.count();
      if (scripts_.later > 0 && !is_new) queue.entries.erase(waiter);
      continue;
    }
    queue.last = {queued.token, arrival, waiter};
    queue.entries.erase(waiter);
    if (waiter == giver.waiter) own = granted;
    if (exclusive) break;
  }
  return own;
}

// Gives `waiter` the key, or a share of the lock, and publishes the hand-over message. If the waiter itself
// sent the current request, it learns of the lock from the reply, without a message.
// If the waiter is not subscribed, takes the lock back and returns nothing.
std::optional<core::Reply> Execution::hand_to(const Giver& giver, Waiter waiter, const QueueEntry& queued,
                                              Share share) {
  const Millis ttl = std::min(queued.ttl, queued.expires - now_);
  const Holders before = find_holders();
  if (share == Share::whole) {
    record_.key = Entry{queued.token, now_ + ttl};
  } else {
    Holders holders = before;
    holders.push_back({queued.token, now_ + ttl, share});
    store(std::move(holders));
  }
  const bool takes_range = share == Share::whole;
  core::Reply granted{ReplyKind::granted};
  if (queued.fenced) granted = count(giver.proposal, takes_range ? kCohortStep : 1);
  granted.share = share;
  if (!takes_range) granted.skipped = 0;
  const bool learns_anyway = queued.polls || (giver.enters && waiter == giver.waiter);
  const core::HandOverMessage message{queued.token, queued.heartbeat, granted.fencing, share,
                                      granted.skipped};
  if (learns_anyway || (publish_ && publish_(waiter, message, queued.with_check))) return granted;
  store(before);
  return std::nullopt;
}

}  // namespace redlock::record
