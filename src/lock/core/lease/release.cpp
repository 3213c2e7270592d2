// Removes the keys of a token from every node that may have one. It is specified in
// docs/internals/protocol.md: "Acquire", step 4; "Hold", release; rules S4, L2 and L3.
#include "lock/core/lease/release.h"

#include <algorithm>

#include "lock/core/vote/validity.h"

namespace redlock::core {
namespace {

constexpr Micros kFirstRepeat{50000};
constexpr Micros kMaxRepeat{2000000};
// How much longer the client remembers a node that is down, after the node's key should have expired. The
// server may hang instead of having crashed. When it goes on, it may execute an old request and set the key.
// Without a limit, the memory for such nodes would grow forever.
constexpr Micros kCleanupTimeout{600000000};

}  // namespace

Release::Release(int nodes, Token token, HandOver hand_over, Millis ttl, const WriteSet& write_set,
                 Instant now, Actions& out, Instant keep_until, Share share)
    : token_(token),
      hand_over_(hand_over),
      has_share_(share != Share::whole),
      ttl_(ttl),
      votes_(nodes, Round{1}, now),
      write_set_(write_set),
      touched_(write_set.touched()),
      broken_(write_set.broken()),
      unanswered_(write_set.unanswered()),
      keep_until_(keep_until) {
  key_ttl_ = std::max(ttl, write_set.ttl());
  // Count the TTL of the keys from now, not from the last request. A server that hung may have executed that
  // request much later.
  until_ = write_set.touched().empty() ? now : now + key_ttl_;
  if (keep_until != Instant{}) until_ = later(until_, keep_until, now);
  answer_by_ = now + std::max(wait_basis(ttl) / 4, Micros{50000});
  decided_ = hand_over != HandOver::ours_or_free;
  // A release can also give the next client those keys that are free already. Do that only if the lock was
  // certainly ours alone. A lease that is known only by its token may have ended long ago, and a shared lock
  // has other holders. A key may then be free because another holder lost it in a restart of the node. That
  // holder will set it again.
  if (!decided_ && (touched_.empty() || has_share_)) hand_over_ = HandOver::ours;
  send(decided_ ? touched_ : all(), now, out);
}

Release::Release(int nodes, Token token, Instant now, Actions& out)
    : Release(nodes, token, HandOver::ours_or_free, Millis{4000}, WriteSet(), now, out) {}

void Release::send(NodeSet nodes, Instant now, Actions& out) {
  if (nodes.empty()) return;
  nodes.each([&](Node node) { at(node).state = State::in_flight; });
  if (passed(until_, now)) last_ = last_ | nodes;
  Request request = RemoveRequest{.token = token_, .hand_over = hand_over_, .has_share = has_share_};
  if (keep_until_ != Instant{} && !passed(keep_until_, now))
    request = KeepRequest{token_, std::chrono::ceil<Millis>(remaining(keep_until_, now))};
  out.push_back(send_action(nodes, votes_.round(), request, ttl_));
}

void Release::on_reply(Node node, Round round, const Reply& reply, Instant now, Actions& out) {
  if (round != votes_.round()) return;
  if (!decided_) {
    if (reply.kind == ReplyKind::granted) had_ = true;
    reply.is_vote() ? votes_.confirm(node, now) : votes_.record(node, reply, false, now);
    decide(false, out);
  }
  if (reply.final()) on_final_reply(node, reply, now);
}

void Release::on_final_reply(Node node, const Reply& reply, Instant now) {
  Cleanup& cleanup = at(node);
  if (cleanup.state != State::in_flight) return;
  if (reply.kind == ReplyKind::unknown) {
    // The node has not confirmed the removal. It may still execute an earlier request that sets the key, even
    // one that was sent on an earlier connection. So mark the node as broken: another removal may be needed.
    if (touched_.has(node) && (!reply.never_sent() || unanswered_.has(node))) broken_.add(node);
    if (reply.cause == Cause::backlog) {
      // Too many requests of this client wait for the node, so the removal was not sent. The node is
      // connected, so no on_node_up() will repeat the removal. Repeat it after a pause, and go on for long:
      // the waiting requests may be executed late, and set the key.
      again_later(node, until_ + kCleanupTimeout, now);
    } else {
      cleanup.state = key_may_live(node, now) ? State::node_down : State::done;
    }
  } else if (reply.kind == ReplyKind::failed) {
    // The node refused the removal, so it has executed all earlier requests of this connection. One of them
    // may have set the key only a moment ago. The key may then live for a whole ttl from now, so repeat the
    // removal until that time.
    if (!caught_up_.has(node)) {
      until_ = later(until_, now + Micros{key_ttl_}, now);
      last_ = {};
    }
    caught_up_.add(node);
    again_later(node, until_, now);
  } else if (!broken_.has(node) || last_.has(node)) {
    cleanup.state = State::done;
  } else if (touched_.has(node) && passed(until_, now)) {
    // The answer was read late: the node may have executed an old request after this removal.
    cleanup.state = State::due;
    cleanup.due = now;
  } else {
    again_later(node, until_, now);
  }
}

bool Release::key_may_live(Node node, Instant now) const {
  if (!touched_.has(node)) return false;
  return !passed(broken_.has(node) ? until_ + kCleanupTimeout : until_, now);
}

void Release::again_later(Node node, Instant last, Instant now) {
  Cleanup& cleanup = at(node);
  if (!touched_.has(node) || passed(last, now)) {
    cleanup.state = State::done;
    return;
  }
  const Micros wait =
      std::min(kMaxRepeat, kFirstRepeat * (std::int64_t{1} << std::min<int>(cleanup.tries, 6)));
  if (cleanup.tries < UINT8_MAX) ++cleanup.tries;
  cleanup.state = State::due;
  cleanup.due = sooner(now + wait, last, now);
}

void Release::on_earlier_reply(Node node, KeyRequest kind, const Reply& reply) {
  if (!all().has(node)) return;
  write_set_.answered(node, kind, reply);
  if (write_set_.broken().has(node)) broken_.add(node);
  if (write_set_.unanswered().has(node)) return;
  unanswered_.remove(node);
  if (write_set_.touched().has(node)) return;
  touched_.remove(node);
  Cleanup& cleanup = at(node);
  if (cleanup.state != State::in_flight) cleanup.state = State::done;
}

void Release::on_node_up(Node node, Instant now, Actions& out) {
  if (!all().has(node) || at(node).state != State::node_down) return;
  if (key_may_live(node, now)) {
    send(NodeSet::of(node), now, out);
  } else {
    at(node).state = State::done;
  }
}

void Release::on_wake(Instant now, Actions& out) {
  if (!decided_ && passed(answer_by_, now)) decide(true, out);
  NodeSet due;
  all().each([&](Node node) {
    Cleanup& cleanup = at(node);
    if (cleanup.state == State::due && passed(cleanup.due, now)) due.add(node);
    if (cleanup.state == State::node_down && !key_may_live(node, now)) cleanup.state = State::done;
  });
  send(due, now, out);
}

// Decides the result of the release. If a majority has answered, no majority can still have the key, so the
// lock is free. The answers also show whether the lease still had a key.
void Release::decide(bool timed_out, Actions& out) {
  const Verdict verdict = votes_.verdict();
  if (verdict == Verdict::pending && !timed_out) return;
  decided_ = true;
  Action action{.kind = ActionKind::released};
  if (verdict == Verdict::won) action.result = had_ ? Released::released : Released::already_gone;
  out.push_back(action);
}

bool Release::done() const {
  return decided_ && all().where([&](Node node) { return at(node).state != State::done; }).empty();
}

std::optional<Instant> Release::deadline(Instant now) const {
  std::optional<Instant> at_;
  const auto also = [&](Instant instant) { at_ = at_ ? sooner(*at_, instant, now) : instant; };
  if (!decided_) also(answer_by_);
  all().each([&](Node node) {
    const Cleanup& cleanup = at(node);
    if (cleanup.state == State::due) also(cleanup.due);
    if (cleanup.state == State::node_down) also(broken_.has(node) ? until_ + kCleanupTimeout : until_);
  });
  return at_;
}

}  // namespace redlock::core
