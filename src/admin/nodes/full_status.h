// What the exporter needs beyond the public result of status_with_masters().
#pragma once

#include <optional>
#include <vector>

#include "redlock/slots.h"

namespace redlock::admin {

struct FullStatus : StatusWithMasters {
  std::vector<std::optional<double>> memory_usage{};  // for each node, as a part of its maxmemory
};

expected<FullStatus, Error> full_status(const ClientOptions& given, const StatusOptions& call);

}  // namespace redlock::admin
