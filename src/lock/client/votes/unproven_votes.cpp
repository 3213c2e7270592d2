#include "lock/client/votes/unproven_votes.h"

#include <algorithm>
#include <utility>

namespace redlock::client {
namespace {

// As for the node timeout, a vote is late after four round trips, but not sooner than this.
constexpr core::Micros kMinProofTimeout{50000};

HeldVote without_proof(HeldVote vote, const core::Reply& reply) {
  vote.reply = reply;
  vote.text = core::kAwaitsReplicas;
  return vote;
}

HeldVote given_up(const HeldVote& vote) {
  core::Reply reply = vote.reply;
  reply.reject(Cause::unverified);
  return without_proof(vote, reply);
}

}  // namespace

UnprovenVotes::UnprovenVotes(Host& host, Scheduler& scheduler, const ClientConfig& config)
    : host_(host), scheduler_(scheduler), is_guarded_(config.guard.on) {
  if (!is_guarded_) return;
  core::NodeSet::first(static_cast<int>(config.node_labels.size())).each([&](core::Node node) {
    proofs_[node] = core::ReplicaProof(config.guard.grace, !config.without_replica_proof.has(node));
  });
}

// ---- events from the host --------------------------------------------------------------------------------

// The offset that the votes' own check reads already includes their writes, so no replica could exceed it.
void UnprovenVotes::before_votes(core::Node node) {
  if (prompting_.has(node) || sampling_.has(node) || !proofs_[node].is_due(scheduler_.now())) return;
  sampling_.add(node);
  host_.link(node).prompt_replicas(core::Prompt::none);
}

void UnprovenVotes::after_votes(core::Node node) {
  if (proofs_[node].is_due(scheduler_.now())) prompt(node, false);
}

void UnprovenVotes::on_verified(core::Node node, const core::Verification& found) {
  proofs_[node].named(found.naming);
  failing_.remove(node);
  add(node, found.reading);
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

void UnprovenVotes::hold(HeldVote vote, bool starts_lease) {
  const core::Node node = vote.node;
  const core::ReplicaProof::Grant grant = proofs_[node].grant(starts_lease);
  const core::Instant late_at = grant.arrived + std::max(kMinProofTimeout, 4 * proofs_[node].round_trip());
  waiting_.push_back({std::move(vote), grant, late_at});
  prompt(node, false);
  wake_by(late_at, grant.arrived);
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
      if (is_due) one.review_at = now + core::ReplicaProof::kSampleEvery;
      prompt(node, true);
      wake_by(one.review_at, now);
      waiting_.push_back(std::move(one));
    }
  }
  return decided;
}

void UnprovenVotes::prompt(core::Node node, bool is_repeated) {
  if (prompting_.has(node) || failing_.has(node)) return;
  const auto kind = proofs_[node].prompt(is_repeated, scheduler_.now());
  if (!kind) return;
  prompting_.add(node);
  host_.link(node).prompt_replicas(*kind);
}

void UnprovenVotes::wake_by(core::Instant at, core::Instant now) {
  if (wake_at_ && core::sooner(*wake_at_, at, now) == *wake_at_) return;
  wake_at_ = at;
  scheduler_.set_timer(kTimer, at);
}

}  // namespace redlock::client
