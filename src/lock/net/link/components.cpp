#include "lock/net/link/components.h"

#include <array>
#include <atomic>
#include <cstddef>

namespace redlock::net {
namespace {

// Components may add themselves before the constructors of this library have run.
constinit std::array<std::atomic<Component>, 3> known{};

std::atomic<Component>& place(NodeUrl::Transport database) {
  return known.at(static_cast<std::size_t>(database) -
                  static_cast<std::size_t>(NodeUrl::Transport::postgresql));
}

}  // namespace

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
