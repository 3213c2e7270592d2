#include "databases/admin/database_checks.h"

#include <map>
#include <memory>
#include <utility>

#include "redlock/name.h"

namespace redlock::admin {
namespace {

bool is_blocked(const sql::Outcome& outcome) {
  return outcome.end == sql::Outcome::End::conflict || outcome.cause == Cause::timed_out;
}

std::string blocked_text(const sql::DatabaseNode& node) {
  return "writes are blocked: " + node.dialect().blocked_hint;
}

void check_commits(sql::DatabaseNode& node, NodeProbe probe, std::function<void(NodeProbe)> done) {
  if (!node.driver().has(&sql::Dialect::commit_veto)) return done(std::move(probe));
  node.query(node.dialect().commit_veto, {},
             [probe = std::move(probe), done = std::move(done)](const sql::Outcome& outcome) mutable {
               if (!outcome.rows.empty())
                 probe.write_error = {
                     Cause::misconfigured,
                     "the database commits nothing: " + printable(outcome.rows.front().at(0).value_or(""))};
               done(std::move(probe));
             });
}

}  // namespace

void check_blocked_writes(sql::DatabaseNode& node, NodeProbe probe, std::function<void(NodeProbe)> done) {
  if (!node.has_tables() || node.lacks_tables() || !probe.found.reading.master ||
      !node.driver().has(&sql::Dialect::write_probe))
    return done(std::move(probe));
  node.query(node.dialect().write_probe, {},
             [&node, probe = std::move(probe), done = std::move(done)](const sql::Outcome& outcome) mutable {
               probe.blocked = is_blocked(outcome);
               if (!probe.blocked) return check_commits(node, std::move(probe), std::move(done));
               probe.fail(Cause::other, blocked_text(node));
               done(std::move(probe));
             });
}

void check_table_privileges(sql::DatabaseNode& node, std::function<void(WriteError)> done) {
  if (!node.has_tables() || node.lacks_tables() || !node.driver().has(&sql::Dialect::grantee))
    return done({});
  struct Tally {
    int pending = 0;
    bool read_only = true;
    WriteError error;
  };
  const auto tally = std::make_shared<Tally>();
  for (const auto& privilege : node.dialect().privileges) {
    if (privilege.table != "redlock_locks" || privilege.name == "SELECT") continue;
    ++tally->pending;
    node.query(privilege.check, {}, [tally, &privilege, done](const sql::Outcome& outcome) {
      if (outcome.cause != Cause::permission)
        tally->read_only = false;
      else if (privilege.name != "DELETE")  // only the cleanup of old rows needs it
        tally->error = {Cause::permission,
                        "the user lacks the " + privilege.name + " privilege on redlock_locks"};
      if (--tally->pending == 0) done(tally->read_only ? WriteError{} : tally->error);
    });
  }
}

void find_missing_grants(sql::DatabaseNode& node, std::function<void(std::string)> done) {
  if (!node.has_tables() || node.lacks_tables() || !node.driver().has(&sql::Dialect::grantee))
    return done({});
  const auto missing = std::make_shared<std::map<std::string, std::string>>();  // privileges by table
  for (const auto& privilege : node.dialect().privileges)
    node.query(privilege.check, {}, [missing, &privilege](const sql::Outcome& outcome) {
      if (outcome.cause != Cause::permission) return;
      std::string& names = (*missing)[privilege.table];
      names += (names.empty() ? "" : ", ") + privilege.name;
    });
  // Queries are answered in order.
  node.query(node.dialect().grantee, {}, [missing, done = std::move(done)](const sql::Outcome& outcome) {
    if (outcome.rows.empty()) return done({});
    const std::string schema = printable(outcome.rows.front().at(0).value_or(""));
    const std::string user = printable(outcome.rows.front().at(1).value_or(""));
    std::string grants;
    for (const auto& [table, names] : *missing) {
      grants.append(grants.empty() ? "GRANT " : " GRANT ").append(names);
      grants.append(" ON ").append(schema).append(".").append(table).append(" TO ").append(user).append(";");
    }
    done(std::move(grants));
  });
}

void find_table_conflict(sql::DatabaseNode& node, std::function<void(std::string)> done) {
  const bool missing = node.lacks_tables();
  const auto statement = missing ? &sql::Dialect::creation_veto : &sql::Dialect::grantee;
  if (!node.has_tables() || !node.driver().has(statement)) return done({});
  node.query(node.dialect().*statement, {}, [missing, done = std::move(done)](const sql::Outcome& outcome) {
    const auto cell = [&](std::size_t column) {
      const bool exists = !outcome.rows.empty() && column < outcome.rows.front().size();
      return exists ? printable(outcome.rows.front()[column].value_or("")) : "";
    };
    if (missing) return done(cell(0));
    done(cell(2).empty() ? ""
                         : "the pooled connection uses the lock tables in the schema " + cell(0) +
                               ", but a search_path or role on another one could select those in " + cell(2));
  });
}

std::string full_grant(const NodeUrl& url) {
  if (url.transport == NodeUrl::Transport::sqlite || url.session_locks) return {};
  const std::string user = url.user.empty() ? "USER" : printable(url.user);
  const std::string grant = "GRANT SELECT, INSERT, UPDATE, DELETE ON ";
  if (url.transport == NodeUrl::Transport::postgresql)
    return grant + "redlock_locks, redlock_guard, redlock_notes TO \"" + user + "\";";
  return grant + '`' + printable(url.database_name) + "`.redlock_locks TO '" + user + "'@'%';";
}

}  // namespace redlock::admin
