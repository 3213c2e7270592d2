// What the agent counts. Its loop writes the numbers, and any thread may read them.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace redlock::agent {

struct Statistics {
  using Count = std::atomic<std::uint64_t>;
  // The kinds of replies. `nil`: somebody else holds the lock, or the key does not exist. `no_quorum`: too
  // few nodes answered to decide. `max_ttl`: the TTL was missing or too long. `refused`: any other error.
  enum Outcome : std::uint8_t { ok, nil, no_quorum, max_ttl, refused };
  static constexpr std::array<std::string_view, 5> kOutcomes{"ok", "nil", "no_quorum", "max_ttl", "refused"};
  // The upper limits of the buckets of `latencies`, in microseconds. The last bucket has none.
  static constexpr std::array<std::uint64_t, 12> kLimits{
      250, 500, 1'000, 2'500, 5'000, 10'000, 25'000, 50'000, 100'000, 250'000, 500'000, 1'000'000};

  Count clients{0};
  Count leases{0};    // locks that are held through REDLOCK.ACQUIRE
  Count lost{0};      // leases that the agent could not keep
  Count buffered{0};  // bytes of commands and answers
  std::array<Count, kOutcomes.size()> commands{};
  std::array<Count, kLimits.size() + 1> latencies{};  // of commands on keys
  Count latency_sum{0};                               // in microseconds

  void add_latency(std::chrono::microseconds took) {
    const auto micros = static_cast<std::uint64_t>(took.count());
    std::size_t bucket = 0;
    while (bucket < kLimits.size() && micros > kLimits.at(bucket)) ++bucket;
    ++latencies.at(bucket);
    latency_sum += micros;
  }
};

}  // namespace redlock::agent
