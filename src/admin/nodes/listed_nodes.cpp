#include "admin/nodes/listed_nodes.h"

#include <algorithm>
#include <optional>

#include "admin/access/node_admin.h"
#include "admin/access/node_probe.h"
#include "admin/access/one_shot.h"
#include "lock/config/text/url_parts.h"
#include "redlock/node_url.h"

namespace redlock::admin {
namespace {

// Returns the first of the node's listed names that this machine can use as a network address, if there is
// one.
std::optional<std::string> address_of(const core::VoterNode& node, const std::string& machine) {
  for (const std::string& name : node.names) {
    const std::string address = core::without_host(name, machine);
    const bool plain = address.find_first_of("@ ?#") == std::string::npos && !address.starts_with('/');
    if (plain && parse_node_url("redis://" + address)) return address;
  }
  return std::nullopt;
}

}  // namespace

std::string url_like(const std::vector<std::string>& urls, const std::string& address) {
  // A connection string, or an address with parameters, must not lose what it says.
  if (address.find("://") != std::string::npos || address.find_first_of("=#") != std::string::npos)
    return address;
  const auto url = parse_node_url("redis://" + address);
  // A slot is named tag@host:port, which would read as a user.
  for (const std::string& known : urls) {
    const auto slot = parse_node_url(known);
    if (!slot || !url || slot->tag.empty() || address != url->user + "@" + slot->members.front().label())
      continue;
    const auto at = known.find('/', known.find("://") + 3) + 1;
    return std::string(known).replace(at, slot->tag.size(), url->user);
  }
  std::optional<NodeUrl> like;
  for (const std::string& known : urls)
    if (const auto parsed = parse_node_url(known);
        !like && parsed && parsed->transport == NodeUrl::Transport::tcp)
      like = *parsed;
  if (!like || !url) return "redis://" + address;
  const NodeUrl& own = url->has_password ? *url : *like;
  // The password may come from the options instead, but the user is only in the URL.
  std::string login =
      options::encoded(own.user) + (own.has_password ? ":" + options::encoded(own.password) : "");
  if (!login.empty()) login += '@';
  const auto database = address.find('/') == std::string::npos ? like->database : url->database;
  return (like->tls ? "rediss://" : "redis://") + login + NodeUrl::Endpoint{url->host, url->port}.label() +
         '/' + std::to_string(database);
}

std::size_t add_node(std::vector<std::string>& urls, const std::string& url) {
  const auto label = [](const std::string& text) {
    const auto parsed = parse_node_url(text);
    return parsed ? parsed->label() : text;
  };
  std::size_t i = 0;
  while (i < urls.size() && label(urls[i]) != label(url)) ++i;
  if (i == urls.size()) urls.push_back(url);
  return i;
}

expected<ListedNodes, Error> nodes_that_vote(const ClientOptions& options) {
  auto shot = OneShot::open_read_only(options);
  if (!shot) return unexpected<Error>(std::move(shot.error()));
  const auto probes = probe_nodes(*shot, options);
  std::vector<std::optional<core::VoterRecord>> records;
  for (const NodeProbe& probe : probes) {
    auto record = core::parse_voters(probe.known() ? probe.found.voters.value_or("") : "");
    if (record && record->deployment != settings_of(options).deployment) record.reset();
    records.push_back(std::move(record));
  }
  std::vector<const core::VoterRecord*> copies;
  for (const auto& record : records)
    if (record) copies.push_back(&*record);
  const core::VoterList* const newest = core::newest_list(copies);
  if (newest == nullptr) return ListedNodes{{}, options.nodes};
  ListedNodes found{*newest, {}};
  const std::string& machine = shot->engine().machine();
  for (const core::VoterNode& node : newest->nodes) {
    const auto is_it = [&](std::size_t i) {
      if (node.has(core::name_on_list(probes[i].node, machine))) return true;
      return probes[i].state != GuardState::same_server && records[i] &&
             records[i]->server == probes[i].found.server && records[i]->place &&
             records[i]->list.nodes[*records[i]->place].is_same_as(node);
    };
    std::size_t i = 0;
    while (i < probes.size() && !is_it(i)) ++i;
    if (i < probes.size()) {
      found.urls.push_back(options.nodes[i]);
    } else if (const auto address = address_of(node, machine)) {
      found.urls.push_back(url_like(options.nodes, *address));
    }
  }
  return found;
}

}  // namespace redlock::admin
