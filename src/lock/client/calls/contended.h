// Remembers for a short time which locks the client recently had to wait for on the nodes. The next call for
// such a lock joins the nodes' wait queues at once. Otherwise the call would first try to take the lock
// directly. It would probably be refused, and waste a round trip and a request to each node. If the lock is
// free by then, the queue gives it to the call just as fast.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <unordered_map>

#include "lock/core/base/time.h"

namespace redlock::client {

class Contended {
 public:
  static constexpr core::Micros kRemembered{1000000};
  static constexpr std::size_t kMax = 1024;

  void forget(std::string_view name) {
    if (names_.empty()) return;
    if (const auto found = names_.find(name); found != names_.end()) names_.erase(found);
  }
  void note(std::string_view name, core::Instant now) {
    const auto found = names_.find(name);
    if (found != names_.end()) {
      found->second = now + kRemembered;
      return;
    }
    if (names_.size() >= kMax)
      std::erase_if(names_, [&](const auto& item) { return core::passed(item.second, now); });
    if (names_.size() < kMax) names_.emplace(name, now + kRemembered);
  }

  [[nodiscard]] bool has(std::string_view name, core::Instant now) const {
    const auto found = names_.find(name);
    return found != names_.end() && !core::passed(found->second, now);
  }

  [[nodiscard]] bool empty() const { return names_.empty(); }

 private:
  struct Hash {
    using is_transparent = void;
    std::size_t operator()(std::string_view name) const { return std::hash<std::string_view>()(name); }
  };
  std::unordered_map<std::string, core::Instant, Hash, std::equal_to<>> names_;
};

}  // namespace redlock::client
