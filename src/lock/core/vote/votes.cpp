// Records the replies to one request that was sent to every node, a *round*. Determines why a round was lost.
#include "lock/core/vote/votes.h"

#include <algorithm>

namespace redlock::core {

void Votes::record(Node node, const Reply& reply, bool is_grant, Instant now) {
  REDLOCK_ASSERT(!is_grant || reply.counted());
  store(node, reply, is_grant, now);
}

void Votes::store(Node node, const Reply& reply, bool is_grant, Instant now) {
  Cause& cause = causes_[node];
  cause = is_grant ? Cause::none : reply.cause;
  times_[node] = {TimeLeft(std::min<Millis>(reply.time_left, TimeLeft::max())),
                  Elapsed(std::clamp(elapsed(t0_, now), Micros{0}, Micros{Elapsed::max()}))};
  if (is_grant) {
    tally_.grant(node);
    shares_.set(node, reply.share);
  } else if (reply.kind != ReplyKind::failed && !reply.counted()) {
    tally_.doubt(node);
  } else {
    if (reply.kind == ReplyKind::held) cause = Cause::held;
    if (reply.kind == ReplyKind::missing) cause = Cause::missing;
    tally_.refuse(node);
  }
}

Votes Votes::again(NodeSet nodes, Round round) const {
  Votes second = *this;
  second.round_ = round;
  nodes.each([&](Node node) {
    second.tally_.reopen(node);
    second.causes_[node] = Cause::none;
    second.times_[node] = Times{};
  });
  return second;
}

NodeSet Votes::with(Cause cause) const {
  return (tally_.refused() | tally_.unknown()).where([&](Node node) { return causes_[node] == cause; });
}

NodeSet Votes::late() const {
  return with(Cause::timed_out) | with(Cause::connecting) | with(Cause::backlog);
}

Verdict Votes::verdict() const {
  const Verdict verdict = tally_.verdict();
  return verdict == Verdict::lost && may_win_with(with(Cause::timed_out)) ? Verdict::pending : verdict;
}

Millis Votes::time_left() const {
  Millis least = kNoTimeLeft;
  tally_.refused().each([&](Node node) {
    const Millis left = answer(node).time_left;
    if (left >= Millis{0} && (least < Millis{0} || left < least)) least = left;
  });
  return least;
}

Millis Votes::settles_in() const {
  std::array<Millis, kMaxNodes> lefts{};
  std::size_t n = 0;
  tally_.unknown().each([&](Node node) {
    const Cause cause = answer(node).cause;
    if (cause == Cause::settling || cause == Cause::own_clock) lefts[n++] = answer(node).time_left;
  });
  const int others = tally_.granted().count() + tally_.pending().count() + count(Cause::held);
  const int needed = tally_.quorum() - others;
  if (needed < 1 || n < static_cast<std::size_t>(needed)) return kNoTimeLeft;
  std::sort(lefts.begin(), lefts.begin() + static_cast<std::ptrdiff_t>(n));
  return lefts[static_cast<std::size_t>(needed - 1)];
}

ErrorCode Votes::reason() const {
  const int q = tally_.quorum();
  // The reason is the kind of failure without which a majority would have been possible. To find it,
  // `within_reach` starts with the nodes that granted or might still grant. The code below then adds one kind
  // of failed nodes after the other, until the sum is a majority.
  int within_reach = tally_.granted().count() + tally_.pending().count();
  // A majority was still possible when the round was given up. So the round took too long, unless the
  // refusals show that another client has the lock.
  if (within_reach >= q) {
    const int held = count(Cause::held);
    return held > 0 && tally_.granted().count() + held >= q ? ErrorCode::contended : ErrorCode::too_slow;
  }
  const auto without = [&](int obstacles) {
    within_reach += obstacles;
    return within_reach >= q;
  };
  // The client's configuration is wrong, so waiting does not help.
  if (count(Cause::mismatch) > 0) return ErrorCode::invalid;
  // The configuration is also wrong if too many of its nodes are aliases, or are not on the list of voting
  // nodes (guard/voter_list.h).
  if (count(Cause::not_listed) + count(Cause::same_server) > tally_.nodes() - q) return ErrorCode::invalid;
  if (without(count(Cause::held))) return ErrorCode::contended;
  if (without(count(Cause::settling) + count(Cause::own_clock))) return ErrorCode::settling;
  if (without(count(Cause::authentication) + count(Cause::permission))) return ErrorCode::denied;
  if (without(count(Cause::timed_out))) return ErrorCode::too_slow;
  return ErrorCode::no_quorum;
}

Vote Votes::vote(Node node) const {
  if (tally_.granted().has(node)) return Vote::granted;
  if (tally_.refused().has(node)) return Vote::refused;
  return tally_.unknown().has(node) ? Vote::unknown : Vote::pending;
}

}  // namespace redlock::core
