// What the dialects share: placeholders in the texts of statements, and the statements that differ only in
// what the placeholders stand for. A driver may be a separate library, so all of this is inline.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "databases/sql/driver/driver.h"

namespace redlock::sql {

// A placeholder, which is a name in braces, and the SQL that it stands for in one dialect. That SQL may
// contain placeholders that come later in the same list.
struct Placeholder {
  std::string_view name;
  std::string_view replacement;
};
using Placeholders = std::span<const Placeholder>;

inline std::string expanded(std::string text, Placeholders placeholders) {
  for (const auto& [name, replacement] : placeholders)
    for (auto at = text.find(name); at != std::string::npos; at = text.find(name, at + replacement.size()))
      text.replace(at, name.size(), replacement);
  return text;
}

// The condition that the tables are those that the parameter with this number names as the row's source
// (driver.h).
inline std::string same_source(int parameter) {
  return "({source} <> $" + std::to_string(parameter) + "{text}) IS NOT TRUE";
}

// The statements for a database that has a separate table for notes (PostgreSQL, SQLite). `placeholders` must
// define:
//
//   {bytes} {text} {bigint} {integer}   a cast of the preceding value, if the database needs one
//   {us} {ms}                           the server's clock, in microseconds and in milliseconds since 1970
//   {greatest}                          the function that returns the larger of two values
//   {note}                              the column with the text of a note
//   {indexed key}                       the key that the note `n` of the index names (Dialect::index)
//   {facts}                             the columns with the facts (driver.h)
//   {source}                            the facts `server` and `history`, concatenated
//   {with lock}                         the FROM clause for {facts}, with the row of key $1, or NULLs, as `l`
//   {returned facts}                    the facts in a RETURNING clause
//   {old row} {old note}                the condition that nobody has used this row or note for a day
inline Dialect common_statements(Placeholders placeholders) {
  const auto make = [placeholders](const std::string& text) {
    return Statement{expanded(text, placeholders)};
  };
  const std::string if_ours = " WHERE name = $1{bytes} AND owner = $2{text} AND expires >= {ms}";
  const std::string row = "SELECT {facts}, l.version, l.owner, l.expires, l.fence, l.more";
  const std::string live_note = " FROM redlock_notes WHERE expires >= {ms} AND token = ";
  Dialect d;
  d.read = make(row + " FROM {with lock}");
  d.renew = make(
      "UPDATE redlock_locks SET version = version + 1, expires = $5{bigint}, fence = $6{bigint}, used = {ms}"
      " WHERE name = $1{bytes} AND owner = $2{text} AND expires = $3{bigint} AND fence = $4{bigint} AND " +
      same_source(7));
  d.extend = make(
      "UPDATE redlock_locks SET version = version + 1, used = {ms},"
      " expires = {greatest}(expires, {ms} + $3{bigint}),"
      " fence = CASE WHEN $4{bigint} > fence AND $4{bigint} <= {us} + $5{bigint} THEN $4{bigint} ELSE fence "
      "END" +
      if_ours + " RETURNING {returned facts}");
  d.release = make("UPDATE redlock_locks SET version = version + 1, owner = NULL, expires = 0, used = {ms}" +
                   if_ours + " AND more IS NULL");
  d.discard = make("DELETE FROM redlock_locks WHERE name = $1{bytes} AND owner = $2{text}");
  d.note = make(
      "INSERT INTO redlock_notes (token, {note}, expires) VALUES ($1{text}, $2{text}, {ms} + $3{bigint})"
      " ON CONFLICT (token) DO UPDATE SET {note} = excluded.{note}, expires = excluded.expires");
  d.prolong = make(
      "UPDATE redlock_notes SET expires = {greatest}(expires, {ms} + $2{bigint})"
      " WHERE token = $1{text} AND expires >= {ms}");
  d.forget = make("DELETE FROM redlock_notes WHERE token = $1{text}");
  d.notes = make("SELECT {note}" + live_note + "$1{text}");
  d.read_value =
      make(row + ", (SELECT {note}" + live_note + "'value1:' || coalesce($2{text}, l.owner)), (SELECT 1" +
           live_note + "'value1:' || l.owner), (SELECT {note}" + live_note +
           "l.owner), (SELECT expires - {ms}" + live_note + "$3{text}) FROM {with lock}");
  d.index = make(
      "SELECT n.{note}, l.owner, l.expires - {ms} FROM (SELECT {note} FROM redlock_notes"
      " WHERE token > $1{text} AND token < $2{text} AND expires > {ms} LIMIT $3{bigint}) n"
      " LEFT JOIN redlock_locks l ON l.name = {indexed key}");
  d.old_rows.page = make(
      "SELECT name, ({old row}){integer} FROM redlock_locks WHERE name > $1{bytes} ORDER BY name LIMIT "
      "$2{bigint}");
  d.old_notes.page = make(
      "SELECT token, ({old note}){integer} FROM redlock_notes WHERE token > $1{text}"
      " ORDER BY token LIMIT $2{bigint}");
  d.list = make(
      "SELECT name FROM redlock_locks WHERE name > $1{bytes}"
      " AND (more IS NOT NULL OR owner IS NOT NULL AND expires >= {ms}) ORDER BY name LIMIT $2{bigint}");
  return d;
}

// Adds the statements that change single lines of `more`. Besides the casts and {ms}, `placeholders` must
// define:
//
//   {queue expiry}   the number in the line `queue`, as text
//   {ahead}          the part of `more` before $2, or all of it
//   {last arrival}   the arrival of the last waiter in {ahead}, as a number
//
// `guard` returns a further condition for each statement, given the number of its source parameter.
inline void add_queue_statements(Dialect& d, Placeholders placeholders, std::string (*guard)(int)) {
  const auto update = [&](const std::string& changes, const std::string& conditions, int source) {
    return Statement{expanded("UPDATE redlock_locks SET used = {ms}, " + changes +
                                  " WHERE name = $1{bytes} AND " + conditions + " AND " + guard(source),
                              placeholders)};
  };
  const std::string prolonged =
      "replace(more, concat('queue ', {queue expiry}), concat('queue ', greatest({queue expiry}, $4{text})))";
  d.replace_waiter =
      update("version = version + $5{bigint}, more = replace(" + prolonged + ", $2{text}, $3{text})",
             "position($2{text} IN more) > 0", 6);
  d.add_waiter = update(
      "version = version + 1, more = replace(replace(concat(coalesce(" + prolonged +
          ", $8{text}), '.'), $2{text}, concat($3{text}, $2{text})), '.', '')",
      "(more IS NULL AND $2{text} = '.' OR more LIKE '%queue %'"
      " AND position($2{text} IN concat(more, '.')) > 0 AND position($6{text} IN more) = 0"
      " AND length(more) - length(replace(more, 'waits', 'wait')) < $7{bigint})"
      " AND CASE WHEN {ahead} LIKE '%waits %' THEN {last arrival} < $5{bigint} ELSE owner IS NOT NULL END",
      9);
  d.write_front = update(
      "version = version + 1, owner = $6{text}, expires = $7{bigint}, fence = $8{bigint},"
      " more = concat($9{text}, {queue expiry}, $10{text}, substr(more, $11{integer}))",
      "coalesce(owner, '') = $2{text} AND (owner IS NULL OR expires = $3{bigint}) AND fence = $4{bigint}"
      " AND more LIKE $5{text}",
      13);
}

// Adds the privileges that locking needs on a table, which has the integer column `column`. EXPLAIN checks
// privileges and takes table locks like the statement itself, but does not execute it.
inline void add_privileges(Dialect& d, const std::string& table, const std::string& column) {
  const auto add = [&](const char* name, const std::string& rest) {
    d.privileges.push_back({name, table, {std::string("EXPLAIN ") + name + ' ' + rest}});
  };
  add("SELECT", "* FROM " + table);
  add("INSERT", "INTO " + table + " (" + column + ") VALUES (0)");
  add("UPDATE", table + " SET " + column + " = 0 WHERE false");
  add("DELETE", "FROM " + table + " WHERE false");
}

}  // namespace redlock::sql
