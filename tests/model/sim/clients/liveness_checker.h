// Checks rules L9, L10 and L13 in runs in which a majority of the nodes always answers within Swarm::lag_max.
// No lease may be lost there. A call for a free lock may fail only at its deadline, and only if that leaves
// too little time for the round trips that it needs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "lock/core/base/time.h"
#include "redlock/options.h"
#include "tests/model/sim/world/exemptions.h"
#include "tests/model/sim/world/world.h"

namespace redlock::sim {

class GroundTruth;
class Process;

class LivenessChecker {
 public:
  using Id = std::size_t;
  explicit LivenessChecker(const World& world) : world_(world) {}

  Id began(const Process& process, const std::string& name, const AcquireOptions& options);
  void failed(Id id, const Process& process, ErrorCode why);
  void granted(Id id, const Process& process, core::Instant valid_until);
  void extended(Id id);
  void ended(Id id, const Process& process, bool is_lost);
  // The process has given up a connection that was slower than a new one, and with it the replies on their
  // way.
  void replaced_connection(const Process& process);

  // Whether no lease was lost, except those that were granted for less than a round trip.
  [[nodiscard]] bool kept_leases(Exemptions& exemptions) const;
  [[nodiscard]] std::vector<std::string> violations(const GroundTruth& truth, Exemptions& exemptions) const;

 private:
  struct Call {
    std::string who;
    std::string name;
    AcquireOptions options;
    core::Micros began{0};
    core::Micros paused{
        0};  // the total of the process's pauses when the call began, and then during the call
    std::optional<core::Micros> granted{};
    core::Micros ended = core::Micros::max();  // when the call failed or its lease ended
    std::optional<ErrorCode> error{};
    bool connected = false;  // meanwhile
    bool is_short = false;   // the lease was granted for less than a round trip, and not extended since
    bool is_lost = false;
    int replacements = 0;  // of a connection, since the grant or the latest extension
  };
  // What became of the calls that competed with a try.
  enum class Rivalry : std::uint8_t {
    won,         // one of them got the lock
    abandoned,   // one gave up for a reason of its own, such as its deadline
    all_refused  // all were told that another client has the lock
  };
  [[nodiscard]] std::vector<const Call*> rivals_of(const Call& call) const;
  [[nodiscard]] Rivalry rivalry_of(const Call& call) const;
  [[nodiscard]] bool is_excused(const Call& call, Exemptions& exemptions) const;
  [[nodiscard]] std::pair<core::Micros, core::Micros> waited_in_vain(const Call& call) const;

  const World& world_;
  std::vector<Call> calls_;
};

}  // namespace redlock::sim
