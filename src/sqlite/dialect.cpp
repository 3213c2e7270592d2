#include "sqlite/dialect.h"

#include <array>
#include <string>
#include <string_view>
#include <utility>

namespace redlock::sqlite {
namespace {

// Expressions that many statements share. The texts below have their names in braces.
constexpr std::array<std::pair<std::string_view, std::string_view>, 6> kShared = {{
    // `n` is the row of redlock_node.
    {"{facts}", "now_us(), n.server || file_id(), '', 1, n.mark, n.settles"},
    // After RETURNING, a statement sees no table but its own, except in subqueries.
    {"{returned facts}",
     "now_us(), (SELECT server || file_id() FROM redlock_node WHERE id = 1), '', 1,"
     " (SELECT mark FROM redlock_node WHERE id = 1), (SELECT settles FROM redlock_node WHERE id = 1)"},
    // The fencing token that a client proposes, within its limits.
    {"{proposal}", "max(min($4, now_us() + $5), now_us() - $5)"},
    {"{now}", "(now_us() / 1000)"},  // the unit of `expires`, `used` and `settles`
    {"{a day ago}", "(now_us() / 1000 - 86400000)"},
    {"{columns}", "(name, version, owner, expires, fence, more, used)"},
}};

sql::Statement text(std::string written) {
  for (const auto& [name, meaning] : kShared)
    for (auto at = written.find(name); at != std::string::npos; at = written.find(name, at + meaning.size()))
      written.replace(at, name.size(), meaning);
  return {std::move(written)};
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
      // `epoch` has 16 digits behind `server`, which sqlite/epoch.cpp finds in the file.
      text("CREATE TABLE IF NOT EXISTS redlock_node (id INTEGER PRIMARY KEY CHECK (id = 1),"
           " server TEXT NOT NULL, epoch TEXT NOT NULL, mark TEXT, settles INTEGER)"),
      text("INSERT INTO redlock_node (id, server, epoch)"
           " VALUES (1, lower(hex(randomblob(16))), printf('%016d', 1)) ON CONFLICT (id) DO NOTHING")};
}

void add_records(sql::Dialect& d) {
  d.facts = text("SELECT {facts} FROM redlock_node n WHERE n.id = 1");
  d.bare_facts = text("SELECT now_us(), file_id(), '', 1, NULL, NULL");
  d.read = text(
      "SELECT {facts}, l.version, l.owner, l.expires, l.fence, l.more"
      " FROM redlock_node n LEFT JOIN redlock_locks l ON l.name = $1 WHERE n.id = 1");
  d.insert = text(
      "INSERT INTO redlock_locks {columns} VALUES ($1, now_us(), $2, $3, $4, $5, {now}) ON CONFLICT (name) "
      "DO "
      "NOTHING");
  d.write = text(
      "UPDATE redlock_locks SET version = version + 1, owner = $3, expires = $4, fence = $5, more = $6,"
      " used = {now} WHERE name = $1 AND version = $2");
}

void add_simple_case(sql::Dialect& d) {
  d.acquire = text(
      "INSERT INTO redlock_locks {columns}"
      " VALUES ($1, now_us(), $2, {now} + $3, iif($4 > 0, max(1, {proposal}), 0), NULL, {now})"
      " ON CONFLICT (name) DO UPDATE SET version = version + 1, owner = excluded.owner,"
      " expires = excluded.expires, used = excluded.used,"
      " fence = iif($4 > 0, max(fence + 1, {proposal}), fence)"
      " WHERE more IS NULL AND (owner IS NULL OR expires < excluded.used)"
      " RETURNING {returned facts}, fence");
  d.extend = text(
      "UPDATE redlock_locks SET version = version + 1, expires = max(expires, {now} + $3),"
      " fence = iif($4 > fence AND $4 <= now_us() + $5, $4, fence), used = {now}"
      " WHERE name = $1 AND owner = $2 AND more IS NULL AND expires >= {now} RETURNING {returned facts}");
  d.release = text(
      "UPDATE redlock_locks SET version = version + 1, owner = NULL, expires = 0, used = {now}"
      " WHERE name = $1 AND owner = $2 AND more IS NULL AND expires >= {now}");
}

void add_guard_and_notes(sql::Dialect& d) {
  d.remark = text("UPDATE redlock_node SET mark = $2 WHERE id = 1 AND mark IS $1");
  d.settle = text(
      "UPDATE redlock_node SET mark = $2, settles = max(ifnull(settles, 0), {now} + $3)"
      " WHERE id = 1 AND mark IS $1");
  d.ready = text("UPDATE redlock_node SET mark = $2, settles = NULL WHERE id = 1 AND mark IS $1");
  d.settled = text("UPDATE redlock_node SET settles = NULL WHERE id = 1 AND settles < {now}");
  d.note = text(
      "INSERT INTO redlock_notes (token, text, expires) VALUES ($1, $2, {now} + $3)"
      " ON CONFLICT (token) DO UPDATE SET text = excluded.text, expires = excluded.expires");
  d.prolong = text(
      "UPDATE redlock_notes SET expires = max(expires, {now} + $2) WHERE token = $1 AND expires >= {now}");
  d.forget = text("DELETE FROM redlock_notes WHERE token = $1");
  d.notes = text("SELECT text FROM redlock_notes WHERE token = $1 AND expires >= {now}");
}

void add_values(sql::Dialect& d) {
  d.read_value = text(
      "SELECT {facts}, l.version, l.owner, l.expires, l.fence, l.more,"
      " (SELECT text FROM redlock_notes WHERE token = 'value1:' || ifnull($2, l.owner) AND expires >= {now}),"
      " (SELECT 1 FROM redlock_notes WHERE token = 'value1:' || l.owner AND expires >= {now}),"
      " (SELECT text FROM redlock_notes WHERE token = l.owner AND expires >= {now})"
      " FROM redlock_node n LEFT JOIN redlock_locks l ON l.name = $1 WHERE n.id = 1");
  d.write_value = text(
      "INSERT INTO redlock_notes (token, text, expires)"
      " SELECT $7, $8, {now} + $9 FROM redlock_locks WHERE name = $1 AND version = $2"
      " ON CONFLICT (token) DO UPDATE SET text = excluded.text, expires = excluded.expires; " +
      d.write.text);
  d.overdue = text(
      "SELECT text FROM redlock_notes WHERE token > 'long' AND token < 'lonh'"
      " AND expires BETWEEN {now} AND {now} + $1 LIMIT 1000");
}

void add_administration(sql::Dialect& d) {
  const std::string is_old = "used < {a day ago} AND ifnull(expires, 0) < {a day ago}";
  d.old_rows = {text("SELECT name, " + is_old + " FROM redlock_locks WHERE name > $1 ORDER BY name LIMIT $2"),
                text("DELETE FROM redlock_locks WHERE name BETWEEN $1 AND $2 AND " + is_old)};
  d.old_notes = {
      text("SELECT token, expires < {a day ago} FROM redlock_notes WHERE token > $1 ORDER BY token LIMIT $2"),
      text("DELETE FROM redlock_notes WHERE token BETWEEN $1 AND $2 AND expires < {a day ago}")};
  d.list = text(
      "SELECT name FROM redlock_locks WHERE name > $1"
      " AND (more IS NOT NULL OR (owner IS NOT NULL AND expires >= {now})) ORDER BY name LIMIT $2");
  d.about = text("SELECT 'SQLite', sqlite_version()");
}

}  // namespace

const sql::Dialect& dialect() {
  static const sql::Dialect statements = [] {
    sql::Dialect d;
    add_tables(d);
    add_records(d);
    add_simple_case(d);
    add_guard_and_notes(d);
    add_values(d);
    add_administration(d);
    return d;
  }();
  return statements;
}

}  // namespace redlock::sqlite
