#include "lock/client/observe/observed_nodes.h"

#include <algorithm>

#include "lock/core/vote/quorum.h"
#include "redlock/observer.h"

namespace redlock::client {

ObservedNodes::ObservedNodes(const ClientConfig& config) : config_(config) {
  for (std::size_t i = 0; i < config.node_labels.size(); ++i) report(core::node_at(static_cast<int>(i)));
}

void ObservedNodes::on_up(core::Node node) {
  State& state = at(node);
  state.connected = true;
  ++state.connects;
  // With the guard, the node votes once a verification says so.
  if (!config_.guard.on) state.votes = true;
  report(node);
}

void ObservedNodes::on_down(core::Node node) {
  State& state = at(node);
  if (!state.connected) return;
  state.connected = false;
  state.votes = false;
  report(node);
}

void ObservedNodes::on_verified(core::Node node, bool votes, std::optional<core::Micros> round_trip) {
  at(node).votes = votes;
  report(node, round_trip);
}

void ObservedNodes::report(core::Node node, std::optional<core::Micros> round_trip) {
  const State& state = at(node);
  NodeEvent event;
  event.node = config_.node_labels[core::position(node)];
  event.connected = state.connected;
  event.votes = state.votes;
  event.connects = state.connects;
  event.round_trip = round_trip;
  event.voting = static_cast<int>(
      std::count_if(states_.begin(), states_.end(), [](const State& one) { return one.votes; }));
  event.quorum = core::quorum_of(static_cast<int>(config_.node_labels.size()));
  try {
    config_.observer->on_node(event);
  } catch (...) {  // NOLINT(bugprone-empty-catch): the observer's exception must not reach the client
  }
}

}  // namespace redlock::client
