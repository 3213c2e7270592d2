#include "agent/keeper/jobs/job.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "redlock/name.h"

namespace redlock::keeper {
namespace {

// A job retries this often even if that takes longer than Job::kRoundTimeout.
constexpr int kMinRetries = 8;
// If the answers of a majority do not decide the round, the job waits for the other nodes as long as the
// majority took, and at least this long.
constexpr Micros kMinGrace{2'000};

}  // namespace

void Job::ask(SharedRound round, Judge judge, const Nodes::Setting& setting) {
  nodes_.ask(round, nodes_.all(), setting);
  await(std::move(round), std::move(judge));
}

void Job::await(SharedRound round, Judge judge) {
  leave_round();
  round_ = std::move(round);
  judge_ = std::move(judge);
  round_->judge = [this] { this->judge(); };
}

void Job::leave_round() {
  if (round_) std::exchange(round_, nullptr)->judge = nullptr;
  last_at_.reset();
  alarm_.clear();
}

void Job::judge() {
  const auto lock = lock_.shared_from_this();
  const auto self = shared_from_this();
  const SharedRound round = round_;
  const Instant now = nodes_.now();
  const bool has_quorum = round->is_quorum(round->counted);
  if (has_quorum && !last_at_) {
    const Micros took = core::elapsed(round->t0, now);
    nodes_.sample(took);
    last_at_ = now + std::max(took, kMinGrace) * (1 + retries_ / 2);
  }
  if (has_quorum && core::passed(*last_at_, now) && needs_slow_nodes(*round))
    last_at_ = round->t0 + kRoundTimeout;
  const bool last = has_quorum && (round->silent.empty() || core::passed(*last_at_, now));
  if (const Judge decides = judge_; decides(*round, last)) return;
  REDLOCK_ASSERT(!last);
  const Instant timeout_at = round->t0 + kRoundTimeout;
  const bool is_in_time = !core::passed(timeout_at, now);
  if (!round->is_quorum(round->counted | (is_in_time ? round->open : round->silent))) {
    leave_round();
    const NodeSet doubted =
        round->all().where([&](Node node) { return round->at(node).reply.cause == Cause::unverified; });
    const bool may_pass = round->is_quorum(round->counted | round->open | doubted) && !doubted.empty();
    if (may_pass && core::elapsed(began_, now) < kRoundTimeout / 2 && ask_again()) return;
    return fail(nodes_.failure(*round));
  }
  // No alarm is needed if the round only waits for silent nodes: each answer or timeout calls this function
  // again.
  if (has_quorum || (is_in_time && round->open != round->silent))
    alarm_.set(last_at_.value_or(timeout_at), [this] { judge(); });
}

void Job::retry(std::function<void()> again) {
  leave_round();
  const Instant now = nodes_.now();
  if (++retries_ > kMinRetries && core::elapsed(began_, now) > kRoundTimeout)
    return fail("NOQUORUM the reachable nodes disagree about the state of '" + printable(lock_.name()) + "'");
  // Each retry doubles the range, so that of two agents one soon has the lock to itself.
  const Micros unit = std::max(nodes_.round_trip(), Micros{500});
  const Micros range = std::min(unit * (1 << std::min(retries_, 7)), std::max(unit * 8, Micros{50'000}));
  const Micros pause{
      static_cast<std::int64_t>(nodes_.random().jitter % static_cast<std::uint64_t>(range.count()))};
  alarm_.set(now + pause, [this, again = std::move(again)] {
    const auto lock = lock_.shared_from_this();
    const auto self = shared_from_this();
    again();
  });
}

bool Job::ask_again() {
  restart();
  return true;
}

void Job::end(const std::function<void()>& report) {
  const auto lock = lock_.shared_from_this();
  const auto self = shared_from_this();
  leave_round();
  if (!is_part_) lock->on_job_ended();
  report();
}

void Job::include(const std::shared_ptr<Job>& part) {
  leave_round();
  part_ = part;
  part->is_part_ = true;
  part->begin();
}

}  // namespace redlock::keeper
