// `redlock slots`: proposes a list of nodes for a Redis Cluster.
#include "redlock/slots.h"

#include <string>
#include <utility>
#include <vector>

#include "cli/display/table.h"
#include "cli/output/commands.h"
#include "cli/output/guard_json.h"

namespace redlock::cli {
namespace {

std::string slots_text(const std::vector<admin::ProposedSlot>& slots) {
  std::vector<std::vector<Cell>> rows;
  std::string list;
  for (const admin::ProposedSlot& one : slots) {
    rows.push_back({{one.tag}, {std::to_string(one.slot)}, {one.master}});
    list += (list.empty() ? "" : ",") + one.url;
  }
  return format_table({{"TAG"}, {"SLOT", 0, true}, {"MASTER"}}, std::move(rows), 0, false) +
         "\nUse this list on all clients, and keep using it even if the cluster changes:\n\nnodes = " + list +
         "\n";
}

}  // namespace

int slots(const ClientOptions& client, Output& output) {
  const auto proposed = admin::propose_slots(client);
  if (!proposed) return output.fail(failure(client, proposed.error()));
  const bool printed = output.print(output.json ? slots_json(*proposed) : slots_text(*proposed));
  return number(printed ? Exit::ok : Exit::internal);
}

}  // namespace redlock::cli
