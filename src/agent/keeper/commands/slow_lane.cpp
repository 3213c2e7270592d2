#include "agent/keeper/commands/slow_lane.h"

#include <algorithm>
#include <utility>

namespace redlock::keeper {
namespace {

constexpr Micros kLaneTurn{2'000};
// A longer turn means that the machine has stalled.
constexpr Micros kMaxRest{200'000};

}  // namespace

void SlowLane::add(std::uint64_t rank, std::function<void()> work) {
  waiting_.emplace(rank, std::move(work));
  if (waiting_.size() == 1) plan();
}

void SlowLane::plan() {
  if (!alarm_) alarm_.emplace(nodes_);
  const Instant now = nodes_.now();
  alarm_->set(core::later(now, rests_until_, now), [this] { run(); });
}

void SlowLane::run() {
  const Instant began = nodes_.now();
  Micros worked{0};
  while (!waiting_.empty() && worked < kLaneTurn) {
    const auto next = waiting_.extract(waiting_.begin());
    served_ = std::max(served_, next.key());
    next.mapped()();
    worked = core::elapsed(began, nodes_.now());
  }
  rests_until_ = nodes_.now() + std::min(worked, kMaxRest);
  if (!waiting_.empty()) plan();
}

}  // namespace redlock::keeper
