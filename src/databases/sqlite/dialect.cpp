#include "databases/sqlite/dialect.h"

#include <string>
#include <utility>

#include "databases/sql/driver/statements.h"

namespace redlock::sqlite {
namespace {

constexpr sql::Placeholder kPlaceholders[] = {
    {"{old row}", "used < {ms} - 86400000 AND ifnull(expires, 0) < {ms} - 86400000"},
    {"{old note}", "expires < {ms} - 86400000"},
    {"{indexed key}", "from_hex(substr(n.text, 73))"},
    {"{with lock}", "redlock_node n LEFT JOIN redlock_locks l ON l.name = $1 WHERE n.id = 1"},
    // `n` is the row of redlock_node.
    {"{facts}", "now_us(), n.server || file_id(), '', 1, n.mark, n.settles"},
    // After RETURNING, a statement sees no table but its own, except in subqueries.
    {"{returned facts}",
     "now_us(), (SELECT server || file_id() FROM redlock_node WHERE id = 1), '', 1,"
     " (SELECT mark FROM redlock_node WHERE id = 1), (SELECT settles FROM redlock_node WHERE id = 1)"},
    {"{source}", "(SELECT server || file_id() FROM redlock_node WHERE id = 1)"},
    {"{write}",
     "UPDATE redlock_locks SET version = version + 1, owner = $3, expires = $4, fence = $5, more = $6,"
     " used = {ms}"},
    // The fencing token that a client proposes, within its limits.
    {"{proposal}", "max(min($4, now_us() + $5), now_us() - $5)"},
    {"{ms}", "(now_us() / 1000)"},  // the unit of `expires`, `used` and `settles`
    {"{us}", "now_us()"},
    {"{columns}", "(name, version, owner, expires, fence, more, used)"},
    {"{bytes}", ""},
    {"{text}", ""},
    {"{bigint}", ""},
    {"{integer}", ""},
    {"{greatest}", "max"},
    {"{note}", "text"}};

sql::Statement text(std::string written) {
  return {sql::expanded(std::move(written), kPlaceholders)};
}

// A table without rowid is a single tree, so a statement finds a row and writes it in one place.
void add_tables(sql::Dialect& d) {
  d.create = {
      text("CREATE TABLE IF NOT EXISTS redlock_locks (name BLOB NOT NULL PRIMARY KEY, version INTEGER NOT "
           "NULL,"
           " owner TEXT, expires INTEGER, fence INTEGER NOT NULL, more TEXT, used INTEGER NOT NULL)"
           " WITHOUT ROWID"),
      text("CREATE TABLE IF NOT EXISTS redlock_notes (token TEXT NOT NULL PRIMARY KEY, text TEXT NOT NULL,"
           " expires INTEGER NOT NULL) WITHOUT ROWID"),
      // databases/sqlite/epoch.cpp searches the file's bytes for `server`, and expects the 16 digits of
      // `epoch` right after it.
      text("CREATE TABLE IF NOT EXISTS redlock_node (id INTEGER PRIMARY KEY CHECK (id = 1),"
           " server TEXT NOT NULL, epoch TEXT NOT NULL, mark TEXT, settles INTEGER)"),
      text("INSERT INTO redlock_node (id, server, epoch)"
           " VALUES (1, lower(hex(randomblob(16))), printf('%016d', 1)) ON CONFLICT (id) DO NOTHING")};
}

void add_records(sql::Dialect& d) {
  d.facts = text("SELECT {facts}, NULL FROM redlock_node n WHERE n.id = 1");
  d.bare_facts = text("SELECT now_us(), file_id(), '', 1, NULL, NULL");
  d.insert = text("INSERT INTO redlock_locks {columns} SELECT $1, now_us(), $2, $3, $4, $5, {ms} WHERE " +
                  sql::same_source(7) + " ON CONFLICT (name) DO NOTHING");
  d.write = text("{write} WHERE name = $1 AND version = $2 AND " + sql::same_source(8));
}

void add_simple_case(sql::Dialect& d) {
  d.acquire = text(
      "INSERT INTO redlock_locks {columns}"
      " VALUES ($1, now_us(), $2, {ms} + $3, iif($4 > 0, max(1, {proposal}), 0), NULL, {ms})"
      " ON CONFLICT (name) DO UPDATE SET version = version + 1, owner = excluded.owner,"
      " expires = excluded.expires, used = excluded.used,"
      " fence = iif($4 > 0, max(fence + 1, {proposal}), fence)"
      " WHERE more IS NULL AND (owner IS NULL OR expires < excluded.used)"
      " RETURNING {returned facts}, fence");
}

void add_guard(sql::Dialect& d) {
  d.remark = text("UPDATE redlock_node SET mark = $2 WHERE id = 1 AND mark IS $1");
  d.settle = text(
      "UPDATE redlock_node SET mark = $2, settles = max(ifnull(settles, 0), {ms} + $3)"
      " WHERE id = 1 AND mark IS $1");
  d.ready = text("UPDATE redlock_node SET mark = $2, settles = NULL WHERE id = 1 AND mark IS $1");
  d.settled = text("UPDATE redlock_node SET settles = NULL WHERE id = 1 AND settles < {ms}");
}

void add_values(sql::Dialect& d) {
  const std::string if_unchanged = " WHERE name = $1 AND version = $2 AND " + sql::same_source(11);
  d.write_value = text(
      "INSERT INTO redlock_notes (token, text, expires)"
      " SELECT $7, $8, {ms} + $9 FROM redlock_locks" +
      if_unchanged +
      " ON CONFLICT (token) DO UPDATE SET text = excluded.text, expires = excluded.expires; {write}" +
      if_unchanged);
}

void add_administration(sql::Dialect& d) {
  d.old_rows.remove = text("DELETE FROM redlock_locks WHERE name BETWEEN $1 AND $2 AND {old row}");
  d.old_notes.remove = text("DELETE FROM redlock_notes WHERE token BETWEEN $1 AND $2 AND {old note}");
  d.about = text("SELECT 'SQLite', sqlite_version()");
}

}  // namespace

const sql::Dialect& dialect() {
  // Never destroyed: a lock manager in a static object may release its locks when the process exits.
  static const auto& statements = *new sql::Dialect([] {
    sql::Dialect d = sql::common_statements(kPlaceholders);
    add_tables(d);
    add_records(d);
    add_simple_case(d);
    add_guard(d);
    add_values(d);
    add_administration(d);
    return d;
  }());
  return statements;
}

}  // namespace redlock::sqlite
