#include "agent/server/key_policy.h"

#include <algorithm>

#include "admin/base/pattern.h"
#include "agent/server/own_commands.h"
#include "redlock/name.h"

namespace redlock::agent {
namespace {

Arguments keys_named_by(const Arguments& args) {
  if (args.size() < 2) return {};
  const std::string name = upper(args.front());
  if (name == "WATCH") return {args.begin() + 1, args.end()};
  if (name == "BLPOP" || name == "BRPOP") return {args.begin() + 1, args.end() - 1};
  if (name == "INCR" || name.starts_with("REDLOCK.")) return OwnCommands::keys_of(args);
  return keeper::keys_of(args);
}

bool is_unconditional_write(const std::string& name, const Arguments& args) {
  if (args.size() < 3) return false;
  if (name != "SET") return name == "SETEX" || name == "PSETEX" || name == "MSET";
  return std::none_of(args.begin() + 3, args.end(), [](const std::string& argument) {
    const std::string option = upper(argument);
    return option == "NX" || option == "XX" || option == "IFEQ";
  });
}

// The key goes into the log, and one that is not a lock's may end in a secret, such as a session id.
std::string abbreviated(const std::string& key) {
  constexpr std::size_t kMaxShown = 32;
  return "'" + printable(key.substr(0, kMaxShown)) + (key.size() > kMaxShown ? "...'" : "'");
}

}  // namespace

std::optional<std::string> KeyPolicy::refusal(const Arguments& args) const {
  if (patterns_.empty()) return std::nullopt;
  for (const std::string& key : keys_named_by(args))
    if (std::ranges::none_of(patterns_,
                             [&](const std::string& pattern) { return admin::matches(pattern, key); }))
      return "NOPERM the key " + abbreviated(key) +
             " does not match --keys. The redlock agent stores only locks; send other data to a Redis server";
  return std::nullopt;
}

void KeyPolicy::warn_of_misuse(const std::string& name, const Arguments& args) {
  const bool is_counter = name == "INCR" && args.size() == 2;
  if (!patterns_.empty() || !(is_counter || is_unconditional_write(name, args))) return;
  journal_.on_misuse(is_counter ? Journal::Misuse::counter : Journal::Misuse::cache,
                     name + " " + abbreviated(args[1]), Journal::Clock::now());
}

}  // namespace redlock::agent
