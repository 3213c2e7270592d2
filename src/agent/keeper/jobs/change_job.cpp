#include "agent/keeper/jobs/change_job.h"

#include <algorithm>
#include <chrono>

#include "agent/keeper/jobs/removal.h"
#include "redlock/name.h"

namespace redlock::keeper {
namespace {

// The error for a release whose result is unknown: another agent may have released the lock first, and the
// nodes' records of that may have expired.
constexpr const char* kTooLate = "NOQUORUM the nodes responded too slowly";

}  // namespace

ChangeJob::ChangeJob(Lock& lock, Change change, bool is_lease, Made done)
    : PaxosJob(lock, change.token, std::move(done)), change_(std::move(change)), is_lease_(is_lease) {
  REDLOCK_ASSERT(change_.kind != Change::Kind::take);
  pending_ = {.based_on = change_.change, .releases = change_.kind == Change::Kind::release};
}

void ChangeJob::begin() {
  const bool builds_on = lock_.leads(token_) && (lock_.known->confirmed || !change_.change);
  if (builds_on && pending_.applies_to(lock_.known->value) && !is_about_to_end()) return apply();
  promise();
}

PendingChange ChangeJob::pending() const {
  PendingChange change = pending_;
  change.is_off_record = change.id != 0 && !is_on_record(first_sent_);
  return change;
}

std::optional<Value> ChangeJob::initial_value() const {
  return Value{.kind = Value::Kind::lease, .since = std::chrono::floor<Millis>(nodes_.wall())};
}

void ChangeJob::on_lead() {
  const Value& value = lock_.known->value;
  // An earlier try may have found the change refused, but another agent may have completed it since.
  is_refused_ = false;
  if (pending_.is_in(value)) return write_next();
  if (pending().may_be_forgotten_by(value))
    return fail("ERR another client changed '" + printable(lock_.name()) + "' concurrently");
  if (is_about_to_end()) {
    lock_.forget();
    return promise_after_a_pause();
  }
  is_refused_ = !pending_.applies_to(value) || lock_.is_stopping();
  if (is_refused_) return write_next();
  apply();
}

void ChangeJob::apply() {
  Value& value = lock_.known->value;
  if (pending_.id == 0) {
    const bool keeps_value = change_.change && value.has_first_value() && value.text == change_.value;
    pending_.id = nodes_.next_change() | (keeps_value ? Value::kFirstValueMark : 0);
    first_sent_ = nodes_.now();
  }
  REDLOCK_ASSERT(pending_.applies_to(value) && !pending_.is_in(value));
  if (!is_lease_ || pending_.releases) value.add(pending_.id);
  pending_.number = value.changes;
  send_change();
}

bool ChangeJob::ask_again() {
  promise_after_a_pause();
  return true;
}

// ---- updates

// True if the time that the client asked for is over, and the key is in the last moments of its margin. A
// write could then arrive after the key has expired on most nodes. It would extend the key on the others, and
// block the next holder.
bool UpdateJob::is_about_to_end() const {
  if (is_lease_ || pending_.id != 0) return false;
  const Micros write = std::min(4 * nodes_.round_trip() + Micros{1'000}, kHalfAMargin);
  return core::passed(lock_.known->valid_until - write, nodes_.now());
}

void UpdateJob::send_change() {
  LastWrite& known = *lock_.known;
  Value& value = known.value;
  const Millis max_ttl = nodes_.config().max_ttl;
  const Instant now = nodes_.now();
  const auto left = std::chrono::ceil<Millis>(core::remaining(known.key_end, now));
  const Millis ttl_before = value.full_ttl(left);
  if (value.kind != Value::Kind::noted) value.text = change_.value;
  if (!change_.holder.empty()) value.holder = change_.holder;
  Millis key_ttl = change_.ttl;
  if (!is_lease_)
    key_ttl =
        change_.keeps_ttl ? value.rebase(left, max_ttl) : value.plan(change_.ttl, nodes_.margin(), max_ttl);
  known.key_end = now + key_ttl;
  known.shortens = !change_.keeps_ttl && !is_lease_;
  pending_.shortens = pending_.shortens || value.full_ttl(key_ttl) < ttl_before - Millis{1};
  write_next();
}

// ---- releases

PendingChange ReleaseJob::pending() const {
  PendingChange change = ChangeJob::pending();
  change.lease_is_over = core::passed(valid_until_, nodes_.now());
  for (const SharedRound& release : releases_)
    change.deleted = change.deleted | (release->all() - release->untouched());
  return change;
}

void ReleaseJob::release(LastWrite ended) {
  lock_.forget();
  affirmed_ = ended.affirmed;
  valid_until_ = ended.valid_until;
  const SharedRound release = release_of(lock_, token_, next_version(ended.version), std::move(ended.value));
  // A tombstone makes the nodes refuse later writes that would set the key again. It is needed if such a
  // write of ours may still be under way, or if an agent with an earlier epoch may still believe that the
  // lock is held. That includes the agent that granted a stored long lock, whose release needs a new epoch.
  release->request.tombstone = ended.stray || ended.version.epoch != core::Epoch{};
  // The successor's attempt follows only a release that has needed no promise.
  if (change_.has_successor && ended.version.write != 0) release->request.hand_over = core::HandOver::nobody;
  releases_.push_back(std::make_shared<Removal>(nodes_, *release, ended.touched)->send(nodes_.all()));
  await(releases_.back(), [this](const Round& round, bool last) { return on_release(round, last); });
}

bool ReleaseJob::on_release(const Round& round, bool last) {
  switch (judge_release(round, pending(), nodes_.now(), last)) {
    case ReleaseVerdict::wait:
      return false;
    case ReleaseVerdict::accepted:
      if (!is_on_record(affirmed_)) {
        fail(kTooLate);
        break;
      }
      [[fallthrough]];
    case ReleaseVerdict::deleted:
      answer(!is_refused_);
      break;
    case ReleaseVerdict::ended_before:
      answer(false);
      break;
    case ReleaseVerdict::interrupted:
      on_interrupted(round);
  }
  return true;
}

// If settling nodes have rejected the release, this agent may have remembered an outdated lock. The client's
// command must then run again, so that the backlog gets it for the present lock.
void ReleaseJob::fail(std::string error) {
  if (is_lease_ || releases_.size() != 1 || pending_.interrupted) return ChangeJob::fail(std::move(error));
  const Round& round = *releases_.front();
  const auto replied = [&round](core::ReplyKind kind) {
    return round.all().where([&](Node node) { return round.at(node).reply.kind == kind; });
  };
  const NodeSet rejected = replied(core::ReplyKind::held) & round.settling;
  if (rejected.empty() || !replied(core::ReplyKind::granted).empty())
    return ChangeJob::fail(std::move(error));
  if (round.untouched() == round.all()) return answer(false);
  finish(Outcome{.doubt = std::move(error)});  // V4
}

void ReleaseJob::on_few_keys(const Round& round) {
  if (pending_.id != 0 && !is_on_record(affirmed_)) return fail(kTooLate);
  if (judge_few_keys(round, pending()) != FewKeysVerdict::finish_release) return PaxosJob::on_few_keys(round);
  // If another agent has released the lock as well, only one of the two releases may be reported as made.
  Value tombstone = newest_promised(round, pending());
  if (tombstone.kind != Value::Kind::released || may_have_caused_leftover(pending(), tombstone)) {
    tombstone.add(pending_.id);
    tombstone.text.clear();
  }
  is_refused_ = !pending_.is_in(tombstone);
  release({.token = token_,
           .version = round.request.version,
           .value = std::move(tombstone),
           .affirmed = round.t0,
           .touched = round.all()});
}

}  // namespace redlock::keeper
