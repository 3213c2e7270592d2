// Prints a history as a table with one line for each step. See model.h.
#include <algorithm>
#include <string>

#include "tests/model/search/model.h"

namespace redlock::search {

using core::Micros;
using Phase = core::Session::Phase;

namespace {

std::string name_of(int client) {
  return std::string(1, static_cast<char>('A' + client));
}

std::string padded(std::string text, std::size_t width) {
  text.resize(std::max(text.size(), width), ' ');
  return text;
}

// Returns how the table shows a node. "A1" stands for client A with its first token.
//   - "A1:5" is A's key, which lives for five more ticks of 2 ms. "rB1:5" is B's share as a reader.
//   - "unready" means that the guard's mark does not fit the server, so the node must not vote.
//   - "settles 4" means that the node settles for four more ticks.
//   - "B1@3" is B's entry in the wait queue. B arrived in the third tick.
//   - "ahead 5" means that the node's clock has jumped forward by five ticks.
std::string text_of(const Node& node) {
  std::string out = "-";
  if (node.ticks > 0)
    out = name_of(node.owner.client - 1) + std::to_string(node.owner.call) + ':' + std::to_string(node.ticks);
  for (int c = 0; c < kMaxClients; ++c) {
    const auto& share = node.shares[static_cast<std::size_t>(c)];
    if (share.ticks > 0)
      out += " r" + name_of(c) + std::to_string(share.call) + ':' + std::to_string(share.ticks);
  }
  if (!node.as_marked()) out += " unready";
  if (node.settling > 0) out += " settles " + std::to_string(node.settling);
  for (int c = 0; c < kMaxClients; ++c) {
    const auto& entry = node.queue[static_cast<std::size_t>(c)];
    if (entry.arrival > 0)
      out += " " + name_of(c) + std::to_string(entry.call) + "@" + std::to_string(entry.arrival);
  }
  if (node.ahead > 0) out += " ahead " + std::to_string(node.ahead);
  return out;
}

std::string text_of(const core::Session& session, core::Instant now) {
  constexpr const char* kNames[] = {"idle",  "begins", "asks",   "backs off", "holds",
                                    "ended", "adopts", "queues", "confirms"};
  std::string out = kNames[static_cast<std::size_t>(session.phase())];
  if (session.phase() != Phase::held) return out;
  const auto left = core::remaining(session.valid_until(), now);
  return out + (left > Micros{0} ? ' ' + std::to_string(left.count()) + " us" : std::string(", over"));
}

std::string text_of(LossKind kind) {
  switch (kind) {
    case LossKind::restart:
      return "restarts and forgets";
    case LossKind::resync:
      return "copies old data";
    case LossKind::flush:
      return "is flushed";
  }
  return {};
}

std::string text_of(const Step& step, int jump_ticks) {
  const std::string who = name_of(step.client);
  const std::string node = "node " + std::to_string(step.node + 1);
  switch (step.kind) {
    case StepKind::tick:
      return "2 ms pass";
    case StepKind::begin:
      return who + " asks for the lock";
    case StepKind::execute:
      return node + " executes " + who + "'s next request";
    case StepKind::hear:
      return who + " gets an answer from " + node;
    case StepKind::wake:
      return who + "'s timer fires";
    case StepKind::release:
      return who + " releases";
    case StepKind::pass:
      return who + (step.extra == 0 ? " offers its lease" : " offers, then uses its token");
    case StepKind::expire:
      return node + "'s fast clock ends the key";
    case StepKind::disconnect:
      return who + "'s connection to " + node + " breaks";
    case StepKind::hand_over:
      return who + " notices the end of " + node;
    case StepKind::time_out:
      return who + "'s request to " + node + " times out";
    case StepKind::orphan_runs:
      return node + " executes " + who + "'s old request";
    case StepKind::orphan_lost:
      return node + " drops " + who + "'s old requests";
    case StepKind::lose:
      return node + ' ' + text_of(static_cast<LossKind>(step.extra));
    case StepKind::outage:
      return "each node " + text_of(static_cast<LossKind>(step.extra));
    case StepKind::repair:
      return "a third party repairs " + node;
    case StepKind::alarm:
      return "a third party settles " + node;
    case StepKind::jump:
      return node + "'s clock jumps " + std::to_string(jump_ticks);
    case StepKind::hear_message:
      return who + " gets " + node + "'s hand-over";
    case StepKind::echo:
      return who + " gets " + node + "'s hand-over, twice";
    case StepKind::lose_messages:
      return who + " misses " + node + "'s hand-over";
    case StepKind::die:
      return who + " dies";
    case StepKind::cancel:
      return who + " stops waiting";
    case StepKind::verify:
      return who + " verifies the nodes";
  }
  return {};
}

}  // namespace

std::string Model::describe(const Step& step, const State& after) const {
  std::string line =
      padded(std::to_string(2 * after.at.tick) + " ms", 6) + padded(text_of(step, bounds_.jump_ticks), 34);
  const std::size_t width = (bounds_.guard ? 22U : 5U) + (bounds_.wait_queue ? 10U : 0U);
  for (int n = 0; n < bounds_.nodes; ++n)
    line += "| " + padded(text_of(after.at.nodes[static_cast<std::size_t>(n)]), width);
  for (int c = 0; c < kMaxClients; ++c) {
    if (!takes_part(c)) continue;
    const auto& session = after.callers[static_cast<std::size_t>(c)].session;
    line += "| " + name_of(c) + ' ' + padded(text_of(session, now(after)), 14);
  }
  line.resize(line.find_last_not_of(' ') + 1);
  return line;
}

}  // namespace redlock::search
