// Finds the steps that are possible in a state, and applies them to the nodes. `reduced` stands for client C,
// which is simplified to keep the state space small.
#include "tests/model/search/model.h"

#include <algorithm>

namespace redlock::search {

using core::EventKind;
using core::Instant;
using Phase = core::Session::Phase;

namespace {

bool due(const std::optional<Instant>& deadline, Instant now) {
  return deadline && core::passed(*deadline, now);
}

Step step(StepKind kind, int client, int node, int extra = 0) {
  return {kind, static_cast<std::uint8_t>(client), static_cast<std::uint8_t>(node),
          static_cast<std::uint8_t>(extra)};
}

bool begun(const State& state) {
  for (const auto& caller : state.callers)
    if (caller.calls > 0) return true;
  return false;
}

}  // namespace

void Model::begin(State& state) const {
  state = State{};
  if (bounds_.guard) introduce_all(state);
  if (!bounds_.held) return;
  begin_call(state, 0);
  for (int n = 0; n < bounds_.nodes; ++n) {
    auto& link = state.callers[0].links[at(n)];
    while (!link.to_node.empty()) execute(state, 0, n, link.to_node.pop(), true);
    while (!link.to_client.empty()) hear(state, 0, n, link.to_client.pop());
  }
}

void Model::introduce_all(State& state) const {
  for (int c = 0; c < kMaxClients; ++c) {
    core::Guard::Setup setup;
    setup.on = true;
    setup.settings = {bounds_.nodes, kTtl, core::Deployment("search")};
    state.guards[at(c)] = core::Guard(setup);
    const bool silent = (bounds_.silent >> c & 1) != 0;
    for (int n = 0; n < bounds_.nodes; ++n) silent ? introduce_silent(state, c, n) : introduce(state, c, n);
  }
}

void Model::copy(const State& from, State& to) const {
  to.at = from.at;
  for (int c = 0; c < kMaxClients; ++c) {
    if (!takes_part(c)) continue;
    to.callers[at(c)] = from.callers[at(c)];
    if (bounds_.guard) to.guards[at(c)] = from.guards[at(c)];
  }
}

// ---- which steps are possible ----------------------------------------------------------------------------

void Model::steps(const State& state, std::vector<Step>& out) const {
  out.clear();
  // Time passes only after the first call, because nothing can change before.
  if (state.at.tick < bounds_.ticks && begun(state)) out.push_back(step(StepKind::tick, 0, 0));
  for (int c = 0; c < kMaxClients; ++c)
    if (takes_part(c)) client_steps(state, c, out);
  bool any = false;
  for (int n = 0; n < bounds_.nodes; ++n) {
    node_steps(state, n, out);
    any = any || may_lose(state, n);
  }
  for (int kind = 0; kind < kLossKinds; ++kind) {
    const bool counts = (bounds_.loss_kinds & bit(static_cast<LossKind>(kind))) != 0;
    if (counts && any && state.at.outages < bounds_.outages)
      out.push_back(step(StepKind::outage, 0, 0, kind));
  }
}

void Model::client_steps(const State& state, int c, std::vector<Step>& out) const {
  const auto& caller = state.callers[at(c)];
  const auto phase = caller.session.phase();
  // If A and B have the same bounds, A always calls first. If B did, the same histories would follow with the
  // names exchanged.
  const bool alike = !bounds_.wait_queue && reads(0) == reads(1) && bounds_.calls[0] == bounds_.calls[1] &&
                     bounds_.watchdogs != 1;
  const bool second = alike && c == 1 && !begun(state);
  if (caller.dead) {
    for (int n = 0; n < bounds_.nodes; ++n) link_steps(state, c, n, out);
    return;
  }
  if ((phase == Phase::idle || phase == Phase::ended) && caller.calls < bounds_.calls[at(c)] && !second) {
    if (!reduced(c)) out.push_back(step(StepKind::begin, c, 0));
    for (const int reached : {3, 5, 6, 7})
      if (reduced(c)) out.push_back(step(StepKind::begin, c, 0, reached));
  }
  const bool waits = caller.session.waits_in_queue();
  if (waits && state.at.cancels < bounds_.cancels) out.push_back(step(StepKind::cancel, c, 0));
  if ((waits || phase == Phase::held) && !reduced(c) && state.at.deaths < bounds_.deaths)
    out.push_back(step(StepKind::die, c, 0));
  if (phase == Phase::held && !reduced(c) && !bounds_.keep) out.push_back(step(StepKind::release, c, 0));
  if (phase == Phase::held && !reduced(c) && state.at.passes < bounds_.passes)
    for (const int revealed : {0, 1}) out.push_back(step(StepKind::pass, c, 0, revealed));
  bool wakes = due(caller.session.deadline(now(state)), now(state));
  for (std::size_t i = 0; i < caller.cleans.size(); ++i)
    wakes = wakes || (caller.cleans[i] && due(caller.cleaning[i].deadline(now(state)), now(state)));
  if (wakes) out.push_back(step(StepKind::wake, c, 0));
  if (bounds_.guard && state.at.verifications < bounds_.verifications && !reduced(c) &&
      worth_verifying(state))
    out.push_back(step(StepKind::verify, c, 0));
  for (int n = 0; n < bounds_.nodes; ++n) link_steps(state, c, n, out);
}

// A verification tells a client something new only if a node has changed.
bool Model::worth_verifying(const State& state) const {
  return std::any_of(state.at.nodes.begin(), state.at.nodes.end(),
                     [](const Node& node) { return !node.as_marked() || node.ahead != 0; });
}

void Model::link_steps(const State& state, int c, int n, std::vector<Step>& out) const {
  const auto& link = state.callers[at(c)].links[at(n)];
  if (!link.to_node.empty()) out.push_back(step(StepKind::execute, c, n));
  if (!link.to_client.empty()) out.push_back(step(StepKind::hear, c, n));
  if (!link.orphans.empty()) {
    out.push_back(step(StepKind::orphan_runs, c, n));
    out.push_back(step(StepKind::orphan_lost, c, n));
  }
  if (link.dead) out.push_back(step(StepKind::hand_over, c, n));
  if (!link.messages.empty()) {
    out.push_back(step(StepKind::hear_message, c, n));
    if (state.at.lost_subscriptions < bounds_.lost_subscriptions)
      out.push_back(step(StepKind::lose_messages, c, n));
    if (state.at.echoes < bounds_.echoes) out.push_back(step(StepKind::echo, c, n));
  }
  if (link.unanswered.empty() || link.unanswered.first().machine != Machine::session) return;
  if (state.at.breaks < bounds_.breaks && link.orphans.empty() && !link.dead)
    out.push_back(step(StepKind::disconnect, c, n));
  if (state.at.timeouts < bounds_.timeouts) out.push_back(step(StepKind::time_out, c, n));
}

void Model::node_steps(const State& state, int n, std::vector<Step>& out) const {
  const auto& node = state.at.nodes[at(n)];
  if (node.ticks == 1) out.push_back(step(StepKind::expire, 0, n));
  for (int c = 0; c < kMaxClients; ++c)
    if (node.shares[at(c)].ticks == 1) out.push_back(step(StepKind::expire, c, n, 1));
  if (may_be_repaired(state, n)) out.push_back(step(StepKind::repair, 0, n));
  if (node.as_marked() && state.at.alarms < bounds_.alarms) out.push_back(step(StepKind::alarm, 0, n));
  if (!may_lose(state, n)) return;
  for (int kind = 0; kind < kLossKinds; ++kind) {
    const bool counts = (bounds_.loss_kinds & bit(static_cast<LossKind>(kind))) != 0;
    if (counts && state.at.losses < bounds_.losses) out.push_back(step(StepKind::lose, 0, n, kind));
  }
  if (state.at.jumps < bounds_.jumps) out.push_back(step(StepKind::jump, 0, n));
}

// Whether the loss of the node's data can affect a lease. It can if a client may still rely on a key or share
// there. It also can if the node settles: the node would forget to settle, and vote too early.
bool Model::may_lose(const State& state, int n) const {
  const auto& node = state.at.nodes[at(n)];
  if (node.settling > 0) return true;
  const auto relies = [&](int client, std::uint8_t call) {
    const auto& caller = state.callers[at(client)];
    return caller.tokens == call && !caller.dead && caller.session.phase() != Phase::ended;
  };
  for (int c = 0; c < kMaxClients; ++c)
    if (node.shares[at(c)].ticks > 0 && relies(c, node.shares[at(c)].call)) return true;
  return node.ticks > 0 && relies(node.owner.client - 1, node.owner.call);
}

// Whether the model checker must also try that a client outside the model makes this node settle. The node's
// votes count neither before that nor while it settles. So the step matters only if the node can finish
// settling before a run ends.
bool Model::may_be_repaired(const State& state, int n) const {
  const auto& node = state.at.nodes[at(n)];
  if (!bounds_.guard || bounds_.repaired_at_once || bounds_.alone || !node.wants_remedy()) return false;
  Node after = node;
  after.carry_out(node.remedy(), bounds_);
  const bool changes = after.settling != node.settling || after.mark != node.mark;
  return changes && state.at.tick + after.settling <= bounds_.ticks;
}

// ---- what a step does ------------------------------------------------------------------------------------

void Model::apply(State& state, const Step& step) const {
  client_step(state, step);
  for (int c = 0; c < kMaxClients; ++c)
    if (takes_part(c)) reduced(c) ? clean_reduced(state, c) : hear_idle(state, c);
}

void Model::client_step(State& state, const Step& step) const {
  const int c = step.client;
  const int n = step.node;
  auto& link = state.callers[at(c)].links[at(n)];
  switch (step.kind) {
    case StepKind::begin:
      return reduced(c) ? begin_reduced(state, c, step.extra) : begin_call(state, c);
    case StepKind::execute:
      return execute(state, c, n, link.to_node.pop(), true);
    case StepKind::hear:
      return hear(state, c, n, link.to_client.pop());
    case StepKind::wake:
      return wake(state, c);
    case StepKind::release:
      return step_session(state, c, {.kind = EventKind::release});
    case StepKind::pass:
      ++state.at.passes;
      return offer_lease(state, c, step.extra == 0 ? core::TokenIs::secret : core::TokenIs::revealed);
    case StepKind::disconnect:
      ++state.at.breaks;
      return disconnect(state, c, n);
    case StepKind::hand_over:
      return reconnect(state, c, n);
    case StepKind::time_out:
      ++state.at.timeouts;
      return deliver(state, c, n, link.unanswered.first(), {core::ReplyKind::unknown, Cause::timed_out});
    case StepKind::orphan_runs:
      return execute(state, c, n, link.orphans.pop(), false);
    case StepKind::orphan_lost:
      link.orphans.count = 0;
      return;
    case StepKind::hear_message:
      hear_message(state, c, n, link.messages.pop());
      return;
    case StepKind::echo:
      ++state.at.echoes;
      hear_message(state, c, n, HandOverMessage(link.messages.first()));
      return;
    case StepKind::lose_messages:
      ++state.at.lost_subscriptions;
      link.messages.count = 0;
      return;
    case StepKind::die:
      ++state.at.deaths;
      return die(state, c);
    case StepKind::cancel:
      ++state.at.cancels;
      return step_session(state, c, {.kind = EventKind::cancel});
    case StepKind::verify:
      ++state.at.verifications;
      return verify_nodes(state, c);
    default:
      return node_step(state, step);
  }
}

void Model::node_step(State& state, const Step& step) const {
  auto& node = state.at.nodes[at(step.node)];
  switch (step.kind) {
    case StepKind::tick:
      ++state.at.tick;
      for (auto& each : state.at.nodes) each.tick(bounds_);
      break;
    case StepKind::expire:
      (step.extra == 0 ? node.ticks : node.shares[at(step.client)].ticks) = 0;
      break;
    case StepKind::repair:
      node.carry_out(node.remedy(), bounds_);
      break;
    case StepKind::alarm:
      ++state.at.alarms;
      node.carry_out({true, true, node.mark, node.self}, bounds_);
      break;
    case StepKind::jump:
      ++state.at.jumps;
      node.step_clock(bounds_.jump_ticks);
      break;
    case StepKind::lose:
      ++state.at.losses;
      lose(state, step.node, static_cast<LossKind>(step.extra));
      break;
    case StepKind::outage:
      ++state.at.outages;
      for (int n = 0; n < bounds_.nodes; ++n) lose(state, n, static_cast<LossKind>(step.extra));
      break;
    default:
      break;
  }
}

// Loses the node's data. If its server restarts, its connections end as well, and requests that it has not
// executed are lost.
void Model::lose(State& state, int n, LossKind kind) const {
  auto& node = state.at.nodes[at(n)];
  node.lose(kind);
  if (bounds_.repaired_at_once) node.carry_out(node.remedy(), bounds_);
  if (kind != LossKind::restart) return;
  for (int c = 0; c < kMaxClients; ++c) {
    if (!takes_part(c)) continue;
    auto& link = state.callers[at(c)].links[at(n)];
    link.to_node.count = link.orphans.count = 0;
    link.half = {};
    link.dead = true;
    // If the client waits for nothing from this node, it does not matter when it notices the end. So
    // reconnect it at once.
    if (link.to_client.empty() && link.unanswered.empty() && !guards_learn()) reconnect(state, c, n);
  }
}

bool Model::settled(const State& state) const {
  int in_play = 0;
  for (int c = 0; c < kMaxClients; ++c) {
    const auto& caller = state.callers[at(c)];
    const bool over =
        (caller.dead || caller.session.phase() == Phase::ended) && caller.calls == bounds_.calls[at(c)];
    if (takes_part(c) && !over) ++in_play;
  }
  return in_play <= 1;
}

bool Model::two_holders(const State& state) const {
  int holders = 0;
  bool readers = true;
  for (int c = 0; c < kMaxClients; ++c) {
    const auto& session = state.callers[at(c)].session;
    const bool holds = session.phase() == Phase::held && !core::passed(session.valid_until(), now(state));
    if (!takes_part(c) || !holds) continue;
    ++holders;
    readers = readers && reads(c);
  }
  return holders > 1 && !readers;
}

}  // namespace redlock::search
