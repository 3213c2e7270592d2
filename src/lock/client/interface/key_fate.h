// Resolves a race between two threads: the holder detaches a lease just when the client ends it and wants to
// remove its keys. After a detach, the holder is no longer notified of a loss. So either the keys must stay
// on the nodes, or the detach must report that no validity is left. The first of the two calls decides. Both
// are thread-safe.
#pragma once

#include <atomic>
#include <cstdint>

#include "lock/core/base/time.h"

namespace redlock::client {

class KeyFate {
 public:
  // Called by the holder, whose lease seems valid for `left`. Returns how long the holder can rely on the
  // keys: 0 if the client has begun to remove them.
  [[nodiscard]] core::Millis detach(core::Millis left) {
    return left > core::Millis{0} && decide(Fate::stay) ? left : core::Millis{0};
  }
  // Called by the client before it removes the keys. Returns false if the lease was detached, so that they
  // must stay.
  [[nodiscard]] bool begin_removal() { return decide(Fate::removed); }

 private:
  enum class Fate : std::uint8_t { open, stay, removed };

  bool decide(Fate wanted) {
    Fate found = Fate::open;
    return fate_.compare_exchange_strong(found, wanted) || found == wanted;
  }

  std::atomic<Fate> fate_ = Fate::open;
};

}  // namespace redlock::client
