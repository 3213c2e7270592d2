// Counts the agent's replies, and logs errors and lost locks. A client that is refused usually asks again at
// once, so each kind of log line is limited to a few in ten seconds.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "agent/server/base/names.h"
#include "agent/server/base/statistics.h"
#include "redlock/options.h"

namespace redlock::agent {

class Journal {
 public:
  using Clock = std::chrono::steady_clock;
  static constexpr int kLines = 3;
  static constexpr std::chrono::seconds kPeriod{10};
  static constexpr std::chrono::hours kMisusePeriod{1};
  enum class Misuse : std::uint8_t { cache, counter };

  // `log` may be empty.
  Journal(Statistics& statistics, std::function<void(LogLevel, std::string_view)> log)
      : statistics_(statistics), log_(std::move(log)) {}

  [[nodiscard]] Statistics& statistics() const { return statistics_; }
  // With `is_quiet`, an error is counted but not logged. That is for commands such as AUTH and HELLO: they
  // routinely fail while a client library connects, and their arguments may contain a password.
  void on_answer(const Reply& reply, bool is_quiet, Clock::time_point now);
  void on_lost(const std::string& name, std::string_view why, Clock::time_point now);
  void on_release_dropped(const std::string& name, Clock::time_point now);
  void on_turned_away(std::string_view why, Clock::time_point now);
  // Warns of a command that is probably not meant for a lock, once per kMisusePeriod for each kind.
  void on_misuse(Misuse misuse, const std::string& command, Clock::time_point now);

 private:
  enum Kind : std::uint8_t { no_quorum, max_ttl, refused, lost, dropped, turned_away, kinds };
  struct Limit {
    Clock::time_point since{};
    int written = 0;
    std::uint64_t left_out = 0;
  };

  void write(Kind kind, Clock::time_point now, const std::function<std::string()>& line);

  Statistics& statistics_;
  std::function<void(LogLevel, std::string_view)> log_;
  std::array<Limit, kinds> limits_{};
  std::map<Misuse, Clock::time_point> next_warning_;
};

}  // namespace redlock::agent
