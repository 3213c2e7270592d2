// The forecast of `redlock doctor`: what a restart and a failover of one server will cost. These costs are no
// findings, since a healthy deployment has them too.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/doctor/doctor_facts.h"

namespace redlock::admin {

struct MaintenanceCost {
  std::string_view
      event;  // "restart", "replica restart", "failover", or "planned failover" if that costs less
  core::Millis pause{0};  // without new locks, after the node accepts writes again
  core::Millis ttl{0};
  std::optional<core::Millis> max_downtime{};  // that such leases survive; empty: any
  std::optional<core::Millis> advised_ttl{};   // set if they do not survive core::kUsualDowntime
  std::string what{};
  std::string remedy{};
};

// Judges the default TTL of `options`, and the nodes as they are now. Empty without the guard, for SQLite, or
// if no majority votes even after every quarantine has ended.
std::vector<MaintenanceCost> forecast(const ClientOptions& options, const std::vector<NodeFacts>& nodes);

struct Diagnosis {
  std::vector<Finding> findings;
  std::vector<MaintenanceCost> maintenance;
};
// Like doctor(), with the forecast.
expected<Diagnosis, Error> diagnose(const ClientOptions& options, const DoctorOptions& call);

}  // namespace redlock::admin
