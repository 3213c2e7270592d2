// Shares the room for long locks among applications. The nodes do not know who wrote a key, so names are
// grouped by their first word. A group may grow until it is as large as the room that is still free. So one
// group gets half of the capacity, and however many are full, room remains for another.
#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <string>
#include <string_view>

#include "storage/core/long_index.h"

namespace redlock::core {

class LongLockQuota {
 public:
  // Each write of a long lock rewrites a 1024th of the index, and an empty node needs a repair for each lock.
  static constexpr double kCapacity = 200'000;
  // Locks up to this TTL do not compete with the longer ones of their group, which are typically markers of
  // finished requests. They also have the last tenth of the capacity to themselves, in case the markers have
  // no common first word.
  static constexpr Millis kBriefTtl = std::chrono::hours(1);

  // Such as "order" or "db1:order". The word is left out if it looks like an ID.
  static std::string group_of(std::string_view name);

  // Moves the estimates by 1/`weight` toward what this page shows, which is one of `pages`. Ignores keys
  // without the prefix.
  void sample(const IndexPage& page, std::string_view prefix, std::size_t pages, std::size_t weight);
  [[nodiscard]] bool admits(std::string_view name, Millis ttl) const;
  [[nodiscard]] std::string largest_group() const;
  // Reaches 1 when the first locks are refused.
  [[nodiscard]] double usage() const;

 private:
  struct Group {
    double all = 0;
    double brief = 0;
  };

  [[nodiscard]] Group size_of(const std::string& group) const;

  std::map<std::string, Group> groups_;
  double total_ = 0;
};

}  // namespace redlock::core
