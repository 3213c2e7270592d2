#include "agent/server/lua/budget.h"

#include <algorithm>
#include <utility>

#include "agent/server/lua/allowance.h"

namespace redlock::agent {
namespace {

constexpr std::int64_t kStepsPerMillisecond = 2'000;
// A load falls by a twentieth of the time that passes, so the largest is forgotten after two seconds.
constexpr int kLoadDecay = 20;
constexpr Load::Clock::duration kMaxLoad = 25 * kTick;
// Ordinary runs meet a tick now and then, but hardly ever four in a short time, or two in one run.
constexpr auto kSlowLoad = 3 * kTick;
constexpr Ticks kSlowRun = 2;
constexpr auto kStrainingLoad = 6 * kTick;
// Lock scripts take about 5 and 80 microseconds.
constexpr std::chrono::microseconds kOrdinaryRun{100};
constexpr std::chrono::microseconds kOrdinaryCompilation{200};

bool is_slow(const Budget::Account& account, const Budget::History& history, Load::Clock::time_point now) {
  return history.was_slow || account.load.at(now) > kSlowLoad || history.load.at(now) > kSlowLoad;
}

}  // namespace

Load::Clock::duration Load::at(Clock::time_point now) const {
  return std::max(level_ - (now - changed_at_) / kLoadDecay, Clock::duration{0});
}

void Load::add(Clock::duration used, Clock::time_point now) {
  level_ = std::clamp(at(now) + used, Clock::duration{0}, kMaxLoad);
  changed_at_ = now;
}

std::int64_t& Budget::spare_steps(Clock::time_point now) {
  const auto passed = std::chrono::floor<std::chrono::milliseconds>(now - refilled_at_);
  refilled_at_ += passed;
  return spare_steps_ = std::min<std::int64_t>(spare_steps_ + passed.count() * kStepsPerMillisecond,
                                               4 * Allowance::kMaxSteps);
}

void Budget::charge(Account& account, History& history, Ticks used, bool compiled, Clock::time_point now) {
  const auto excess = used * kTick - (compiled ? kOrdinaryRun + kOrdinaryCompilation : kOrdinaryRun);
  account.load.add(excess, now);
  history.load.add(excess, now);
  history.was_slow = used >= kSlowRun;
  // The runs of established, fast scripts are left out. Their number must not hide the slow ones.
  if (!history.has_run || is_slow(account, history, now)) strain_.add(excess, now);
  history.has_run = true;
  account.was_fast = !history.was_slow;
  account.tries = false;
}

std::uint64_t Budget::rank(Account& account, const History& history, std::uint64_t served,
                           Clock::time_point now) const {
  if (strain_.at(now) <= kStrainingLoad) return 0;
  const bool is_known_to_be_slow = is_slow(account, history, now);
  if (history.has_run && !is_known_to_be_slow) return 0;
  if (!is_known_to_be_slow && !std::exchange(account.tries, true))
    return account.was_fast ? kRankOfARegular : kRankOfANewcomer;
  return account.rank = std::max({account.rank, served, kRankOfANewcomer}) + 1;
}

bool Budget::may_compile(Clock::time_point now) const {
  return compilations_.at(now) <= kStrainingLoad;
}

}  // namespace redlock::agent
