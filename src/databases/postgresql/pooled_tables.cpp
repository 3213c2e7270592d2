#include "databases/postgresql/pooled_tables.h"

#include "databases/sql/driver/statements.h"

namespace redlock::postgresql {
namespace {

constexpr sql::Placeholder kChoicePlaceholders[] = {
    // The current settings, the schema in which they find or would create the tables, and the access that
    // they give.
    {"{view}",
     "SELECT session_user::text AS login, current_setting('role') AS role, current_user::text AS actor,"
     " current_setting('search_path') AS path,"
     " coalesce(c.relnamespace::regnamespace::text, quote_ident(current_schema)) AS schema,"
     " CASE WHEN c.oid IS NULL THEN"
     " CASE WHEN has_schema_privilege(current_schema, 'CREATE') THEN {create} ELSE {none} END"
     " WHEN NOT has_table_privilege(c.oid, 'SELECT') THEN {none}"
     " WHEN has_table_privilege(c.oid, 'INSERT') AND has_table_privilege(c.oid, 'UPDATE') THEN {write}"
     " ELSE {read} END AS access"
     " FROM (SELECT) one LEFT JOIN pg_class c ON c.oid = to_regclass('redlock_locks')"},
    // Whether some role may find `c` through the URL's search_path. Ignoring case and quotes errs towards
    // true.
    {"{on path}",
     "($1::text = '' OR $1::text ILIKE '%$user%' OR"
     " strpos(lower(translate(',' || $1::text || ',', ' \"', '')),"
     " lower(translate(',' || c.relnamespace::regnamespace || ',', ' \"', ''))) > 0)"},
    {"{none}", "0"},
    {"{create}", "1"},
    {"{read}", "2"},
    {"{write}", "3"}};

// `s` is the view of the session, and `d` that of the defaults. `rival` is another schema that the URL may
// mean. MATERIALIZED keeps these from being evaluated after the settings have changed.
std::string choice_text() {
  return "WITH d AS MATERIALIZED ({view}), choice AS MATERIALIZED (SELECT s.*, s.access > d.access AS "
         "applies,"
         " s.schema = d.schema AND d.access = {write} AS confirmed,"
         " CASE WHEN s.schema = d.schema OR s.access = {none} OR s.access = {create} AND d.access >= {read}"
         " THEN NULL WHEN d.access >= least(s.access, {read}) THEN d.schema"
         " ELSE (SELECT min(c.relnamespace::regnamespace::text)" +
         reachable_tables("s.actor::name") +
         " AND c.relnamespace::regnamespace::text <> s.schema AND {on path}) END AS rival"
         " FROM d, json_to_record(current_setting('redlock.session')::json)"
         " AS s(login text, role text, actor text, path text, schema text, access integer))"
         " SELECT schema, rival, confirmed, CASE WHEN rival IS NOT NULL THEN set_config('search_path', '', "
         "true)"
         " WHEN applies THEN concat(set_config('session_authorization', login, true),"
         " set_config('role', role, true), set_config('search_path', path, true)) END FROM choice";
}

}  // namespace

const std::array<sql::Statement, 2>& examine_session() {
  static const auto& texts =
      *new std::array{sql::Statement{"SELECT set_config('search_path', $1::text, true) WHERE $1::text <> ''"},
                      sql::Statement{sql::expanded(
                          "SELECT set_config('redlock.session', to_json(s)::text, true) FROM ({view}) s",
                          kChoicePlaceholders)}};
  return texts;
}

const sql::Statement& choose_tables() {
  static const auto& text = *new sql::Statement{sql::expanded(choice_text(), kChoicePlaceholders)};
  return text;
}

TableChoice read_choice(const sql::Row& row) {
  if (!row.at(1)) return {{}, row.at(2) == "t"};
  return {"the lock tables are ambiguous; put either ?search_path=" + row.at(0).value_or("") +
          " (selected by the pooled connection's search_path or role) or ?search_path=" + *row.at(1) +
          " in the URL of every client"};
}

// The ACL is read because has_table_privilege() ignores roles that need SET ROLE, and pg_roles may be hidden.
std::string reachable_tables(const std::string& user) {
  return " FROM pg_class c WHERE c.relname = 'redlock_locks' AND (has_table_privilege(" + user +
         ", c.oid, 'SELECT') OR EXISTS (SELECT FROM aclexplode(coalesce(c.relacl, acldefault('r', "
         "c.relowner))) a"
         " WHERE pg_has_role(session_user, a.grantee, 'MEMBER')))";
}

}  // namespace redlock::postgresql
