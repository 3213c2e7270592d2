// What is known about a key of a client, which is a lock, and how a command changes it.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "core/base/time.h"
#include "redlock/result.h"
#include "redlock/token.h"

namespace redlock::keeper {

using core::Instant;
using core::Micros;
using core::Millis;

// The life of a lock that lasts until it is released.
inline constexpr Millis kEndless = Millis::max();

struct KeyState {
  enum class Kind : std::uint8_t {
    assumed,  // nobody has asked the nodes; most locks that somebody wants are free
    missing,  // nobody holds the lock
    taken,    // the nodes have refused the lock, but were not asked who has it
    held      // the members below say who
  };

  Kind kind = Kind::assumed;
  Token token{};  // of the lock on the nodes; empty if only the server of --also has it
  std::optional<std::string>
      value{};               // what a client of an agent has stored; none if the holder is another program
  Millis left{0};            // how long the client may rely on the lock
  std::uint64_t change = 0;  // identifies the latest command that changed the lock
  bool noted = false;        // an agent of version 0.2 gave the lock, and only that one can change its value
  bool remembered = false;   // the nodes were not asked, so another agent may have changed the lock since

  friend bool operator==(const KeyState&, const KeyState&) = default;
};

struct Change {
  enum class Kind : std::uint8_t { take, extend, release };

  Kind kind = Kind::take;
  std::string name{};
  // ---- take and extend
  std::string value{};
  Millis life{0};           // from now on
  bool keeps_life = false;  // `life` is only what the lock had left
  // ---- extend and release: what the client saw. The change is refused if the lock is another by now
  Token token{};
  std::optional<std::uint64_t> change{};  // none: the token is enough
  std::string before{};

  friend bool operator==(const Change&, const Change&) = default;
};

struct Outcome {
  bool made = false;         // otherwise the lock has another holder or value than the client believed
  Token token{};             // of a lock that was taken
  Instant valid_until{};     // of a lock that was taken or extended: until when no renewal is needed
  bool is_long = false;      // the lock is renewed
  bool contested = false;    // a take was refused, and see core::Found
  std::uint64_t change = 0;  // of a take; see KeyState
};

// The errors are answers for a client.
using Looked = std::function<void(expected<KeyState, std::string>)>;
using Made = std::function<void(expected<Outcome, std::string>)>;

// Where the locks are. Call it only from inside an event of the client (Nodes::later()).
class Store {
 public:
  virtual ~Store() = default;
  // What is known without asking the nodes.
  virtual KeyState known(const std::string& name) = 0;
  // These call back exactly once, and never from inside the call.
  virtual void look(const std::string& name, Looked done) = 0;
  virtual void make(const Change& change, Made done) = 0;
};

}  // namespace redlock::keeper
