#include "keeper/commands/transaction.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <string_view>
#include <utility>

#include "keeper/state/number.h"
#include "keeper/state/value.h"
#include "redlock/name.h"

namespace redlock::keeper {
namespace {

constexpr Millis kMillisecond{1};
constexpr Millis kSecond{1000};
// The longest life that a command may give a key, in ms. Redis refuses huge values, too.
constexpr std::int64_t kLongest = std::int64_t{1} << 52;

// `least` and `most` limit the number of words of a command, including its name; 0 means no limit. The word after
// the name is a key. With `many_keys`, all further words are keys, too.
struct Command {
  std::string_view name;
  std::size_t least;
  std::size_t most;
  bool many_keys = false;
};
constexpr Command kCommands[] = {
    {"SET", 3, 0},    {"SETNX", 3, 3},        {"SETEX", 4, 4},     {"PSETEX", 4, 4},
    {"GET", 2, 2},    {"GETDEL", 2, 2},       {"DEL", 2, 0, true}, {"UNLINK", 2, 0, true},
    {"DELEX", 2, 4},  {"EXISTS", 2, 0, true}, {"TTL", 2, 2},       {"PTTL", 2, 2},
    {"EXPIRE", 3, 4}, {"PEXPIRE", 3, 4},      {"EXPIREAT", 3, 4},  {"PEXPIREAT", 3, 4},
    {"TYPE", 2, 2},   {"STRLEN", 2, 2},       {"PERSIST", 2, 2},
};

constexpr std::string_view kReads[] = {"GET", "EXISTS", "TTL", "PTTL", "TYPE", "STRLEN"};

const Command* find(std::string_view name) {
  const auto* const found = std::find_if(std::begin(kCommands), std::end(kCommands),
                                         [&](const Command& one) { return one.name == name; });
  return found == std::end(kCommands) ? nullptr : found;
}

}  // namespace

Reply wrong_number(const Words& words) {
  return Reply::error("ERR wrong number of arguments for '" + words.front() + "' command");
}

std::string upper(std::string_view text) {
  std::string result(text);
  std::transform(result.begin(), result.end(), result.begin(),
                 [](char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c; });
  return result;
}

std::vector<std::string> keys_of(const Words& words) {
  const Command* const command = find(upper(words.front()));
  if (command == nullptr || words.size() < 2) return {};
  if (command->many_keys) return {words.begin() + 1, words.end()};
  return {words[1]};
}

Reply Transaction::dispatch(const Words& words) {
  const std::string name = upper(words.front());
  if (name == "TIME") return time();
  const Command* const command = find(name);
  if (command == nullptr)
    return fail(
        "ERR '" + printable(words.front().substr(0, 40)) +
        "' is not for locks. redlock agent keeps locks only, so other data need a Redis of their own");
  if (words.size() < command->least || (command->most != 0 && words.size() > command->most))
    return wrong_number(words);
  if (is_read_only && std::find(std::begin(kReads), std::end(kReads), name) == std::end(kReads))
    return Reply::error("ERR Write commands are not allowed from read-only scripts");
  if (name == "SET") return set(words);
  if (name == "SETNX") {
    const Reply done = set({"SET", words[1], words[2], "NX"});
    return done.is_error() ? done : Reply::integer(done.kind == Reply::Kind::status ? 1 : 0);
  }
  if (name == "SETEX") return set_with_life(words, kSecond);
  if (name == "PSETEX") return set_with_life(words, kMillisecond);
  if (name == "GET") return get(words);
  if (name == "GETDEL") {
    Reply value = get(words);
    if (value.kind == Reply::Kind::bulk) remove(words);
    return value;
  }
  if (name == "DEL" || name == "UNLINK") return remove(words);
  if (name == "DELEX") return remove_if_equal(words);
  if (name == "EXISTS") return exists(words);
  if (name == "TTL") return time_left(words, kSecond);
  if (name == "PTTL") return time_left(words, kMillisecond);
  if (name == "EXPIRE" || name == "EXPIREAT") return expire(words, kSecond, name == "EXPIREAT");
  if (name == "PEXPIRE" || name == "PEXPIREAT") return expire(words, kMillisecond, name == "PEXPIREAT");
  if (name == "PERSIST") return persist(words);
  if (name == "TYPE") return Reply::status(at(words[1]).exists ? "string" : "none");
  const Reply value = get(words);  // STRLEN
  return value.is_error() ? value : Reply::integer(static_cast<std::int64_t>(value.text.size()));
}

// Also records on which keys the program's later commands may depend: those that it found free, or whose value it
// has read. A lock that it only found taken does not count, since that just makes a program do less.
Reply Transaction::execute(const Words& words) {
  Reply reply = dispatch(words);
  for (const std::string& name : keys_of(words)) {
    Key& key = at(name);
    key.relied_on = key.relied_on || !key.exists || key.compared;
  }
  return reply;
}

std::optional<std::string> Transaction::watch(const std::string& key) {
  Key& found = at(key);
  found.relied_on = true;
  if (!sees(key, found)) return std::nullopt;
  const KeyState& state = found.before;
  if (!found.exists) return "";
  found.compared = true;
  const bool has_record = state.token != Token{} && !state.noted;
  return state.token.to_string() + std::to_string(state.change) + (has_record ? "" : found.value);
}

Transaction::Key& Transaction::at(const std::string& key) {
  const std::string name = lock_of(key);
  const auto found = keys_.find(name);
  if (found != keys_.end()) return found->second;
  Key& made = keys_[name];
  if (const auto state = states_.find(name); state != states_.end()) made.before = state->second;
  if (made.before.noted && made.before.value && reveal_) made.before.value = reveal_(*made.before.value);
  const KeyState& before = made.before;
  made.exists = before.kind == KeyState::Kind::taken || before.kind == KeyState::Kind::held;
  if (before.kind == KeyState::Kind::held) {
    made.value = before.value.value_or(before.token.to_string());
    made.life = before.left;
  }
  return made;
}

bool Transaction::sees(const std::string& key, const Key& found) {
  const bool is_known = found.changed || found.before.kind != KeyState::Kind::taken;
  if (!is_known) wanted_.insert(lock_of(key));
  return is_known;
}

bool Transaction::sees_life(const std::string& key, const Key& found) {
  if (found.sets_life || !found.before.remembered) return sees(key, found);
  wanted_.insert(lock_of(key));
  return false;
}

Reply Transaction::fail(const std::string& text) {
  if (!fault_) fault_ = text;
  return Reply::error(*fault_);
}

// Ends the program early. It runs again when the states are known.
Reply Transaction::wait() {
  return Reply::error("ERR the holder is not known yet");
}

std::optional<Millis> Transaction::life(const std::string& text, Millis unit, bool is_moment) {
  const auto value = read_number<std::int64_t>(text);
  if (!value || *value > kLongest / unit.count() || *value < -kLongest / unit.count()) return std::nullopt;
  const Millis given = *value * unit;
  if (!is_moment) return given;
  return given - std::chrono::floor<Millis>(now_);
}

struct Transaction::SetOptions {
  bool if_missing = false;
  bool if_exists = false;
  bool wants_old = false;
  bool keeps_life = false;
  std::optional<std::string> expected{};
  std::optional<Millis> life{};
};

// Returns the error, if there is one.
std::optional<Reply> Transaction::read_options(const Words& words, SetOptions& options) {
  for (std::size_t i = 3; i < words.size(); ++i) {
    const std::string option = upper(words[i]);
    const bool has_value = i + 1 < words.size();
    const bool is_time = option == "EX" || option == "PX" || option == "EXAT" || option == "PXAT";
    if (option == "NX" && !options.if_exists) {
      options.if_missing = true;
    } else if (option == "XX" && !options.if_missing) {
      options.if_exists = true;
    } else if (option == "GET") {
      options.wants_old = true;
    } else if (option == "KEEPTTL" && !options.life) {
      options.keeps_life = true;
    } else if (option == "IFEQ" && has_value) {
      options.expected = words[++i];
    } else if (is_time && has_value && !options.keeps_life) {
      options.life = life(words[++i], option.front() == 'E' ? kSecond : kMillisecond, option.size() == 4);
      if (!options.life) return Reply::error("ERR value is not an integer or out of range");
      if (read_number<std::int64_t>(words[i]) <= 0)
        return Reply::error("ERR invalid expire time in 'set' command");
    } else {
      return Reply::error("ERR syntax error");
    }
  }
  return std::nullopt;
}

Reply Transaction::set(const Words& words) {
  SetOptions options;
  if (auto error = read_options(words, options)) return std::move(*error);
  if (words[2].size() > Value::kMostBytes)
    return fail("ERR the value of a lock has at most " + std::to_string(Value::kMostBytes) +
                " bytes; this one has " + std::to_string(words[2].size()));
  Key& key = at(words[1]);
  if (options.if_missing && key.exists) return options.wants_old ? get(words) : Reply::nil();
  const bool has_condition = options.if_exists || options.expected;
  if (has_condition && !key.exists) return Reply::nil();
  Reply old = Reply::nil();
  if (key.exists) {
    if (!sees(words[1], key)) return wait();
    old = Reply::bulk(key.value);
    // A lock without a value was not taken through an agent, but for example with the library. A client of the
    // agent cannot own it, so it may not overwrite it.
    const bool is_foreign = !key.changed && !key.before.value;
    if (has_condition && is_foreign) return Reply::nil();
    if (options.expected && key.value != *options.expected) return options.wants_old ? old : Reply::nil();
    if (is_foreign || (!key.compared && !has_condition && !key.changed))
      return fail("ERR this would take the lock '" + printable(words[1]) +
                  "' from its holder; use SET with NX");
  }
  if (!options.keeps_life || !key.exists) {
    key.life = options.life.value_or(kEndless);
    key.sets_life = true;
  }
  key.exists = key.life > Millis{0};
  key.value = words[2];
  key.changed = true;
  return options.wants_old ? old : Reply::ok();
}

Reply Transaction::set_with_life(const Words& words, Millis unit) {
  return set({"SET", words[1], words[3], unit == kSecond ? "EX" : "PX", words[2]});
}

Reply Transaction::get(const Words& words) {
  Key& key = at(words[1]);
  if (!key.exists) return Reply::nil();
  if (!sees(words[1], key)) return wait();
  key.compared = true;
  return Reply::bulk(key.value);
}

Reply Transaction::remove(const Words& words) {
  std::int64_t removed = 0;
  for (std::size_t i = 1; i < words.size(); ++i) {
    Key& key = at(words[i]);
    if (!key.exists) continue;
    if (!sees(words[i], key)) return wait();
    if (!key.changed && !key.before.value) continue;
    key.exists = false;
    key.changed = true;
    ++removed;
  }
  return Reply::integer(removed);
}

Reply Transaction::remove_if_equal(const Words& words) {
  if (words.size() == 2) return remove(words);
  if (words.size() != 4 || upper(words[2]) != "IFEQ") return Reply::error("ERR syntax error");
  Reply value = get(words);
  if (value.is_error()) return value;
  return value.kind == Reply::Kind::bulk && value.text == words[3] ? remove({words[0], words[1]})
                                                                   : Reply::integer(0);
}

Reply Transaction::exists(const Words& words) {
  std::int64_t found = 0;
  for (std::size_t i = 1; i < words.size(); ++i) found += at(words[i]).exists ? 1 : 0;
  return Reply::integer(found);
}

Reply Transaction::time_left(const Words& words, Millis unit) {
  const Key& key = at(words[1]);
  if (!key.exists) return Reply::integer(-2);
  if (!sees_life(words[1], key)) return wait();
  return Reply::integer(key.life == kEndless ? -1 : (key.life + unit / 2) / unit);
}

Reply Transaction::expire(const Words& words, Millis unit, bool is_moment) {
  const std::string option = words.size() == 4 ? upper(words[3]) : "";
  if (words.size() == 4 && option != "NX" && option != "XX" && option != "GT" && option != "LT")
    return Reply::error("ERR Unsupported option " + words[3]);
  const auto wished = life(words[2], unit, is_moment);
  if (!wished) return Reply::error("ERR value is not an integer or out of range");
  Key& key = at(words[1]);
  if (!key.exists) return Reply::integer(0);
  if (!(option.empty() ? sees(words[1], key) : sees_life(words[1], key))) return wait();
  const bool refused = (option == "NX" && key.life != kEndless) || (option == "XX" && key.life == kEndless) ||
                       (option == "GT" && *wished <= key.life) || (option == "LT" && *wished >= key.life);
  if (refused || (!key.changed && !key.before.value)) return Reply::integer(0);
  key.changed = key.sets_life = true;
  key.exists = *wished > Millis{0};
  key.life = *wished;
  return Reply::integer(1);
}

Reply Transaction::persist(const Words& words) {
  Key& key = at(words[1]);
  if (!key.exists) return Reply::integer(0);
  if (!sees_life(words[1], key)) return wait();
  if (key.life == kEndless || (!key.changed && !key.before.value)) return Reply::integer(0);
  key.changed = key.sets_life = true;
  key.life = kEndless;
  return Reply::integer(1);
}

Reply Transaction::time() const {
  const auto micros = now_.count();
  return Reply::array(
      {Reply::bulk(std::to_string(micros / 1000000)), Reply::bulk(std::to_string(micros % 1000000))});
}

// A key that was assumed to be free must be read from the nodes, unless the program takes it. Taking it tests the
// assumption anyway.
std::vector<std::string> Transaction::wanted() const {
  std::set<std::string> names = wanted_;
  for (const auto& [name, key] : keys_)
    if (key.before.kind == KeyState::Kind::assumed && !(key.changed && key.exists)) names.insert(name);
  return {names.begin(), names.end()};
}

Change Transaction::change(Change::Kind kind, const std::string& name, const Key& key) {
  Change made{kind, name};
  if (kind != Change::Kind::release) {
    made.value = key.value;
    made.life = key.life;
    made.keeps_life = !key.sets_life;
  }
  if (kind != Change::Kind::take) {
    made.token = key.before.token;
    made.change = key.before.change;
    made.before = key.before.value.value_or("");
  }
  return made;
}

std::vector<Change> Transaction::changes() {
  std::vector<Change> changes;
  for (const auto& [name, key] : keys_) {
    const bool existed = key.before.kind == KeyState::Kind::held;
    if (!key.differs()) continue;
    const auto kind = !key.exists ? Change::Kind::release
                      : existed   ? Change::Kind::extend
                                  : Change::Kind::take;
    changes.push_back(change(kind, name, key));
  }
  check(changes);
  if (fault_) changes.clear();
  return changes;
}

// Fails the program if its changes cannot be made safely. Each lock is decided by its own majority, so the agent
// cannot guarantee that one lock stays unchanged while it changes another.
void Transaction::check(const std::vector<Change>& changes) {
  const auto kept = [this](bool Key::*use) {
    return std::find_if(keys_.begin(), keys_.end(),
                        [use](const auto& entry) { return entry.second.*use && !entry.second.differs(); });
  };
  const auto other = kept(&Key::relied_on);
  const auto owned = kept(&Key::compared);
  for (const Change& change : changes) {
    const bool is_new_value = change.kind == Change::Kind::extend && change.value != change.before;
    const auto quoted = [](const std::string& name) { return "'" + printable(name) + "'"; };
    if (is_new_value && keys_.at(change.name).before.noted)
      fail("ERR an agent of version 0.2 has given " + quoted(change.name) +
           " to its holder, and only that one can change the value of the lock");
    if (change.kind != changes.front().kind)
      fail("ERR " + quoted(changes.front().name) + " and " + quoted(change.name) +
           " cannot change in different ways at once; take, extend or release all of them");
    if ((is_new_value || change.kind == Change::Kind::take) && other != keys_.end())
      fail("ERR this sets " + quoted(change.name) + " depending on " + quoted(other->first) +
           ", which could change meanwhile; take both locks, or use one");
    // A change is allowed if the program has compared that lock's own value. So a script that compares each of its
    // locks may skip those that it has lost.
    if (!keys_.at(change.name).compared && owned != keys_.end())
      fail("ERR this changes " + quoted(change.name) + " depending on " + quoted(owned->first) +
           ", which could change meanwhile; compare the value of each lock");
  }
}

}  // namespace redlock::keeper
