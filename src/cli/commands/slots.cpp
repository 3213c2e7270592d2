// `redlock slots`: proposes a list of nodes for a Redis Cluster.
#include <string>
#include <utility>
#include <vector>

#include "cli/display/table.h"
#include "cli/output/json.h"
#include "cli/parse/command.h"
#include "redlock/slots.h"

namespace redlock::cli {

namespace {

std::string slots_json(const std::vector<admin::ProposedSlot>& slots) {
  Json all = Json::array();
  for (const admin::ProposedSlot& one : slots)
    all.push_back({{"url", one.url}, {"tag", one.tag}, {"slot", one.slot}, {"master", one.master}});
  return line({{"slots", all}});
}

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

int slots(const ClientOptions& client, Output& output) {
  const auto proposed = admin::propose_slots(client);
  if (!proposed) return output.fail(failure(client, proposed.error()));
  return output.finish(output.json ? slots_json(*proposed) : slots_text(*proposed));
}

Action prepare_slots(const Input& /*input*/) {
  return SimpleAction(slots);
}

}  // namespace

extern const Command kSlotsCommand{
    .name = "slots",
    .task = Task::setup,
    .summary = "suggest a node list for a Redis Cluster",
    .description =
        "Prints a node list for a Redis Cluster. Each node in the list is a hash slot on a different "
        "master. The list has one, three or five nodes, depending on how many masters the cluster has."
        "\n\nredlock connects to the cluster through the first URL in --nodes. The suggested hash tags are "
        "named after the tag in that URL: a URL that ends in /locks yields tags such as locks-1 and locks-2."
        "\n\n  redlock --nodes redis+cluster://cache1,cache2/locks slots",
    .footer =
        "Save the list in your configuration. Never regenerate it in a script: the result can change, and "
        "clients that use different slots do not see each other's locks.",
    .prepare = prepare_slots};

}  // namespace redlock::cli
