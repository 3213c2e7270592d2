// Decides whether the keys of a lease stay on the nodes, if its holder detaches it just when the client ends it. The
// holder hears of no loss afterwards. So either the keys stay, or the holder must learn at once that its lease is
// over. Whoever asks first wins; any thread may ask.
#pragma once

#include <atomic>
#include <cstdint>

#include "core/lease/detach.h"

namespace redlock::client {

class KeyFate {
 public:
  // For the holder, whose lease seems valid for `left`. Returns how long it can rely on the keys.
  [[nodiscard]] core::Millis detach(core::Millis left) {
    const core::Millis validity = core::validity_when_detached(left);
    return validity > core::Millis{0} && decide(Fate::stay) ? validity : core::Millis{0};
  }
  // For the client. Returns false if it must leave the keys.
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
