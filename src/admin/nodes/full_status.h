// What the CLI needs beyond the public result of status_with_masters().
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "redlock/slots.h"

namespace redlock::admin {

struct FullStatus : StatusWithMasters {
  std::vector<std::optional<double>> memory_usage{};  // for each node, as a part of its maxmemory
};

struct FullStatusOptions : StatusOptions {
  bool find_long_locks = false;  // even without `count_locks`
};

expected<FullStatus, Error> full_status(const ClientOptions& given, const FullStatusOptions& call);

// Names some of these locks, and the cure. There must be one.
std::string long_locks_warning(const LongLocks& locks);

}  // namespace redlock::admin
