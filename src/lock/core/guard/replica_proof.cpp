#include "lock/core/guard/replica_proof.h"

#include <chrono>
#include <iterator>

namespace redlock::core {
namespace {

// The samples cover a minute.
constexpr std::size_t kMaxSamples = 256;

}  // namespace

void ReplicaProof::add(const Reading& reading) {
  if (reading.failed != Cause::none) return;
  Connection& known = connection_;
  if (reading.history != known.latest.history || !reading.master) {
    known.samples.clear();
    known.exchanges.clear();
    known.followed_at = known.hidden_since = std::nullopt;
    known.is_syncing = false;
  }
  known.latest = reading;
  if (!reading.master) return;
  known.is_syncing = known.is_syncing || reading.replication.all_load();
  note_visibility(reading);
  note_offsets(reading);
  if (known.is_syncing) note_lag(reading);
}

void ReplicaProof::note_offsets(const Reading& reading) {
  Connection& known = connection_;
  const std::int64_t acknowledged = reading.replication.acknowledged;
  const auto first_open = std::ranges::find_if(
      known.samples, [acknowledged](const Sample& sample) { return sample.offset >= acknowledged; });
  if (first_open != known.samples.begin()) {
    const Instant passed_sample = std::prev(first_open)->sent;
    follow(passed_sample);
    if (elapsed(passed_sample, reading.sent) <= max_age_ / 2) known.is_syncing = false;
  }
  known.samples.erase(known.samples.begin(), first_open);
  if (reading.replication.offset && !predates_clock_stop(reading.sent))
    add_sample({reading.sent, *reading.replication.offset});
}

// A master that resumes reads what has arrived during its hang within one loop iteration, so whatever it
// reads well after a reply is new. Unlike an offset, this does not rule out that the network has delayed it.
void ReplicaProof::note_lag(const Reading& reading) {
  constexpr Micros kLoopIteration{250000};
  std::vector<Exchange>& exchanges = connection_.exchanges;
  if (const auto lag = reading.replication.lag) {
    const Micros last_heard = std::chrono::seconds(std::int64_t{*lag} + 1);  // at most so long ago
    const auto first_open = std::ranges::find_if(exchanges, [&](const Exchange& one) {
      return !passed(one.received + kLoopIteration + last_heard, reading.sent);
    });
    if (first_open != exchanges.begin()) follow(std::prev(first_open)->sent);
    exchanges.erase(exchanges.begin(), first_open);
  }

  if (predates_clock_stop(reading.sent)) return;
  if (!exchanges.empty() && elapsed(exchanges.back().sent, reading.sent) < kSampleEvery) return;
  if (exchanges.size() == kMaxSamples) exchanges.erase(exchanges.begin());
  exchanges.push_back({reading.sent, reading.received});
}

void ReplicaProof::follow(Instant at) {
  auto& followed_at = connection_.followed_at;
  if (!followed_at || passed(*followed_at, at)) followed_at = at;
}

// Some services list no replicas, or no offsets. But a master that resumes also omits replicas, namely those
// whose links were reset.
void ReplicaProof::note_visibility(const Reading& reading) {
  const Replication& shown = reading.replication;
  Connection& known = connection_;
  known.has_listed_replicas = known.has_listed_replicas || shown.listed > 0;
  const bool has_offsets = shown.offset && shown.acknowledged > 0;
  const bool may_be_healthy = shown.good > 0 && (shown.online > 0 || !known.has_listed_replicas);
  if (has_offsets || shown.all_load() || !may_be_healthy) {
    known.hidden_since.reset();
  } else if (!known.hidden_since) {
    known.hidden_since = reading.received;
  }
}

void ReplicaProof::add_sample(const Sample& sample) {
  std::vector<Sample>& samples = connection_.samples;
  if (!samples.empty() && samples.back().offset == sample.offset) {
    samples.back().sent = sample.sent;
  } else if (samples.empty() || elapsed(samples.back().sent, sample.sent) >= kSampleEvery) {
    if (samples.size() == kMaxSamples) samples.erase(samples.begin());
    samples.push_back(sample);
  }
}

void ReplicaProof::clock_stopped(Instant now) {
  clock_stopped_at_ = now;
  connection_.samples.clear();
  connection_.exchanges.clear();
  connection_.followed_at.reset();
}

bool ReplicaProof::predates_clock_stop(Instant at) const {
  return clock_stopped_at_ && passed(at, *clock_stopped_at_);
}

// ---- verdicts ---------------------------------------------------------------------------------------------

bool ReplicaProof::is_needed(const Reading& reading) const {
  return connection_.has_won_tie || (is_on_ && reading.replication.has_minimum && !reading.has_witnesses());
}

bool ReplicaProof::is_denied(Instant now) const {
  return connection_.denied_at && elapsed(*connection_.denied_at, now) < kDeniedFor;
}

// A new lease needs a proof that is at most half as old. Otherwise a short one could expire while its first
// extension waits for a distant replica.
bool ReplicaProof::covers(Instant arrived, bool starts_lease) const {
  const auto& followed_at = connection_.followed_at;
  return followed_at && elapsed(*followed_at, arrived) <= (starts_lease ? max_age_ / 2 : max_age_);
}

ReplicaProof::Verdict ReplicaProof::judge(const Grant& grant, const Reading& current) const {
  if (!current.master || current.history != grant.history || predates_clock_stop(grant.arrived))
    return Verdict::rejected;
  if (!is_needed(current) || covers(grant.arrived, grant.starts_lease)) return Verdict::accepted;
  if (connection_.has_won_tie) return Verdict::awaited;
  if (is_denied(grant.arrived)) return Verdict::accepted;
  // A resumed master notices within one loop iteration that its replicas have left. So only a reading that
  // was requested after an earlier one had arrived shows that the offsets stay hidden.
  const auto is_before_latest = [this](Instant at) { return !passed(connection_.latest.sent, at); };
  const bool stays_hidden =
      hides_offsets() && is_before_latest(*connection_.hidden_since) && is_before_latest(grant.arrived);
  return stays_hidden ? Verdict::accepted : Verdict::awaited;
}

Proof ReplicaProof::proof_of_hand_over(const Reading& check) const {
  if (!is_needed(check)) return Proof(true);
  return Proof(judge({connection_.latest.history, check.received, true}, check) == Verdict::accepted);
}

// ---- prompts ----------------------------------------------------------------------------------------------

bool ReplicaProof::is_due(Instant now) const {
  return connection_.latest.master && is_needed() && !covers(now, true) && !is_denied(now) &&
         !hides_offsets();
}

// Replicas that seem to be loading are prompted too: those of a new master show the offset 0 until its first
// write, and answer at once.
std::optional<Prompt> ReplicaProof::prompt(bool is_repeated, Instant now) const {
  if (hides_offsets()) return Prompt::none;
  if (is_denied(now)) return std::nullopt;
  return is_repeated ? Prompt::without_write : Prompt::after_write;
}

}  // namespace redlock::core
