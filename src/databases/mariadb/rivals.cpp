#include "databases/mariadb/rivals.h"

#include "databases/sql/access/fnv.h"
#include "redlock/token.h"

namespace redlock::mariadb {
namespace {

bool is_positive(const std::string& count) {
  return !count.empty() && count != "0";
}

// A mark names its server by the hash of the fact `server` (sql/access/facts.h).
bool is_own_mark(const sql::Row& guard) {
  const auto names = [&guard](const sql::Cell& server) {
    const auto [high, low] = sql::wide_fnv1a(server.value_or(""));
    return guard.at(0)->starts_with("1 " + Token{high, low}.to_string());
  };
  return names(guard.at(1)) || names(guard.at(2)) || guard.at(3) == "1";
}

}  // namespace

// SHOW omits the variables that a product lacks. Without GLOBAL, it covers both scopes.
std::string cluster_variables() {
  return "SHOW VARIABLES WHERE Variable_name IN ('wsrep_on', 'wsrep_provider', "
         "'group_replication_group_name',"
         " 'group_replication_single_primary_mode')";
}

std::string multi_primary_refusal(Values variables) {
  const bool is_galera = variables["wsrep_on"] == "ON" && variables["wsrep_provider"] != "none";
  // In single-primary mode, the other members are read-only, and so grant no locks.
  const bool is_group = !variables["group_replication_group_name"].empty() &&
                        variables["group_replication_single_primary_mode"] == "OFF";
  if (!is_galera && !is_group) return {};
  return std::string("lock=session does not work in a ") +
         (is_galera ? "Galera" : "multi-primary Group Replication") +
         " cluster, because each member has its own session locks; stop all clients, and remove lock=session "
         "from their URLs";
}

// Slaves_running counts the threads that apply changes. Slave_running alone would miss named connections, and
// is OFF while the primary restarts. The heartbeat period is 0 unless there is a connection without a name.
std::string replication_status(Product product) {
  if (product == Product::mysql)
    return "SELECT 'Slaves_running', COUNT(*) FROM performance_schema.replication_applier_status"
           " WHERE service_state = 'ON' AND channel_name NOT LIKE 'group_replication%'";
  return "SHOW GLOBAL STATUS WHERE Variable_name IN ('Slaves_running', 'Slave_running', 'Slaves_connected',"
         " 'Slave_heartbeat_period')";
}

// Both sides of a dual-primary pair replicate, and only the mark tells the active one. Without a mark, a
// server is refused only if it follows a primary that does not follow it in turn.
std::string replica_refusal(Product product, Values status, const sql::Row& guard) {
  if (!is_positive(status["Slaves_running"])) return {};
  const bool is_marked = !guard.empty() && guard.at(0).has_value();
  const bool has_named = status["Slaves_running"] != "1" || status["Slave_heartbeat_period"] == "0.000";
  const bool only_follows =
      (has_named || status["Slave_running"] == "ON") && status["Slaves_connected"] == "0";
  if (is_marked ? is_own_mark(guard) : !only_follows) return {};
  return std::string("the server is a writable replica, and its primary could grant the same locks; ") +
         "connect to the primary, or promote this server with " +
         (product == Product::mysql ? "STOP REPLICA"
          : has_named               ? "STOP SLAVE for each connection, or STOP ALL SLAVES"
                                    : "STOP SLAVE");
}

}  // namespace redlock::mariadb
