// Extends a lease by one request to every node, a *round*. It is specified in docs/internals/protocol.md:
// "Hold", extend; rules S2, S3 and L9.
#include "lock/core/lease/extend.h"

#include <algorithm>

namespace redlock::core {

Extend::Extend(int nodes, Token token, Millis ttl, std::optional<Instant> old_end, Round round, Instant t0,
               Actions& out, const Kept& kept)
    : ttl_(ttl), share_(kept.share), old_end_(old_end), votes_(nodes, round, t0) {
  REDLOCK_ASSERT(Micros{ttl} > drift(ttl));
  ExtendRequest request{token, ttl, old_end.has_value(), kept.fencing};
  if (kept.fencing != kNoFencing) request.max_ttl = kept.max_ttl;
  request.share = kept.share;
  request_ = request;
  out.push_back(send_action(NodeSet::first(nodes), round, request, ttl));
}

bool Extend::too_late(Instant now) const {
  return (old_end_ && passed(*old_end_, now)) || passed(vote_end(votes_.t0(), ttl_), now);
}

// A client that knows only the token stops waiting for late nodes while there is still time to try again.
Instant Extend::deadline(Instant now) const {
  if (!old_end_ && is_stalled()) return t0() + wait_basis(ttl_) / 2;
  const Instant own = vote_end(votes_.t0(), ttl_);
  return old_end_ ? sooner(*old_end_, own, now) : own;
}

void Extend::on_reply(Node node, Round round, const Reply& reply, Instant now) {
  if (round != votes_.round()) return;
  on_wake(now);
  if (!old_end_ && reply.kind == ReplyKind::missing) missing_.add(node);
  if (outcome_ == Outcome::extended || outcome_ == Outcome::lost) return;
  const bool grant = reply.kind == ReplyKind::granted && reply.counted();
  if (grant && too_late(now)) return;
  asked_again_.remove(node);
  votes_.record(node, reply, grant, now);
  decide(now);
}

void Extend::on_wake(Instant now) {
  if (outcome_ == Outcome::pending && passed(deadline(now), now)) {
    too_late_ = !is_stalled();
    outcome_ = Outcome::unknown;
  }
}

NodeSet Extend::failed() const {
  return (votes_.tally().unknown() | votes_.tally().refused()) - votes_.with(Cause::timed_out) - asked_again_;
}

// Requests to a node that is being connected for the first time have no node timeout. So a round that has
// taken the longest such timeout repeats its request, too.
std::optional<Instant> Extend::repeat_at() const {
  if (is_stalled()) return t0() + repeat_after_;
  if (outcome_ != Outcome::pending || failed().empty()) return std::nullopt;
  return t0() + std::max(repeat_after_, longest_node_timeout(ttl_));
}

Instant Extend::next_wake(Instant now) const {
  return sooner(deadline(now), repeat_at().value_or(deadline(now)), now);
}

NodeSet Extend::ask_again(Instant now, Actions& out) {
  if (const auto at = repeat_at(); !at || !passed(*at, now)) return {};
  repeat_after_ = next_repeat(elapsed(t0(), now), ttl_);
  return ask(failed(), out);
}

NodeSet Extend::ask(NodeSet nodes, Actions& out) {
  asked_again_ = asked_again_ | nodes;
  if (!nodes.empty()) out.push_back(send_action(nodes, round(), request_, ttl_));
  return nodes;
}

// True if other tokens have the key on so many nodes that ours can no longer get a majority. Counts `more`
// additional nodes as if another token had the key there.
bool Extend::taken(int more) const {
  const Tally& tally = votes_.tally();
  int against = votes_.count(Cause::held) + more;
  if (!old_end_) against += votes_.count(Cause::missing);
  return against >= tally.nodes() - tally.quorum() + 1;
}

void Extend::decide(Instant now) {
  const Tally& tally = votes_.tally();
  switch (tally.verdict()) {
    case Verdict::pending:
      return;
    case Verdict::lost:
      if (votes_.may_win_with(votes_.late() | votes_.with(Cause::disconnected))) return;
      if (!taken() && votes_.may_win_with(votes_.late() | asked_again_)) return;
      // This round can no longer get a majority. A client that adopts a lease must also learn whether the
      // lease is over. The nodes that have not answered yet may show that, so wait for them.
      if (!old_end_ && !taken() && taken(tally.pending().count())) return;
      outcome_ = taken() ? Outcome::lost : Outcome::unknown;
      return;
    case Verdict::won: {
      // If the client adopts a permit, the nodes may have given different permits to its token. The lease is
      // extended only if one of them has a majority.
      if (share_ == Share::any && votes_.alike().nodes.count() < tally.quorum()) {
        if (tally.pending().empty()) outcome_ = Outcome::unknown;
        return;
      }
      const Instant own = vote_end(votes_.t0(), ttl_);  // when the votes of this round expire
      valid_until_ = old_end_ ? later(*old_end_, own, now) : own;
      REDLOCK_ASSERT(!passed(valid_until_, now));
      outcome_ = Outcome::extended;
      return;
    }
  }
}

ErrorCode Extend::reason() const {
  if (outcome_ == Outcome::lost) return ErrorCode::lost;
  if (too_late_) return ErrorCode::too_slow;
  const ErrorCode why = votes_.reason();
  // `contended` would mean that another client has the lock. Other tokens have too few keys for that, so
  // report only that a majority is missing.
  return why == ErrorCode::contended ? ErrorCode::no_quorum : why;
}

}  // namespace redlock::core
