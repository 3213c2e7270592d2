#include "agent/keeper/jobs/paxos_job.h"

#include <algorithm>
#include <chrono>

#include "redlock/name.h"

namespace redlock::keeper {
namespace {

constexpr int kMaxRetriesForOutcome = 8;

}  // namespace

// ---- getting an epoch

void PaxosJob::promise() {
  if (lock_.knows(token_)) highest_round_ = std::max(highest_round_, lock_.known->version.epoch.round);
  pending_.interrupted = pending_.id != 0;
  const std::uint64_t random = nodes_.random().token.low;
  const core::Epoch epoch{++highest_round_, static_cast<std::uint32_t>(random >> 32U),
                          static_cast<std::uint32_t>(random)};
  ask(lock_.request(core::ValueRequest::Step::promise, token_, {epoch, 0}),
      [this](const Round& round, bool last) { return on_promise(round, last); });
}

void PaxosJob::promise_after_a_pause() {
  has_paused_ = true;
  retry([this] { promise(); });
}

bool PaxosJob::on_promise(const Round& round, bool last) {
  highest_round_ = std::max(highest_round_, round.highest_promised_round());
  switch (judge_promise(round, last)) {
    case PromiseVerdict::wait:
      return false;
    case PromiseVerdict::held:
      lead(round, round.valid_until(round.promised() & round.owned_by(token_)));
      break;
    case PromiseVerdict::few_keys:
      on_few_keys(round);
      break;
    case PromiseVerdict::outbid:
      if (round.request.version.epoch.round == 1 && retries() == 0 && highest_round_ > 1) {
        promise();  // the first try only guessed the epoch
      } else if (std::exchange(has_paused_, false) && highest_round_ > round.request.version.epoch.round) {
        promise();  // agents that take turns have moved on during the pause, and would do so during the next
      } else {
        promise_after_a_pause();
      }
  }
  return true;
}

// Takes the newest record of the nodes that have promised as the lock's state.
void PaxosJob::lead(const Round& round, Instant valid_until) {
  REDLOCK_ASSERT(round.is_quorum(round.promised()));
  const NodeSet holders = round.promised() & round.owned_by(token_);
  const Node source = round.newest(holders);
  auto value = round.value_at(source);
  if (!value) value = initial_value();
  if (!value) return answer(false);
  value->holder = round.holder_at(source);
  const Millis max_ttl = nodes_.config().max_ttl;
  const Millis longest = round.key_ttls(holders & round.with(round.version_at(source)), *value).front();
  lock_.forget();
  LastWrite& known = lock_.known.emplace(LastWrite{token_, round.request.version, std::move(*value)});
  known.key_end = nodes_.now() + known.value.rebase(std::min(longest + Millis{1}, max_ttl), max_ttl);
  known.valid_until = valid_until;
  known.affirmed = round.t0;
  known.touched = round.all();
  on_lead();
}

void PaxosJob::on_few_keys(const Round& round) {
  const FewKeysVerdict verdict = judge_few_keys(round, pending());
  REDLOCK_ASSERT(verdict != FewKeysVerdict::finish_release);
  if (verdict != FewKeysVerdict::undecided) {
    lock_.on_ended(token_);
    if (verdict == FewKeysVerdict::ended_before) return answer(false);
    if (verdict == FewKeysVerdict::ended_after) return answer(true);
    // An agent with a later epoch is still at work, and its tombstone will tell.
    if (round.counted != round.promised() && retries() < kMaxRetriesForOutcome)
      return promise_after_a_pause();
    return fail("ERR '" + printable(lock_.name()) +
                "' expired or was released while the command was updating it");
  }
  const bool is_released = newest_promised(round, pending()).kind == Value::Kind::released;
  // If nobody has written since this agent did, its lease still holds, and it may set missing keys.
  const bool is_unchanged =
      lock_.leads(token_) && round.version_at(round.newest(round.promised())) <= lock_.known->version;
  if (is_unchanged && !(round.owned_by(token_) & round.promised()).empty() && !is_released)
    return lead(round, lock_.known->valid_until);
  on_undecided();
}

// ---- writing

void PaxosJob::write_next() {
  LastWrite& known = *lock_.known;
  known.version = next_version(known.version);
  known.confirmed = false;
  known.lacking = known.free = known.blocked = {};
  known.repairs = 0;
  const auto ttl = std::chrono::ceil<Millis>(core::remaining(known.key_end, nodes_.now()));
  known.valid_until = core::within_both(known.valid_until, known.key_end - core::drift(ttl));
  write_again();
}

void PaxosJob::write_again(const Nodes::Setting& setting) {
  REDLOCK_ASSERT(lock_.knows(token_) && lock_.known->version.write != 0);
  lock_.known->touched = lock_.known->touched | setting.nodes;
  ask(
      lock_.write_known(), [this](const Round& round, bool last) { return on_write(round, last); }, setting);
}

bool PaxosJob::on_write(const Round& round, bool last) {
  if (!lock_.known) {
    fail("NOQUORUM this machine's clock stopped");
    return true;
  }
  switch (judge_write(round, pending(), nodes_.now(), last)) {
    case WriteVerdict::wait:
      return false;
    case WriteVerdict::committed:
      commit(round);
      break;
    case WriteVerdict::ended_before:
      lock_.on_ended(token_);
      answer(false);
      break;
    case WriteVerdict::lacks_keys:
      set_missing_keys(round);
      break;
    case WriteVerdict::interrupted:
      on_interrupted(round);
  }
  return true;
}

void PaxosJob::set_missing_keys(const Round& round) {
  if (!lock_.leads(token_)) return on_interrupted(round);
  round.counted.each([&](Node node) { lock_.on_written(round, node); });
  const auto set_keys = [this] {
    if (!lock_.known) return promise();
    write_again(lock_.healing());
  };
  if (std::exchange(has_set_keys_, true)) return retry(set_keys);
  set_keys();
}

void PaxosJob::on_interrupted(const Round& round) {
  highest_round_ = std::max(highest_round_, round.highest_promised_round());
  if (std::exchange(was_interrupted_, true) || pending_.interrupted) return promise_after_a_pause();
  promise();
}

void PaxosJob::commit(const Round& round) {
  LastWrite& known = *lock_.known;
  REDLOCK_ASSERT(known.version == round.request.version);
  known.confirmed = true;
  known.affirmed = round.t0;
  known.shortens = false;
  known.valid_until = core::later(known.valid_until, round.valid_until(round.granted()), round.t0);
  (round.all() - round.open).each([&](Node node) { lock_.on_written(round, node); });
  on_commit();
}

// ---- the end

void PaxosJob::answer(bool made) {
  const auto& known = lock_.known;
  finish(Outcome{made, token_, known ? known->valid_until : Instant{}});
}

void PaxosJob::fail(std::string error) {
  // If `known` comes only from a promise, this agent has written nothing under its epoch. So there is no
  // write to repeat later.
  if (lock_.known && lock_.known->version.write == 0) lock_.forget();
  if (lock_.known) lock_.known->shortens = false;
  JobFor::fail(std::move(error));
}

}  // namespace redlock::keeper
