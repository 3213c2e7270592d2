#include "admin/access/node_clock.h"

#include <algorithm>
#include <chrono>
#include <functional>

#include "admin/access/node_admin.h"

namespace redlock::admin {
namespace {

constexpr int kSamples = 4;

core::Micros wall_clock() {
  return std::chrono::duration_cast<core::Micros>(std::chrono::system_clock::now().time_since_epoch());
}

// Asks a node for its time, and computes the offset of its clock. The node read its clock at some moment
// between the request and the reply, so only a lower and an upper limit are known. Returns their middle, and
// half their distance as the uncertainty.
void read(NodeAdmin& node, const std::function<void(std::optional<NodeClock>)>& done) {
  node.read_clock([done, asked = wall_clock()](const ClockAnswer& answer) {
    if (!answer.time) return done(std::nullopt);
    const core::Micros low = *answer.time - wall_clock(), high = *answer.time - asked;
    done(NodeClock{low + (high - low) / 2, (high - low + core::Micros{1}) / 2, answer.elapsed});
  });
}

}  // namespace

std::vector<std::optional<NodeClock>> read_clocks_of_nodes(OneShot& shot,
                                                           const std::vector<NodeProbe>& probes) {
  std::vector<std::optional<NodeClock>> best(probes.size());
  for (int sample = 0; sample < kSamples; ++sample) {
    const auto answers = shot.ask_all<std::optional<NodeClock>>(
        [&](std::size_t i, auto done) { probes[i].known() ? read(shot.node(i), done) : done(std::nullopt); });
    for (std::size_t i = 0; i < probes.size(); ++i) {
      const auto& seen = answers[i];
      if (!seen) continue;
      if (!best[i]) best[i] = seen;
      best[i]->round_trip = std::min(best[i]->round_trip, seen->round_trip);
      if (seen->uncertainty < best[i]->uncertainty) {
        best[i]->offset = seen->offset;
        best[i]->uncertainty = seen->uncertainty;
      }
    }
  }
  return best;
}

}  // namespace redlock::admin
