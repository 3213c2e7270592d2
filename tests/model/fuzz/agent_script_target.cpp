// Compiles any text as a script of a client of the agent, and runs it on a lock in each state.
#include <string>

#include "agent/lua/script.h"
#include "model/fuzz/check.h"
#include "model/fuzz/targets.h"

namespace redlock::fuzz {

void agent_script(const std::uint8_t* data, std::size_t size) {
  using Kind = agent::KeyState::Kind;
  const auto script = agent::Script::compile(std::string(text_of(data, size)));
  if (!script) return;
  for (const Kind kind : {Kind::assumed, Kind::missing, Kind::taken, Kind::held}) {
    const keeper::States states{{"k", {kind, {1, 2}, "me", agent::Millis{5000}}}};
    agent::Transaction transaction(states, 0, {});
    std::string answer;
    std::int64_t steps = 0;
    append(answer, (*script)->run(transaction, agent::Words{"k"}, agent::Words{"me", "5000"}, steps), 2);
    FUZZ_CHECK(answer.size() >= 3);
    FUZZ_CHECK(kind != Kind::taken || transaction.changes().empty() || transaction.wanted().empty());
  }
}

}  // namespace redlock::fuzz
