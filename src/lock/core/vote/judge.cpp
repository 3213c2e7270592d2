#include "lock/core/vote/judge.h"

#include "lock/core/base/assert.h"

namespace redlock::core {
namespace {

NodeVerdict verdict_on_vote(const Guarded& node) {
  if (node.duplicate) return *node.duplicate;
  const NodeVerdict verdict = verdict_on_node(node);
  if (node.listing == Guarded::Listing::listed) return verdict;
  // A hand-over cannot wait for the lists. `unverified` makes the waiter ask the node again.
  if (node.is_hand_over)
    return {node.listing == Guarded::Listing::unlisted ? Cause::not_listed : Cause::unverified};
  if (node.listing == Guarded::Listing::undecided) return verdict;
  // A node that lost its data has lost its copy of the list, too, and another client may restore the copy
  // while the node settles.
  const bool may_return = verdict.cause == Cause::settling && !node.check.settles_forever;
  return may_return ? verdict : NodeVerdict{Cause::not_listed};
}

Reply with_verdict(Reply reply, const NodeVerdict& verdict) {
  if (verdict.cause == Cause::none) return reply;
  reply.reject(verdict.cause);
  reply.time_left = verdict.time_left;
  return reply;
}

bool may_grant(const Reply& vote, const Guarded& node) {
  return vote.kind == ReplyKind::granted || (node.is_for_agent && !vote.rejected());
}

// For a vote that counts, or is renewable.
void assert_rules(const Reply& vote, const Guarded& node) {
  REDLOCK_ASSERT(!node.duplicate);                                               // S6
  REDLOCK_ASSERT(node.check.is_marked_master && node.check.is_verified);         // S7
  REDLOCK_ASSERT(vote.renewable() || node.listing == Guarded::Listing::listed);  // S11
  REDLOCK_ASSERT(vote.renewable() || node.check.has_kept_data);                  // S7, S12
  REDLOCK_ASSERT(vote.counted() || !node.is_hand_over);                          // S12
  REDLOCK_ASSERT(vote.renewable() || node.check.has_kept_keys);                  // S13
}

}  // namespace

// Only a refusal is reported as `mismatch`, since that cause ends a call at once.
NodeVerdict verdict_on_node(const Guarded& node) {
  if (node.settings == Guarded::Settings::refused) return {Cause::mismatch};
  if (node.settings == Guarded::Settings::refused_by_silent) return {Cause::unverified};
  if (node.settings == Guarded::Settings::awaits_reclaim || node.check.verdict.cause == Cause::mismatch)
    return {Cause::settling, node.reclaim_time};
  return node.check.verdict;
}

Reply judge_vote(Reply reply, const Evidence& evidence) {
  using State = Standing::State;
  if (const auto* node = std::get_if<Guarded>(&evidence)) {
    if (!reply.is_vote()) return reply;
    reply = with_verdict(reply, verdict_on_vote(*node));
    const bool renews = node->check.only_settles && node->may_renew && !node->duplicate;
    if (reply.rejected() && !renews) return reply;
    const bool lacks_proof = may_grant(reply, *node) && !node->proof.is_given();
    // A hand-over cannot wait for its proof. `unverified` makes the waiter ask the node again.
    if (lacks_proof && node->is_hand_over) return with_verdict(reply, {Cause::unverified});
    if (reply.rejected()) {
      reply.standing.state_ = State::renewable;
    } else if (node->listing != Guarded::Listing::undecided) {
      reply.standing.state_ = State::counted;
    }
    if (!reply.is_unjudged()) assert_rules(reply, *node);
    reply.standing.lacks_proof_ = lacks_proof;
    REDLOCK_ASSERT(reply.kind != ReplyKind::granted || node->proof.is_given() ||
                   !(reply.counted() || reply.renewable()));  // S18
  } else if (const auto* proof = std::get_if<Proof>(&evidence)) {
    if (proof->is_given()) reply.standing.lacks_proof_ = false;
  } else if (const auto* unguarded = std::get_if<Unguarded>(&evidence)) {
    if (!reply.is_vote()) return reply;
    if (unguarded->duplicate) return with_verdict(reply, *unguarded->duplicate);
    if (!reply.rejected()) reply.standing.state_ = State::counted;
  } else if (const auto* earlier = std::get_if<EarlierVote>(&evidence)) {
    if (!reply.renewable() || reply.kind != ReplyKind::granted) return reply;
    if (passed(earlier->end, earlier->now)) return reply;
    reply.standing.state_ = State::counted;
    reply.cause = Cause::none;
    reply.time_left = kNoTimeLeft;
  } else if (reply.kind == ReplyKind::granted || reply.kind == ReplyKind::failed) {  // a ClosedSlot
    REDLOCK_ASSERT(reply.cause == Cause::no_owner);
    reply = {ReplyKind::granted, Cause::no_owner};
    reply.standing.state_ = State::renewable;
  }
  return reply;
}

}  // namespace redlock::core
