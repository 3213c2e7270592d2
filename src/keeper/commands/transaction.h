// Executes commands such as SET and GET in memory, on keys whose states are known or assumed, and records the
// changes. Each *program* of a client runs here first: one command, the commands between MULTI and EXEC, or a
// script. operations.h then makes the changes on the nodes. If the real states turn out to differ, the program runs
// again.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "keeper/commands/lock_place.h"
#include "keeper/commands/reply.h"
#include "keeper/state/key_state.h"

namespace redlock::keeper {

// A command and its arguments.
using Words = std::vector<std::string>;
using States = std::map<std::string, KeyState>;  // by the name of the lock

class Transaction {
 public:
  // The commands refer to keys of `database`. A key that is not in `states` is assumed to be free. `states` must
  // outlive this object. `now` is the time since 1970.
  Transaction(const States& states, std::uint32_t database, Micros now)
      : states_(states), database_(database), now_(now) {}

  // Returns the reply to one command. A command that the agent does not support, or that would do something that a
  // lock cannot do, fails the whole program: see fault().
  Reply execute(const Words& words);
  // Ends the whole program with this error.
  Reply fail(const std::string& text);
  bool is_read_only = false;
  // For WATCH: returns a text that differs whenever the lock has changed; none if its holder is not known yet.
  std::optional<std::string> watch(const std::string& key);

  // An agent of version 0.2 stores only a digest of a long value. `reveal` gets the stored text. It returns the
  // argument of the client's command that has this digest, or else the stored text.
  void reveal_by(std::function<std::string(const std::string&)> reveal) { reveal_ = std::move(reveal); }

  // ---- when the program has ended
  // If set, the client gets this error instead of the program's reply, and no change may be made.
  [[nodiscard]] const std::optional<std::string>& fault() const { return fault_; }
  // The locks whose states must be asked for before the program can be answered.
  [[nodiscard]] std::vector<std::string> wanted() const;
  [[nodiscard]] std::vector<Change> changes();

 private:
  struct Key {
    KeyState before;
    bool exists = false;
    std::string value{};
    Millis life{0};  // from now on; or kEndless
    bool changed = false;
    bool sets_life = false;
    bool relied_on = false;  // what the program does to other keys may depend on this one
    bool compared = false;   // the program has seen the value, or makes sure that it is the right one

    [[nodiscard]] bool differs() const { return changed && (exists || before.kind == KeyState::Kind::held); }
  };

  [[nodiscard]] std::string lock_of(const std::string& key) const { return LockPlace{database_, key}.name(); }
  Key& at(const std::string& name);
  // Returns whether the key's holder is known. If not, adds the lock to wanted().
  bool sees(const std::string& name, const Key& key);
  // Like sees(), but for the key's remaining life. A state that the agent only remembers is not enough for that.
  bool sees_life(const std::string& name, const Key& key);
  Reply wait();
  Reply dispatch(const Words& words);

  struct SetOptions;
  std::optional<Reply> read_options(const Words& words, SetOptions& options);
  Reply set(const Words& words);
  Reply set_with_life(const Words& words, Millis unit);
  Reply get(const Words& words);
  Reply remove(const Words& words);
  Reply remove_if_equal(const Words& words);
  Reply exists(const Words& words);
  Reply time_left(const Words& words, Millis unit);
  Reply expire(const Words& words, Millis unit, bool is_moment);
  Reply time() const;
  static Change change(Change::Kind kind, const std::string& name, const Key& key);
  Reply persist(const Words& words);
  void check(const std::vector<Change>& changes);
  std::optional<Millis> life(const std::string& number, Millis unit, bool is_moment);

  const States& states_;
  std::uint32_t database_;
  Micros now_;
  std::map<std::string, Key> keys_;
  std::function<std::string(const std::string&)> reveal_;
  std::set<std::string> wanted_;
  std::optional<std::string> fault_;
};

// Returns the keys that such a command names, or none if it is not a command on keys.
std::vector<std::string> keys_of(const Words& words);
std::string upper(std::string_view text);
// The answer to a command with too few or too many words.
Reply wrong_number(const Words& words);

}  // namespace redlock::keeper
