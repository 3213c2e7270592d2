// What is known about one lock that is being broken, and what follows from the nodes' answers. break_lock.cpp
// explains the steps, and sends the requests.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "admin/access/node_admin.h"
#include "admin/access/node_probe.h"
#include "admin/locks/break_locks.h"

namespace redlock::admin {

class Revocation {
 public:
  using Clock = std::chrono::steady_clock;

  // Only `owners` may lose the lock, unless that is null. `holders` is null, or as in BreakTarget.
  Revocation(const LockName& lock, const std::vector<std::string>* owners,
             const std::vector<std::string>* holders)
      : name(lock), owners_(owners), holders_(holders) {}

  // Finds the owners whose keys will be taken over. Sets `error` if the lock cannot be broken. Leaves
  // `result.result` at `nothing` if no node has a key.
  void on_probed(Inspection seen);
  void on_taken_over(std::size_t node, TakenOver taken);
  // Sets `error` unless a quorum of the keys was taken over.
  void require_quorum();
  // How long the holder may rely on the lock, according to the keys that were found.
  [[nodiscard]] core::Millis longest(core::Millis max_ttl) const;
  // Whether too few of the nodes that were taken over are known to remember their votes.
  [[nodiscard]] bool may_have_lost_keys(const std::vector<NodeProbe>& probes) const;
  [[nodiscard]] bool has_kept_keys(const Inspection& seen) const;
  // `deleted` says for each node whether our key is certainly gone.
  void conclude(const std::vector<bool>& deleted, core::Millis max_ttl);
  // After conclude(), sets `error` if our keys may still keep other clients from a quorum.
  void require_deletion(const std::vector<bool>& deleted);

  const LockName& name;
  TakeOver request;
  int takeovers = 0;
  Clock::time_point taken_at;      // the end of the latest takeover
  std::optional<core::Mark> slot;  // the state of the only slot before it
  Break result;
  std::optional<Error> error;

 private:
  [[nodiscard]] std::size_t quorum() const { return result.nodes.size() / 2 + 1; }
  [[nodiscard]] bool choose_owners(Verdict verdict);
  [[nodiscard]] core::Millis holders_time(const NodeKey& key, core::Millis max_ttl) const;
  [[nodiscard]] std::vector<NodeReport> reports() const;

  const std::vector<std::string>* owners_;
  const std::vector<std::string>* holders_;
  std::set<std::string> of_agents_;  // owners that have an agent's record
};

}  // namespace redlock::admin
