// Everything is in one table, in which the library's own rows have names that no lock may have:
//
//   redlock:guard       more: the guard's mark; expires: until when the node settles; owner: a random id of
//                       the data; fence and used: the values of {made} and {started} that belong to this id.
//                       If somebody deletes all rows, the mark is gone as well, and the node settles.
//   redlock:note:TOKEN  more: a holder's note about itself
//
// To read the table with the client `mariadb`:
//
//   SELECT name, owner, FROM_UNIXTIME(expires / 1000) AS expires, fence FROM redlock_locks WHERE expires > 0;
//
// All times are those at which the server received the statement. If the statement then waits for a row that
// another one changes, they are in the past: a lock counts as held for longer, and never as free too early.
#include "databases/mariadb/dialect.h"

#include <utility>

#include "databases/sql/driver/statements.h"

namespace redlock::mariadb {
namespace {

constexpr sql::Placeholder kPlaceholders[] = {
    // For sql::add_queue_statements().
    {"{queue expiry}", "SUBSTRING_INDEX(SUBSTRING_INDEX(more, 'queue ', -1), '\\n', 1)"},
    {"{last arrival}",
     "CAST(SUBSTRING_INDEX(SUBSTRING_INDEX(SUBSTRING_INDEX({ahead}, 'waits ', -1), ' ', 2), ' ', -1) AS "
     "SIGNED)"},
    {"{ahead}", "SUBSTRING_INDEX(more, $2, 1)"},
    {"{ms}", "{now}"},
    {"{bytes}", ""},
    {"{text}", ""},
    {"{bigint}", ""},
    {"{integer}", ""},
    {"{is copy}", "name = 'redlock:guard' AND (fence <> {made} OR used <> {started}) AND {writable}"},
    // `g` is the guard's row.
    {"{facts}", "{us}, {server}, '', {primary}, g.more, NULLIF(g.expires, 0)"},
    // Each subquery costs as much as a third of a simple UPDATE, so there is only one.
    {"{returned facts}",
     "{us}, IFNULL((SELECT CONCAT_WS('\\n', {server}, g.expires, g.more) FROM {guard}),"
     " CONCAT('new.', @@server_id, '\\n0')) AS guard"},
    {"{one guard}", "(SELECT 1) one LEFT JOIN redlock_locks g ON g.name = 'redlock:guard'"},
    {"{guard}", "redlock_locks g WHERE g.name = 'redlock:guard'"},
    // A replica has the same rows, but must have another server_id. In MySQL it also has another server_uuid.
    {"{server}", "IF({weakened}, 'weakened', CONCAT(IFNULL(g.owner, 'new'), {server id}))"},
    {"{server id}", "'.', @@server_id/*!80000 , '.', @@server_uuid*/"},
    // The end of the data's id if this server gave them that id under the present mark (rename_copy()).
    {"{renamed here}", "SHA2(CONCAT_WS(' ', @@server_id, more), 224)"},
    {"{insert}", "INSERT INTO redlock_locks (name, version, owner, expires, fence, more, used) SELECT"},
    {"{else}", "FROM DUAL WHERE {writable} ON DUPLICATE KEY UPDATE"},
    // Whether the row may be changed. The assignments after ON DUPLICATE KEY UPDATE are executed in their
    // order, and see the new values of the earlier ones. So the columns that these conditions read come last.
    {"{free}", "(redlock_locks.more IS NULL AND redlock_locks.expires < VALUES(used))"},
    {"{ours}", "(redlock_locks.owner = VALUES(owner) AND redlock_locks.expires >= VALUES(used))"},
    {"{as expected}", "(redlock_locks.more <=> $1)"},
    // The fencing token that a client proposes, within its limits.
    {"{proposal}", "IF($4 = 0, 0, GREATEST(1, LEAST(GREATEST($4, {us} - $5), {us} + $5)))"},
    // When the table was made, or rebuilt. In MariaDB, copying its files also changes this time.
    {"{made}",
     "(SELECT UNIX_TIMESTAMP(t.create_time) FROM information_schema.tables t"
     " WHERE t.table_schema = DATABASE() AND t.table_name = 'redlock_locks')"},
    // When the server was started, or 0 if it committed durably when this connection was made.
    {"{started}", "IFNULL(@redlock_started, 0)"},
    {"{is old}", "used < {now} - 86400000 AND expires < {now} - 86400000 AND name <> 'redlock:guard'"},
    {"{writable}", "({primary} AND NOT {weakened})"},
    // Users with the privilege READ ONLY ADMIN can write on a replica, which would end its replication. So
    // the statements check read_only themselves. From MariaDB 12 on, its value is a word instead of a number.
    {"{primary}", "CONCAT(@@read_only) IN ('0', 'OFF')"},
    // True if durable commits were switched off after this connection was made. These settings are global, so
    // each statement must read them. The next connection then gives the data a new id (rename_copy()).
    {"{weakened}", "(@redlock_started <=> 0 AND NOT {durable})"},
    {"{durable}", "(@@innodb_flush_log_at_trx_commit IN (1, 3) AND (@@log_bin = 0 OR @@sync_binlog = 1))"},
    // The server's clock. Both functions return the time of the statement, and do not depend on the time
    // zone.
    {"{us}", "(UNIX_TIMESTAMP() * 1000000 + MICROSECOND(NOW(6)))"},
    {"{now}",
     "(UNIX_TIMESTAMP() * 1000 + MICROSECOND(NOW(6)) DIV 1000)"},  // the unit of `expires` and `used`
    {"{own}", "(IS_USED_LOCK({lock}) <=> CONNECTION_ID())"},
    // GET_LOCK ignores case, and its names have at most 64 characters. A key that does not fit is replaced by
    // its hash.
    {"{lock}",
     "IF(LENGTH($1) <= 64 AND CONVERT(CAST($1 AS BINARY) USING latin1) COLLATE latin1_bin NOT REGEXP "
     "'[^-a-z0-9:._/]',"
     " CONVERT(CAST($1 AS BINARY) USING latin1), CONCAT('redlock:', SHA2(CAST($1 AS BINARY), 224)))"}};

std::string text(std::string written) {
  return sql::expanded(std::move(written), kPlaceholders);
}

// The condition for storing a row that was read before, given the number of the parameter with its source
// (driver.h). A proxy may have moved the connection to another server in between.
std::string on_same_server(int source) {
  return "{writable} AND ($" + std::to_string(source) + " LIKE CONCAT('%', {server id})) IS NOT FALSE";
}

void add_tables(sql::Dialect& d) {
  d.create = {
      {"CREATE TABLE IF NOT EXISTS redlock_locks (name VARBINARY(2100) NOT NULL PRIMARY KEY, version BIGINT "
       "NOT NULL,"
       " owner VARCHAR(200), expires BIGINT NOT NULL, fence BIGINT NOT NULL, more MEDIUMTEXT, used BIGINT "
       "NOT NULL)"
       " ENGINE=InnoDB ROW_FORMAT=DYNAMIC CHARACTER SET utf8mb4 COLLATE utf8mb4_bin"},
      {text("{insert} 'redlock:guard', 1, UUID(), 0, {made}, NULL, {started} FROM DUAL WHERE {primary}"
            " ON DUPLICATE KEY UPDATE version = redlock_locks.version")}};
}

void add_records(sql::Dialect& d) {
  // Somebody may restore a backup of the table while this connection lasts. Checking for that costs as much
  // as a vote, so only this statement does it. Each client executes it once a second.
  d.facts = {
      text("SELECT {us}, CONCAT({server}, IF(g.fence <> {made} OR g.used <> {started}, '.copy', '')), '', "
           "{primary}, g.more,"
           " NULLIF(g.expires, 0), IF({weakened}, 'it no longer commits durably', NULL) FROM {one guard}")};
  d.bare_facts = session_dialect().facts;
  d.read = {
      text("SELECT {facts}, l.version, l.owner, l.expires, l.fence, l.more FROM {one guard}"
           " LEFT JOIN redlock_locks l ON l.name = $1")};
  // If nobody holds or waits for the lock, `expires` is stored as 0, since {free} does not look at `owner`.
  d.insert = {
      text("{insert} $1, {us}, $2, IF($2 IS NULL AND $5 IS NULL, 0, IFNULL($3, 0)), $4, $5, {now}"
           " FROM DUAL WHERE " +
           on_same_server(7))};
  d.write = {
      text("UPDATE redlock_locks SET version = version + 1, owner = $3,"
           " expires = IF($3 IS NULL AND $6 IS NULL, 0, IFNULL($4, 0)), fence = $5, more = $6, used = {now}"
           " WHERE name = $1 AND version = $2 AND " +
           on_same_server(8))};
  d.renew = {
      text("UPDATE redlock_locks SET version = version + 1, expires = $5, fence = $6, used = {now}"
           " WHERE name = $1 AND owner = $2 AND expires = $3 AND fence = $4 AND " +
           on_same_server(7))};
  sql::add_queue_statements(d, kPlaceholders, on_same_server);
}

void add_simple_case(sql::Dialect& d) {
  d.acquire = {
      text("/*M! {insert} $1, {us}, $2, {now} + $3, {proposal}, NULL, {now} {else}"
           " version = version + {free},"
           " fence = IF({free} AND VALUES(fence) > 0, GREATEST(fence + 1, VALUES(fence)), fence),"
           " used = IF({free}, VALUES(used), used), owner = IF({free}, VALUES(owner), owner),"
           " expires = IF({free}, VALUES(expires), expires)"
           " RETURNING more IS NULL AND owner = $2 AND expires = {now} + $3 AS applied, {returned facts}, "
           "fence*/")};
  // The inner SELECT finds our lock without locking its row, so the conditions are checked again.
  d.extend = {
      text("/*M! {insert} l.name, 1, l.owner, {now} + $3, IF($4 <= {us} + $5, $4, 0), NULL, {now} FROM "
           "redlock_locks l"
           " WHERE l.name = $1 AND l.owner = $2 AND l.expires >= {now} AND {writable}"
           " ON DUPLICATE KEY UPDATE version = redlock_locks.version + {ours},"
           " fence = IF({ours}, GREATEST(redlock_locks.fence, VALUES(fence)), redlock_locks.fence),"
           " used = IF({ours}, VALUES(used), redlock_locks.used),"
           " expires = IF({ours}, GREATEST(redlock_locks.expires, VALUES(expires)), redlock_locks.expires)"
           " RETURNING owner = $2 AND expires >= {now} + $3 AS applied, {returned facts}*/")};
  d.discard = {text("DELETE FROM redlock_locks WHERE name = $1 AND owner = $2 AND {writable}")};
  d.release = {
      text("UPDATE redlock_locks SET version = version + 1, owner = NULL, expires = 0, used = {now}"
           " WHERE name = $1 AND owner = $2 AND more IS NULL AND expires >= {now} AND {writable}")};
}

void add_guard_and_notes(sql::Dialect& d) {
  d.remark = {
      text("UPDATE redlock_locks SET version = version + 1, more = $2"
           " WHERE name = 'redlock:guard' AND more <=> $1 AND {writable}")};
  // This also updates {made} and {started}, so the data no longer count as a copy. That is safe: while the
  // node settles, nothing depends on its old rows.
  d.settle = {text(
      "{insert} 'redlock:guard', 1, UUID(), {now} + $3, {made}, $2, {started} FROM DUAL WHERE {writable}"
      " AND ($1 IS NULL OR EXISTS (SELECT 1 FROM {guard})) ON DUPLICATE KEY UPDATE"
      " version = redlock_locks.version + {as expected},"
      " expires = IF({as expected}, GREATEST(redlock_locks.expires, VALUES(expires)), redlock_locks.expires),"
      " fence = IF({as expected}, VALUES(fence), redlock_locks.fence),"
      " used = IF({as expected}, VALUES(used), redlock_locks.used),"
      " more = IF({as expected}, VALUES(more), redlock_locks.more)"
      "/*M! RETURNING more <=> $2 AND expires >= {now} + $3 AS applied*/")};
  d.ready = {
      text("{insert} 'redlock:guard', 1, UUID(), 0, {made}, $2, {started} FROM DUAL WHERE {writable}"
           " AND ($1 IS NULL OR EXISTS (SELECT 1 FROM {guard})) ON DUPLICATE KEY UPDATE"
           " version = redlock_locks.version + {as expected},"
           " expires = IF({as expected}, 0, redlock_locks.expires),"
           " fence = IF({as expected}, VALUES(fence), redlock_locks.fence),"
           " used = IF({as expected}, VALUES(used), redlock_locks.used),"
           " more = IF({as expected}, VALUES(more), redlock_locks.more)"
           "/*M! RETURNING more <=> $2 AND expires = 0 AS applied*/")};
  d.settled = {
      text("UPDATE redlock_locks SET version = version + 1, expires = 0"
           " WHERE name = 'redlock:guard' AND expires > 0 AND expires < {now} AND {writable}")};
  d.note = {
      text("{insert} CONCAT('redlock:note:', $1), 1, NULL, {now} + $3, 0, $2, {now} {else}"
           " version = version + 1, expires = VALUES(expires), more = VALUES(more), used = VALUES(used)")};
  d.prolong = {text(
      "UPDATE redlock_locks SET version = version + 1, expires = GREATEST(expires, {now} + $2), used = {now}"
      " WHERE name = CONCAT('redlock:note:', $1) AND expires >= {now} AND {writable}")};
  d.forget = {text("DELETE FROM redlock_locks WHERE name = CONCAT('redlock:note:', $1) AND {writable}")};
  d.notes = {
      text("SELECT more FROM redlock_locks WHERE name = CONCAT('redlock:note:', $1) AND expires >= {now}")};
}

void add_values(sql::Dialect& d) {
  d.read_value = {text(
      "SELECT {facts}, l.version, l.owner, l.expires, l.fence, l.more, r.more, o.version, h.more,"
      " c.expires - {now} FROM {one guard} LEFT JOIN redlock_locks l ON l.name = $1 LEFT JOIN redlock_locks r"
      " ON r.name = CAST(CONCAT('redlock:note:value1:', IFNULL($2, l.owner)) AS BINARY)"
      " AND r.expires >= {now} LEFT JOIN redlock_locks o"
      " ON o.name = CAST(CONCAT('redlock:note:value1:', l.owner) AS BINARY) AND o.expires >= {now}"
      " LEFT JOIN redlock_locks h"
      " ON h.name = CAST(CONCAT('redlock:note:', l.owner) AS BINARY) AND h.expires >= {now}"
      " LEFT JOIN redlock_locks c"
      " ON c.name = CAST(CONCAT('redlock:note:', $3) AS BINARY) AND c.expires >= {now}")};
  // The inner SELECT locks the lock's row, and yields two rows to write: the lock's and the note's.
  d.write_value = {text(
      "{insert} IF(two.note, CAST(CONCAT('redlock:note:', $7) AS BINARY), l.name), l.version + 1, "
      "IF(two.note, NULL, "
      "$3),"
      " IF(two.note, {now} + $9, IF($3 IS NULL AND $6 IS NULL, 0, IFNULL($4, 0))), IF(two.note, 0, $5),"
      " IF(two.note, $8, $6), {now} FROM redlock_locks l JOIN (SELECT 0 AS note UNION ALL SELECT 1) two"
      " WHERE l.name = $1 AND l.version = $2 AND " +
      on_same_server(11) +
      " FOR UPDATE"
      " ON DUPLICATE KEY UPDATE version = VALUES(version), owner = VALUES(owner), expires = VALUES(expires),"
      " fence = VALUES(fence), more = VALUES(more), used = VALUES(used)")};
  d.index = {
      text("SELECT n.more, l.owner, l.expires - {now} FROM redlock_locks n"
           " LEFT JOIN redlock_locks l ON l.name = UNHEX(SUBSTRING(n.more, 73))"
           " WHERE n.name > CONCAT('redlock:note:', $1) AND n.name < CONCAT('redlock:note:', $2)"
           " AND n.expires > {now} LIMIT $3")};
}

void add_administration(sql::Dialect& d) {
  d.old_rows = {{text("SELECT name, {is old} FROM redlock_locks WHERE name > $1 ORDER BY name LIMIT $2")},
                {text("DELETE FROM redlock_locks WHERE name BETWEEN $1 AND $2 AND {is old} AND {writable}")}};
  d.list = {
      text("SELECT name FROM redlock_locks WHERE name > $1 AND LEFT(name, 8) <> 'redlock:'"
           " AND (more IS NOT NULL OR owner IS NOT NULL AND expires >= {now}) ORDER BY name LIMIT $2")};
  d.about = {"SELECT /*M! 'MariaDB'*//*!80000 'MySQL'*/, SUBSTRING_INDEX(VERSION(), '-', 1)"};
  sql::add_privileges(d, "redlock_locks", "expires");
  d.grantee = {
      "SELECT CONCAT('`', REPLACE(DATABASE(), '`', '``'), '`'),"
      " CONCAT(QUOTE(LEFT(account, CHAR_LENGTH(account) - CHAR_LENGTH(host) - 1)), '@', QUOTE(host))"
      " FROM (SELECT CURRENT_USER() AS account, SUBSTRING_INDEX(CURRENT_USER(), '@', -1) AS host) me"};
  d.write_probe = {"SELECT 1 FROM redlock_locks WHERE name = '' FOR UPDATE"};
  // After its timeout, which is 10 s by default, the server commits without a replica. MySQL has two sets of
  // names for these variables.
  d.commit_veto = {
      "SELECT 'no semi-synchronous replica is connected; start one, or turn semi-synchronous replication off'"
      " FROM (SELECT REPLACE(LOWER(variable_name), 'source', 'master') AS name, variable_value AS shown FROM"
      " /*M! information_schema.global_status*//*!80000 performance_schema.global_status*/ UNION ALL"
      " SELECT REPLACE(LOWER(variable_name), 'source', 'master'), variable_value FROM"
      " /*M! information_schema.global_variables*//*!80000 performance_schema.global_variables*/) AS known"
      " HAVING MAX(name = 'rpl_semi_sync_master_status' AND shown = 'ON')"
      " AND MAX(name = 'rpl_semi_sync_master_clients' AND shown = '0')"
      " AND MAX(name LIKE 'rpl_semi_sync_master_wait_no_%' AND shown = 'ON')"
      " AND MAX(CASE name WHEN 'rpl_semi_sync_master_timeout' THEN shown + 0 > 10000"
      " WHEN 'rpl_semi_sync_master_wait_sessions' THEN shown <> '0' END)"};
  d.blocked_hint =
      "a backup or another session has locked redlock_locks; run mysqldump with --single-transaction";
}

}  // namespace

const sql::Dialect& dialect() {
  static const auto& statements = *new sql::Dialect([] {
    sql::Dialect d;
    add_tables(d);
    add_records(d);
    add_simple_case(d);
    add_guard_and_notes(d);
    add_values(d);
    add_administration(d);
    return d;
  }());
  return statements;
}

// GET_LOCK is recursive: a connection that takes a lock twice must release it twice. So these statements
// refuse a connection that has the lock already. The server's functions return NULL if they fail.
const sql::SessionDialect& session_dialect() {
  static const auto& statements = *new sql::SessionDialect([] {
    sql::SessionDialect d;
    d.take = {text("SELECT IF({primary}, IF({own}, 0, GET_LOCK({lock}, 0) <=> 1), -1)")};
    d.wait = {text("SELECT IF({own}, 0, GET_LOCK({lock}, $2 / 1000) <=> 1)")};
    d.give = {text("SELECT RELEASE_LOCK({lock}) <=> 1")};
    // The locks are in the server's memory, and not in its data.
    d.facts = {
        text("SELECT {us}, CONCAT(@@hostname, ':', @@port, '.', @@server_id), '', {primary}, NULL, NULL")};
    d.limit = {"SET wait_timeout = GREATEST(1, ($1 + 999) DIV 1000)"};
    return d;
  }());
  return statements;
}

// The reasons for some of the settings:
// - isolation: with READ COMMITTED, statements lock only rows that they change. The server refuses this level
//   if it logs statements instead of rows for its replicas.
// - lock_wait_timeout: while somebody changes the table's definition, statements fail instead of waiting for
//   it.
// - wait_timeout: the server ends a connection that has sent nothing for so long, and frees its session
//   locks.
std::string set_up(const Server& server, bool for_session_locks) {
  const bool is_mysql = server.product == Product::mysql;
  const std::string isolation =
      is_mysql || server.version >= std::pair(11, 1) ? "transaction_isolation" : "tx_isolation";
  const std::string status = is_mysql ? "performance_schema" : "information_schema";
  const std::string limit = is_mysql ? "max_execution_time = 1000 * " : "max_statement_time = ";
  return text(
      "SET time_zone = '+00:00', autocommit = 1, sql_mode = 'STRICT_ALL_TABLES,NO_ENGINE_SUBSTITUTION', " +
      isolation +
      " = IF(@@log_bin AND @@binlog_format = 'STATEMENT', 'REPEATABLE-READ', 'READ-COMMITTED'),"
      " innodb_lock_wait_timeout = 2, lock_wait_timeout = 5, " +
      limit + (for_session_locks ? "0, wait_timeout = 10" : "10, wait_timeout = 3600") +
      ", @redlock_started = IF({durable}, 0, UNIX_TIMESTAMP() - IFNULL((SELECT CAST(s.variable_value AS "
      "SIGNED) FROM " +
      status + ".global_status s WHERE s.variable_name = 'Uptime'), 0))");
}

std::string check() {
  return "SELECT CONNECTION_ID(), VERSION(), (SELECT engine FROM information_schema.tables"
         " WHERE table_schema = DATABASE() AND table_name = 'redlock_locks'), " +
         text("{primary}");
}

std::string guard_origin() {
  return text(
      "SELECT g.more, CONCAT(g.owner, {server id}), CONCAT('new', {server id}),"
      " g.owner LIKE CONCAT('%/', {renamed here}) FROM {one guard}");
}

std::string count_copies() {
  return text("SELECT COUNT(*) FROM redlock_locks WHERE {is copy}");
}

std::string rename_copy() {
  return text(
      "UPDATE redlock_locks SET owner = CONCAT(UUID(), '/', {renamed here}), fence = {made},"
      " used = {started} WHERE {is copy}");
}

}  // namespace redlock::mariadb
