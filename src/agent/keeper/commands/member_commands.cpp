// The commands for a lock whose value is a hash or a sorted set, and for the list that signals a release. A
// lock has one owner. So a hash has one field, and only a program that has found one of its members may add
// to a sorted set. A foreign lock appears as a key with one member that nobody knows.
#include <algorithm>
#include <cmath>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "agent/keeper/commands/command_table.h"
#include "agent/keeper/state/number.h"
#include "lock/core/base/fields.h"
#include "redlock/name.h"

namespace redlock::keeper {
namespace {

using Type = Contents::Type;

// Limits the time of a command. Libraries store an owner and a flag.
constexpr std::size_t kMaxMembers = 16;

Reply count_of(std::size_t count) {
  return Reply::integer(static_cast<std::int64_t>(count));
}

// Runs a command on the key args[1], once its holder is known and its type is right.
template <Type Of, Reply (*Run)(Transaction&, Key&, const Arguments&)>
Reply typed(Transaction& keys, const Arguments& args) {
  if (auto refusal = keys.refusal(args[1], Of)) return std::move(*refusal);
  Key& key = keys.at(args[1]);
  if (!key.exists) key.contents = {Of};
  key.relied_on = true;
  return Run(keys, key, args);
}

// Returns the value of this member, or null.
const std::string* find(Key& key, const std::string& member) {
  const auto found = key.contents.members.find(member);
  if (found == key.contents.members.end()) return nullptr;
  key.compared = true;
  return &found->second;
}

// Returns the error that ends the program if the lock would have another owner besides its own.
std::optional<Reply> store(Transaction& keys, const std::string& name, const std::string& member,
                           std::string value) {
  Key& key = keys.at(name);
  auto& members = key.contents.members;
  const bool is_own = (key.compared || key.changed) && members.size() < kMaxMembers;
  const bool may_join = key.contents.type == Type::sorted_set && is_own;
  if (key.is_foreign() || (key.exists && !members.contains(member) && !may_join))
    return keys.fail("ERR '" + printable(name) +
                     "' would have several owners, but a lock can have only one; for a semaphore or "
                     "read-write lock, use REDLOCK.ACQUIRE with PERMITS or SHARED");
  if (!std::exchange(key.exists, true)) {
    key.ttl = kEndless;
    key.sets_ttl = true;
  }
  key.changed = true;
  members[member] = std::move(value);
  return std::nullopt;
}

void erase(Key& key, const std::string& member) {
  key.contents.members.erase(member);
  key.changed = true;
  key.exists = !key.contents.members.empty();
}

Reply remove_members(Transaction& /*keys*/, Key& key, const Arguments& args) {
  std::size_t removed = 0;
  for (std::size_t i = 2; i < args.size(); ++i) {
    if (find(key, args[i]) == nullptr) continue;
    erase(key, args[i]);
    ++removed;
  }
  return count_of(removed);
}

Reply value_of(Transaction& /*keys*/, Key& key, const Arguments& args) {
  const std::string* const value = find(key, args[2]);
  key.is_others = value == nullptr && key.contents.type != Type::sorted_set;
  return value == nullptr ? Reply::nil() : Reply::bulk(*value);
}

Reply size(Transaction& /*keys*/, Key& key, const Arguments& /*args*/) {
  return count_of(std::max<std::size_t>(key.contents.members.size(), key.exists ? 1 : 0));
}

// ---- hashes

Reply has_field(Transaction& keys, Key& key, const Arguments& args) {
  return count_of(value_of(keys, key, args) == Reply::nil() ? 0 : 1);
}

Reply set_fields(Transaction& keys, Key& key, const Arguments& args) {
  if (args.size() % 2 != 0) return wrong_number(args);
  const std::size_t before = key.contents.members.size();
  for (std::size_t i = 2; i < args.size(); i += 2)
    if (auto error = store(keys, args[1], args[i], args[i + 1])) return std::move(*error);
  return upper(args[0]) == "HMSET" ? Reply::ok() : count_of(key.contents.members.size() - before);
}

Reply set_missing_field(Transaction& keys, Key& key, const Arguments& args) {
  return key.is_foreign() || key.contents.members.contains(args[2]) ? count_of(0)
                                                                    : set_fields(keys, key, args);
}

Reply add_to_field(Transaction& keys, Key& key, const Arguments& args) {
  const auto step = core::parse_number<std::int64_t>(args[3]);
  if (!step) return Reply::error(kNoInteger);
  const std::string* const stored = find(key, args[2]);
  const auto before = stored == nullptr ? 0 : core::parse_number<std::int64_t>(*stored);
  if (!before) return Reply::error("ERR hash value is not an integer");
  std::int64_t sum = 0;
  if (__builtin_add_overflow(*before, *step, &sum))
    return Reply::error("ERR increment or decrement would overflow");
  return store(keys, args[1], args[2], std::to_string(sum)).value_or(Reply::integer(sum));
}

template <bool WithValues>
Reply all_fields(Transaction& /*keys*/, Key& key, const Arguments& /*args*/) {
  key.compared = key.compared || key.exists;
  std::vector<Reply> parts;
  const auto add = [&](const std::string& field, const std::string& value) {
    parts.push_back(Reply::bulk(field));
    if (WithValues) parts.push_back(Reply::bulk(value));
  };
  if (key.is_foreign()) add(key.contents.text, "1");
  for (const auto& [field, value] : key.contents.members) add(field, value);
  return WithValues ? Reply::map(std::move(parts)) : Reply::array(std::move(parts));
}

// ---- sorted sets

std::optional<double> read_score(std::string_view text) {
  if (text.starts_with('+')) text.remove_prefix(1);
  const auto score = parse_fraction(text);
  return score && !std::isnan(*score) ? score : std::nullopt;
}

Reply score_of(Transaction& keys, Key& key, const Arguments& args) {
  const auto score = read_score(value_of(keys, key, args).text);
  return score ? Reply::real(*score) : Reply::nil();
}

Reply add_members(Transaction& keys, Key& key, const Arguments& args) {
  const std::string option = upper(args[2]);
  const std::size_t first = option == "NX" || option == "XX" ? 3 : 2;
  if ((args.size() - first) % 2 != 0) return Reply::error(kSyntaxError);
  for (std::size_t i = first; i < args.size(); i += 2)
    if (!read_score(args[i])) return Reply::error("ERR value is not a valid float");
  const std::size_t before = key.contents.members.size();
  for (std::size_t i = first; i < args.size(); i += 2) {
    if (option == (key.contents.members.contains(args[i + 1]) ? "NX" : "XX")) continue;
    if (auto error = store(keys, args[1], args[i + 1], Reply::real(*read_score(args[i])).text))
      return std::move(*error);
  }
  return count_of(key.contents.members.size() - before);
}

// Returns the members whose scores are between args[2] and args[3]. A limit that begins with "(" is left out.
std::optional<Arguments> in_range(const Key& key, const Arguments& args) {
  const bool above = args[2].starts_with('(');
  const bool below = args[3].starts_with('(');
  const auto low = read_score(std::string_view(args[2]).substr(above ? 1 : 0));
  const auto high = read_score(std::string_view(args[3]).substr(below ? 1 : 0));
  if (!low || !high) return std::nullopt;
  Arguments found;
  for (const auto& [member, text] : key.contents.members) {
    const double score = read_score(text).value_or(0);
    if ((above ? score > *low : score >= *low) && (below ? score < *high : score <= *high))
      found.push_back(member);
  }
  return found;
}

constexpr const char* kNoRange = "ERR min or max is not a float";

Reply count_range(Transaction& /*keys*/, Key& key, const Arguments& args) {
  const auto found = in_range(key, args);
  return found ? count_of(key.is_foreign() ? 1 : found->size()) : Reply::error(kNoRange);
}

// Libraries store the end of a lock as a score, and compare it with TIME. On one Redis that is one clock, but
// agents' clocks may differ. So an owner is never removed by an agent's clock. The lock ends with its key
// instead (rule A1).
Reply remove_range(Transaction& keys, Key& key, const Arguments& args) {
  const auto found = in_range(key, args);
  if (!found) return Reply::error(kNoRange);
  if (!found->empty() && keys.has_read_clock()) {
    if (key.ttl != kEndless) return count_of(0);
    return keys.fail("ERR '" + printable(args[1]) +
                     "' has no TTL; set one on the key. Scripts cannot use TIME to expire locks, because the "
                     "agents' clocks may differ");
  }
  for (const std::string& member : *found) erase(key, member);
  return count_of(found->size());
}

template <bool Reversed>
Reply by_rank(Transaction& /*keys*/, Key& key, const Arguments& args) {
  if (args.size() == 5 && upper(args[4]) != "WITHSCORES") return Reply::error(kSyntaxError);
  const auto from = core::parse_number<std::int64_t>(args[2]);
  const auto to = core::parse_number<std::int64_t>(args[3]);
  if (!from || !to) return Reply::error(kNoInteger);
  std::vector<std::pair<double, std::string>> sorted;
  if (key.is_foreign()) sorted.emplace_back(HUGE_VAL, key.contents.text);
  for (const auto& [member, score] : key.contents.members)
    sorted.emplace_back(read_score(score).value_or(0), member);
  std::ranges::sort(sorted);
  if (Reversed) std::ranges::reverse(sorted);
  const std::int64_t count = std::ssize(sorted);
  const auto place = [count](std::int64_t at) { return at < 0 ? count + at : at; };
  Reply found = args.size() == 5 ? Reply::pairs({}) : Reply::array({});
  for (std::int64_t at = std::max<std::int64_t>(place(*from), 0); at <= std::min(place(*to), count - 1);
       ++at) {
    const auto& [score, member] = sorted[static_cast<std::size_t>(at)];
    found.parts.push_back(Reply::bulk(member));
    if (args.size() == 5) found.parts.push_back(Reply::real(score));
  }
  return found;
}

// ---- signals

// Does not ask what the key holds now. The signal is set later, and only if the key is no lock.
Reply push(Transaction& keys, const Arguments& args) {
  Key& key = keys.at(args[1]);
  if (args.size() > 3 || (key.changed && key.exists))
    return keys.fail("ERR the list '" + printable(args[1]) +
                     "' can hold only one element, because the agent supports lists only for release "
                     "notifications. For semaphores, use REDLOCK.ACQUIRE");
  key.exists = key.changed = key.is_pushed = key.sets_ttl = true;
  key.contents = {Type::signal, args[2]};
  key.ttl = kEndless;
  return count_of(1);
}

Reply pop(Transaction& /*keys*/, Key& key, const Arguments& /*args*/) {
  if (!key.exists || key.is_foreign()) return Reply::nil();
  key.exists = false;
  key.changed = key.compared = true;
  return Reply::bulk(key.contents.text);
}

}  // namespace

std::span<const Command> member_commands() {
  using enum Command::Use;
  constexpr Type kHash = Type::hash;
  constexpr Type kSet = Type::sorted_set;

  static constexpr Command kCommands[] = {
      {"HSET", 4, 0, writes, typed<kHash, set_fields>},
      {"HMSET", 4, 0, writes, typed<kHash, set_fields>},
      {"HSETNX", 4, 4, writes, typed<kHash, set_missing_field>},
      {"HINCRBY", 4, 4, writes, typed<kHash, add_to_field>},
      {"HDEL", 3, 0, writes, typed<kHash, remove_members>},
      {"HGET", 3, 3, reads, typed<kHash, value_of>},
      {"HEXISTS", 3, 3, reads, typed<kHash, has_field>},
      {"HLEN", 2, 2, reads, typed<kHash, size>},
      {"HKEYS", 2, 2, reads, typed<kHash, all_fields<false>>},
      {"HGETALL", 2, 2, reads, typed<kHash, all_fields<true>>},
      {"ZADD", 4, 0, writes, typed<kSet, add_members>},
      {"ZREM", 3, 0, writes, typed<kSet, remove_members>},
      {"ZREMRANGEBYSCORE", 4, 4, writes, typed<kSet, remove_range>},
      {"ZSCORE", 3, 3, reads, typed<kSet, score_of>},
      {"ZCARD", 2, 2, reads, typed<kSet, size>},
      {"ZCOUNT", 4, 4, reads, typed<kSet, count_range>},
      {"ZRANGE", 4, 5, reads, typed<kSet, by_rank<false>>},
      {"ZREVRANGE", 4, 5, reads, typed<kSet, by_rank<true>>},
      {"LPUSH", 3, 0, writes, push},
      {"RPUSH", 3, 0, writes, push},
      {"LLEN", 2, 2, reads, typed<Type::signal, size>},
      {"LPOP", 2, 2, writes, typed<Type::signal, pop>},
      {"RPOP", 2, 2, writes, typed<Type::signal, pop>},
  };
  return kCommands;
}

}  // namespace redlock::keeper
