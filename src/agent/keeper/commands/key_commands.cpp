// The commands for keys of any type, and those without a key.
#include <cstdint>
#include <string>

#include "agent/keeper/commands/command_table.h"
#include "lock/core/base/fields.h"

namespace redlock::keeper {
namespace {

Reply remove(Transaction& keys, const Arguments& args) {
  std::int64_t removed = 0;
  for (std::size_t i = 1; i < args.size(); ++i) {
    Key& key = keys.at(args[i]);
    key.is_deleted = true;
    if (!key.exists) continue;
    if (!keys.sees(args[i])) return Transaction::wait();
    if (key.is_foreign()) continue;
    key.exists = false;
    key.changed = true;
    ++removed;
  }
  return Reply::integer(removed);
}

Reply exists(Transaction& keys, const Arguments& args) {
  std::int64_t found = 0;
  for (std::size_t i = 1; i < args.size(); ++i) found += keys.at(args[i]).exists ? 1 : 0;
  return Reply::integer(found);
}

Reply type(Transaction& keys, const Arguments& args) {
  const Key& key = keys.at(args[1]);
  if (!key.exists) return Reply::status("none");
  if (!keys.sees(args[1])) return Transaction::wait();
  switch (key.contents.type) {
    case Contents::Type::hash:
      return Reply::status("hash");
    case Contents::Type::sorted_set:
      return Reply::status("zset");
    case Contents::Type::signal:
      return Reply::status("list");
    case Contents::Type::string:
      break;
  }
  return Reply::status("string");
}

template <const Millis& Unit>
Reply time_left(Transaction& keys, const Arguments& args) {
  Key& key = keys.at(args[1]);
  if (!key.exists) return Reply::integer(-2);
  if (!keys.sees_ttl(args[1])) return Transaction::wait();
  key.is_awaited = key.is_others && keys.is_in_script;
  return Reply::integer(key.ttl == kEndless ? -1 : (key.ttl + Unit / 2) / Unit);
}

template <const Millis& Unit, bool IsMoment>
Reply expire(Transaction& keys, const Arguments& args) {
  const std::string option = args.size() == 4 ? upper(args[3]) : "";
  if (args.size() == 4 && option != "NX" && option != "XX" && option != "GT" && option != "LT")
    return Reply::error("ERR Unsupported option " + args[3]);
  const auto ttl = keys.ttl(args[2], Unit, IsMoment);
  if (!ttl) return Reply::error(kNoInteger);
  Key& key = keys.at(args[1]);
  if (!key.exists) return Reply::integer(0);
  if (!(option.empty() ? keys.sees(args[1]) : keys.sees_ttl(args[1]))) return Transaction::wait();
  const bool refused = (option == "NX" && key.ttl != kEndless) || (option == "XX" && key.ttl == kEndless) ||
                       (option == "GT" && *ttl <= key.ttl) || (option == "LT" && *ttl >= key.ttl);
  if (refused || key.is_foreign()) return Reply::integer(0);
  key.changed = key.sets_ttl = true;
  key.exists = *ttl > Millis{0};
  key.ttl = *ttl;
  return Reply::integer(1);
}

Reply persist(Transaction& keys, const Arguments& args) {
  Key& key = keys.at(args[1]);
  if (!key.exists) return Reply::integer(0);
  if (!keys.sees_ttl(args[1])) return Transaction::wait();
  if (key.ttl == kEndless || key.is_foreign()) return Reply::integer(0);
  key.changed = key.sets_ttl = true;
  key.ttl = kEndless;
  return Reply::integer(1);
}

Reply time(Transaction& keys, const Arguments& /*args*/) {
  const auto micros = keys.read_clock().count();
  return Reply::array(
      {Reply::bulk(std::to_string(micros / 1000000)), Reply::bulk(std::to_string(micros % 1000000))});
}

// The choice lasts until the script ends.
Reply select(Transaction& keys, const Arguments& args) {
  if (!keys.is_in_script) return keys.fail("ERR SELECT must come before MULTI");
  const auto number = core::parse_number<std::uint32_t>(args[1]);
  if (!number || *number >= LockPlace::kDatabases) return Reply::error("ERR DB index is out of range");
  keys.database = *number;
  return Reply::ok();
}

Reply publish(Transaction& keys, const Arguments& args) {
  return keys.publish({args[1], args[2]});
}

// Outside of programs, the agent answers INCR with a fencing token (agent/keeper/locks/leases.h).
Reply count(Transaction& keys, const Arguments& /*args*/) {
  return keys.fail(
      "ERR 'INCR' is not supported in scripts or transactions; use REDLOCK.FENCE to get a fencing token");
}

}  // namespace

std::span<const Command> key_commands() {
  using enum Command::Use;
  using Keys = Command::Keys;

  static constexpr Command kCommands[] = {
      {"DEL", 2, 0, writes, remove, Keys::all},
      {"UNLINK", 2, 0, writes, remove, Keys::all},
      {"EXISTS", 2, 0, reads, exists, Keys::all},
      {"TYPE", 2, 2, reads, type},
      {"TTL", 2, 2, reads, time_left<kSecond>},
      {"PTTL", 2, 2, reads, time_left<kMillisecond>},
      {"EXPIRE", 3, 4, writes, expire<kSecond, false>},
      {"PEXPIRE", 3, 4, writes, expire<kMillisecond, false>},
      {"EXPIREAT", 3, 4, writes, expire<kSecond, true>},
      {"PEXPIREAT", 3, 4, writes, expire<kMillisecond, true>},
      {"PERSIST", 2, 2, writes, persist},
      {"TIME", 1, 1, reads, time, Keys::none},
      {"SELECT", 2, 2, reads, select, Keys::none},
      {"PUBLISH", 3, 3, writes, publish, Keys::none},
      {"INCR", 2, 2, writes, count, Keys::none},
  };
  return kCommands;
}

}  // namespace redlock::keeper
