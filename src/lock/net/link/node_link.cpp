#include "lock/net/link/node_link.h"

#include <array>
#include <atomic>
#include <cstddef>
#include <utility>

namespace redlock::net {
namespace {

// Components may add themselves before the constructors of this library have run.
constinit std::array<std::atomic<Component>, 3> known{};

std::atomic<Component>& place(NodeUrl::Transport database) {
  return known.at(static_cast<std::size_t>(database) -
                  static_cast<std::size_t>(NodeUrl::Transport::postgresql));
}

}  // namespace

bool NodeLink::withholds(const client::RequestTag& tag, const core::Request& request) {
  const auto reply = client().withheld(node_, request);
  if (!reply) return false;
  shared_.withheld.push_back({node_, tag, *reply});
  shared_.iteration_end->request();
  return true;
}

void NodeLink::report_up(core::ServerId server, const core::Verification* found) {
  is_up_ = true;
  client().on_identified(node_, server);
  if (found != nullptr) client().on_verified(node_, found);
  withdraw(std::bind_front(&NodeLink::withholds, this));
  client().on_node_up(node_);
}

void NodeLink::report_mark() {
  if (!std::exchange(shared_.looks_for_marks, false)) return;
  shared_.report_danger(
      "node " + shared_.nodes[core::position(node_)].label() +
      ": guarded clients have used this node, and after a restart or failover this client can "
      "take locks that they hold; remove guard=off. If no such client is left, run " +
      shared_.unmark_commands);
}

void NodeLink::report_down() {
  is_up_ = false;
  client().on_node_down(node_);
}

void add_component(NodeUrl::Transport database, Component component) {
  place(database) = component;
}

Component component_for(NodeUrl::Transport database) {
  return place(database);
}

std::optional<std::string> missing_component(const NodeUrl& url) {
  if (!url.is_database() || component_for(url.transport) != nullptr) return std::nullopt;
  const std::string name = url.transport == NodeUrl::Transport::postgresql ? "postgresql"
                           : url.transport == NodeUrl::Transport::mariadb  ? "mariadb"
                                                                           : "sqlite";
  return url.label() + ": this program has no driver for " + name + "; link it with redlock::" + name +
         " from the same release as the library";
}

}  // namespace redlock::net
