// Compiles any text as a script of a client of the agent, and runs it on a lock in each state. Also reads the
// text as the stored value of a lock.
#include <string>
#include <utility>

#include "agent/server/lua/script.h"
#include "tests/model/fuzz/check.h"
#include "tests/model/fuzz/targets.h"

namespace redlock::fuzz {

void agent_script(const std::uint8_t* data, std::size_t size) {
  using Kind = agent::KeyState::Kind;
  const keeper::Contents contents = keeper::read_contents(text_of(data, size));
  FUZZ_CHECK(keeper::read_contents(keeper::stored_text(contents)) == contents);
  agent::Script script{std::string(text_of(data, size))};
  if (std::int64_t steps = 0; script.compile(steps)) return;
  using Type = keeper::Contents::Type;
  const std::pair<Kind, std::string> locks[] = {
      {Kind::assumed, ""},
      {Kind::missing, ""},
      {Kind::taken, ""},
      {Kind::held, "me"},
      {Kind::held, keeper::stored_text({Type::hash, "", {{"me", "1"}}})},
      {Kind::held, keeper::stored_text({Type::sorted_set, "", {{"me", "1"}}})}};
  for (const auto& [kind, value] : locks) {
    const keeper::States states{{"k", {kind, {1, 2}, value, agent::Millis{5000}}}};
    agent::Transaction transaction(states, 0, {});
    transaction.is_in_script = true;
    std::string answer;
    std::int64_t steps = 0;
    append(answer, script.run(transaction, agent::Arguments{"k"}, agent::Arguments{"me", "5000"}, steps), 2);
    FUZZ_CHECK(answer.size() >= 3);
    FUZZ_CHECK(kind != Kind::taken || transaction.changes().empty() || transaction.wanted().empty());
  }
}

}  // namespace redlock::fuzz
