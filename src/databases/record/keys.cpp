// Requests that acquire or extend a lock's key, and those for the fencing counter. Also the functions that
// other layers call.
#include <algorithm>
#include <chrono>

#include "databases/record/execution.h"
#include "lock/core/guard/guard_facts.h"
#include "lock/core/vote/fencing.h"

namespace redlock::record {

using core::Millis;
using core::ReplyKind;

core::Reply execute(LockRecord& record, const core::Request& request, core::Micros now,
                    const Publish& publish, Scripts scripts) {
  Execution execution(record, now, publish, scripts);
  execution.gather_queue();
  const core::Reply reply = std::visit([&](const auto& one) { return execution.answer(one); }, request);
  execution.part_queue();
  return reply;
}

core::Fencing largest_token(core::Micros now, Millis max_ttl, core::Fencing floor) {
  const core::Fencing slack = core::Micros{max_ttl}.count() / 2;
  return (floor > now.count() + slack ? floor : now.count()) + slack;
}

void trim(LockRecord& record, core::Micros now, Millis longest) {
  const Millis ms = std::chrono::floor<Millis>(now);
  auto& key = record.key;
  if (!key) return;
  if (ms > key->expires) return key.reset();
  if (key->expires <= ms + longest) return;
  key->expires = ms + longest;
  key->holders = live_holders(*key, ms);
  for (Holder& holder : key->holders) holder.ends = std::min(holder.ends, ms + longest);
}

void remove_expired(LockRecord& record, core::Micros now) {
  const Millis ms = std::chrono::floor<Millis>(now);
  if (record.key && ms > record.key->expires) record.key.reset();
  if (record.queue && ms > record.queue->expires) record.queue.reset();
  if (ms > record.counter.expires) record.counter = {};
}

Entry* Execution::find_key() {
  auto& key = record_.key;
  if (key && now_ > key->expires) key.reset();
  return key ? &*key : nullptr;
}

core::Reply Execution::answer(const core::AcquireRequest& request) {
  const bool fenced = request.proposal != core::kNoFencing;
  const Proposal proposal{request.proposal, request.max_ttl};
  if (const Entry* key = find_key(); key != nullptr) {
    if (fenced && key->owner == request.token) count(proposal);
    return {ReplyKind::held, Cause::held, request.want_time_left ? key->expires - now_ : core::kNoTimeLeft};
  }
  record_.key = Entry{request.token, now_ + request.ttl};
  return fenced ? count(proposal) : core::Reply{ReplyKind::granted};
}

core::Reply Execution::answer(const core::CountRequest& request) {
  const Entry* key = find_key();
  if (key == nullptr || key->owner != request.token) return {ReplyKind::granted};
  return count({request.proposal, request.max_ttl});
}

core::Reply Execution::answer(const core::ExtendRequest& request) {
  if (request.share != core::Share::whole) return extend_share(request);
  Entry* key = find_key();
  if (key == nullptr && !request.heal) return {ReplyKind::missing, Cause::missing};
  if (key != nullptr && key->owner != request.token)
    return {ReplyKind::held, Cause::held, key->expires - now_};
  if (request.fencing != core::kNoFencing) raise({request.fencing, request.max_ttl});
  if (key == nullptr) {
    record_.key = Entry{request.token, now_ + request.ttl};
  } else if (key->expires < now_ + request.ttl) {
    key->expires = now_ + request.ttl;
  } else if (request.trims_ttl) {
    key->expires = std::min(key->expires, now_ + core::max_key_lifetime(request.max_ttl));
  }
  return {.kind = ReplyKind::granted, .restored = key == nullptr};
}

core::Reply Execution::answer(const core::RaiseRequest& request) {
  const Entry* key = find_key();
  if (key == nullptr) return {ReplyKind::missing, Cause::missing};
  if (key->owner != request.token && !has_share(key->holders, request.token))
    return {ReplyKind::held, Cause::held};
  core::Reply reply{ReplyKind::granted};
  reply.fencing = std::max(raise({request.fencing, request.max_ttl}), core::Fencing{1});
  return reply;
}

core::Fencing& Execution::counter() {
  Counter& counter = record_.counter;
  if (now_ > counter.expires) counter.value = core::kNoFencing;
  counter.expires = now_ + Counter::kTtl;
  return counter.value;
}

// Raises the fencing counter by at least `step`, and returns a grant with the new value. A step above 1 is
// taken only if the result would be an acceptable proposal. The grant has no value if that would exceed
// kMaxFencing, since clients do not accept it.
core::Reply Execution::count(Proposal proposal, core::Fencing step) {
  const core::Fencing time = clock_.count();
  const core::Fencing slack = core::Micros{proposal.max_ttl}.count() / 4;
  core::Fencing& value = counter();
  if (value < scripts_.floor) {
    value = scripts_.floor;
    step = std::max<core::Fencing>(step, 1);
  }
  if (step > 1 && value + step > time + slack) step = 1;
  const core::Fencing next = std::max(value + step, std::clamp(proposal.value, time - slack, time + slack));
  core::Reply granted{ReplyKind::granted};
  if (next > core::kMaxFencing) return granted;
  granted.skipped =
      static_cast<std::uint16_t>(std::clamp<core::Fencing>(next - value - 1, 0, core::kMaxSkipped));
  granted.fencing = value = next;
  return granted;
}

core::Fencing Execution::raise(Proposal wanted) {
  const core::Fencing most = largest_token(clock_, wanted.max_ttl, scripts_.floor);
  core::Fencing& value = counter();
  if (value < wanted.value && wanted.value <= most) value = wanted.value;
  return value;
}

}  // namespace redlock::record
