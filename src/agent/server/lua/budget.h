// Shares the agent's time among all scripts and transactions. allowance.h bounds one run, but a client can
// send a thousand at once, on each of many connections. So while slow runs strain the agent, those of the
// connections and scripts that caused them wait in the keeper's slow lane. So do scripts that have never run.
// Nothing is refused for that reason, and without strain all programs run in order of arrival.
#pragma once

#include <chrono>
#include <cstdint>

#include "agent/server/lua/cpu_ticks.h"

namespace redlock::agent {

// Recent CPU time, beyond what is ordinary. Ticks are samples, so it also adds up runs that are shorter than
// one.
class Load {
 public:
  using Clock = std::chrono::steady_clock;

  // `used` may be negative.
  void add(Clock::duration used, Clock::time_point now);
  [[nodiscard]] Clock::duration at(Clock::time_point now) const;

 private:
  Clock::duration level_{0};
  Clock::time_point changed_at_{};
};

class Budget {
 public:
  using Clock = Load::Clock;

  // What is known about the runs of one script.
  struct History {
    Load load{};
    bool has_run = false;
    bool was_slow = false;  // in its latest run
  };
  // The same for one connection.
  struct Account {
    Load load{};
    std::uint64_t rank = 0;            // of its last program in the slow lane
    bool was_fast = false;             // in its latest run
    bool tries = false;                // a new script of it waits ahead of the slow ones
    Clock::time_point paused_until{};  // its scripts are refused until then
  };

  // Each connection may try one new script ahead of the slow ones. Those whose latest run was fast come
  // first, since a flood of scripts may have pushed theirs out of the cache.
  static constexpr std::uint64_t kRankOfARegular = 1;
  static constexpr std::uint64_t kRankOfANewcomer = 2;

  // The steps that all clients share. A run draws on them when it exceeds its own allowance.
  std::int64_t& spare_steps(Clock::time_point now);

  // Call this after each run. `compiled` says whether the time includes a compilation.
  void charge(Account& account, History& history, Ticks used, bool compiled, Clock::time_point now);
  // See keeper::SlowLane::Rank.
  std::uint64_t rank(Account& account, const History& history, std::uint64_t served,
                     Clock::time_point now) const;

  // Whether a script may be compiled while its command is read. If not, its first run has to compile it.
  [[nodiscard]] bool may_compile(Clock::time_point now) const;
  void charge_compilation(Ticks used, Clock::time_point now) { compilations_.add(used * kTick, now); }

 private:
  std::int64_t spare_steps_ = 0;  // a token bucket
  Clock::time_point refilled_at_{};
  Load strain_;
  Load compilations_;
};

}  // namespace redlock::agent
