// The clients in the model: they send requests, nodes execute these, and the answers come back. The clients A
// and B run the real code of the core. So does C, but its requests are simplified to keep the state space
// small.
#include <algorithm>
#include <utility>

#include "tests/model/search/model.h"

namespace redlock::search {

using core::EventKind;
using core::Micros;
using core::ReplyKind;
using Phase = core::Session::Phase;

namespace {

Asker cleaner(std::size_t slot) {
  return {Machine::cleaning, static_cast<std::uint8_t>(slot), 0};
}

}  // namespace

void Model::begin_call(State& state, int client) const {
  auto& caller = state.callers[at(client)];
  ++caller.calls;
  core::Session::Setup setup;
  setup.nodes = bounds_.nodes;
  setup.ttl = kTtl;
  const bool queues = bounds_.wait_queue && !reduced(client);
  if (!queues) setup.mode = core::CallMode::attempt;  // a repeated attempt is like a second call
  setup.queue = queues;
  setup.watchdog = client < bounds_.watchdogs;
  if (reads(client)) setup.sharing = core::Sharing::readers;
  caller.session = core::Session(setup);
  step_session(state, client, {.kind = EventKind::begin, .contended = queues});
}

// When the simplified client C calls, its requests reach some nodes at once, and never reach the others.
void Model::begin_reduced(State& state, int client, unsigned reached) const {
  begin_call(state, client);
  for (int n = 0; n < bounds_.nodes; ++n) {
    auto& link = state.callers[at(client)].links[at(n)];
    const bool reaches = (reached >> static_cast<unsigned>(n) & 1U) != 0;
    while (reaches && !link.to_node.empty()) execute(state, client, n, link.to_node.pop(), true);
    link.to_node.count = 0;
  }
}

// The simplified client C removes its keys at once.
void Model::clean_reduced(State& state, int client) const {
  hear_idle(state, client);
  for (int n = 0; n < bounds_.nodes; ++n) {
    auto& link = state.callers[at(client)].links[at(n)];
    while (!link.to_node.empty() && link.to_node.first().asker.machine == Machine::cleaning) {
      execute(state, client, n, link.to_node.pop(), true);
      hear_idle(state, client);
    }
  }
}

// The next caller has the same options as the holder. A former holder that knows the token then releases the
// lock with it, and the nodes may execute that at any later time.
void Model::offer_lease(State& state, int client, core::TokenIs token) const {
  auto& caller = state.callers[at(client)];
  const core::Session::Setup next = caller.session.setup();
  const core::RemoveRequest by_token{caller.session.token(), core::HandOver::ours};
  if (!caller.session.pass_on({next, 1}, token, false, now(state)))
    step_session(state, client, {.kind = EventKind::release});
  if (token == core::TokenIs::revealed)
    send(state, client, core::send_action(core::NodeSet::first(bounds_.nodes), {}, by_token, kTtl),
         cleaner(caller.cleans.size() - 1));
}

void Model::wake(State& state, int client) const {
  step_session(state, client, {.kind = EventKind::wake});
  auto& caller = state.callers[at(client)];
  for (std::size_t i = 0; i < caller.cleans.size(); ++i) {
    if (!caller.cleans[i]) continue;
    core::Actions actions;
    caller.cleaning[i].on_wake(now(state), actions);
    for (const auto& action : actions) send(state, client, action, cleaner(i));
    caller.cleans[i] = !caller.cleaning[i].done();
  }
}

void Model::step_session(State& state, int client, const core::Event& event) const {
  core::Actions actions;
  state.callers[at(client)].session.step(event, now(state), actions);
  run(state, client, actions);
}

void Model::run(State& state, int client, const core::Actions& actions) const {
  auto& caller = state.callers[at(client)];
  for (const auto& action : actions) {
    switch (action.kind) {
      case core::ActionKind::send:
        send(state, client, action, {Machine::session, caller.calls, 0});
        break;
      case core::ActionKind::granted:
        if (bounds_.passes > 0) caller.session.form_cohort({bounds_.passes, 1}, now(state));
        break;
      case core::ActionKind::want_attempt: {
        core::Event attempt;
        attempt.kind = EventKind::attempt;
        attempt.token = Token{static_cast<std::uint64_t>(client) + 1, ++caller.tokens};
        attempt.nodes = core::NodeSet::first(bounds_.nodes);
        step_session(state, client, attempt);
        break;
      }
      case core::ActionKind::clean: {
        const auto idle = std::find(caller.cleans.begin(), caller.cleans.end(), false);
        const auto slot = static_cast<std::size_t>(idle - caller.cleans.begin());
        REDLOCK_ASSERT(slot < caller.cleans.size());
        core::Actions more;
        caller.cleaning[slot] = core::Release(bounds_.nodes, action.token, action.hand_over, action.ttl,
                                              action.write_set, now(state), more, {}, action.share);
        caller.cleans[slot] = true;
        for (const auto& next : more) send(state, client, next, cleaner(slot));
        caller.cleans[slot] = !caller.cleaning[slot].done();
        break;
      }
      default:
        break;
    }
  }
}

void Model::send(State& state, int client, const core::Action& action, const Asker& from) const {
  if (action.kind != core::ActionKind::send) return;
  Request request;
  request.asker = from;
  request.asker.round = static_cast<std::uint8_t>(action.round);
  request.sent = read_clock(state);
  const Token token = core::token_of(action.request);
  request.owner = {static_cast<std::uint8_t>(token.high), static_cast<std::uint8_t>(token.low)};
  if (const auto* enter = std::get_if<core::EnterRequest>(&action.request)) {
    request.kind = Kind::enter;
    request.heal = enter->take_free;
    request.heartbeat = static_cast<std::uint8_t>(enter->heartbeat);
    request.arrival = static_cast<std::uint8_t>(enter->arrival);
  } else if (const auto* extend = std::get_if<core::ExtendRequest>(&action.request)) {
    request.kind = Kind::extend;
    request.heal = extend->heal;
  } else if (const auto* remove = std::get_if<core::RemoveRequest>(&action.request)) {
    request.kind = Kind::remove;
    request.hand_over = remove->hand_over;
  } else {
    REDLOCK_ASSERT(std::holds_alternative<core::AcquireRequest>(action.request) ||
                   std::holds_alternative<core::JoinRequest>(action.request));
  }
  request.reads = reads(client);
  Request check = request;
  check.ask = Ask::check;
  const bool checked = bounds_.guard && bounds_.apart && request.kind != Kind::remove;
  action.nodes.each([&](core::Node node) {
    auto& link = state.callers[at(client)].links[at(core::index(node))];
    link.unanswered.push(request.asker);
    if (link.dead) return;
    request.verifies = request.kind != Kind::remove && std::exchange(link.silent, false);
    if (checked && bounds_.check_first) link.to_node.push(check);
    link.to_node.push(request);
    if (checked && !bounds_.check_first) link.to_node.push(check);
  });
}

void Model::execute(State& state, int client, int n, const Request& request, bool answers) const {
  auto& node = state.at.nodes[at(n)];
  auto& link = state.callers[at(client)].links[at(n)];
  Answer answer;
  answer.ask = request.ask;
  answer.asker = request.asker;
  answer.verifies = request.verifies;
  const bool vote = request.ask == Ask::request && request.kind != Kind::remove;
  if (request.ask == Ask::request) {
    HandOvers handed;
    if (request.kind == Kind::enter) {
      answer.kind = node.enter(
          {request.owner, request.heartbeat, request.arrival, state.at.tick, request.heal, request.reads},
          bounds_, handed, answer.position);
    } else {
      answer.kind = node.execute(
          {request.kind, request.hand_over, request.heal, request.reads, request.owner}, bounds_, handed);
    }
    send_hand_overs(state, n, handed);
  }
  if (request.ask == Ask::order) answer.result = node.carry_out(request.order, bounds_);
  if (!answers) return;
  const bool observes = request.ask == Ask::check || request.ask == Ask::verify || (vote && bounds_.guard);
  if (observes) answer.observed = node.observe(request.sent, read_clock(state));
  if (bounds_.apart && bounds_.guard && (vote || request.ask == Ask::check)) {
    execute_apart(link, vote, answer);
  } else {
    link.to_client.push(answer);
  }
}

// Sends the hand-over messages to those that got the lock, except to dead clients.
void Model::send_hand_overs(State& state, int n, const HandOvers& handed) const {
  const auto& node = state.at.nodes[at(n)];
  for (std::size_t i = 0; i < handed.count; ++i) {
    const Owner to = handed.to[i];
    if (to == Owner{}) continue;
    auto& caller = state.callers[at(to.client - 1)];
    if (caller.dead) continue;
    HandOverMessage message{to.call, handed.heartbeats[i], {}};
    if (bounds_.guard) message.observed = node.observe(0, read_clock(state));
    if (concerns(state, to.client - 1, message)) caller.links[at(n)].messages.push(message);
  }
}

// The client dies and its connections end. The nodes may still execute requests that it has sent.
void Model::die(State& state, int client) const {
  auto& caller = state.callers[at(client)];
  caller.dead = true;
  caller.calls = bounds_.calls[at(client)];
  caller.session = core::Session();
  caller.cleans = {};
  for (int n = 0; n < bounds_.nodes; ++n) {
    auto& link = caller.links[at(n)];
    keep_orphans(link);
    link.to_node.count = link.to_client.count = link.unanswered.count = link.messages.count = 0;
    link.half = {};
    link.dead = false;
  }
}

// A client receives a vote and the result of the guard's check together. The node executes the two in
// separate steps. `half` keeps the first answer until the second one exists.
void Model::execute_apart(Link& link, bool vote, const Answer& answer) const {
  if (vote == bounds_.check_first) {
    Answer whole = vote ? answer : link.half;
    whole.observed = vote ? link.half.observed : answer.observed;
    link.half = {};
    link.to_client.push(whole);
  } else {
    link.half = answer;
  }
}

void Model::hear_idle(State& state, int client) const {
  for (int n = 0; n < bounds_.nodes; ++n) {
    auto& link = state.callers[at(client)].links[at(n)];
    while (!link.to_client.empty() && !matters(state, client, link.to_client.first()))
      hear(state, client, n, link.to_client.pop());
    while (!link.messages.empty() && !concerns(state, client, link.messages.first())) link.messages.pop();
  }
}

// Whether the model checker must also try to deliver this answer later. If not, the client receives the
// answer at once, which keeps the state space small.
//
// Some answers cannot change a lease: answers to removals, answers to calls that are over, and votes after
// the grant. The client only notes such votes in its write set, which matters only if a connection ends.
//
// Shortly before a lease ends, the model checker tries to delay every answer. An answer that came at once
// would make the client end the lease early. The model checker would then miss the rest of the lease.
//
// With the bound `prompt`, the client receives two more kinds of answers at once: answers to its attempt to
// take the lock, and votes that grant an extension. The end of a lease depends on when the requests were
// sent, not on when the answers came. So if two leases overlap with late answers, they also overlap with
// early ones. Two cases need a search without `prompt`: answers that come too late to count, and a guard that
// learns of a change late.
bool Model::matters(const State& state, int client, const Answer& answer) const {
  if (reduced(client)) return false;
  const bool teaches = answer.ask != Ask::request || (answer.observed.read && guards_learn());
  if (teaches && !bounds_.prompt) return true;
  if (answer.ask != Ask::request) return false;
  if (answer.asker.machine != Machine::session) return false;
  const auto& caller = state.callers[at(client)];
  const auto& session = caller.session;
  if (answer.asker.which != caller.calls || caller.dead || session.phase() == Phase::ended) return false;
  if (session.phase() != Phase::held) return !bounds_.prompt;
  if (core::remaining(session.valid_until(), now(state)) <= core::kSignalMargin) return true;
  if (bounds_.prompt && answer.kind == ReplyKind::granted) return false;
  return connections_end() || answer.asker.round != 1;
}

void Model::hear(State& state, int client, int node, const Answer& answer) const {
  if (answer.ask == Ask::verify || answer.ask == Ask::order) return hear_guard(state, client, node, answer);
  auto& link = state.callers[at(client)].links[at(node)];
  if (!link.unanswered.empty() && link.unanswered.first() == answer.asker) link.unanswered.pop();
  if (answer.verifies) hear_guard(state, client, node, answer);
  deliver(state, client, node, answer.asker, counted(state, client, node, answer));
}

void Model::deliver(State& state, int client, int node, const Asker& asker, const core::Reply& reply) const {
  auto& caller = state.callers[at(client)];
  if (asker.machine == Machine::cleaning) {
    if (!caller.cleans[asker.which]) return;
    core::Actions actions;
    auto& cleaning = caller.cleaning[asker.which];
    cleaning.on_reply(core::node_at(node), core::Round{asker.round}, reply, now(state), actions);
    for (const auto& action : actions) send(state, client, action, asker);
    caller.cleans[asker.which] = !cleaning.done();
    return;
  }
  if (asker.which != caller.calls || caller.dead) return;
  core::Event event;
  event.kind = EventKind::reply;
  event.node = core::node_at(node);
  event.round = core::Round{asker.round};
  event.reply = reply;
  step_session(state, client, event);
}

// Keeps the requests that are on their way when a connection ends, because the node may still execute them.
void Model::keep_orphans(Link& link) {
  link.orphans.count = 0;
  link.to_node.each([&](const Request& request) {
    if (request.ask == Ask::request || request.ask == Ask::order) link.orphans.push(request);
  });
}

void Model::disconnect(State& state, int client, int node) const {
  keep_orphans(state.callers[at(client)].links[at(node)]);
  reconnect(state, client, node);
}

// The client notices the end of its connection, and all requests without an answer fail. The client connects
// again at once, and verifies the node. A later connection would only mean fewer votes, so the model checker
// need not try that.
void Model::reconnect(State& state, int client, int node) const {
  auto& caller = state.callers[at(client)];
  auto& link = caller.links[at(node)];
  link.to_node.count = link.to_client.count = 0;
  link.half = {};
  link.dead = false;
  const auto lost = link.unanswered;
  link.unanswered.count = 0;
  if (bounds_.guard) introduce(state, client, node);
  lost.each([&](const Asker& asker) {
    deliver(state, client, node, asker, {ReplyKind::unknown, Cause::disconnected});
  });
  for (std::size_t i = 0; i < caller.cleans.size(); ++i) {
    if (!caller.cleans[i]) continue;
    core::Actions actions;
    caller.cleaning[i].on_node_up(core::node_at(node), now(state), actions);
    for (const auto& action : actions) send(state, client, action, cleaner(i));
  }
}

}  // namespace redlock::search
