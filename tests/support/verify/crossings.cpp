#include "tests/support/verify/crossings.h"

#include <algorithm>
#include <utility>

namespace redlock::verify {

Crossings::Id Crossings::waits(const std::vector<std::string>& names, TrueTime at,
                               std::function<bool()> is_in_lobby) {
  waiting_.emplace(next_, Waiting{names, at, 0, std::move(is_in_lobby)});
  return next_++;
}

void Crossings::granted(Id call, TrueTime at) {
  auto one = waiting_.extract(call);
  if (one.empty()) return;
  const Waiting& winner = one.mapped();
  const auto wants = [&](const std::string& name) {
    return std::find(winner.names.begin(), winner.names.end(), name) != winner.names.end();
  };
  for (auto& [id, other] : waiting_) {
    if (id > call || !std::any_of(other.names.begin(), other.names.end(), wants)) continue;
    if (other.is_in_lobby && other.is_in_lobby()) continue;
    max_overtaken_ = std::max(max_overtaken_, ++other.overtaken);
  }
  longest_wait_ = std::max(longest_wait_, at - winner.began);
  if (winner.overtaken > 0) served_.push_back(winner);
}

std::string Crossings::describe(const Waiting& call) {
  std::string names;
  for (const std::string& name : call.names) names += (names.empty() ? "" : ", ") + name;
  return "L6: the call of " + seconds(call.began) + " for " + names;
}

std::vector<std::string> Crossings::violations(std::size_t limit) const {
  std::vector<std::string> lines;
  for (const Waiting& call : served_)
    if (call.overtaken > limit)
      lines.push_back(describe(call) + " was overtaken " + std::to_string(call.overtaken) + " times");
  for (const auto& [id, call] : waiting_)
    lines.push_back(describe(call) + " waits to the end, overtaken " + std::to_string(call.overtaken) +
                    " times");
  return lines;
}

}  // namespace redlock::verify
