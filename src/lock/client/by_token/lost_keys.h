// The keys of leases that were lost before their validity was over (rule S4 in docs/internals/protocol.md).
// Their holders were promised that time, and may be in the middle of a write. So the keys stay on the nodes
// until the holder releases the lease, or until they expire.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "lock/client/by_token/releases.h"

namespace redlock::client {

class LostKeys {
 public:
  struct Removal {
    Releases::Origin origin;
    std::string key;
    core::Action clean;
    core::Instant until;  // a later release leaves the keys alone
  };

  LostKeys(const Scheduler& scheduler, Releases& releases) : scheduler_(scheduler), releases_(releases) {}

  // `lease` is the id that the holder knows. A common lease has one removal for each of its locks.
  void keep(CallId lease, Removal removal);
  // These two ignore a lease without such keys.
  void release(CallId lease);
  void leave(CallId lease) { removals_.erase(id_of(lease)); }
  void release_all();

 private:
  using Id = std::pair<std::uint32_t, std::uint32_t>;
  [[nodiscard]] static Id id_of(CallId lease) { return {lease.slot, lease.generation}; }
  void start(const Removal& removal);

  const Scheduler& scheduler_;
  Releases& releases_;
  std::multimap<Id, Removal> removals_;
  std::size_t purge_at_ = 0;  // the size at which removals that nobody has asked for in time are dropped
};

}  // namespace redlock::client
