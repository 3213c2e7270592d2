#include "agent/keeper/commands/transaction.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "agent/keeper/commands/command_table.h"
#include "agent/keeper/state/value.h"
#include "lock/core/base/fields.h"
#include "redlock/name.h"

namespace redlock::keeper {
namespace {

// The longest TTL that a command may give a key, in ms. Redis refuses huge values, too.
constexpr std::int64_t kMaxTtlMillis = std::int64_t{1} << 52;
// The longest TTL of a signal.
constexpr Millis kSignalTtl{5000};
// The most signals and messages of one program.
constexpr std::size_t kMaxSignals = 16;
constexpr std::size_t kMaxMessages = 100;
constexpr std::size_t kMaxNameBytes = 2U << 20U;  // of all its keys together
// A script may ask a server about itself with these, under redis.pcall, and go on after an error. That is not
// so for other refused commands: a script that ignored their errors could report a lock that it has not
// stored.
constexpr std::string_view kProbes[] = {"ACL",  "CLIENT", "CLUSTER", "COMMAND", "CONFIG", "HELLO",
                                        "INFO", "MODULE", "PUBSUB",  "ROLE",    "WAIT"};

const Command* find(std::string_view name) {
  static const auto by_name = [] {
    std::unordered_map<std::string_view, const Command*> all;
    for (const auto group : {key_commands(), string_commands(), member_commands()})
      for (const Command& command : group) all.emplace(command.name, &command);
    return all;
  }();
  const auto found = by_name.find(name);
  return found == by_name.end() ? nullptr : found->second;
}

// Whether the command's result does not depend on the value or the TTL of its keys.
bool works_on_counters(std::string_view name, const Arguments& args) {
  const bool sets_ttl = name.find("EXPIRE") != std::string_view::npos && args.size() == 3;
  return sets_ttl || name == "DEL" || name == "UNLINK" || name == "EXISTS" || name == "TYPE";
}

Change change_of(Change::Kind kind, const std::string& name, const Key& key) {
  Change made{kind, name};
  if (kind != Change::Kind::release) {
    made.value = stored_text(key.contents);
    made.ttl = key.ttl;
    made.keeps_ttl = !key.sets_ttl;
    made.is_unconditional = key.is_unconditional;
  }
  if (kind != Change::Kind::take) {
    made.token = key.before.token;
    made.change = key.before.change;
    made.before = key.before.value.value_or("");
    made.ttl_before = key.before.left;
    made.is_counter = key.before.is_counter;
  }
  return made;
}

}  // namespace

Reply wrong_number(const Arguments& args) {
  return Reply::error("ERR wrong number of arguments for '" + args.front() + "' command");
}

Reply refuse_theft(Transaction& keys, const std::string& key) {
  return keys.fail("ERR cannot overwrite the key " + quoted_key(key) +
                   ", because this would take the lock away from its holder. To acquire it, use SET with "
                   "NX; to replace your own value, keep at least its TTL, or add IFEQ");
}

std::string upper(std::string_view text) {
  std::string result(text);
  std::transform(result.begin(), result.end(), result.begin(),
                 [](char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c; });
  return result;
}

std::vector<std::string> keys_of(const Arguments& args) {
  const Command* const command = find(upper(args.front()));
  if (command == nullptr || command->keys == Command::Keys::none || args.size() < 2) return {};
  if (command->keys == Command::Keys::first) return {args[1]};
  std::vector<std::string> keys;
  for (std::size_t i = 1; i < args.size(); i += command->keys == Command::Keys::all ? 1U : 2U)
    keys.push_back(args[i]);
  return keys;
}

bool has_wrong_number(const Arguments& args) {
  const Command* const command = find(upper(args.front()));
  return command != nullptr && !command->accepts(args.size());
}

bool only_reads(const Arguments& args) {
  const Command* const command = find(upper(args.front()));
  return command != nullptr && command->use == Command::Use::reads;
}

// Also records on which keys the program's later commands may depend: those that it found free, or whose
// value it has read. A lock that it only found taken does not count, since that just makes a program do less.
Reply Transaction::execute(const Arguments& args) {
  const std::string name = upper(args.front());
  const Command* const command = find(name);
  if (name == "FLUSHALL" || name == "FLUSHDB")
    return fail(
        "ERR " + quoted_key(args.front()) +
        " is not supported, because it would free held locks. For tests, start the redlock agent with "
        "--dev, or add dev=true to its nodes");
  if (command == nullptr) {
    const std::string why =
        "ERR " + quoted_key(args.front().substr(0, 40)) +
        " is not supported. The redlock agent stores only locks; send other data to a Redis "
        "server. For semaphores and shared locks, use REDLOCK.ACQUIRE";
    return std::ranges::find(kProbes, name) != std::end(kProbes) ? Reply::error(why) : fail(why);
  }
  if (!command->accepts(args.size())) return wrong_number(args);
  if (is_read_only && command->use == Command::Use::writes)
    return Reply::error("ERR Write commands are not allowed from read-only scripts");
  const std::vector<std::string> named = keys_of(args);
  for (const std::string& key : named)
    if (has_used(key) && at(key).is_pushed && name != "EXPIRE" && name != "PEXPIRE")
      return fail("ERR the list " + quoted_key(key) +
                  " can hold only one element, because the agent supports lists only for release "
                  "notifications. For semaphores, use REDLOCK.ACQUIRE");
  Reply reply = command->run(*this, args);
  for (const std::string& key : named) {
    const auto found = keys_.find(lock_of(key));
    if (found == keys_.end()) continue;
    if (found->second.before.is_counter && !works_on_counters(name, args))
      return fail(counter_error(found->first));
    found->second.relied_on = found->second.relied_on || !found->second.exists || found->second.compared;
  }
  return reply;
}

std::optional<std::string> Transaction::watch(const std::string& key) {
  Key& found = at(key);
  found.relied_on = true;
  if (!sees(key)) return std::nullopt;
  if (found.before.is_counter) fail(counter_error(lock_of(key)));
  const KeyState& state = found.before;
  if (!found.exists) return "";
  found.compared = true;
  const bool has_record = state.token != Token{};
  return state.token.to_string() + std::to_string(state.change) + (has_record ? "" : found.contents.text);
}

// ---- for the commands

Key& Transaction::at(const std::string& key) {
  const std::string name = lock_of(key);
  const auto found = keys_.find(name);
  if (found != keys_.end()) return found->second;
  if ((name_bytes_ += name.size()) > kMaxNameBytes)
    fail("ERR the keys of a script or transaction are limited to " + std::to_string(kMaxNameBytes) +
         " bytes in total");
  Key& made = keys_[name];
  if (const auto state = states_.find(name); state != states_.end()) made.before = state->second;
  if (made.before.is_counter)
    made.before = {.kind = KeyState::Kind::held, .value = "", .left = kEndless, .is_counter = true};
  if (made.before.noted && made.before.value && reveal_) made.before.value = reveal_(*made.before.value);
  const KeyState& before = made.before;
  made.exists = before.kind == KeyState::Kind::taken || before.kind == KeyState::Kind::held;
  if (before.kind == KeyState::Kind::held) {
    made.contents = before.value ? read_contents(*before.value) : Contents{.text = before.token.to_string()};
    made.ttl = before.left;
  }
  return made;
}

bool Transaction::sees(const std::string& key) {
  const Key& found = at(key);
  const bool is_known = found.changed || found.before.kind != KeyState::Kind::taken;
  if (!is_known) wanted_.insert(lock_of(key));
  return is_known;
}

bool Transaction::sees_ttl(const std::string& key) {
  const Key& found = at(key);
  if (found.sets_ttl || !found.before.remembered) return sees(key);
  wanted_.insert(lock_of(key));
  return false;
}

// Ends the program early. It runs again when the states are known.
Reply Transaction::wait() {
  return Reply::error("ERR the lock's holder is not known yet");
}

std::optional<Reply> Transaction::refusal(const std::string& key, Contents::Type type) {
  const Key& found = at(key);
  if (!sees(key)) return wait();
  if (!found.exists || found.is_foreign() || found.contents.type == type) return std::nullopt;
  return Reply::error("WRONGTYPE Operation against a key holding the wrong kind of value");
}

Reply Transaction::fail(const std::string& text) {
  if (!error_) error_ = text;
  return Reply::error(*error_);
}

std::optional<Millis> Transaction::ttl(const std::string& text, Millis unit, bool is_moment) const {
  const auto value = core::parse_number<std::int64_t>(text);
  if (!value || *value > kMaxTtlMillis / unit.count() || *value < -kMaxTtlMillis / unit.count())
    return std::nullopt;
  const Millis given = *value * unit;
  if (!is_moment) return given;
  return given - std::chrono::floor<Millis>(now_);
}

Micros Transaction::read_clock() {
  has_read_clock_ = true;
  return now_;
}

Reply Transaction::publish(Message message) {
  if (message.channel.size() + message.text.size() > Message::kMaxBytes)
    return fail("ERR the combined size of a message and its channel name cannot exceed " +
                std::to_string(Message::kMaxBytes) + " bytes");
  if (messages_.size() == kMaxMessages)
    return fail("ERR a script can publish at most " + std::to_string(kMaxMessages) + " messages");
  messages_.push_back(std::move(message));
  return Reply::integer(0);
}

// ---- when the program has ended

// A key that was assumed to be free must be read from the nodes, unless the program takes it. Taking it tests
// the assumption anyway. A take without a TTL would be refused, but may stand for a change that keeps the TTL
// of a held lock, as HINCRBY does.
std::vector<std::string> Transaction::wanted() const {
  if (name_bytes_ > kMaxNameBytes) return {};
  std::set<std::string> names = wanted_;
  for (const auto& [name, key] : keys_) {
    const bool is_taken = key.changed && key.exists && (key.ttl != kEndless || key.is_pushed);
    if (key.before.kind == KeyState::Kind::assumed && !is_taken) names.insert(name);
  }
  return {names.begin(), names.end()};
}

std::vector<Change> Transaction::changes() {
  std::vector<Change> changes;
  for (const auto& [name, key] : keys_) {
    const bool existed = key.before.kind == KeyState::Kind::held;
    if (!key.differs()) continue;
    const auto kind = !key.exists ? Change::Kind::release
                      : existed   ? Change::Kind::extend
                                  : Change::Kind::take;
    changes.push_back(change_of(kind, name, key));
    if (key.exists && (!existed || key.before.value != changes.back().value)) changes.back().holder = holder;
  }
  check(changes);
  check_signals();
  if (error_) changes.clear();
  return changes;
}

std::vector<std::string> Transaction::premises() const {
  std::vector<std::string> names;
  for (const auto& [name, key] : keys_)
    if (key.relied_on && !key.differs() && !key.is_pushed) names.push_back(name);
  return names;
}

std::vector<std::string> Transaction::awaited() const {
  std::vector<std::string> names;
  for (const auto& [name, key] : keys_)
    if (key.is_awaited && key.before.kind == KeyState::Kind::held) names.push_back(name);
  return names;
}

std::vector<Change> Transaction::signals() const {
  std::vector<Change> signals;
  for (const auto& [name, key] : keys_)
    if (key.is_pushed && key.exists)
      signals.push_back({Change::Kind::take, name, key.contents.text, std::min(key.ttl, kSignalTtl)});
  return signals;
}

// Fails the program if its changes cannot be made safely. Each lock is decided by its own majority, so the
// agent cannot guarantee that one lock stays unchanged while it changes another. Only a take can be given
// back. So a program that only takes locks may depend on others, and takes may come with other changes;
// operations.h says how.
void Transaction::check(const std::vector<Change>& changes) {
  const auto changes_a_held_lock = [](const Change& change) { return change.kind != Change::Kind::take; };
  for (const Change& change : changes)
    if (change.value.size() > Value::kMaxBytes)
      fail("ERR a lock value is limited to " + std::to_string(Value::kMaxBytes) + " bytes; this one has " +
           std::to_string(change.value.size()));
  const auto first = std::ranges::find_if(changes, changes_a_held_lock);
  if (first == changes.end()) return;
  const std::vector<std::string> others = premises();
  const auto owned =
      std::ranges::find_if(others, [this](const auto& name) { return keys_.at(name).compared; });
  const bool has_takes = !std::ranges::all_of(changes, changes_a_held_lock);
  for (const Change& change : changes) {
    const Key& key = keys_.at(change.name);
    const bool takes = change.kind == Change::Kind::take;
    const bool is_new_value = change.kind == Change::Kind::extend && change.value != change.before;
    if (is_new_value && key.before.noted)
      fail(
          "ERR the value of " + quoted_key(change.name) +
          " cannot be changed, because a version 0.2 agent stored it; release the lock and acquire it again");
    if (!takes && (change.kind != first->kind || (has_takes && !key.compared)))
      fail("ERR " + quoted_key(changes.front().name) + " and " +
           quoted_key(change.name == changes.front().name ? changes.back().name : change.name) +
           " cannot be changed in different ways by one script or transaction; apply the same operation "
           "(acquire, extend or release) to all of the locks");
    if ((is_new_value || takes) && !others.empty())
      fail("ERR a script or transaction cannot set " + quoted_key(change.name) + " based on the state of " +
           quoted_key(others.front()) +
           ", which could change concurrently; acquire both locks, or access only one of the two keys");
    // A change is allowed if the program has compared that lock's own value. So a script that compares each
    // of its locks may skip those that it has lost.
    if (!key.compared && owned != others.end())
      fail("ERR a script or transaction cannot change " + quoted_key(change.name) +
           " based on the state of " + quoted_key(*owned) +
           ", which could change concurrently; check each lock's own value before changing that lock");
  }
}

// A list that is filled on its own holds the permits of a semaphore, or other data. The program has not
// asked what the list's key holds, so it must not give or extend any lock.
void Transaction::check_signals() {
  const std::vector<Change> all = signals();
  const auto is_large = [](const Change& signal) { return signal.value.size() > Message::kMaxBytes; };
  if (all.size() > kMaxSignals || std::ranges::any_of(all, is_large))
    fail("ERR a script can push to at most " + std::to_string(kMaxSignals) +
         " lists, and each pushed element is limited to " + std::to_string(Message::kMaxBytes) + " bytes");
  const auto pushed = std::ranges::find_if(keys_, [](const auto& entry) { return entry.second.is_pushed; });
  const auto releases = [](const auto& entry) { return entry.second.is_deleted && !entry.second.is_pushed; };
  const auto keeps = [](const auto& entry) { return entry.second.differs() && entry.second.exists; };
  if (pushed != keys_.end() && (std::ranges::none_of(keys_, releases) || std::ranges::any_of(keys_, keeps)))
    fail("ERR the list " + quoted_key(pushed->first) +
         " cannot be modified: the agent supports lists only for release notifications. A script that pushes "
         "to a list must release a lock and must not acquire or extend one. For semaphores, use "
         "REDLOCK.ACQUIRE");
}

}  // namespace redlock::keeper
