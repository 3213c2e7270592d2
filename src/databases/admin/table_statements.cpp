// Writes the statements that make the tables of databases as text that people run, for `redlock init
// --print-sql`.
#include <string>
#include <utility>
#include <vector>

#include "admin/access/one_shot.h"
#include "databases/databases.h"
#include "lock/config/node_url_list.h"
#include "redlock/guard_admin.h"
#include "redlock/node_url.h"

namespace redlock::admin {
expected<std::vector<NodeTables>, Error> table_statements(const ClientOptions& given) {
  const ClientOptions options = options::with_split_nodes(given);
  if (auto error = validate(options)) return unexpected<Error>(std::move(*error));
  std::vector<NodeTables> tables;
  for (const std::string& node : options.nodes) {
    const auto url = parse_node_url(node);
    const sql::Driver* driver = url && url->is_database() ? sql::find_driver(url->transport) : nullptr;
    if (driver == nullptr || url->session_locks) continue;
    std::string text;
    for (const sql::Statement& statement : driver->dialect->create) text += statement.text + ";\n";
    if (url->transport != NodeUrl::Transport::sqlite)
      text += "-- Clients need the SELECT, INSERT, UPDATE and DELETE privileges on these tables.\n";
    tables.push_back({url->label(), std::move(text)});
  }
  if (!tables.empty()) return tables;
  return invalid("none of the nodes is a database that stores locks in a table");
}

}  // namespace redlock::admin
