#include "lock/redis/other_databases.h"

#include "lock/redis/guard_wire.h"
#include "lock/redis/info.h"
#include "lock/redis/scripts.h"

namespace redlock::redis {

bool is_current_mark(std::string_view mark, core::ServerId server, std::string_view deployment) {
  const auto parsed = parse_mark(mark);
  return parsed && parsed->server == server && parsed->settings.deployment.view() == deployment;
}

void append_other_databases(std::string& out, std::uint32_t own) {
  append_command(out, {"EVAL", kOtherDatabasesScript.text(), "1", kGuardKey, std::to_string(own)});
}

std::optional<std::uint32_t> read_other_database(const Value& reply, core::ServerId server,
                                                 std::string_view deployment) {
  if (reply.type != Value::Type::array) return std::nullopt;
  for (std::size_t i = 0; i + 1 < reply.items.size(); i += 2)
    if (is_current_mark(reply.items[i + 1].text, server, deployment))
      return parse_number<std::uint32_t>(reply.items[i].text);
  return std::nullopt;
}

std::vector<std::uint32_t> read_keyspace(std::string_view info) {
  constexpr std::string_view kLineStart = "\ndb";
  std::vector<std::uint32_t> databases;
  for (auto at = info.find(kLineStart); at != std::string_view::npos; at = info.find(kLineStart)) {
    info.remove_prefix(at + kLineStart.size());
    if (const auto number = parse_number<std::uint32_t>(info.substr(0, info.find(':'))))
      databases.push_back(*number);
  }
  return databases;
}

std::string other_database_problem(std::uint32_t own, std::uint32_t other, std::string_view deployment) {
  return "this client uses database " + std::to_string(own) + ", but deployment \"" +
         std::string(deployment) + "\" also exists in database " + std::to_string(other) +
         "; clients that use different databases can hold the same lock at the same time";
}

}  // namespace redlock::redis
