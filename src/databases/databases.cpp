// Keeps the drivers with which the application was linked.
//
// Drivers add themselves while static objects are initialized, in any order, or with a plug-in, while other
// threads take locks. So the table is atomic and constant-initialized. Its entries are never destroyed, since
// a lock manager in a static object may still use a driver when the process exits.
#include "databases/databases.h"

#include <array>
#include <atomic>
#include <cstddef>

#include "databases/sql/database_node.h"
#include "lock/net/link/node_link.h"

namespace redlock::sql {
namespace {

constinit std::array<std::atomic<const Driver*>, 16> drivers{};  // by transport

std::unique_ptr<net::NodeLink> make_node(net::HostContext& shared, const NodeUrl& url, core::Node node) {
  const Driver* driver = find_driver(url.transport);  // configure() has checked that there is one
  return std::make_unique<DatabaseNode>(shared, url, node, *driver);
}

}  // namespace

void add_driver(const Driver& driver) {
  // Read no other member of a driver of another version: its layout may differ.
  if (driver.version != Driver::kVersion) return;
  // Never replace a registered driver, since clients may be using it.
  const Driver* none = nullptr;
  const auto* const copy = new Driver(driver);
  if (!drivers.at(static_cast<std::size_t>(driver.transport)).compare_exchange_strong(none, copy))
    return delete copy;
  admin::add_backend(driver.transport, make_database_admin);
  net::add_component(driver.transport, make_node);
}

const Driver* find_driver(NodeUrl::Transport transport) {
  return drivers.at(static_cast<std::size_t>(transport));
}

}  // namespace redlock::sql
