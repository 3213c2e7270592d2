// What the clients of library_workload.h were told. No two may have one lock at a time (rule A1), and fencing
// tokens grow from holder to holder (rule S5).
#pragma once

#include <string>
#include <vector>

#include "lock/core/base/time.h"
#include "lock/core/messages/reply.h"

namespace redlock::sim {

struct LibraryHistory {
  struct Section {
    std::string name;
    std::string who;
    core::Micros asked;  // when the client asked for the lock
    core::Micros granted;
    core::Micros until;  // until when it relies on the lock
    core::Fencing fencing = core::kNoFencing;
  };
  std::vector<Section> sections;
  std::vector<std::string> missed_counts;  // the clients that found a key missing after their own INCR
  std::vector<std::string> refused_ttls;   // the errors MAXTTL, although these clients keep to the limit
  std::vector<std::string> broken_bounds;  // how agents exceeded the bounds of a cohort

  [[nodiscard]] std::vector<std::string> violations() const;
};

}  // namespace redlock::sim
