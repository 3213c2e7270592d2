#include "agent/keeper/commands/slow_lane.h"

#include <algorithm>
#include <utility>

namespace redlock::keeper {
namespace {

constexpr Micros kLaneTurn{2'000};
// After each turn, the lane rests for as long as it has worked, so that it takes at most half of the loop's
// time. A turn beyond this limit was prolonged by a stall of the machine, and earns no longer rest.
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
