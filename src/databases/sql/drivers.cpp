// Keeps the drivers of the components with which the program was linked.
//
// Components add their drivers while static objects are initialised, in any order. So the table here is constant
// initialised: it exists before the first of them. It is never destroyed, since a lock manager in a static object
// may still use a driver when the program ends.
#include "databases/sql/driver/driver.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <mutex>

#include "databases/sql/database_node.h"
#include "lock/net/link/node_link.h"

namespace redlock::sql {
namespace {

struct Drivers {
  std::mutex mutex{};            // a component may also come with a plug-in, while other threads take locks
  std::array<Driver, 3> list{};  // one for each kind of database
  std::size_t count = 0;

  const Driver* find(NodeUrl::Transport transport) const {
    const auto* const end = list.data() + count;
    const auto* const found =
        std::find_if(list.data(), end, [&](const Driver& driver) { return driver.transport == transport; });
    return found == end ? nullptr : found;
  }
};

std::unique_ptr<net::NodeLink> make_node(net::HostContext& shared, const NodeUrl& url, core::Node node) {
  const Driver* driver = find_driver(url.transport);  // configure() has checked that there is one
  return std::make_unique<DatabaseNode>(shared, url, node, *driver);
}

// A union does not destroy its member. In some standard libraries, a mutex has a destructor.
union Lasting {
  Drivers drivers;
  constexpr Lasting() : drivers() {}
  ~Lasting() {}  // NOLINT(modernize-use-equals-default): the default one would be deleted there
};
constinit Lasting lasting;
constinit Drivers& drivers = lasting.drivers;

}  // namespace

void add_driver(const Driver& driver) {
  // Read no other member of a driver of another version: its layout may differ.
  if (driver.version != Driver::kVersion) return;
  const std::lock_guard lock(drivers.mutex);
  // Never replace a registered driver, since clients may be using it.
  if (drivers.find(driver.transport) != nullptr || drivers.count == drivers.list.size()) return;
  drivers.list[drivers.count++] = driver;
  net::add_component(driver.transport, make_node);
}

const Driver* find_driver(NodeUrl::Transport transport) {
  const std::lock_guard lock(drivers.mutex);
  return drivers.find(transport);
}

}  // namespace redlock::sql
