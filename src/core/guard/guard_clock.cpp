// Finds out whose clock jumped: a node's or our own. Our clock stands still while this machine is paused or
// moved, and then all nodes' clocks seem to jump forward.
//
// A jump on one node does not show whose clock it was, so the client asks the other nodes at once. Until they
// answer, it does not count votes that depend on the result. If any node's clock still agrees with ours, our clock
// is right, and the nodes whose clocks jumped must settle.
#include <algorithm>

#include "core/guard/guard.h"
#include "core/vote/quorum.h"

namespace redlock::core {
namespace {

// True if two jumps may have the same cause: our own clock. Its jump looks equally large on all nodes, except
// for the differences in round trips.
bool alike(Micros a, Micros b) {
  const Micros difference = a > b ? a - b : b - a;
  return difference <= Micros{100000} + std::max(std::chrono::abs(a), std::chrono::abs(b)) / 8;
}

}  // namespace

void Guard::clock_read(Node node, const Reading& reading, Instant now, GuardCommands& out) {
  NodeState& state = at(node);
  state.sampled_at = reading.received;
  const bool had_known = state.clock.known();
  const auto jump = state.clock.sample(reading.sent.boot, reading.received.boot, reading.node_time);
  if (jump) {
    // The node's clock jumped again before the first jump was explained. One pause of this machine causes
    // only one jump. So the node's clock is probably wrong, and the node must settle.
    if (state.suspect) owe(state);
    state.suspect = state.heard = true;
    state.jump = *jump;
    if (!doubt_) {
      doubt_ = now;
      all().each([&](Node other) { at(other).heard = other == node; });
    }
  } else if (doubt_ && had_known && !state.suspect && passed(*doubt_, reading.sent)) {
    state.heard = true;
  }
  if (doubt_) resolve(now, out);
}

void Guard::resolve(Instant now, GuardCommands& out) {
  if (!doubt_) return;
  const NodeSet suspects = where([](const NodeState& p) { return p.suspect; });
  const NodeSet witnesses = where([](const NodeState& p) { return p.heard && !p.suspect; });
  if (!witnesses.empty()) return convict(suspects, out);
  const NodeSet silent = where([](const NodeState& p) { return p.up && p.clock.known() && !p.heard; });
  if (!silent.empty() && !passed(*doubt_ + kVerifyEvery, now)) {
    silent.each([&](Node node) { verify(node, out); });
    return;
  }
  const bool stopped = ours_stopped(suspects);
  const bool forward = !where([](const NodeState& p) { return p.suspect && p.jump > Micros{0}; }).empty();
  if (stopped || forward) {
    // Our clock may have stood still while time went on for the nodes. Then the leases of this client may be
    // over.
    stopped_until_ = now + Micros{settle_time(setup_.settings.max_ttl, Millis{0})};
    out.push_back({.kind = GuardCommand::Kind::clock_stopped});
  }
  if (!stopped) return convict(suspects, out);
  suspects.each([&](Node node) { at(node).suspect = false; });
  doubt_.reset();
}

// Called when no node's clock agrees with ours. Returns true if a majority of all nodes jumped forward by the
// same amount. Then our own clock probably stood still, since it is unlikely that all of theirs jumped at
// once. If it returns false, the cause is not clear, and the nodes whose clocks jumped must settle.
bool Guard::ours_stopped(NodeSet suspects) const {
  if (suspects.count() < std::max(quorum_of(setup_.settings.nodes), 2)) return false;
  bool same = true;
  suspects.each([&](Node a) {
    suspects.each([&](Node b) { same = same && at(a).jump > Micros{0} && alike(at(a).jump, at(b).jump); });
  });
  return same;
}

void Guard::convict(NodeSet suspects, GuardCommands& out) {
  doubt_.reset();
  suspects.each([&](Node node) {
    NodeState& state = at(node);
    state.suspect = false;
    owe(state);
    verify(node, out);
  });
}

}  // namespace redlock::core
