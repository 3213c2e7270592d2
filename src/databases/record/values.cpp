#include "databases/record/values.h"

#include <algorithm>
#include <chrono>

#include "databases/record/execution.h"
#include "lock/core/guard/guard_facts.h"

namespace redlock::record {
namespace {

using core::Millis;
using core::ReplyKind;
using Step = core::ValueRequest::Step;

struct ValueExecution {
  LockRecord& lock;
  ValueContext& context;
  const core::ValueRequest& request;
  Millis now;

  [[nodiscard]] bool is_refused() const { return context.record && context.record->refuses(request.version); }

  [[nodiscard]] bool is_counter() const { return context.counter_ttl > Millis{0}; }

  [[nodiscard]] Millis stay() const { return core::max_key_lifetime(request.max_ttl); }

  // A record outlives its key.
  [[nodiscard]] Millis record_ttl() const {
    const Millis left = lock.key && lock.key->owner == request.token ? lock.key->expires - now : Millis{0};
    return left > stay() ? left + stay() : stay();
  }

  [[nodiscard]] ValueResult reply(ReplyKind kind) const {
    ValueResult result{{kind}};
    if (kind != ReplyKind::granted) result.reply.cause = lock.key ? Cause::held : Cause::missing;
    if (lock.key) result.reply.time_left = lock.key->expires - now;
    result.reply.node_time = now;
    result.record_ttl = record_ttl();
    return result;
  }

  [[nodiscard]] ValueResult found() const {
    core::Found found;
    if (lock.key) {
      found.owner = lock.key->shared() ? core::kOtherOwner : lock.key->owner;
      found.contested = !context.owner_has_record && !core::is_for_poller(found.owner);
    }
    if (lock.queue)
      for (const auto& [waiter, entry] : lock.queue->entries) {
        if (entry.expires <= now) continue;
        ++found.waiting;
        found.contested = found.contested || !core::is_for_poller(entry.token);
      }
    found.record = context.record;
    found.is_counter = is_counter();
    if (request.step != Step::write && request.step != Step::release && request.step != Step::lengthen) {
      if (lock.key) found.note = context.note;
    } else if (found.record) {
      found.record->body.clear();
    }
    ValueResult result = reply(lock.key ? ReplyKind::held : ReplyKind::missing);
    result.text = core::found_text(found);
    return result;
  }

  ValueResult promise() {
    const bool promises = !context.record || context.record->promised < request.version.epoch;
    if (promises) {
      if (!context.record) context.record.emplace();
      context.record->promised = request.version.epoch;
      if (lock.key && lock.key->owner == request.token) context.owner_has_record = true;
    }
    ValueResult result = found();
    result.stores = promises;
    return result;
  }

  ValueResult mark_counter() {
    const bool changes = request.shortens || context.counter_ttl < request.ttl;
    if (changes) context.counter_ttl = request.ttl;
    ValueResult result = found();
    result.stores_counter = changes;
    return result;
  }

  [[nodiscard]] bool may_set_key() const {
    const bool in_time = request.sets_until == Millis{0} || now <= request.sets_until;
    return request.sets_key && in_time && !(context.record && context.record->outlasts_key(now));
  }

  ValueResult write() {
    if (is_refused() || (lock.key ? lock.key->owner != request.token : !may_set_key())) return found();
    if (request.version == core::kFirstVersion && is_counter()) return found();
    Millis end = now + request.ttl;
    const bool is_repeated = lock.key && context.record && context.record->version == request.version;
    if (is_repeated && (request.rest == Millis{0} || lock.key->expires >= end))
      return reply(ReplyKind::granted);
    // The node may have forgotten this lock's release. Then the key must expire before the node votes again.
    // A record with a rest must also keep its age, which agents of version 0.8 use for delayed releases.
    const bool raises = lock.key && (end > lock.key->expires || request.rest > Millis{0});
    if (raises && request.unconfirmed && context.settling) return found();
    // A client without records may have extended the key. More than that is left over from an earlier
    // version.
    if (lock.key && !request.shortens) end = std::max(end, std::min(lock.key->expires, now + stay()));
    lock.key = Entry{request.token, end};
    store(std::max(end - request.rest, Millis{0}));
    ValueResult result = reply(ReplyKind::granted);
    result.stores = result.applied = true;
    return result;
  }

  ValueResult lengthen() {
    if (!lock.key || lock.key->owner != request.token || !context.record) return found();
    const bool raises = lock.key->expires < now + request.ttl;
    if (raises) lock.key->expires = now + request.ttl;
    ValueResult result = reply(ReplyKind::granted);
    result.stores = result.applied = raises;
    return result;
  }

  ValueResult release(core::Micros clock, const Publish& publish, Scripts scripts) {
    if (is_refused()) return found();
    ValueResult result = lock.key && lock.key->owner == request.token ? reply(ReplyKind::granted) : found();
    const core::RemoveRequest remove{request.token, request.hand_over, core::kNobody, request.proposal,
                                     request.max_ttl};
    record::execute(lock, remove, clock, publish, scripts);
    result.stores = request.tombstone || context.record;
    result.applied = true;
    result.record_ttl = stay();
    request.tombstone ? store(Millis{0}) : context.record.reset();
    return result;
  }

  void store(Millis key_end) {
    const core::Epoch promised = context.record ? context.record->promised : core::Epoch{};
    context.record = {std::max(promised, request.version.epoch), key_end, request.version,
                      request.texts->body};
  }
};

}  // namespace

ValueResult execute(LockRecord& lock, ValueContext& context, const core::ValueRequest& request,
                    core::Micros now, const Publish& publish, Scripts scripts) {
  ValueExecution execution{lock, context, request, std::chrono::floor<Millis>(now)};
  if (lock.key && execution.now > lock.key->expires) {
    lock.key.reset();
    if (request.token == Token{}) context.record.reset();
  }
  if (request.step == Step::promise) return execution.promise();
  if (request.step == Step::mark_counter) return execution.mark_counter();
  if (request.step == Step::lengthen) return execution.lengthen();
  if (request.step == Step::release) return execution.release(now, publish, scripts);
  if (request.step != Step::write) return execution.found();
  ValueResult result = execution.write();
  if (result.applied && core::is_for_poller(request.token))
    Execution(lock, now, publish, scripts).leave_queue(request.token);
  return result;
}

}  // namespace redlock::record
