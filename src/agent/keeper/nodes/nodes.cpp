#include "agent/keeper/nodes/nodes.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "agent/keeper/state/drift.h"
#include "lock/client/context/reporter.h"
#include "lock/client/interface/trial_vote.h"
#include "lock/client/loop/scheduler.h"
#include "lock/core/guard/guard_facts.h"
#include "lock/core/vote/quorum.h"
#include "lock/core/vote/validity.h"

namespace redlock::keeper {
namespace {

using core::ReplyKind;

// A node that hangs gets no further requests once this many bytes of requests are unanswered.
constexpr std::size_t kMaxWaitingBytes = 32U << 20U;

constexpr Micros kTrimInterval{20'000};

constexpr std::uint32_t kNoSlot = client::kTrialSlot - 1;  // that of no round, and of no trial either

std::size_t size_of(const Round& round) {
  return round.key.size() + round.texts.body.size() + round.texts.note.size();
}

}  // namespace

std::string error_text(const Error& error) {
  const bool is_final = error.code == ErrorCode::invalid || error.code == ErrorCode::overloaded;
  return (is_final ? "ERR " : "NOQUORUM ") + error.message();
}

// The estimate rises to a slower sample at once, up to 1 s. With faster samples it falls by at most a quarter
// each time.
void Nodes::sample(Micros round_trip) {
  round_trip_ = std::max(std::min(round_trip, Micros{1'000'000}), round_trip_ - round_trip_ / 4);
}

Millis Nodes::margin() const {
  return std::max(std::chrono::ceil<Millis>(2 * round_trip_), Millis{50});
}

// The upper 32 bits of an id are random and identify this agent. The lowest 24 bits count its changes. When
// they run out, the agent draws new upper bits.
std::uint64_t Nodes::next_change() {
  if ((change_ & UINT32_MAX) == 0 || ((change_ + 1) & Value::kFirstValueMark) != 0)
    change_ = random().token.low << 32U;
  return ++change_;
}

void Nodes::later(std::function<void()> work) {
  if (closed_) return;
  hosting_.scheduler.begin_later([this, work = std::move(work)] {
    if (!closed_) work();
  });
}

// Returns a lower bound for what the node's clock shows at the time `at`, or 0 if that clock is not known.
// Until the node has answered one of our requests, the guard's reading stands in for that answer.
Millis Nodes::on_clock_of(Node node, Instant at) const {
  const core::ClockSample& own = links_[node].clock;
  const core::ClockSample& known = own.node_time != Micros{0} ? own : hosting_.states.clock(node);
  if (known.node_time == Micros{0}) return Millis{0};
  const Micros ahead = core::remaining(at, known.received);
  return std::max(std::chrono::floor<Millis>(known.node_time + without_drift(ahead)), Millis{1});
}

NodeSet Nodes::open_to_takes() const {
  if (!hosting_.states.may_be_settling()) return all();
  const NodeSet voting = all() - hosting_.states.settling(now());
  return voting.count() < core::quorum_of(all().count()) ? voting : all();
}

void Nodes::ask(const SharedRound& round, NodeSet nodes, const Setting& setting) {
  if (closed_ || nodes.empty()) return;
  client_.stay_in_use(config().max_ttl);
  round->request.max_ttl = config().max_ttl;
  round->request.texts = &round->texts;
  round->answers.resize(config().node_labels.size());
  round->silent = round->open = nodes;
  auto& entry = rounds_.add();
  entry.value = round;
  const core::Round kind = round->trusts_settling ? kPeek : kVote;
  const client::RequestTag tag{entry.slot, entry.generation, kind, client::Machine::guest};
  core::ValueRequest request = round->request;
  nodes.each([&](Node node) {
    if ((link(node).bytes += size_of(*round)) > kMaxWaitingBytes)
      return later([=, this] { on_reply(node, tag, {ReplyKind::unknown, Cause::backlog}, {}); });
    request.sets_key = setting.nodes.has(node);
    request.sets_until = request.sets_key ? on_clock_of(node, setting.until) : Millis{0};
    hosting_.host.link(node).send(tag, round->plain_request.value_or(request), round->key,
                                  core::longest_node_timeout(config().max_ttl));
  });
}

void Nodes::remove_key(const Round& release, Node node) {
  if (closed_) return;
  const core::ValueRequest& of = release.request;
  const core::RemoveRequest request{of.token, of.hand_over, core::kNobody, of.proposal, config().max_ttl};
  hosting_.host.link(node).send({kNoSlot, 0, kNoVote, client::Machine::guest}, request, release.key,
                                core::longest_node_timeout(config().max_ttl));
}

void Nodes::record(Round& round, Node node, const core::Reply& reply, std::string_view text) {
  NodeAnswer& answer = round.answers[core::position(node)];
  answer = {reply};
  if (reply.node_time != Micros{0}) link(node).clock = {round.t0, now(), reply.node_time};
  round.settling.set(node, reply.cause == Cause::settling);
  const bool counts = reply.counted() || (round.trusts_settling && round.settling.has(node));
  if (reply.kind == ReplyKind::unknown || reply.kind == ReplyKind::failed || !counts) {
    answer.text = text;
    return;
  }
  if (round.plain_request) return round.counted.add(node);
  auto found = reply.kind == ReplyKind::granted ? core::Found{round.request.token} : core::read_found(text);
  if (!found) {
    answer = {{ReplyKind::failed, Cause::wrong_type}, {}, "the lock's record is corrupt"};
    return;
  }
  answer.found = std::move(*found);
  round.counted.add(node);
  // Most keys with such a TTL have a Value::rest, which the node will not trim. So do not ask it each time.
  const bool may_need_trim =
      reply.kind == ReplyKind::held && reply.time_left > core::max_key_lifetime(config().max_ttl);
  if (may_need_trim && core::passed(link(node).next_trim, now())) {
    link(node).next_trim = now() + kTrimInterval;
    client_.trim(node, round.key, reply);
  }
}

void Nodes::on_reply(Node node, client::RequestTag tag, const core::Reply& reply, std::string_view text) {
  if (client::is_trial(tag)) return trials->on_reply(node, tag, reply, text);
  overdue_.set(node, !reply.final());
  auto* const entry = closed_ ? nullptr : rounds_.find(tag.slot, tag.generation);
  if (entry == nullptr) return;
  const SharedRound round = entry->value;
  record(*round, node, reply, text);
  if (written && !round->plain_request && round->request.step == core::ValueRequest::Step::write)
    written(*round, node);
  round->silent.remove(node);
  if (reply.final()) {
    round->open.remove(node);
    link(node).bytes -= size_of(*round);
    if (round->open.empty()) rounds_.remove(*entry);
  }
  if (const auto judge = round->judge) judge();
  if (round->watch) round->watch(*round, node);
  if (round->judge) return;
  // The round is decided, but stays in memory until every node has answered. That takes long if a node hangs,
  // so free the bodies of the records now.
  for (NodeAnswer& answer : round->answers)
    if (answer.found.record) std::string().swap(answer.found.record->body);
}

bool Nodes::has_open_round(const std::function<bool(const Round&)>& condition) {
  bool is_met = false;
  rounds_.each([&](const auto& entry) { is_met = is_met || condition(*entry.value); });
  return is_met;
}

std::string Nodes::failure(const Round& round) const {
  const Instant time = now();
  core::Votes votes(all().count(), {}, round.t0);
  client::Messages messages;
  (all() - round.silent).each([&](Node node) {
    votes.record(node, round.at(node).reply, round.counted.has(node), time);
    client::note(messages, node, round.at(node).text);
  });
  return error_text(hosting_.reporter.error(votes.reason(), votes, messages));
}

void Nodes::on_timer(std::uint32_t slot) {
  std::function<void()> ring;
  alarms_.each_at(slot, [&](auto& entry) { ring = std::exchange(entry.value, nullptr); });
  if (ring && !closed_) ring();
}

void Nodes::on_clock_stopped() {
  for (Link& one : links_) one.clock = {};
  if (clock_stopped && !closed_) clock_stopped();
}

// Does not free the rounds, since the host may still read the texts of their requests.
void Nodes::close() {
  closed_ = true;
  rounds_.each([](auto& entry) {
    entry.value->judge = nullptr;
    entry.value->watch = nullptr;
  });
  alarms_.each([](auto& entry) { std::exchange(entry.value, nullptr); });
}

Nodes::Alarm::~Alarm() {
  clear();
  nodes_.alarms_.remove(entry_);
}

void Nodes::Alarm::set(Instant at, std::function<void()> ring) {
  if (nodes_.closed_) return;
  entry_.value = std::move(ring);
  nodes_.hosting_.scheduler.set_timer({client::Machine::guest, entry_.slot}, at);
}

void Nodes::Alarm::clear() {
  if (!nodes_.closed_) nodes_.hosting_.scheduler.clear_timer({client::Machine::guest, entry_.slot});
  std::exchange(entry_.value, nullptr);
}

}  // namespace redlock::keeper
