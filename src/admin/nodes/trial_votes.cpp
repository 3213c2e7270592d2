#include "admin/nodes/trial_votes.h"

#include <utility>

#include "lock/client/interface/trial_vote.h"
#include "lock/core/base/assert.h"

namespace redlock::admin {
namespace {

enum class TrialStep : std::uint8_t { acquire, extend, release };

// The key expires by itself if the node refuses the release.
constexpr core::Millis kTrialTtl{1000};

constexpr const char* kNoReplyToTrial =
    "the node is not responding to writes; it may be paused (CLIENT PAUSE) or overloaded";

WriteError error_of_reply(const core::Reply& reply, std::string_view text) {
  const Cause cause = reply.cause == Cause::none ? Cause::other : reply.cause;
  if (cause == Cause::timed_out && text.empty()) return {cause, kNoReplyToTrial};
  std::string said = text.empty() ? message_of(cause, {}) : std::string(text);
  if (cause == Cause::permission && said.starts_with("ERR")) said.insert(0, "NOPERM in a script: ");
  if (said.starts_with("NOPERM") && reply.kind == core::ReplyKind::failed)
    said += "; the readiness check needs +set +get +del +pttl +pexpire +eval +evalsha ~redlock:line:*";
  return {cause, std::move(said)};
}

// Whether the next trial may well succeed although nothing about the node changes: a replica's confirmation
// is on its way, or the key of the previous trial was in the way.
bool is_inconclusive(Cause cause) {
  return cause == Cause::unverified || cause == Cause::held;
}

}  // namespace

TrialVotes::TrialVotes(net::UvHost& host, Token id)
    : host_(host), token_(id), key_(std::string(client::kTrialKeys) + id.to_string()) {}

void TrialVotes::ask(core::Node node) {
  if (is_running(node)) return;
  Trial& trial = trials_[node];
  trial.refusal = {};
  if (!trial.undecided_since) {
    trial.undecided_since = Clock::now();
    trial.vote = {Cause::timed_out, kNoReplyToTrial};
  }
  const auto send = [&](TrialStep step, const core::Request& request) {
    ++trial.open_requests;
    const client::RequestTag tag{.slot = client::kTrialSlot,
                                 .generation = static_cast<std::uint32_t>(step),
                                 .round = core::is_vote(request) ? kVote : kNoVote,
                                 .machine = client::Machine::guest};
    host_.link(node).send(tag, request, key_, kTimeout);
  };
  send(TrialStep::acquire, core::AcquireRequest{.token = token_, .ttl = kTrialTtl});
  // On a database, an extension needs no further privilege, and would cost another commit.
  if (!host_.config().nodes[core::position(node)].is_database())
    send(TrialStep::extend, core::ExtendRequest{.token = token_, .ttl = 2 * kTrialTtl});
  send(TrialStep::release, core::RemoveRequest{.token = token_, .hand_over = core::HandOver::not_queued});
}

void TrialVotes::on_reply(core::Node node, client::RequestTag tag, const core::Reply& reply,
                          std::string_view text) {
  Trial& trial = trials_[node];
  REDLOCK_ASSERT(client::is_trial(tag) && trial.open_requests > 0);
  if (reply.kind == core::ReplyKind::failed && trial.refusal.cause == Cause::none)
    trial.refusal = error_of_reply(reply, text);
  if (static_cast<TrialStep>(tag.generation) == TrialStep::acquire) {
    if (!reply.is_vote() || reply.rejected()) {
      trial.vote = error_of_reply(reply, text);
    } else if (reply.kind == core::ReplyKind::granted) {
      trial.vote = {};
    } else {
      trial.vote = {Cause::held, "the node has not released the key of the previous readiness check"};
    }
  }
  if (reply.final() && --trial.open_requests == 0) conclude(trial);
}

void TrialVotes::conclude(Trial& trial) const {
  const WriteError& outcome = trial.refusal.cause != Cause::none ? trial.refusal : trial.vote;
  if (is_inconclusive(outcome.cause)) return;
  trial.result = outcome;
  trial.undecided_since.reset();
  if (on_result) on_result();
}

bool TrialVotes::is_overdue(const Trial& trial) {
  return trial.undecided_since && Clock::now() - *trial.undecided_since >= kTimeout;
}

bool TrialVotes::is_decided(core::Node node) const {
  return !trials_[node].undecided_since || is_overdue(trials_[node]);
}

std::optional<WriteError> TrialVotes::result(core::Node node) const {
  const Trial& trial = trials_[node];
  if (!is_overdue(trial)) return trial.result;
  // If the node has voted, the release is what hangs.
  return trial.vote.cause != Cause::none ? trial.vote : WriteError{Cause::timed_out, kNoReplyToTrial};
}

}  // namespace redlock::admin
