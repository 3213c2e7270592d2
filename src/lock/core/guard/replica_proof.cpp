#include "lock/core/guard/replica_proof.h"

#include <iterator>

namespace redlock::core {
namespace {

using GroupState = ReplicaGroup::State;

// The samples cover a minute.
constexpr std::size_t kMaxSamples = 256;

ReplicaProof::Term term_of(const Reading& reading) {
  return {reading.history, reading.settling, reading.settles_at};
}

}  // namespace

// ---- events -----------------------------------------------------------------------------------------------

void ReplicaProof::verified(const Verification& found) {
  connection_.has_won_tie = found.naming == Naming::tie;
  if (found.reading.failed == Cause::none) connection_.server = found.server;
  add(found.reading);
}

bool ReplicaProof::applies_to(const Reading& reading) const {
  return reading.master && (connection_.has_won_tie || (is_on_ && !reading.has_witnesses()));
}

void ReplicaProof::add(const Reading& reading) {
  if (reading.failed != Cause::none) return;
  Connection& known = connection_;
  const Replication& shown = reading.replication;
  const ReplicaGroup group = applies_to(reading)
                                 ? ReplicaGroup(reading, known.server, {old_age_, known.has_won_tie})
                                 : ReplicaGroup();
  const GroupState state = group.state();
  const bool has_new_term = term_of(reading) != known.term;
  const bool was_reset = shown.syncs.value_or(0) < known.syncs;
  const bool must_settle = state == GroupState::broken || state == GroupState::new_master;
  if (has_new_term || was_reset || must_settle || !reading.master) forget_samples();
  if (group.needed() > known.group.needed()) known.proven.reset();
  if (shown.record != known.record) known.pending_break.reset();
  if (state == GroupState::broken) known.pending_break = group.change();

  known.sent = reading.sent;
  known.received = reading.received;
  known.is_master = reading.master;
  known.term = term_of(reading);
  known.settling_left = reading.settling_left;
  known.syncs = shown.syncs.value_or(0);
  known.record = shown.record;
  known.group = group;
  if (!is_needed() || must_settle) return;
  pass_samples(group.confirmed_offset());
  if (shown.offset && !predates_clock_stop(reading.sent))
    add_sample({reading.sent, *shown.offset, known.syncs});
}

void ReplicaProof::forget_samples() {
  connection_.samples.clear();
  connection_.proven.reset();
}

void ReplicaProof::pass_samples(std::int64_t confirmed_offset) {
  std::vector<Sample>& samples = connection_.samples;
  const auto first_open = std::ranges::find_if(
      samples, [confirmed_offset](const Sample& sample) { return sample.offset >= confirmed_offset; });
  if (first_open != samples.begin()) connection_.proven = *std::prev(first_open);
  samples.erase(samples.begin(), first_open);
}

void ReplicaProof::add_sample(const Sample& sample) {
  std::vector<Sample>& samples = connection_.samples;
  if (!samples.empty() && samples.back().offset == sample.offset) {
    samples.back() = sample;
  } else if (samples.empty() || elapsed(samples.back().sent, sample.sent) >= kSampleEvery) {
    if (samples.size() == kMaxSamples) samples.erase(samples.begin());
    samples.push_back(sample);
  }
}

void ReplicaProof::clock_stopped(Instant now) {
  clock_stopped_at_ = now;
  forget_samples();
}

bool ReplicaProof::predates_clock_stop(Instant at) const {
  return clock_stopped_at_ && passed(at, *clock_stopped_at_);
}

// ---- verdicts ---------------------------------------------------------------------------------------------

// A new lease needs a proof that is at most half as old. Otherwise a short one could expire while its first
// extension waits for a distant replica.
bool ReplicaProof::covers(Instant arrived, bool starts_lease) const {
  const auto& proven = connection_.proven;
  return proven && elapsed(proven->sent, arrived) <= (starts_lease ? max_age_ / 2 : max_age_);
}

// A proof stays true if the replicas leave afterwards: the successor's quarantine outlasts it.
ReplicaProof::Verdict ReplicaProof::judge(const Grant& grant) const {
  if (!connection_.is_master || connection_.term != grant.term || predates_clock_stop(grant.arrived))
    return Verdict::rejected;
  if (!is_needed()) return Verdict::accepted;
  const bool is_recorded = group().state() != GroupState::grown && group().state() != GroupState::corrupt;
  if (is_recorded && covers(grant.arrived, grant.starts_lease)) return Verdict::accepted;
  return group().is_refused() ? Verdict::rejected : Verdict::awaited;
}

NodeVerdict ReplicaProof::objection() const {
  if (group().is_refused()) return {Cause::misconfigured};
  return connection_.term.is_settling ? NodeVerdict{Cause::settling, connection_.settling_left}
                                      : NodeVerdict{Cause::unverified};
}

Proof ReplicaProof::proof_of_hand_over(const Reading& check) const {
  if (!applies_to(check) || (!is_needed() && !check.shows_group())) return Proof(true);
  const bool has_grown = check.replication.following() > group().size();
  return Proof(is_needed() && !has_grown &&
               judge({term_of(check), check.received, true}) == Verdict::accepted);
}

GroupReport ReplicaProof::report() const {
  if (!is_needed()) return {};
  const bool is_followed = judge(grant(false)) == Verdict::accepted;
  return {is_followed, !is_followed && group().is_refused(), change()};
}

// All links that existed at the time of a proven sample have joined while the majority lasted.
std::optional<RecordChange> ReplicaProof::change() const {
  const Connection& known = connection_;
  if (known.pending_break && group().state() == GroupState::doubted)
    return RecordChange{known.pending_break->reason, known.record, group().current()};
  if (auto required = group().change()) return required;
  if (!known.record || !covers(known.received, false) || group().state() == GroupState::hidden)
    return std::nullopt;
  ReplicaRecord next = *known.record;
  const bool was_reset = known.syncs < next.syncs;
  if (known.proven->syncs <= next.syncs && !was_reset) return std::nullopt;
  next.syncs = known.proven->syncs;
  REDLOCK_ASSERT(next.syncs <= known.syncs);
  return RecordChange{RecordChange::Reason::update, known.record, next};
}

// ---- prompts ----------------------------------------------------------------------------------------------

bool ReplicaProof::is_denied(Instant now) const {
  return connection_.denied_at && elapsed(*connection_.denied_at, now) < kDeniedFor;
}

// A proof that expires before the votes arrive would cost them another round trip.
bool ReplicaProof::is_due(Instant now) const {
  return is_needed() && !group().is_refused() && !covers(now + 2 * round_trip(), true);
}

bool ReplicaProof::is_urgent() const {
  if (group().state() == GroupState::doubted) return !connection_.pending_break;
  return group().state() == GroupState::recorded && connection_.term.is_settling && !group().is_refused() &&
         !covers(connection_.received, false);
}

std::optional<Prompt> ReplicaProof::prompt(bool is_repeated, Instant now) const {
  using enum Prompt::Kind;
  const bool reads_ages = group().needs_ages();
  if (!is_denied(now)) return Prompt{is_repeated ? without_write : after_write, group().needed(), reads_ages};
  const bool is_in_doubt = group().state() == GroupState::doubted && !connection_.pending_break;
  if (!is_in_doubt && elapsed(connection_.received, now) < kPollEvery) return std::nullopt;
  return Prompt{sample, 0, reads_ages};
}

}  // namespace redlock::core
