// Checks for `redlock doctor`: does a database number or a mistyped prefix separate this client's locks from
// those of the other clients?
#include <algorithm>
#include <cstdint>
#include <string>

#include "admin/access/ask.h"
#include "admin/doctor/doctor_checks.h"
#include "lock/config/text/prefix.h"
#include "lock/redis/guard_wire.h"
#include "lock/redis/other_databases.h"
#include "redlock/node_url.h"

namespace redlock::admin {
namespace {

using DatabaseNumbers = std::vector<std::uint32_t>;

std::vector<DatabaseNumbers> other_databases_with_keys(const ClientOptions& options, OneShot& shot,
                                                       const std::vector<NodeFacts>& nodes) {
  std::vector<Question> questions(nodes.size());
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const NodeProbe& probe = nodes[i].probe;
    if (probe.known() && !probe.database && !probe.found.reading.ownership)
      questions[i].add({"INFO", "keyspace"});
  }
  const auto answers = ask(shot, questions, options.connect_timeout);
  std::vector<DatabaseNumbers> databases(nodes.size());
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (!has_reply(answers[i], redis::Value::Type::bulk)) continue;
    databases[i] = redis::read_keyspace(answers[i].values.front().text);
    std::erase(databases[i], shot.engine().urls()[i].database);
  }
  return databases;
}

}  // namespace

// Doctor's user may not run scripts. So SELECT is sent on separate connections, which are closed afterwards.
void find_other_databases(const ClientOptions& options, OneShot& shot, std::vector<NodeFacts>& nodes) {
  const auto databases = other_databases_with_keys(options, shot, nodes);
  if (std::ranges::all_of(databases, [](const DatabaseNumbers& numbers) { return numbers.empty(); })) return;
  auto separate = OneShot::open_read_only(options);
  if (!separate) return;
  std::vector<Question> questions(nodes.size());
  for (std::size_t i = 0; i < nodes.size(); ++i)
    for (const std::uint32_t number : databases[i])
      questions[i].add({"SELECT", std::to_string(number)}).add({"GET", redis::kGuardKey});
  const auto answers = ask(*separate, questions, options.connect_timeout);
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const auto& replies = answers[i].values;
    for (std::size_t k = 0; k < databases[i].size(); ++k)
      if (has_reply(answers[i], redis::Value::Type::status, 2 * k) &&
          redis::is_current_mark(replies[2 * k + 1].text, nodes[i].probe.found.server,
                                 options.guard.deployment))
        nodes[i].other_databases.push_back(databases[i][k]);
  }
}

void check_lock_space(const std::vector<NodeFacts>& nodes, Findings& out) {
  if (const auto problem = options::prefix_problem(out.options.prefix))
    out.add(Severity::warning, "suspicious-prefix", *problem, std::string(options::kPrefixRemedy));
  for (std::size_t i = 0; i < nodes.size(); ++i)
    for (const std::uint32_t other : nodes[i].other_databases)
      out.add(Severity::warning, "other-database", nodes[i],
              redis::other_database_problem(out.urls[i].database, other, out.options.guard.deployment),
              std::string(redis::kOtherDatabaseRemedy));
}

}  // namespace redlock::admin
