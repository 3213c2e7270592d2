// `name` is a column of bytes, since the name of a lock may be any bytes. To read the table in psql:
//
//   SELECT encode(name, 'escape') AS name, owner, to_timestamp(expires / 1000.0) AS expires, fence
//   FROM redlock_locks WHERE owner IS NOT NULL OR more IS NOT NULL;
//
// Writes take their times from now(), the time at which the server received the statement. If the statement
// then waits for a row that another one changes, now() is in the past: a lock counts as held for longer, and
// never as free too early. The new holder counts its lease from an even earlier time.
#include "databases/postgresql/dialect.h"

#include <array>
#include <cstddef>
#include <string>
#include <string_view>

#include "databases/postgresql/pooled_tables.h"
#include "databases/sql/driver/statements.h"

namespace redlock::postgresql {
namespace {

using sql::same_source;
using sql::Statement;

constexpr sql::Placeholder kPlaceholders[] = {
    {"{old row}", "used < {ms} - 86400000 AND {old note}"},
    {"{old note}", "expires < {ms} - 86400000"},
    {"{indexed key}", "decode(substr(n.note, 73), 'hex')"},
    {"{queue expiry}", "split_part(split_part(more, 'queue ', 2), chr(10), 1)"},
    // split_part() counts from the end only since PostgreSQL 14.
    {"{last arrival}",
     "split_part(reverse(split_part(reverse({ahead}), reverse('waits '), 1)), ' ', 2)::bigint"},
    {"{ahead}", "split_part(more, $2::text, 1)"},
    {"{with lock}", "(SELECT) one LEFT JOIN redlock_locks l ON l.name = $1::bytea"},
    {"{source}", "({tables} || {history})"},
    {"{returned facts}", "{facts}"},
    {"{facts}",
     "{us}, {tables}, {history}, {writable},"
     " (SELECT mark FROM redlock_guard), (SELECT settles FROM redlock_guard)"},
    // Also 0 if the administrator has made the database read-only, and not only on a standby.
    {"{writable}", "CASE current_setting('transaction_read_only') WHEN 'on' THEN 0 ELSE 1 END"},
    {"{tables}", "COALESCE({refusal}, {server} || '.' || 'redlock_locks'::regclass::oid)"},
    // Why this connection must not be used. A session reads the history only once, so it must end if its
    // server is promoted. An unlogged table is refused, since a crash empties it.
    {"{refusal}",
     "CASE WHEN current_setting('redlock.standby')::boolean AND NOT pg_is_in_recovery()"
     " THEN 'it was promoted'"
     " WHEN (SELECT relpersistence FROM pg_class WHERE oid = 'redlock_locks'::regclass) <> 'p'"
     " THEN 'a crash would empty its table of locks; run ALTER TABLE redlock_locks SET LOGGED' END"},
    // The connection reads identity and history once, and stores them in settings of the session or, behind a
    // pooler, of the transaction. With fsync=off, a crash of the machine loses commits, so each start counts
    // as another server.
    {"{server}",
     "current_setting('redlock.server') || CASE current_setting('fsync') WHEN 'on' THEN ''"
     " ELSE '.' || {started} END"},
    {"{history}", "current_setting('redlock.history')"},
    {"{started}", "extract(epoch FROM pg_postmaster_start_time())"},
    // pg_control_checkpoint() still has the old timeline right after a promotion, but a replica has no other
    // source.
    {"{timeline}",
     "CASE WHEN pg_is_in_recovery()"
     " THEN lpad(upper(to_hex((pg_control_checkpoint()).timeline_id)), 8, '0')"
     " ELSE left(pg_walfile_name(pg_current_wal_insert_lsn()), 8) END"},
    // The system identifier is that of the cluster, and also that of its replicas and of copies of its files.
    // A database that was restored from a dump has other object ids.
    {"{identity}", "(SELECT c.system_identifier FROM pg_control_system() c) || '.' || {database}"},
    {"{database}", "(SELECT d.oid FROM pg_database d WHERE d.datname = current_database())"},
    {"{ms}", "({us} / 1000)"},
    {"{us}", "(date_part('epoch', now()) * 1000000)::bigint"},
    // Sends messages when the change is committed. It is part of RETURNING, so that nothing is sent if no row
    // was changed. Leaves out what the server would refuse: nobody can listen to such a channel.
    {"{notify}",
     "(SELECT count(pg_notify(message->>0, message->>1)) FROM json_array_elements({messages}::json)"
     " AS m(message) WHERE octet_length(message->>0) BETWEEN 1 AND 63"
     " AND octet_length(message->>1) < 8000)"},
    // The number of the advisory lock for a key: the first 64 bits of its MD5 hash. People can compute it as
    // well: SELECT ('x' || left(md5('lock:NAME'), 16))::bit(64)::bigint
    {"{number}", "('x' || left(md5($1::bytea), 16))::bit(64)::bigint"},
    {"{bytes}", "::bytea"},
    {"{text}", "::text"},
    {"{bigint}", "::bigint"},
    {"{integer}", "::integer"},
    {"{greatest}", "greatest"},
    {"{note}", "note"}};

Statement make(std::string text) {
  return {sql::expanded(std::move(text), kPlaceholders)};
}

Statement make(std::string text, std::string_view messages) {
  const sql::Placeholder parameter[] = {{"{messages}", messages}};
  return {sql::expanded(make(std::move(text)).text, parameter)};
}

// Free space on each page lets the server change a row in place, without a new entry in the index.
std::vector<Statement> create() {
  return {{"CREATE TABLE IF NOT EXISTS redlock_locks ("
           "name bytea PRIMARY KEY, version bigint NOT NULL, owner text, expires bigint NOT NULL, "
           "fence bigint NOT NULL, more text, used bigint NOT NULL) WITH (fillfactor = 50)"},
          {"CREATE TABLE IF NOT EXISTS redlock_guard ("
           "id integer PRIMARY KEY CHECK (id = 1), mark text, settles bigint)"},
          {"CREATE TABLE IF NOT EXISTS redlock_notes ("
           "token text PRIMARY KEY, note text NOT NULL, expires bigint NOT NULL) WITH (fillfactor = 50)"}};
}

void add_simple_case(sql::Dialect& d) {
  // The condition in the SELECT avoids a write if the lock is held: ON CONFLICT alone would lock the row, and
  // the server would sync that to disk.
  d.acquire = make(
      "INSERT INTO redlock_locks AS l (name, version, owner, expires, fence, used) "
      "SELECT $1::bytea, {us}, $2::text, {ms} + $3::bigint, CASE $4::bigint WHEN 0 THEN 0 "
      "ELSE greatest(1, least(greatest($4::bigint, {us} - $5::bigint), {us} + $5::bigint)) END, {ms} "
      "WHERE NOT EXISTS (SELECT FROM redlock_locks h WHERE h.name = $1::bytea"
      " AND (h.more IS NOT NULL OR h.owner IS NOT NULL AND h.expires >= {ms})) "
      "ON CONFLICT (name) DO UPDATE SET version = l.version + 1, owner = excluded.owner, "
      "expires = excluded.expires, used = excluded.used, "
      "fence = CASE excluded.fence WHEN 0 THEN l.fence ELSE greatest(l.fence + 1, excluded.fence) END "
      "WHERE l.more IS NULL AND (l.owner IS NULL OR l.expires < excluded.used) "
      "RETURNING {facts}, l.fence");
}

void add_any_request(sql::Dialect& d) {
  d.facts = make("SELECT {facts}, {refusal}");
  d.bare_facts = session_dialect().facts;
  d.insert = make(
      "INSERT INTO redlock_locks (name, version, owner, expires, fence, more, used) "
      "SELECT $1::bytea, {us}, $2::text, coalesce($3::bigint, 0), $4::bigint, $5::text, {ms} WHERE " +
          same_source(7) + " ON CONFLICT (name) DO NOTHING RETURNING {notify}",
      "$6");
  d.write = make(
      "UPDATE redlock_locks SET version = version + 1, owner = $3::text, expires = coalesce($4::bigint, 0), "
      "fence = $5::bigint, more = $6::text, used = {ms} "
      "WHERE name = $1::bytea AND version = $2::bigint AND " +
          same_source(8) + " RETURNING {notify}",
      "$7");
  sql::add_queue_statements(d, kPlaceholders, same_source);
  d.write_front = make(d.write_front.text + " RETURNING {notify}", "$12");
  // A heartbeat, which keeps the version, may safely be lost in a crash. If it waited for the disk or a
  // replica, it would keep the row locked meanwhile, and many waiters would delay the holder.
  d.replace_waiter.text +=
      " RETURNING CASE $5::bigint WHEN 0 THEN set_config('synchronous_commit', 'off', true) END";
  // Likewise the removal of a holder's note, which precedes each release. The agent's records have longer
  // keys.
  d.forget.text +=
      " RETURNING CASE length(token) WHEN 32 THEN set_config('synchronous_commit', 'off', true) END";
  // now() may be older than the row, if the statement has had to wait. The clock is the first column.
  constexpr std::string_view kNow = "now()";
  for (Statement* read : {&d.read, &d.read_value})
    read->text.replace(read->text.find(kNow), kNow.size(), "clock_timestamp()");
}

void add_guard(sql::Dialect& d) {
  d.remark = make("UPDATE redlock_guard SET mark = $2::text WHERE mark = $1::text");
  d.settle = make(
      "INSERT INTO redlock_guard AS g (id, mark, settles) SELECT 1, $2::text, {ms} + $3::bigint "
      "WHERE $1::text IS NULL OR EXISTS (SELECT FROM redlock_guard WHERE id = 1) "
      "ON CONFLICT (id) DO UPDATE SET mark = excluded.mark, settles = greatest(g.settles, excluded.settles) "
      "WHERE g.mark IS NOT DISTINCT FROM $1::text");
  d.ready = {
      "INSERT INTO redlock_guard AS g (id, mark) SELECT 1, $2::text "
      "WHERE $1::text IS NULL OR EXISTS (SELECT FROM redlock_guard WHERE id = 1) "
      "ON CONFLICT (id) DO UPDATE SET mark = excluded.mark, settles = NULL "
      "WHERE g.mark IS NOT DISTINCT FROM $1::text"};
  // Two standbys that were promoted may have the same identity and timeline, but not the same start time.
  d.instance = make("SELECT {writable}, {started} || '.' || {database}");
  d.settled = make("UPDATE redlock_guard SET settles = NULL WHERE settles < {ms}");
}

void add_values(sql::Dialect& d) {
  d.write_value = make(
      "WITH changed AS (UPDATE redlock_locks SET version = version + 1, owner = $3::text,"
      " expires = coalesce($4::bigint, 0), fence = $5::bigint, more = $6::text, used = {ms}"
      " WHERE name = $1::bytea AND version = $2::bigint AND " +
          same_source(11) +
          " RETURNING 1) INSERT INTO redlock_notes (token, note, expires)"
          " SELECT $7::text, $8::text, {ms} + $9::bigint FROM changed ON CONFLICT (token)"
          " DO UPDATE SET note = excluded.note, expires = excluded.expires RETURNING {notify}",
      "$10");
}

void add_administration(sql::Dialect& d) {
  // A row must not be deleted while somebody holds or waits for the lock. SKIP LOCKED skips rows that
  // are being changed.
  d.old_rows.remove = make(
      "DELETE FROM redlock_locks WHERE name IN (SELECT name FROM redlock_locks"
      " WHERE name BETWEEN $1::bytea AND $2::bytea AND {old row} FOR UPDATE SKIP LOCKED)");
  d.old_notes.remove = make(
      "DELETE FROM redlock_notes WHERE token IN (SELECT token FROM redlock_notes"
      " WHERE token BETWEEN $1::text AND $2::text AND {old note} FOR UPDATE SKIP LOCKED)");
  d.about = {"SELECT 'PostgreSQL', split_part(current_setting('server_version'), ' ', 1)"};
}

void add_diagnosis(sql::Dialect& d) {
  // A dump in plain format is restored with psql. The queries of other users are hidden, but their locks are
  // not. Other clients with the same URL may use tables in another schema, if they connected before the
  // default search_path was changed.
  d.creation_veto = {
      "SELECT 'its tables are missing, and are not created while ' || application_name ||"
      " ' may be restoring the database' FROM pg_stat_activity a WHERE datname = current_database()"
      " AND (application_name = 'pg_restore' OR application_name = 'psql'"
      " AND (query ~ '^(DROP|CREATE|ALTER|COMMENT) ' AND query_start > now() - interval '1 s'"
      " OR pid IN (SELECT pid FROM pg_locks WHERE mode = 'AccessExclusiveLock')))"
      " UNION ALL SELECT concat('its tables are in the schema ', relnamespace::regnamespace,"
      " ', which is not on the default search_path; add ?search_path=', relnamespace::regnamespace,"
      " ' to the URL', ', or ?search_path=' || nullif(quote_ident(current_schema),"
      " relnamespace::regnamespace::text) || ' to create separate tables') FROM pg_class c"
      " WHERE relname = 'redlock_locks' AND to_regclass('redlock_locks') IS NULL"
      " AND (current_setting('redlock.default_path', true) = 'true' OR has_table_privilege(c.oid, 'UPDATE')"
      " AND (SELECT source FROM pg_settings WHERE name = 'search_path') NOT IN ('client', 'session'))"
      " UNION ALL SELECT NULL WHERE num_nulls(to_regclass('redlock_locks'), to_regclass('redlock_guard'),"
      " to_regclass('redlock_notes')) = 0"};
  sql::add_privileges(d, "redlock_locks", "expires");
  sql::add_privileges(d, "redlock_guard", "settles");
  d.privileges.pop_back();  // no client deletes the guard's row
  sql::add_privileges(d, "redlock_notes", "expires");
  d.grantee = {
      "SELECT relnamespace::regnamespace, quote_ident(current_user),"
      " (SELECT min(c.relnamespace::regnamespace::text)" +
      reachable_tables("current_user") +
      " AND c.oid <> ours.oid AND current_setting('redlock.default_path', true) = 'true')"
      " FROM pg_class ours WHERE oid = 'redlock_locks'::regclass"};
  d.write_probe = {"EXPLAIN UPDATE redlock_locks SET used = 0 WHERE false"};
  // Any user sees the names of the connected standbys. Only the same user, or one with pg_monitor, sees
  // statements that wait for a standby that hangs.
  d.commit_veto = {
      "SELECT 'it waits for a synchronous standby (synchronous_standby_names = ' || quote_literal(names) ||"
      " '); start the standby, or change that setting' FROM current_setting('synchronous_standby_names') "
      "names,"
      " substring(names FROM '(?i)^ *(?:any|first)? *[0-9]+ *[(]') head"
      " WHERE btrim(names) <> '' AND current_setting('synchronous_commit') NOT IN ('off', 'local')"
      " AND (coalesce(substring(head FROM '[0-9]+')::integer, 1) > (SELECT count(*) FROM pg_stat_replication "
      "r"
      " WHERE EXISTS (SELECT FROM regexp_matches(substr(names, coalesce(length(head), 0) + 1),"
      " '\"([^\"]*)\"|([^ ,)]+)', 'g') listed"
      " WHERE lower(coalesce(listed[1], listed[2])) IN ('*', lower(r.application_name))))"
      " OR EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND query ~ 'redlock_'"
      " AND query_start < now() - interval '3 s'))"};
  d.blocked_hint = "another session has locked redlock_locks; find it in pg_locks";
}

sql::SessionDialect make_session_dialect() {
  sql::SessionDialect d;
  d.take = make("SELECT CASE {writable} WHEN 1 THEN pg_try_advisory_lock({number})::integer ELSE -1 END");
  // A waiting statement holds a snapshot, which blocks VACUUM and CREATE INDEX CONCURRENTLY. So it gives up
  // after 5 s, and the client waits again. This statement only passes the parameters to wait_steps().
  d.wait = make(
      "SELECT set_config('lock_timeout', least(greatest($2::bigint, 1), 5000)::text, true),"
      " set_config('redlock.awaited', ({number})::text, true)");
  d.give = make("SELECT pg_advisory_unlock({number})::integer");
  d.facts = make("SELECT {us}, {server}, {history}, {writable}, NULL::text, NULL::bigint");
  // Without idle_session_timeout, which is new in PostgreSQL 14, a process that hangs would keep its locks.
  // The keepalives end the connection of a machine that is gone. They must not do so while a lease is valid.
  d.limit = {
      "SELECT set_config('idle_session_timeout', greatest($1::bigint, 1)::text, false),"
      " set_config('tcp_keepalives_idle', (($1::bigint + 999) / 1000)::text, false)"};
  return d;
}

// Returns SQL that stores the server's identity in settings, until the end of the transaction if `is_local`
// is true. Managed servers may refuse the functions for WAL and control data. Without these, each restart of
// the server counts as the promotion of another server.
std::string identify(Identity identity, const std::string& is_local) {
  const bool by_start = identity == Identity::by_start;
  const auto set = [&](const std::string& name, const std::string& value) {
    return "set_config('" + name + "', " + value + ", " + is_local + ")";
  };
  return set("redlock.server", by_start ? "{started} || '.' || {database}" : "{identity}") + ", " +
         set("redlock.history", by_start ? "{started}::text" : "{timeline}") + ", " +
         set("redlock.standby", "pg_is_in_recovery()::text");
}

// A confirmed commit must survive a crash of the server, so synchronous_commit must not be off. It is set
// even if it is on already. Otherwise the session would follow when the administrator switches it off.
constexpr std::string_view kDurable =
    "coalesce(nullif(current_setting('synchronous_commit'), 'off'), 'local')";

// The settings of a session. Those that this version of the server does not have are left out, since
// pg_settings lacks them.
// - client_min_messages: a warning tells us that a commit did not reach the replica for which it had to wait.
// - enable_seqscan: statistics of a small table must not lead to plans that read all of it once it has grown.
// - lock_timeout: below the default deadlock_timeout, so that we give way before a restore or migration is
//   aborted.
// - statement_timeout: a client may wait for a session lock for as long as it likes.
// - tcp_keepalives, client_connection_check_interval: the server notices that we are gone, and frees our
//   locks.
Statement make_set_up(Identity identity) {
  const std::string values =
      "('TimeZone', 'UTC'), ('synchronous_commit', " + std::string(kDurable) +
      "), ('client_min_messages', 'warning'), "
      "('lock_timeout', '800'), ('idle_session_timeout', '0'), "
      "('idle_in_transaction_session_timeout', '10000'), "
      "('default_transaction_isolation', 'read committed'), ('plan_cache_mode', 'force_generic_plan'), "
      "('enable_seqscan', 'off'), ('jit', 'off'), ('tcp_keepalives_idle', '5'), "
      "('tcp_keepalives_interval', '2'), ('tcp_keepalives_count', '3'), "
      "('client_connection_check_interval', $4::text), ('search_path', nullif($2::text, '')), "
      "('statement_timeout', CASE $3::integer WHEN 1 THEN '0' ELSE '10000' END)";
  return make(
      "SELECT (SELECT count(set_config(name, value, false)) FROM pg_settings JOIN (VALUES " + values +
      ") AS wanted(name, value) USING (name) WHERE pg_backend_pid() = $1::bigint AND value IS NOT NULL), " +
      identify(identity, "pg_backend_pid() <> $1::bigint"));
}

// Other clients of the pooler may have left settings in the session. The tables' location depends on
// search_path and, through "$user", on the role. NULL restores the value with which the session began. See
// also pooled_tables.h.
Statement make_set_up_transaction(Identity identity) {
  return make("SELECT " + identify(identity, "true") +
              ", set_config('lock_timeout', '800', true), set_config('statement_timeout', '10000', true), "
              "set_config('client_min_messages', 'warning', true), "
              "set_config('session_authorization', NULL, true), set_config('role', NULL, true), "
              "set_config('search_path', nullif($1::text, ''), true), "
              "set_config('redlock.default_path', ($1::text = '')::text, true), "
              "set_config('synchronous_commit', " +
              std::string(kDurable) + ", true)");
}

}  // namespace

const sql::Dialect& dialect() {
  static const auto& texts = *new sql::Dialect([] {
    sql::Dialect made = sql::common_statements(kPlaceholders);
    made.create = create();
    add_any_request(made);
    add_simple_case(made);
    add_guard(made);
    add_values(made);
    add_administration(made);
    add_diagnosis(made);
    return made;
  }());
  return texts;
}

const sql::SessionDialect& session_dialect() {
  static const auto& texts = *new sql::SessionDialect(make_session_dialect());
  return texts;
}

// The block catches the timeout, which would otherwise fill the server's log. The server may grant the lock
// just as the timeout fires, so the handler releases it.
const std::array<Statement, 2>& wait_steps() {
  static const auto& texts = *new std::array{
      Statement{"DO $$ BEGIN PERFORM pg_advisory_lock(current_setting('redlock.awaited')::bigint);"
                " PERFORM set_config('redlock.awaited', 'granted', true);"
                " EXCEPTION WHEN lock_not_available THEN PERFORM pg_advisory_unlock_all(); END $$"},
      Statement{"SELECT (current_setting('redlock.awaited') = 'granted')::integer"}};
  return texts;
}

const Statement& set_up(Identity identity) {
  static const auto& texts = *new std::array{make_set_up(Identity::by_wal), make_set_up(Identity::by_start)};
  return texts.at(static_cast<std::size_t>(identity));
}

const Statement& set_up_transaction(Identity identity) {
  static const auto& texts =
      *new std::array{make_set_up_transaction(Identity::by_wal), make_set_up_transaction(Identity::by_start)};
  return texts.at(static_cast<std::size_t>(identity));
}

}  // namespace redlock::postgresql
