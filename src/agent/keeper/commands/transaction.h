// The keys of a client's *program* in memory: one command, the commands between MULTI and EXEC, or a script.
// The program first runs here, on states that are known or assumed, and this class records its changes.
// operations.h then makes them on the nodes. If the real states turn out to differ, the program runs again.
// command_table.h lists the commands.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "agent/keeper/commands/lock_place.h"
#include "agent/keeper/commands/reply.h"
#include "agent/keeper/state/contents.h"
#include "agent/keeper/state/key_state.h"

namespace redlock::keeper {

// A command: its name, followed by its arguments.
using Arguments = std::vector<std::string>;
using States = std::map<std::string, KeyState>;  // by the name of the lock

// What a client has published.
struct Message {
  static constexpr std::size_t kMaxBytes = 4096;  // of channel and text together

  std::string channel;
  std::string text;
  friend bool operator==(const Message&, const Message&) = default;
};

// A key, as the program has left it so far.
struct Key {
  KeyState before;
  bool exists = false;
  Contents contents{};
  Millis ttl{0};  // from now on; or kEndless
  bool changed = false;
  bool sets_ttl = false;
  bool relied_on = false;   // what the program does to other keys may depend on this one
  bool compared = false;    // the program has seen the value, or makes sure that it is the right one
  bool is_others = false;   // the program has looked for a field of this hash, and found another owner's
  bool is_awaited = false;  // a script has then read its TTL, for which its client probably sleeps
  bool is_unconditional = false;  // the program has set it without making sure that it is free
  bool is_deleted = false;        // the program has sent DEL for it
  bool is_pushed = false;         // the program makes it a signal, which is set after all other changes

  // Whether the lock was not taken through an agent, but for example with the library. A client of the agent
  // cannot own it, so it may not change it.
  [[nodiscard]] bool is_foreign() const { return exists && !changed && !before.value; }
  [[nodiscard]] bool differs() const {
    return changed && !is_pushed && (exists || before.kind == KeyState::Kind::held);
  }
};

class Transaction {
 public:
  // The commands refer to keys of the `selected` database. A key that is not in `states` is assumed to be
  // free. `states` must outlive this object. `now` is the time since 1970.
  Transaction(const States& states, std::uint32_t selected, Micros now)
      : database(selected), states_(states), now_(now) {}

  // Returns the reply to one command. A command that the agent does not support, or that would do something
  // that a lock cannot do, fails the whole program: see error().
  Reply execute(const Arguments& args);
  // Ends the whole program with this error.
  Reply fail(const std::string& text);
  // For WATCH: returns a text that differs whenever the lock has changed; none if its holder is not known
  // yet.
  std::optional<std::string> watch(const std::string& key);

  // A noted lock has only a digest of a long value. `reveal` gets the stored text. It returns
  // the argument of the client's command that has this digest, or else the stored text.
  void reveal_by(std::function<std::string(const std::string&)> reveal) { reveal_ = std::move(reveal); }

  // Tells whether the program's connection has acquired the lock that has this state (claims.h). May be
  // empty.
  std::function<bool(const KeyState&)> is_claimed;
  std::string holder;  // as in Change
  std::uint32_t database;
  bool is_in_script = false;
  bool is_read_only = false;

  // ---- for the commands
  Key& at(const std::string& key);
  [[nodiscard]] bool has_used(const std::string& key) const { return keys_.contains(lock_of(key)); }
  // Returns whether the key's holder is known. If not, adds the lock to wanted(), and the command must return
  // wait().
  bool sees(const std::string& key);
  // Like sees(), but for the key's remaining TTL. A state that the agent only remembers is not enough for
  // that.
  bool sees_ttl(const std::string& key);
  static Reply wait();
  // Returns the reply that ends a command on this existing key: wait(), or an error if the key has another
  // type. A foreign lock has no known type, so it passes.
  std::optional<Reply> refusal(const std::string& key, Contents::Type type);
  // Converts a command's duration, or with `is_moment` its time since 1970, to the TTL of a key.
  [[nodiscard]] std::optional<Millis> ttl(const std::string& number, Millis unit, bool is_moment) const;
  // Returns the time for the program to see.
  Micros read_clock();
  [[nodiscard]] bool has_read_clock() const { return has_read_clock_; }
  Reply publish(Message message);

  // ---- when the program has ended
  // If set, the client gets this error instead of the program's reply, and no change may be made.
  [[nodiscard]] const std::optional<std::string>& error() const { return error_; }
  // The locks whose states must be asked for before the program can be answered.
  [[nodiscard]] std::vector<std::string> wanted() const;
  [[nodiscard]] std::vector<Change> changes();
  // The locks that the program leaves as they are, although its changes may depend on them.
  [[nodiscard]] std::vector<std::string> premises() const;
  // The locks with Key::is_awaited.
  [[nodiscard]] std::vector<std::string> awaited() const;
  // What follows once the changes are made: the signals to set, and the messages to publish.
  [[nodiscard]] std::vector<Change> signals() const;
  [[nodiscard]] const std::vector<Message>& messages() const { return messages_; }

 private:
  [[nodiscard]] std::string lock_of(const std::string& key) const { return LockPlace{database, key}.name(); }
  void check(const std::vector<Change>& changes);
  void check_signals();

  const States& states_;
  Micros now_;
  bool has_read_clock_ = false;
  std::map<std::string, Key> keys_;  // by the name of the lock
  std::function<std::string(const std::string&)> reveal_;
  std::size_t name_bytes_ = 0;
  std::set<std::string> wanted_;
  std::vector<Message> messages_;
  std::optional<std::string> error_;
};

// Returns the keys that such a command names, or none if it is not a command on keys.
std::vector<std::string> keys_of(const Arguments& args);
// Whether this is a command on keys that changes nothing.
bool only_reads(const Arguments& args);
std::string upper(std::string_view text);
// The answer to a command with too few or too many arguments.
Reply wrong_number(const Arguments& args);

}  // namespace redlock::keeper
