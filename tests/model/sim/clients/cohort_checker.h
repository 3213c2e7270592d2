// Checks the leases that pass from one caller to the next within a process, by rules S14 and L8 of
// docs/internals/protocol.md. It recognizes such a lease by its token, which an earlier call has had.
// Overlaps and the order of fencing tokens are checked as for any other lease (observer.h).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "lock/client/interface/types.h"

namespace redlock::sim {

class CohortChecker {
 public:
  struct Call {
    std::uint64_t number = 0;  // from began()
    AcquireOptions options;
    core::Sharing sharing = core::Sharing::exclusive;
  };
  // The process's clocks. The client has decided at some time between these two readings.
  struct Clocks {
    core::Instant earliest;
    core::Instant latest;
  };

  explicit CohortChecker(std::function<void(std::string)> on_violation)
      : violation_(std::move(on_violation)) {}

  [[nodiscard]] std::uint64_t began() { return ++calls_; }
  // Do not call this for an adopted lease.
  void granted(const Call& call, const client::Granted& lease, const Clocks& clocks);
  void extends(Token token);
  void releases(Token token, client::TokenIs secrecy, bool at_once, core::Instant now);
  // Call this whenever the client tells the caller of `call` about its lease.
  void told(std::uint64_t call, const char* what);

  [[nodiscard]] std::uint64_t passes() const { return passed_on_.size(); }
  [[nodiscard]] std::uint64_t fenced_passes() const { return fenced_passes_; }

 private:
  struct Cohort {
    std::uint64_t last_member = 0;  // the latest call that had begun when the nodes granted the lock
    core::Instant formed;
    core::Micros first_validity{0};
    bool is_extended = false;
    // ---- of the latest holder
    Call holder;
    core::Instant granted;
    core::Instant released;
    client::TokenIs secrecy = client::TokenIs::revealed;
    bool at_once = false;
  };

  void check_first(const Call& call, const client::Granted& lease, const Clocks& clocks);
  void check_bounds(const Cohort& cohort, const Call& next);
  void check_former_holder(const Cohort& cohort, const Clocks& clocks);
  void check_options(const Cohort& cohort, const Call& next, const client::Granted& lease);
  void check_validity(const Cohort& cohort, const Call& next, const client::Granted& lease,
                      const Clocks& clocks);

  std::function<void(std::string)> violation_;
  std::uint64_t calls_ = 0;
  std::uint64_t fenced_passes_ = 0;
  std::map<Token, Cohort> cohorts_;
  std::set<std::uint64_t> passed_on_;  // the calls whose lease went to another caller
};

}  // namespace redlock::sim
