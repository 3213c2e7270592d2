// Connects the clients' guards to the model, as src/lock/client/votes/node_guard.cpp connects them to real
// nodes. The real core::Guard gets what its client reads from the nodes, and the real core::judge_vote()
// decides whether their votes count. All nodes are listed, and have the clients' settings.
#include "lock/core/guard/replica_proof.h"
#include "tests/model/search/model.h"

namespace redlock::search {

using core::GuardCommand;
using core::ReplyKind;

namespace {

// The high half of an id is the number of the node. Fingerprints leave it out, because nodes are
// interchangeable.
core::ServerId id(int node, std::uint8_t number) {
  return {static_cast<std::uint64_t>(node) + 1, number};
}

core::DeploymentSettings settings(int nodes) {
  return {static_cast<std::uint8_t>(nodes), kTtl, core::Deployment("search")};
}

core::Reading reading(int nodes, int node, const Observed& observed, core::Instant received) {
  core::Reading reading;
  reading.sent = {time_at(observed.asked), time_at(observed.asked)};
  reading.received = received;
  reading.node_time = time_at(observed.at + observed.ahead);
  reading.master = true;
  reading.history = id(node, observed.self.repl);
  reading.was_replica = observed.promoted;
  if (observed.mark != Identity{}) {
    reading.mark_state = core::MarkState::present;
    reading.mark = {id(node, observed.mark.run), id(node, observed.mark.repl), 0, settings(nodes)};
  }
  reading.settling = observed.settling;
  return reading;
}

core::Verification verification(int nodes, int node, const Observed& observed, core::Instant received) {
  return {reading(nodes, node, observed, received), id(node, observed.self.run), false};
}

Identity small(const core::Mark& mark) {
  return {static_cast<std::uint8_t>(mark.server.low), static_cast<std::uint8_t>(mark.history.low)};
}

Order small(const core::GuardOrder& order) {
  return {order.settle, order.why == core::Why::again, small(order.expected), small(order.mark)};
}

// The model's nodes do not report how long they settle, which only affects when a client asks again.
core::Reply without_settling_time(core::Reply judged, const core::Reply& sent) {
  judged.time_left = sent.time_left;
  return judged;
}

}  // namespace

// Opens a new connection, which begins with a verification of the node.
void Model::introduce(State& state, int client, int n) const {
  auto& guard = state.guards[at(client)];
  const auto node = core::node_at(n);
  const auto observed = state.at.nodes[at(n)].observe(state.at.tick, state.at.tick);
  guard.disconnected(node, now(state));
  guard.connected(node, id(n, observed.self.run), now(state));
  core::GuardCommands commands;
  guard.verified(node, verification(bounds_.nodes, n, observed, now(state)), now(state), commands);
  command(state, client, commands);
}

// The client verified the node an hour ago, and has read its clock a second ago.
void Model::introduce_silent(State& state, int client, int n) const {
  auto& guard = state.guards[at(client)];
  const auto node = core::node_at(n);
  const auto found = [&](core::Micros ago) {
    const core::Instant then{now(state).boot - ago, now(state).raw - ago};
    auto found = verification(bounds_.nodes, n, state.at.nodes[at(n)].observe(0, 0), then);
    found.reading.sent = then;
    found.reading.node_time -= ago;
    return found;
  };
  core::GuardCommands commands;
  const auto first = found(std::chrono::hours(1));
  guard.connected(node, first.server, first.reading.received);
  guard.verified(node, first, first.reading.received, commands);
  const auto last = found(std::chrono::seconds(1));
  if (!bounds_.unread) guard.clock_read(node, last.reading, last.reading.received, commands);
  state.callers[at(client)].links[at(n)].silent = true;
}

// Sends the guard's commands to the nodes. They are verifications, which read a node's state, and orders to
// settle or to replace the mark.
//
// With the bound `prompt`, a node answers a verification at once. The model checker need not delay it,
// because the client may also send it later. But the node may execute an order late.
//
// Without `prompt`, a verification is a message like others. Each one counts towards the bound on
// verifications, and none is sent beyond the bound. `paid` says that the caller has already counted these
// verifications.
void Model::command(State& state, int client, const core::GuardCommands& commands, bool paid) const {
  for (const auto& command : commands) {
    const int n = core::index(command.node);
    const bool verifies = command.kind == GuardCommand::Kind::verify;
    if (command.kind == GuardCommand::Kind::clock_fast) continue;  // it is only logged
    if (command.kind == GuardCommand::Kind::clock_stopped) {
      if (state.callers[at(client)].session.phase() == core::Session::Phase::held)
        step_session(state, client, {.kind = core::EventKind::invalidate});
      continue;
    }
    auto& link = state.callers[at(client)].links[at(n)];
    if (bounds_.verifications == 0 || link.dead) continue;
    Request request;
    request.ask = verifies ? Ask::verify : Ask::order;
    request.asker.machine = Machine::guard;
    request.sent = read_clock(state);
    if (!verifies) request.order = small(command.order);
    if (verifies && bounds_.prompt) {
      Answer answer;
      answer.ask = Ask::verify;
      answer.observed = state.at.nodes[at(n)].observe(request.sent, request.sent);
      hear_guard(state, client, n, answer);
      continue;
    }
    if (verifies && !paid) {
      if (state.at.verifications >= bounds_.verifications) continue;
      ++state.at.verifications;
    }
    link.to_node.push(request);
  }
}

void Model::hear_guard(State& state, int client, int n, const Answer& answer) const {
  auto& guard = state.guards[at(client)];
  core::GuardCommands commands;
  if (answer.ask == Ask::verify || answer.verifies) {
    guard.verified(core::node_at(n), verification(bounds_.nodes, n, answer.observed, now(state)), now(state),
                   commands);
  } else {
    guard.order_ended(core::node_at(n), answer.result, now(state), commands);
  }
  command(state, client, commands);
}

// A real guard verifies the nodes every second. In the model, its timer may fire at any time. One
// verification of all nodes counts as one towards the bound.
void Model::verify_nodes(State& state, int client) const {
  core::GuardCommands commands;
  state.guards[at(client)].on_wake(now(state) + core::Guard::kVerifyEvery, true, commands);
  command(state, client, commands, true);
}

core::Reply Model::counted(State& state, int client, int n, const Answer& answer) const {
  core::Reply reply{answer.kind};
  if (reads(client) && answer.kind == ReplyKind::granted) reply.share = core::Share::reader;
  if (answer.kind == ReplyKind::held) reply.cause = Cause::held;
  if (answer.kind == ReplyKind::missing) reply.cause = Cause::missing;
  const auto& position = answer.position;
  if (position.arrival != 0) {
    reply.arrival = position.arrival;
    reply.rank = position.rank;
    reply.after = position.after;
    reply.holder = position.holder.client * 256U + position.holder.call;
    reply.time_left = std::chrono::duration_cast<core::Millis>(kTick * position.left);
  }
  if (!bounds_.guard) return core::judge_vote(reply, core::Unguarded{});
  if (!answer.observed.read) return reply;  // of a release
  core::GuardCommands commands;
  const core::CheckResult check = state.guards[at(client)].checked(
      core::node_at(n), reading(bounds_.nodes, n, answer.observed, now(state)), now(state), commands);
  command(state, client, commands);
  return without_settling_time(
      core::judge_vote(reply, core::Guarded{.proof = core::ReplicaProof().proof_of_latest(true),
                                            .check = check,
                                            .may_renew = true}),
      reply);
}

// Delivers a hand-over message to the client, as Client::on_hand_over does in the library. Returns whether
// the message belongs to the current call.
bool Model::hear_message(State& state, int client, int n, const HandOverMessage& message) const {
  auto& session = state.callers[at(client)].session;
  if (!concerns(state, client, message)) return false;
  core::Event event;
  event.kind = core::EventKind::hand_over;
  event.node = core::node_at(n);
  event.round = core::Round{message.heartbeat};
  event.token = session.token();
  event.reply.kind = ReplyKind::granted;
  if (reads(client)) event.reply.share = core::Share::reader;
  core::GuardCommands commands;
  core::Guarded known{.proof = core::ReplicaProof().proof_of_latest(true), .is_hand_over = true};
  if (const auto t0 = session.t0_of(event.round); t0 && message.observed.read) {
    auto checked = reading(bounds_.nodes, n, message.observed, now(state));
    checked.sent = *t0;
    known.check = state.guards[at(client)].checked(event.node, checked, now(state), commands);
  }
  const auto evidence = bounds_.guard ? core::Evidence(known) : core::Evidence(core::Unguarded{});
  event.reply = without_settling_time(core::judge_vote(event.reply, evidence), event.reply);
  step_session(state, client, event);
  command(state, client, commands);
  return true;
}

bool Model::concerns(const State& state, int client, const HandOverMessage& message) const {
  const auto& caller = state.callers[at(client)];
  return caller.session.waits_in_queue() && message.call == caller.tokens;
}

}  // namespace redlock::search
