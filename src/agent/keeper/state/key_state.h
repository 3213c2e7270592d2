// Each key that a client of the agent uses is a lock. These types describe what the agent knows about such a
// key, and how a command changes it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "agent/keeper/state/contents.h"
#include "lock/core/base/time.h"
#include "redlock/name.h"
#include "redlock/result.h"
#include "redlock/token.h"

namespace redlock::keeper {

using core::Instant;
using core::Micros;
using core::Millis;

// The TTL of a key without expiry.
inline constexpr Millis kEndless = Millis::max();

struct KeyState {
  enum class Kind : std::uint8_t {
    assumed,  // the nodes were not asked; the lock is assumed to be free, as most are
    missing,  // nobody holds the lock
    taken,    // the nodes have refused the lock, but were not asked who has it
    held      // the members below describe the holder
  };

  Kind kind = Kind::assumed;
  Token token{};  // the lock's token; {} if the key exists only on the Redis server given with --also
  // The value that a client of an agent has stored. None if the lock was not taken through an agent.
  std::optional<std::string> value{};
  Millis left{0};            // how long the client may rely on the lock
  std::uint64_t change = 0;  // identifies the latest command that changed the lock
  bool noted = false;        // the record is of Value::Kind::noted, so the value cannot change
  bool remembered = false;   // the nodes were not asked, so another agent may have changed the lock since
  bool is_counter = false;   // a client has used the key with INCR
  bool is_reserved = false;  // of a missing key: an agent keeps it for a client that polls (locks/polling.h)

  friend bool operator==(const KeyState&, const KeyState&) = default;
};

struct Change {
  enum class Kind : std::uint8_t { take, extend, release };

  Kind kind = Kind::take;
  std::string name{};
  // ---- take and extend
  std::string value{};
  Millis ttl{0};           // from now on; commands/limits.h keeps a new TTL within max_ttl
  bool keeps_ttl = false;  // the command sets no new TTL; `ttl` is what the lock had left
  // ---- extend and release: what the client saw. The change is refused if the lock differs by now
  Token token{};
  std::optional<std::uint64_t> change{};  // KeyState::change; none: only the token must match
  std::string before{};
  bool is_counter = false;  // the key is no lock; only its marker (jobs/counter_job.h) changes
  // ---- release
  bool has_successor = false;  // this agent's next attempt follows at once, so no waiter is to get the lock
  // ---- take
  bool is_unconditional = false;  // the command would have overwritten a key on Redis
  // ---- from the backlog
  // The answers of settling nodes count, so `made` proves nothing. An extension only lengthens the keys.
  bool is_tentative = false;
  // ---- take and extend
  Millis ttl_before{0};
  std::string holder{};  // core::holder_identity() of the client; empty: the stored one stays

  friend bool operator==(const Change&, const Change&) = default;
};

struct Outcome {
  bool made = false;         // otherwise the lock has another holder or value than the client believed
  Token token{};             // of a lock that was taken
  Instant valid_until{};     // of a lock that was taken or extended: the end of the agent's lease
  bool contested = false;    // of a refused take: a client of the library has the lock or waits for it
  std::uint64_t change = 0;  // of a take: its id, as in KeyState::change
  // Of a release that seems to concern an outdated lock, but that some node may have executed: the error for
  // the client.
  std::string doubt{};
};

// A state that a lock has had on some node, or in an agent's memory.
struct Sighting {
  // A sorted set's score only repeats its expiry, so it changes with each extension, and is left out.
  Sighting(Token of, std::uint64_t after, const std::string& value) : token(of), change(after) {
    const Contents contents = read_contents(value);
    value_hash =
        std::hash<std::string>()(contents.type == Contents::Type::sorted_set ? contents.owner() : value);
  }

  Token token;
  std::uint64_t change;  // as in KeyState
  std::size_t value_hash = 0;
  friend bool operator==(const Sighting&, const Sighting&) = default;
};

// What the nodes that answer have stored for a lock, including those that settle. It proves nothing.
struct Peek {
  KeyState state{};           // the newest one; `assumed` if too few nodes have answered to show any
  bool is_decided = false;    // a majority has the key, or no token can have a majority
  bool votes = false;         // a majority has answered and does not settle
  bool is_on_voters = false;  // a majority has the key and does not settle
  bool is_complete = false;   // all nodes have answered
  // ---- if `state` has a value
  bool is_likely = false;             // a majority, of which some nodes settle, has this value
  bool has_first_value = false;       // no command has changed the value, as far as is known
  std::vector<Sighting> sightings{};  // of each node with the key
  Millis shortest_ttl{0};             // of these keys
};

// For errors, which are logged. A very long key probably contains an access token.
inline std::string quoted_key(const std::string& name) {
  return "'" +
         (name.size() <= LockName::kMaxBytes ? printable(name) : printable(name.substr(0, 32)) + "...") + "'";
}

// The error for a command that needs a counter's value, or would replace it.
inline std::string counter_error(const std::string& name) {
  return "ERR " + quoted_key(name) +
         " was used with INCR, which returns fencing tokens and stores no count. For readers or permits, "
         "use REDLOCK.ACQUIRE; to use this key as a lock, DEL it first";
}

// An error is the text of the error reply for the client.
using Looked = std::function<void(expected<KeyState, std::string>)>;
using Peeked = std::function<void(const Peek&)>;
using Made = std::function<void(expected<Outcome, std::string>)>;

// The interface through which commands read and change locks. Call it only from inside an event of the
// client::Client, for example through Nodes::later().
class Store {
 public:
  virtual ~Store() = default;
  // What is known without asking the nodes.
  virtual KeyState known(const std::string& name) = 0;
  // This agent's latest write, even if no node has confirmed it.
  virtual std::optional<Sighting> last_write(const std::string& name) = 0;
  // These call back exactly once, and never from inside the call.
  virtual void look(const std::string& name, Looked done) = 0;
  // If no token has a majority, the result is about `expected` as long as that one may be held.
  virtual void peek(const std::string& name, Token expected, Peeked done) = 0;
  virtual void make(const Change& change, Made done) = 0;
};

}  // namespace redlock::keeper
