// Tells `redlock probe` whether a node still lacks long locks that the other nodes have, or has leftovers of
// ended ones. Agents repair both. Until then, the restart of another node could lose these locks. It only
// reads.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <set>

#include "admin/access/node_admin.h"
#include "admin/access/one_shot.h"
#include "storage/core/long_index.h"

namespace redlock::admin {

class RepairWatch {
 public:
  struct Backlog {
    std::size_t locks = 0;
    bool has_agent = false;   // an agent has run lately, so waiting will help
    bool is_complete = true;  // false: too few nodes answered in time
    bool is_checked = true;   // false: too few nodes can be asked, so more locks may be missing
    bool is_denied = false;   // the user may not read the probed node's index
  };

  RepairWatch(bool probe_stays, core::Millis max_ttl) : max_ttl_(max_ttl), is_spot_check_(!probe_stays) {}

  // This object must outlive `shot`, which must be the same in each call. A lock counts only if it has needed
  // a repair ever since the first call, so locks that clients are just changing delay nothing.
  Backlog check(OneShot& shot, core::Node node);
  // Call this for each node that has answered, or hangs. Nodes that have refused every connection are
  // *absent*. They do not keep the first node of a new deployment from becoming ready.
  void note_present(core::Node node) { present_.add(node); }
  // Call this when the node may have lost data again.
  void reset() {
    is_spot_check_ = false;
    pending_.reset();
    next_comparison_ = {};
  }

 private:
  using Clock = std::chrono::steady_clock;

  Backlog compare(OneShot& shot, core::Node node);
  void read_page(OneShot& shot, core::IndexRange range, core::Node own);
  [[nodiscard]] bool has_majority() const;
  [[nodiscard]] bool may_go_unchecked() const;
  void on_page(core::Node node, IndexAnswer answer);

  const core::Millis max_ttl_;
  bool is_spot_check_;  // the probe ends with its answer, and has seen no sign of a restart
  core::NodeSet present_;
  std::optional<std::set<Token>> pending_;
  Backlog backlog_;
  Clock::time_point next_comparison_{};
  std::uint32_t request_ = 0;  // numbers the pages that were asked for
  core::NodeSet open_;         // nodes that have not answered the latest one
  core::NodeSet listed_;       // nodes that have sent it
  core::NodeSet denied_;       // nodes on which this user may not read it
  core::IndexPages pages_;
  bool has_locks_ = false;  // some node has shown a long lock
};

}  // namespace redlock::admin
