// The commands for a lock whose value is a string.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "agent/keeper/commands/command_table.h"
#include "agent/keeper/state/value.h"
#include "lock/core/base/fields.h"

namespace redlock::keeper {
namespace {

constexpr auto kString = Contents::Type::string;
// Delays and rounding can make a key seem to last a little longer than a command with the same TTL or
// deadline.
constexpr Millis kTtlUncertainty{100};
constexpr const char* kUnsupportedCondition =
    "ERR redlock agent does not support this condition; use IFEQ to compare the lock's value";

Reply get(Transaction& keys, const Arguments& args) {
  Key& key = keys.at(args[1]);
  if (!key.exists) return Reply::nil();
  if (auto refusal = keys.refusal(args[1], kString)) return std::move(*refusal);
  key.compared = true;
  return Reply::bulk(key.contents.text);
}

struct SetOptions {
  bool if_missing = false;
  bool if_exists = false;
  bool wants_old = false;
  bool keeps_ttl = false;
  std::optional<std::string> expected{};
  std::optional<Millis> ttl{};

  [[nodiscard]] bool has_condition() const { return if_exists || expected; }
};

expected<SetOptions, const char*> read_options(const Transaction& keys, const Arguments& args) {
  using Wrong = unexpected<const char*>;
  SetOptions options;
  for (std::size_t i = 3; i < args.size(); ++i) {
    const std::string option = upper(args[i]);
    const bool has_value = i + 1 < args.size();
    const bool is_time = option == "EX" || option == "PX" || option == "EXAT" || option == "PXAT";
    if (option == "NX" && !options.if_exists) {
      options.if_missing = true;
    } else if (option == "XX" && !options.if_missing) {
      options.if_exists = true;
    } else if (option == "GET") {
      options.wants_old = true;
    } else if (option == "KEEPTTL" && !options.ttl) {
      options.keeps_ttl = true;
    } else if (option == "IFEQ" && has_value && !options.if_missing) {
      options.expected = args[++i];
    } else if (option == "IFNE" || option == "IFDEQ" || option == "IFDNE") {
      return Wrong(kUnsupportedCondition);
    } else if (is_time && has_value && !options.keeps_ttl) {
      options.ttl = keys.ttl(args[++i], option.front() == 'E' ? kSecond : kMillisecond, option.size() == 4);
      if (!options.ttl) return Wrong(kNoInteger);
      if (core::parse_number<std::int64_t>(args[i]) <= 0)
        return Wrong("ERR invalid expire time in 'set' command");
    } else {
      return Wrong(kSyntaxError);
    }
  }
  return options;
}

// Returns the reply to a SET that must leave this existing key as it is. May raise the TTL in `options`.
std::optional<Reply> keep(Transaction& keys, const Arguments& args, SetOptions& options) {
  const Key& key = keys.at(args[1]);
  if (options.if_missing) return options.wants_old ? get(keys, args) : Reply::nil();
  if (!keys.sees(args[1])) return Transaction::wait();
  if (options.wants_old || options.expected)
    if (auto refusal = keys.refusal(args[1], kString)) return refusal;
  if (options.has_condition() && key.is_foreign()) return Reply::nil();
  if (options.expected && key.contents.text != *options.expected)
    return options.wants_old ? Reply::bulk(key.contents.text) : Reply::nil();
  const bool is_same = key.contents == Contents{kString, args[2]};
  if (key.is_foreign()) return refuse_theft(keys, args[1]);
  if (key.compared || options.has_condition() || key.changed || is_same) return std::nullopt;
  if (keys.is_claimed && keys.is_claimed(key.before)) return std::nullopt;
  if (key.contents.type != kString) return refuse_theft(keys, args[1]);
  // Any client may replace the value, as long as the key lasts as long as its holder expects.
  if (!options.ttl) return std::nullopt;
  if (!keys.sees_ttl(args[1])) return Transaction::wait();
  if (*options.ttl + kTtlUncertainty < key.ttl) return refuse_theft(keys, args[1]);
  options.ttl = std::max(*options.ttl, key.ttl);
  return std::nullopt;
}

// Libraries test whether a script may write after TIME by setting a key for 1 ms, all of their processes the
// same one. Nobody can rely on such a key, so the nodes are not asked.
bool is_probe(const Transaction& keys, const Arguments& args, const SetOptions& options) {
  return keys.has_read_clock() && args.size() == 5 && options.ttl == kMillisecond && !keys.has_used(args[1]);
}

Reply set(Transaction& keys, const Arguments& args) {
  auto options = read_options(keys, args);
  if (!options) return Reply::error(options.error());
  if (args[2].size() > Value::kMaxBytes)
    return keys.fail("ERR a lock value is limited to " + std::to_string(Value::kMaxBytes) +
                     " bytes; this one has " + std::to_string(args[2].size()));
  if (is_probe(keys, args, *options)) return Reply::ok();
  Key& key = keys.at(args[1]);
  if (options->has_condition() && !key.exists) return Reply::nil();
  if (key.exists)
    if (auto reply = keep(keys, args, *options)) return std::move(*reply);
  Reply reply = !options->wants_old ? Reply::ok()
                : key.exists        ? Reply::bulk(key.contents.text)
                                    : Reply::nil();
  if (!options->keeps_ttl || !key.exists) {
    key.ttl = options->ttl.value_or(kEndless);
    key.sets_ttl = true;
  }
  if (!key.exists) key.is_unconditional = !options->if_missing && !options->wants_old && !key.relied_on;
  key.exists = key.ttl > Millis{0};
  key.contents = {kString, args[2]};
  key.changed = true;
  return reply;
}

Reply set_if_missing(Transaction& keys, const Arguments& args) {
  const Reply done = set(keys, {"SET", args[1], args[2], "NX"});
  return done.is_error() ? done : Reply::integer(done.kind == Reply::Kind::status ? 1 : 0);
}

Reply get_and_set(Transaction& keys, const Arguments& args) {
  return set(keys, {"SET", args[1], args[2], "GET"});
}

template <bool InSeconds>
Reply set_with_ttl(Transaction& keys, const Arguments& args) {
  return set(keys, {"SET", args[1], args[3], InSeconds ? "EX" : "PX", args[2]});
}

template <bool IfAllMissing>
Reply set_many(Transaction& keys, const Arguments& args) {
  if (args.size() % 2 == 0) return wrong_number(args);
  for (std::size_t i = 1; IfAllMissing && i < args.size(); i += 2) {
    if (keys.at(args[i]).exists) return Reply::integer(0);
    keys.at(args[i]).relied_on = true;
  }
  for (std::size_t i = 1; i < args.size(); i += 2)
    if (Reply done = set(keys, {"SET", args[i], args[i + 1]}); done.is_error()) return done;
  return IfAllMissing ? Reply::integer(1) : Reply::ok();
}

Reply get_many(Transaction& keys, const Arguments& args) {
  constexpr std::size_t kMaxBytes = 2U << 20U;
  Reply values = Reply::array({});
  bool sees_all = true;
  std::size_t bytes = 0;
  for (std::size_t i = 1; i < args.size(); ++i) {
    sees_all = keys.sees(args[i]) && sees_all;
    Reply value = get(keys, {"GET", args[i]});
    if ((bytes += value.text.size()) > kMaxBytes) return keys.fail("ERR the reply is too large");
    keys.at(args[i]).relied_on = true;  // a key of another type also reads as nil
    values.parts.push_back(value.is_error() ? Reply::nil() : std::move(value));
  }
  return sees_all ? values : Transaction::wait();
}

Reply get_range(Transaction& keys, const Arguments& args) {
  const auto from = core::parse_number<std::int64_t>(args[2]);
  const auto to = core::parse_number<std::int64_t>(args[3]);
  if (!from || !to) return Reply::error(kNoInteger);
  Reply value = get(keys, args);
  if (value.is_error()) return value;
  const auto size = static_cast<std::int64_t>(value.text.size());
  const auto place = [size](std::int64_t at) { return std::max<std::int64_t>(at < 0 ? size + at : at, 0); };
  const std::int64_t first = place(*from);
  const std::int64_t last = std::min(place(*to), size - 1);
  if (first > last || (*to < 0 && *from < 0 && *from > *to)) return Reply::bulk("");
  return Reply::bulk(
      value.text.substr(static_cast<std::size_t>(first), static_cast<std::size_t>(last - first + 1)));
}

Reply length(Transaction& keys, const Arguments& args) {
  const Reply value = get(keys, args);
  return value.is_error() ? value : Reply::integer(static_cast<std::int64_t>(value.text.size()));
}

Reply get_and_remove(Transaction& keys, const Arguments& args) {
  Reply value = get(keys, args);
  if (value.kind == Reply::Kind::bulk) keys.execute({"DEL", args[1]});
  return value;
}

Reply compare_and_remove(Transaction& keys, const std::string& key, const std::string& text, bool if_equal) {
  Reply value = get(keys, {"GET", key});
  if (value.is_error()) return value;
  const bool matches = value.kind == Reply::Kind::bulk && (value.text == text) == if_equal;
  return matches ? keys.execute({"DEL", key}) : Reply::integer(0);
}

// DELIFEQ of Valkey 9.
Reply remove_if_equal(Transaction& keys, const Arguments& args) {
  return compare_and_remove(keys, args[1], args[2], true);
}

// DELEX of Redis 8.4.
Reply remove_on_condition(Transaction& keys, const Arguments& args) {
  if (args.size() == 2) return keys.execute({"DEL", args[1]});
  if (args.size() != 4) return wrong_number(args);
  const std::string condition = upper(args[2]);
  if (condition != "IFEQ" && condition != "IFNE") return Reply::error(kUnsupportedCondition);
  return compare_and_remove(keys, args[1], args[3], condition == "IFEQ");
}

}  // namespace

std::span<const Command> string_commands() {
  using enum Command::Use;
  using Keys = Command::Keys;

  static constexpr Command kCommands[] = {
      {"SET", 3, 0, writes, set},
      {"SETNX", 3, 3, writes, set_if_missing},
      {"SETEX", 4, 4, writes, set_with_ttl<true>},
      {"PSETEX", 4, 4, writes, set_with_ttl<false>},
      {"GETSET", 3, 3, writes, get_and_set},
      {"MSET", 3, 0, writes, set_many<false>, Keys::every_other},
      {"MSETNX", 3, 0, writes, set_many<true>, Keys::every_other},
      {"GET", 2, 2, reads, get},
      {"MGET", 2, 0, reads, get_many, Keys::all},
      {"GETRANGE", 4, 4, reads, get_range},
      {"STRLEN", 2, 2, reads, length},
      {"GETDEL", 2, 2, writes, get_and_remove},
      {"DELEX", 2, 4, writes, remove_on_condition},
      {"DELIFEQ", 3, 3, writes, remove_if_equal},
  };
  return kCommands;
}

}  // namespace redlock::keeper
