// Notices that so many nodes settle that no majority votes, as at the first start of a deployment.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>
#include <vector>

namespace redlock::agent {

class SettlingWatch {
 public:
  using Clock = std::chrono::steady_clock;

  explicit SettlingWatch(std::size_t nodes) : ends_(nodes) {}

  // Call this with how long a node still settles; 0 if it does not. Returns how long no majority can vote,
  // but only once for each such time.
  std::optional<Clock::duration> on_node(std::size_t node, Clock::duration left, Clock::time_point now) {
    ends_[node] = now + left;
    if (left <= Clock::duration{0} || now < reported_until_) return std::nullopt;
    std::vector<Clock::time_point> ends = ends_;
    std::sort(ends.begin(), ends.end());
    const Clock::time_point majority_at = ends[ends.size() / 2];
    if (majority_at <= now) return std::nullopt;
    reported_until_ = ends.back() + std::chrono::seconds{2};  // some nodes begin to settle a moment later
    return majority_at - now;
  }

 private:
  std::vector<Clock::time_point> ends_;
  Clock::time_point reported_until_{};
};

}  // namespace redlock::agent
