// Checks what clients of the agent were told against a model of one Redis (rules A1 to A3 of
// docs/internals/agent-protocol.md).
//
// The answers for a key must be those of one server that executes each command at some moment between its
// sending and its answer. Keys may expire late, never early. A command without a definite answer may take
// effect or not, at any later time. If that is a release or a shortening, the lock may also seem free and
// then come back.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "tests/support/verify/history.h"

namespace redlock::verify {

struct Command {
  enum class Kind : std::uint8_t {
    take,     // SET NX
    get,      // `value` is the answer
    extend,   // if the lock has `value`, it gets `next` and a new TTL
    release,  // if the lock has `value`
    hold      // a program of the library has the lock from `sent` on, for `ttl`
  };
  enum class Answer : std::uint8_t {
    yes,
    no,       // nil, or 0
    foreign,  // GET has shown a holder that is no client of an agent
    unknown   // an error, or no answer
  };

  Kind kind = Kind::take;
  std::string who{};
  std::string name{};
  std::string value{};
  std::string next{};
  TrueTime ttl{0};  // for how long the client relies on the lock, from `sent` on; below 0: it stays as it is
  TrueTime sent{0};
  TrueTime answered{0};  // without an answer: when the agent had certainly ended the command
  Answer answer = Answer::unknown;
  bool meets_keys = false;      // keys of a failed take or of the library may have been in its way
  bool never_shortens = false;  // of an extension: the former holder may still rely on its TTL
};

struct Excused {
  std::size_t refusals = 0;  // answers that only `meets_keys` explains
  std::size_t returns = 0;   // locks that seemed free after a failed command, and came back
};

// Returns a text for each lock whose answers no Redis could have given. It begins with "A1" if a client got a
// lock that another one had, otherwise with "A2", and lists the latest commands. Adds to `excused`.
[[nodiscard]] std::vector<std::string> breaches(const std::vector<Command>& commands,
                                                Excused* excused = nullptr);

}  // namespace redlock::verify
