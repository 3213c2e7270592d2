// `redlock inspect`: shows the state of the locks. If any lock has a problem, such as a key that never
// expires, the exit code reports that. Otherwise it reports whether the state of any lock is unknown because
// nodes did not answer.
#include <unistd.h>

#include <algorithm>

#include "cli/display/lock_table.h"
#include "cli/display/table.h"
#include "cli/list/given_names.h"
#include "cli/output/json.h"
#include "cli/parse/command.h"
#include "cli/system/name_text.h"
#include "cli/system/text.h"

namespace redlock::cli {

namespace {

struct InspectArguments {
  std::vector<std::string> names;
  bool held = false;  // answer by the exit code whether all are held
};

// Values that do not exist are null. Only a shared lock has "holders"; a reader's permit is null.
std::string inspection_json(const std::vector<admin::Inspection>& inspections) {
  Json locks = Json::array();
  for (const admin::Inspection& inspection : inspections) {
    Json nodes = Json::array();
    for (const admin::NodeKey& key : inspection.nodes) nodes.push_back(node_key(key));
    locks.push_back({{"name", inspection.name},
                     {"verdict", identifier(to_string(inspection.verdict))},
                     {"owner", text_or_null(printable(inspection.owner))},
                     {"time_left_ms", time_or_null(inspection.time_left)},
                     {"nodes", nodes},
                     {"faults", inspection.faults},
                     {"holders", holders(inspection.holders)},
                     {"holder", holder(inspection.info)},
                     {"waiting", value_or_null(inspection.waiting)}});
  }
  return line({{"locks", locks}});
}

bool not_permitted(const admin::Inspection& lock) {
  return std::ranges::any_of(lock.nodes, is_denied, &admin::NodeKey::cause);
}

Exit inspection_exit(const std::vector<admin::Inspection>& inspections) {
  const auto any = [&](auto&& fits) { return std::ranges::any_of(inspections, fits); };
  if (any([](const admin::Inspection& lock) { return !lock.faults.empty(); })) return Exit::data_error;
  if (!any([](const admin::Inspection& lock) { return lock.verdict == admin::Verdict::uncertain; }))
    return Exit::ok;
  const bool denied = any([](const admin::Inspection& lock) {
    return lock.verdict == admin::Verdict::uncertain && not_permitted(lock);
  });
  return denied ? Exit::denied : Exit::no_quorum;
}

// For --held: the exit code says whether all locks are held. If one is certainly not held, the answer is no,
// even if the state of others is unknown.
int answer_held(const std::vector<admin::Inspection>& inspections, Output& output) {
  if (output.json && !output.print(inspection_json(inspections))) return number(Exit::internal);
  const admin::Inspection* unknown = nullptr;
  for (const admin::Inspection& lock : inspections) {
    if (lock.verdict == admin::Verdict::free || lock.verdict == admin::Verdict::split)
      return number(Exit::not_held);
    if (lock.verdict == admin::Verdict::uncertain) unknown = &lock;
  }
  if (unknown == nullptr) return number(Exit::ok);
  output.note(
      "'" + unknown->name +
      "': too few nodes responded reliably to determine whether the lock is held; run without --held to see "
      "the details");
  return number(not_permitted(*unknown) ? Exit::denied : Exit::no_quorum);
}

// `run` reads "[a,b]" as the names a and b. So does `inspect`, unless a lock has that very name.
std::vector<std::string> with_lists_expanded(const ClientOptions& client,
                                             const std::vector<std::string>& texts) {
  const auto is_free = [&client](const std::string& text) {
    const auto name = LockName::make(text);
    if (!name) return false;
    const auto seen = admin::inspect(client, {*name});
    return seen && seen->front().verdict == admin::Verdict::free;
  };
  std::vector<std::string> names;
  for (const std::string& text : texts) {
    const std::size_t before = names.size();
    if (text.starts_with('[') && text.ends_with(']') && !unescaped_name(text) && is_free(text))
      for (const std::string_view part : split(std::string_view(text).substr(1, text.size() - 2), ','))
        if (!part.empty()) names.emplace_back(part);
    if (names.size() == before) names.push_back(text);
  }
  return names;
}

int inspect(const ClientOptions& client, const InspectArguments& arguments, Output& output) {
  const auto given = resolve_names(client, with_lists_expanded(client, arguments.names), output);
  if (!given) return output.fail(given.error());
  std::vector<LockName> names;
  for (const GivenName& one : *given) names.push_back(one.name);
  auto inspections = admin::inspect(client, names);
  if (!inspections) return output.fail(failure(client, inspections.error()));
  for (std::size_t i = 0; i < names.size(); ++i) (*inspections)[i].name = (*given)[i].label;
  if (arguments.held) return answer_held(*inspections, output);
  const std::string text = output.json ? inspection_json(*inspections)
                                       : inspection_table(*inspections, terminal_width(STDOUT_FILENO),
                                                          output.colored(STDOUT_FILENO));
  return output.finish(text, inspection_exit(*inspections));
}

Action prepare_inspect(const Input& input) {
  return action(inspect, {read_names(input), input.line.has("held")});
}

}  // namespace

extern const Command kInspectCommand{
    .name = "inspect",
    .task = Task::inspection,
    .arguments = "NAME ...",
    .summary = "show the state of a lock on each node",
    .description =
        "Shows the state, owner and remaining TTL of each lock on every node, and whether a majority agrees "
        "on a holder. Exits with 65 if a lock's key never expires or contains something other than a lock. "
        "Also exits with 65 if a lock is stuck because no owner holds it on a majority of the nodes and too "
        "few nodes are free to grant it. Exits with 69 if the nodes cannot tell, as when they are "
        "quarantined and may have lost the key.",
    .footer =
        "NAME can be any name as 'redlock list' shows it. Put -- before a name that begins with a dash.",
    .prepare = prepare_inspect,
    .takes_listed_names = true};

}  // namespace redlock::cli
