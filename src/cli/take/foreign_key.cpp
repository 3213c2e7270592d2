#include "cli/take/foreign_key.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>

namespace redlock::cli {

namespace {

bool is_no_lock(const admin::NodeKey& key) {
  return key.state == admin::KeyState::wrong_type || key.state == admin::KeyState::no_expiry;
}

}  // namespace

std::optional<Failure> foreign_key(const ClientOptions& client, const admin::Inspection& seen,
                                   std::string_view remedy) {
  std::map<std::string, std::string> nodes;  // for each kind of data, the nodes that store it
  for (const admin::NodeKey& key : seen.nodes) {
    if (!is_no_lock(key)) continue;
    const std::string what =
        key.state == admin::KeyState::no_expiry ? "a string that never expires" : "a " + printable(key.type);
    (nodes[what] += nodes[what].empty() ? "" : ", ") += key.node;
  }
  if (nodes.empty()) return std::nullopt;
  std::string found;
  for (const auto& [what, where] : nodes)
    found += fmt::format("{}{} on {}", found.empty() ? "" : ", ", what, where);
  return Failure{number(Exit::fault),
                 std::string(to_string(ErrorCode::invalid)),
                 fmt::format("'{}': the key '{}' holds another application's data, not a lock (found {}); {}",
                             seen.name, printable(client.prefix + seen.name), found, remedy),
                 {}};
}

std::optional<Failure> blocked_by_foreign_key(const ClientOptions& client, const admin::Inspection& seen) {
  const auto foreign = std::count_if(seen.nodes.begin(), seen.nodes.end(), is_no_lock);
  const auto size = static_cast<std::ptrdiff_t>(seen.nodes.size());
  if (size - foreign > size / 2) return std::nullopt;
  return foreign_key(client, seen, "use a different name or --prefix");
}

}  // namespace redlock::cli
