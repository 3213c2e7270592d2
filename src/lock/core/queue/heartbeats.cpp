// When a waiting client sends its heartbeats. It is specified in docs/internals/waiting.md, and in
// docs/internals/protocol.md: rules L5 and L10.
#include "lock/core/queue/heartbeats.h"

#include "lock/core/vote/validity.h"

namespace redlock::core {
namespace {

// If the votes are split, the client sends the next heartbeat earlier. It waits four times as long as the
// slowest node took to reply, within these limits. By then, other clients may have finished short critical
// sections, and a slow node may have caught up. One that is far behind the majority is not waited for.
constexpr Micros kMinEarlyDelay{20000};
constexpr Micros kMaxEarlyDelay{250000};
// All waiting clients know when the holder's key expires. To keep them from asking all at once, each asks
// this much later than the client before it in the queue.
constexpr Micros kSpread{2000};
constexpr int kMaxSpread = 500;
// So many clients at the front of the queue send a heartbeat every second. For those after them, the time
// between heartbeats grows with their position, to save the nodes work.
constexpr int kFront = 8;
// The shortest time between two heartbeats, for whatever reason they are sent.
constexpr Micros kMinBetween{5000};
// From this round trip on, a key that lasts for kEntryTtl might expire before its holder has extended it.
constexpr Micros kSlow = Micros{Heartbeats::kEntryTtl} / 4;

// The time between heartbeats if nothing is urgent.
Micros heartbeat_pace(const Heartbeats::Situation& wait) {
  if (wait.is_unsubscribed) return Heartbeats::kUnsubscribed;
  if (wait.rank == UINT16_MAX || !wait.has_arrival) return Heartbeats::kEvery;
  return std::clamp(Heartbeats::kEvery * wait.rank / kFront, Heartbeats::kEvery, Heartbeats::kSeldom);
}

}  // namespace

void Heartbeats::sent(Round round, Instant t0) {
  if (latest() != Round{} && !is_answered()) round_trip_ = std::max(round_trip_, elapsed(known_[0].t0, t0));
  std::copy_backward(known_.begin(), known_.end() - 1, known_.end());
  known_[0] = {round, round_trip_ >= kSlow, t0};
  answered_ = failed_ = {};
  hurried_ = false;
  slowest_ /= 2;
}

void Heartbeats::answered(Node node, const Reply& reply, Instant now) {
  const Micros took = elapsed(known_[0].t0, now);
  const bool is_far_behind = is_answered() && took > round_trip_ + kMinEarlyDelay;
  if (reply.kind != ReplyKind::unknown && !is_far_behind) slowest_ = std::max(slowest_, took);
  if (!reply.final() || is_answered()) return;
  (reply.counted() ? answered_ : failed_).add(node);
  if (!is_answered()) return;
  round_trip_ = took;
  slowest_ = std::min(slowest_, took + kMinEarlyDelay);  // a stall that is over does not count
}

// There can be several reasons to send the next heartbeat; the earliest decides.
void Heartbeats::plan(const Situation& wait, Instant now) {
  const Instant asked = known_[0].t0;
  const Micros half_ttl = Micros{key_ttl()} / 2;
  if (!is_answered()) {
    const Micros unanswered = known_[0].is_slow ? wait_basis(std::max(key_ttl(), kEntryTtl)) / 2 : kEvery;
    next_at_ = asked + (wait.has_votes ? std::min(unanswered, half_ttl) : unanswered);
    return;
  }
  const Instant least = asked + kMinBetween;
  // An exchange of permits waits only for requests in flight, not for a critical section.
  const Micros early_delay = wait.exchanges_permits
                                 ? std::clamp(slowest_ * 2, kMinBetween, kMaxEarlyDelay)
                                 : std::clamp(slowest_ * 4, kMinEarlyDelay, kMaxEarlyDelay);
  next_at_ = asked + heartbeat_pace(wait);
  const auto no_later_than = [&](Instant at) { next_at_ = sooner(next_at_, at, now); };

  if (wait.has_votes) no_later_than(asked + half_ttl);
  if (wait.soon) no_later_than(asked + early_delay);
  if (wait.split_since) {
    // Other clients may learn later than we do that the votes are split, and that they must give keys back.
    // To give them time, the interval between these heartbeats doubles each time.
    const Instant since = wait.early_beats == 0 ? *wait.split_since : asked;
    no_later_than(later(since + early_delay * (1 << wait.early_beats), least, now));
  }
  if (hurried_ || wait.may_take_free) no_later_than(least);
  if (wait.free_at)
    no_later_than(later(*wait.free_at + kSpread * std::min(wait.rank, kMaxSpread), least, now));
  // A heartbeat proposes a new fencing token, so it must not follow on the heels of a request to store one.
  if (wait.raises_counters) next_at_ = later(next_at_, asked + round_trip_ * 5 / 2, now);
}

const Heartbeats::Heartbeat* Heartbeats::find(Round round) const {
  for (const Heartbeat& known : known_)
    if (known.round == round && round != Round{}) return &known;
  return nullptr;
}

std::optional<Instant> Heartbeats::t0_of(Round round) const {
  const Heartbeat* known = find(round);
  return known != nullptr ? std::optional(known->t0) : std::nullopt;
}

std::optional<Instant> Heartbeats::end_of_votes(Round round) const {
  const Heartbeat* known = find(round);
  return known != nullptr ? std::optional(vote_end(known->t0, key_ttl(*known))) : std::nullopt;
}

}  // namespace redlock::core
