// A *program* of a client of the agent: one command, the commands between MULTI and EXEC, or a script.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "agent/keeper/commands/claims.h"
#include "agent/keeper/commands/reply.h"
#include "agent/keeper/commands/slow_lane.h"
#include "agent/keeper/commands/transaction.h"

namespace redlock::keeper {

struct Program {
  enum class Use : std::uint8_t {
    writes,  // perhaps
    reads,
    watches  // it reads after WATCH (watched_read.h)
  };

  // Memory that `run` shares with other programs.
  struct Script {
    const void* id = nullptr;
    std::size_t bytes = 0;
  };

  std::vector<std::string> keys;  // the keys that the client named; a script may use others as well
  std::uint32_t database;         // of the keys
  // It may be called several times, so it must have no side effects. The backlog may call it after the reply,
  // so it must not refer to anything that ends with the command.
  std::function<Reply(Transaction&)> run;
  SlowLane::Rank rank{};  // empty: the program is always fast
  Use use = Use::writes;
  std::uint64_t client = 0;  // identifies the connection (claims.h); 0: unknown
  std::size_t bytes = 0;     // roughly the memory that `run` keeps, apart from `script`
  Script script{};
  // If `run` only wraps the client's command, this is the command itself. It may run after the reply.
  std::function<Reply(Transaction&)> wrapped{};
  std::string holder{};  // as in Change

  // Returns the transaction for one run. `now` is the time since 1970.
  [[nodiscard]] Transaction begin(const States& states, Micros now, const Claims& claims) const {
    Transaction transaction(states, database, now);
    transaction.holder = holder;
    transaction.is_claimed = [&claims, who = client](const KeyState& state) {
      return state.value && claims.has(who, state.token, *state.value);
    };
    return transaction;
  }
  // Whether the program takes a lock if its keys are free.
  [[nodiscard]] bool would_take(Micros now) const {
    const States free;
    Transaction transaction(free, database, now);
    run(transaction);
    return !transaction.changes().empty();
  }
};

}  // namespace redlock::keeper
