// Reads any bytes as commands of a client of the agent, and executes them. The first byte of the input
// chooses the size of the pieces in which the rest arrives.
#include <algorithm>
#include <string>
#include <vector>

#include "agent/keeper/commands/transaction.h"
#include "agent/keeper/state/value.h"
#include "agent/server/base/ticket_text.h"
#include "agent/server/request_parser.h"
#include "storage/core/value.h"
#include "tests/model/fuzz/check.h"
#include "tests/model/fuzz/targets.h"

namespace redlock::fuzz {
namespace {

struct Commands {
  std::vector<agent::Arguments> read;
  std::string error;
};

Commands read(std::string_view bytes, std::size_t piece) {
  agent::RequestParser parser;
  Commands commands;
  while (!bytes.empty()) {
    parser.add(bytes.substr(0, piece));
    bytes.remove_prefix(std::min(piece, bytes.size()));
    for (;;) {
      auto arguments = parser.next();
      if (!arguments) {
        commands.error = arguments.error();
        return commands;
      }
      if (!*arguments) break;
      commands.read.push_back(std::move(**arguments));
    }
  }
  return commands;
}

void execute(const std::vector<agent::Arguments>& commands, const keeper::States& states) {
  keeper::Transaction transaction(states, 0, {});
  std::string answers;
  for (const auto& arguments : commands) {
    if (arguments.empty()) continue;
    (void)keeper::keys_of(arguments);
    const keeper::Reply reply = transaction.execute(arguments);
    append(answers, reply, 2);
    append(answers, reply, 3);
  }
  for (const keeper::Change& change : transaction.changes()) {
    const auto state = states.find(change.name);
    const bool held = state != states.end() && state->second.kind == keeper::KeyState::Kind::held;
    FUZZ_CHECK(held == (change.kind != keeper::Change::Kind::take));
    FUZZ_CHECK(!held || state->second.value);  // locks of other programs never change
    FUZZ_CHECK(change.kind == keeper::Change::Kind::release || change.ttl > keeper::Millis{0});
  }
}

}  // namespace

void agent_requests(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return;
  // The same bytes may be what a node has stored for an agent.
  if (const auto value = keeper::read_body(text_of(data, size)))
    FUZZ_CHECK(keeper::read_body(keeper::body_of(*value)) == value);
  if (const auto found = core::read_found(text_of(data, size)))
    FUZZ_CHECK(core::read_found(core::found_text(*found)) == found);
  // Or a ticket, which fits only its own request.
  const keeper::Leases::Request request{{*LockName::make("a")}};
  const keeper::Ticket ticket{{Token{1, size}}, data[0]};
  const std::string id(text_of(data, size));
  const std::string issued = agent::ticket_text(ticket, id, request);
  FUZZ_CHECK(agent::read_ticket(issued, id, request) == ticket);
  FUZZ_CHECK(!agent::read_ticket(id, id, request) && !agent::read_ticket(issued, id + "x", request));
  const std::string_view bytes = text_of(data + 1, size - 1);
  const Commands whole = read(bytes, std::max<std::size_t>(bytes.size(), 1));
  const Commands cut = read(bytes, std::size_t{data[0]} + 1);
  FUZZ_CHECK(whole.read == cut.read);
  FUZZ_CHECK(whole.error.empty() == cut.error.empty());
  const keeper::States states{
      {"a", {keeper::KeyState::Kind::held, {1, 2}, "me", keeper::Millis{5000}}},
      {"b", {keeper::KeyState::Kind::held, {3, 4}, std::nullopt, keeper::Millis{5000}}},
      {"c", {keeper::KeyState::Kind::taken}},
      {"d", {keeper::KeyState::Kind::missing}}};
  execute(whole.read, states);
}

}  // namespace redlock::fuzz
