// The build defines REDLOCK_DRIVERS, the databases with a driver, such as "postgresql sqlite".
#include "cli/settings/databases.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "databases/on_demand/library.h"
#include "lock/config/check.h"

namespace redlock::cli {
namespace {

struct Database {
  NodeUrl::Transport transport;
  std::string_view name;
  std::string_view driver;
  std::string_view package;  // on Debian
  on_demand::Library& (*library)();
};

constexpr Database kDatabases[] = {
    {NodeUrl::Transport::postgresql, "PostgreSQL", "postgresql", "libpq-dev", on_demand::libpq},
    {NodeUrl::Transport::mariadb, "MariaDB", "mariadb", "libmariadb-dev", on_demand::libmariadb},
    {NodeUrl::Transport::sqlite, "SQLite", "sqlite", "libsqlite3-dev", on_demand::libsqlite3},
};

}  // namespace

std::optional<std::string> left_out_database(const std::vector<NodeUrl>& nodes) {
  constexpr std::string_view kDrivers = REDLOCK_DRIVERS;
  for (const auto& node : nodes)
    for (const auto& [transport, name, driver, package, library] : kDatabases) {
      if (node.transport != transport) continue;
      if (kDrivers.find(driver) == std::string_view::npos)
        return fmt::format("redlock was built without {} support; install {} and rebuild redlock", name,
                           package);
      if (const auto& error = library().load()) return error;
    }
  return std::nullopt;
}

bool has_session_locks(const std::vector<std::string>& nodes) {
  return std::ranges::any_of(options::valid_urls(nodes), &NodeUrl::session_locks);
}

}  // namespace redlock::cli
