#include "lock/client/votes/unproven_votes.h"

#include <algorithm>
#include <utility>

namespace redlock::client {
namespace {

// As for the node timeout, a vote is late after four round trips, but not sooner than this.
constexpr core::Micros kMinProofTimeout{50000};

}  // namespace

UnprovenVotes::UnprovenVotes(Host& host, Scheduler& scheduler, const ClientConfig& config)
    : host_(host), scheduler_(scheduler), is_guarded_(config.guard.on) {
  if (!is_guarded_) return;
  core::NodeSet::first(static_cast<int>(config.node_labels.size())).each([&](core::Node node) {
    proofs_[node] =
        core::ReplicaProof(config.max_ttl, config.guard.grace, !config.without_replica_proof.has(node));
  });
}

// ---- events from the host --------------------------------------------------------------------------------

// The offset that the votes' own check reads already includes their writes, so no replica could exceed it.
void UnprovenVotes::before_votes(core::Node node) {
  if (prompting_.has(node) || sampling_.has(node) || !proofs_[node].is_due(scheduler_.now())) return;
  sampling_.add(node);
  host_.link(node).prompt_replicas({});
}

void UnprovenVotes::after_votes(core::Node node) {
  if (proofs_[node].is_due(scheduler_.now())) prompt(node, false);
}

void UnprovenVotes::on_verified(core::Node node, const core::Verification& found) {
  if (!is_guarded_) return;
  core::ReplicaProof& proof = proofs_[node];
  proof.verified(found);
  needing_.set(node, proof.is_needed());
  failing_.remove(node);
  // The answer may cause another verification, so there must be a pause.
  auto& urged_at = urged_at_[node];
  const core::Instant now = found.reading.received;
  if (!proof.is_urgent() || (urged_at && !core::passed(*urged_at + core::ReplicaProof::kSampleEvery, now)))
    return;
  urged_at = now;
  prompt(node, !proof.group().needs_ages());
}

void UnprovenVotes::add(core::Node node, const core::Reading& reading) {
  if (!is_guarded_) return;
  proofs_[node].add(reading);
  needing_.set(node, proofs_[node].is_needed());
}

// A sample is never requested behind a prompt, so it is answered first.
void UnprovenVotes::on_prompt_answer(core::Node node, const core::PromptAnswer& answer) {
  using Wait = core::PromptAnswer::Wait;
  (sampling_.has(node) ? sampling_ : prompting_).remove(node);
  failing_.set(node, answer.wait == Wait::failed || answer.reading.failed != Cause::none);
  if (answer.wait == Wait::denied) proofs_[node].wait_denied(answer.reading.sent);
  add(node, answer.reading);
}

void UnprovenVotes::on_node_down(core::Node node) {
  proofs_[node].disconnected();
  needing_.remove(node);
  for (Waiting& one : waiting_) one.is_disconnected = one.is_disconnected || one.vote.node == node;
}

void UnprovenVotes::on_clock_stopped() {
  const core::Instant now = scheduler_.now();
  for (core::ReplicaProof& proof : proofs_) proof.clock_stopped(now);
}

// ---- votes ------------------------------------------------------------------------------------------------

HeldVote UnprovenVotes::without_proof(HeldVote vote, const core::Reply& reply) const {
  const core::ReplicaProof& proof = proofs_[vote.node];
  vote.reply = reply;
  vote.text = proof.is_needed() && reply.cause != Cause::settling ? proof.group().describe() : std::string();
  return vote;
}

HeldVote UnprovenVotes::given_up(const HeldVote& vote) const {
  const core::NodeVerdict objection = proofs_[vote.node].objection();
  core::Reply reply = vote.reply;
  reply.reject(objection.cause);
  reply.time_left = objection.time_left;
  return without_proof(vote, reply);
}

std::optional<std::string> UnprovenVotes::explain_delay(core::Node node) const {
  const bool waits =
      std::ranges::any_of(waiting_, [node](const Waiting& one) { return one.vote.node == node; });
  return waits ? std::optional(proofs_[node].group().describe()) : std::nullopt;
}

std::optional<HeldVote> UnprovenVotes::hold(HeldVote vote, bool starts_lease) {
  const core::Node node = vote.node;
  const core::ReplicaProof::Grant grant = proofs_[node].grant(starts_lease);
  if (proofs_[node].judge(grant) == core::ReplicaProof::Verdict::rejected) return given_up(vote);
  const core::Instant late_at = grant.arrived + std::max(kMinProofTimeout, 4 * proofs_[node].round_trip());
  waiting_.push_back({std::move(vote), grant, late_at});
  prompt(node, false);
  wake_by(late_at, grant.arrived);
  return std::nullopt;
}

std::vector<HeldVote> UnprovenVotes::take_decided(const std::function<bool(const HeldVote&)>& is_awaited) {
  using Verdict = core::ReplicaProof::Verdict;
  std::vector<HeldVote> decided;
  if (waiting_.empty()) return decided;
  const core::Instant now = scheduler_.now();
  wake_at_.reset();
  scheduler_.clear_timer(kTimer);
  for (Waiting& one : std::exchange(waiting_, {})) {
    const core::Node node = one.vote.node;
    const Verdict verdict = proofs_[node].judge(one.grant);
    const bool is_due = core::passed(one.review_at, now);
    if (one.is_disconnected) {
      decided.push_back(without_proof(one.vote, {core::ReplyKind::unknown, Cause::disconnected}));
    } else if (verdict == Verdict::accepted) {
      one.vote.proof = proofs_[node].proof(one.grant);
      decided.push_back(std::move(one.vote));
    } else if (verdict == Verdict::rejected || (is_due && one.is_late && !is_awaited(one.vote))) {
      decided.push_back(given_up(one.vote));
    } else {
      if (is_due && !std::exchange(one.is_late, true))
        decided.push_back(without_proof(one.vote, {core::ReplyKind::unknown, Cause::timed_out}));
      const bool polls = proofs_[node].is_denied(now);
      if (is_due)
        one.review_at = now + (polls ? core::ReplicaProof::kPollEvery : core::ReplicaProof::kSampleEvery);
      prompt(node, true);
      wake_by(one.review_at, now);
      waiting_.push_back(std::move(one));
    }
  }
  return decided;
}

void UnprovenVotes::prompt(core::Node node, bool is_repeated) {
  if (prompting_.has(node) || failing_.has(node)) return;
  const auto next = proofs_[node].prompt(is_repeated, scheduler_.now());
  if (!next) return;
  prompting_.add(node);
  host_.link(node).prompt_replicas(*next);
}

void UnprovenVotes::wake_by(core::Instant at, core::Instant now) {
  if (wake_at_ && core::sooner(*wake_at_, at, now) == *wake_at_) return;
  wake_at_ = at;
  scheduler_.set_timer(kTimer, at);
}

}  // namespace redlock::client
