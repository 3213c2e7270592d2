// `redlock slots`: proposes a list of nodes for a Redis Cluster.
#include <string>
#include <utility>
#include <vector>

#include "cli/display/table.h"
#include "cli/output/json.h"
#include "cli/parse/command.h"
#include "cli/settings/settings.h"
#include "lock/config/text/url_parts.h"
#include "redlock/node_url.h"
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

// Adds what the library leaves out of its proposal. A user whose password is in the URL is left out with it.
std::string with_settings_of(const NodeUrl& given, std::string url) {
  if (!given.user.empty() && !given.has_password)
    url.insert(url.find("://") + 3, options::encoded(given.user) + '@');
  char before = '?';
  for (const auto& [name, value] : given.parameters)
    url += std::exchange(before, '&') + name + '=' + options::encoded(value);
  return url;
}

int slots(const ClientOptions& client, const NodeUrl& given, Output& output) {
  auto proposed = admin::propose_slots(client);
  if (!proposed) return output.fail(failure(client, proposed.error()));
  for (admin::ProposedSlot& one : *proposed) one.url = with_settings_of(given, one.url);
  if (given.has_password && !output.json) output.note("the list has no credentials; add those of your URL");
  return output.finish(output.json ? slots_json(*proposed) : slots_text(*proposed));
}

// The list is for all clients, so it does not get the administrator of --user.
Action prepare_slots(const Input& input) {
  const auto nodes = input.settings.find("nodes");
  return action(slots, or_reject(parse_node_url(or_reject(parse_nodes(nodes->where, nodes->text)).front())));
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
        "named after the tag in that URL: a URL that ends in /locks yields tags such as locks-1 and locks-2. "
        "The list keeps the parameters of that URL, such as dev=true."
        "\n\n  redlock --nodes redis+cluster://cache1,cache2/locks slots",
    .footer =
        "Save the list in your configuration. Never regenerate it in a script: the result can change, and "
        "clients that use different slots do not see each other's locks.",
    .prepare = prepare_slots};

}  // namespace redlock::cli
