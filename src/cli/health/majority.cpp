#include "cli/health/majority.h"

#include <fmt/format.h>

#include <algorithm>

namespace redlock::cli {

Health majority_health(int voting, std::size_t nodes) {
  const int quorum = static_cast<int>(nodes / 2 + 1);
  const std::string line = fmt::format("{} of {} nodes vote", voting, nodes);
  return voting >= quorum ? Health{true, line} : Health{false, fmt::format("{}, {} needed", line, quorum)};
}

std::shared_ptr<Majority> Majority::observe(ClientOptions& client) {
  auto majority = std::make_shared<Majority>(client.nodes.size(), client.observer);
  client.observer = majority;
  return majority;
}

Health Majority::health(std::chrono::steady_clock::time_point now) const {
  int voting = 0;
  int refusing = 0;
  for (std::size_t i = 0; i < votes_until_.size(); ++i) {
    if (votes_until_[i].load() <= now) continue;
    const Writes writes = writes_[i];
    if (writes == Writes::not_refused) ++voting;
    if (writes == Writes::refused) ++refusing;
  }
  Health health = majority_health(voting, votes_until_.size());
  if (refusing > 0) health.line += fmt::format("; writes fail on {}, see 'redlock status'", refusing);
  return health;
}

void Majority::on_node(const NodeEvent& event) {
  using Clock = std::chrono::steady_clock;
  // The guard reports each node every second. If that stops, the client hangs. Without the guard, there is no
  // round trip, and a node votes for as long as it is connected.
  constexpr std::chrono::seconds kBelievedFor{5};
  auto label = std::find(labels_.begin(), labels_.end(), event.node);
  if (label == labels_.end()) label = labels_.insert(label, event.node);
  votes_until_.at(static_cast<std::size_t>(label - labels_.begin())) = !event.votes ? Clock::time_point{}
                                                                       : event.round_trip
                                                                           ? Clock::now() + kBelievedFor
                                                                           : Clock::time_point::max();
}

}  // namespace redlock::cli
