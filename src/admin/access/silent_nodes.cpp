#include "admin/access/silent_nodes.h"

#include <algorithm>
#include <optional>

#include "admin/access/node_admin.h"

namespace redlock::admin {

SilentNodes::SilentNodes(OneShot& shot, bool is_enabled)
    : shot_(shot),
      is_enabled_(is_enabled),
      state_(std::make_shared<State>(State{LeftOut(shot.size()), std::vector<bool>(shot.size())})) {}

LeftOut SilentNodes::left_out() {
  LeftOut& nodes = state_->nodes;
  const auto answering = std::ranges::count_if(nodes, [](const auto& key) { return !key; });
  if (answering <= std::ssize(nodes) / 2) nodes.assign(nodes.size(), std::nullopt);
  for (std::size_t n = 0; n < nodes.size(); ++n) {
    if (!nodes[n] || state_->asked[n]) continue;
    state_->asked[n] = true;
    shot_.node(n).read_clock([state = state_, n](const ClockAnswer& answer) {
      state->asked[n] = false;
      if (answer.time) state->nodes[n].reset();
    });
  }
  return nodes;
}

void SilentNodes::note(std::size_t node, const NodeKey& answer) {
  if (is_enabled_ && answer.state == KeyState::unreachable) state_->nodes[node] = answer;
}

}  // namespace redlock::admin
