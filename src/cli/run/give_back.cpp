#include "cli/run/give_back.h"

#include <algorithm>
#include <vector>

#include "redlock/detached.h"
#include "redlock/lock_manager.h"

namespace redlock::cli {

using std::chrono::milliseconds;

Released give_back(const ClientOptions& client, MultiLease& lease, const AcquireOptions& options,
                   milliseconds held) {
  std::vector<Detached> same;
  for (std::size_t i = 0; i < lease.names().size(); ++i)
    same.push_back({lease.names()[i], lease.tokens()[i], milliseconds{0}, lease.fencing_token()});
  const Released released = lease.release();
  if (released != Released::unknown) return released;
  auto manager = LockManager::create(client);
  if (!manager) return released;
  AcquireOptions rest;
  rest.ttl = options.ttl;
  rest.min_hold = std::max(options.min_hold - held, milliseconds{0});
  rest.watchdog = false;
  Released worst = Released::released;
  for (const Detached& one : same) {
    auto again = manager->adopt(one, rest);
    // adopt() reports `lost` if a majority of the nodes no longer has the key. So the first release has
    // worked, although too few nodes confirmed it.
    if (!again && again.error().code == ErrorCode::lost) continue;
    worst = std::max(worst, again ? again->release() : released);
  }
  return worst;
}

}  // namespace redlock::cli
