// Compares the nodes' indexes of long locks for the administration calls. It only reads. It covers all
// prefixes, since they share the nodes.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "admin/access/node_probe.h"
#include "admin/access/one_shot.h"
#include "admin/rules/node_change.h"
#include "redlock/slots.h"

namespace redlock::admin {

struct IndexScan {
  core::NodeSet answered;  // nodes that have sent every page
  std::string failure;     // why one of the others has not, with its name
  bool has_agent = false;  // an agent has run lately
  std::size_t locks = 0;
};

struct EndangeredLocks {
  IndexScan scan;
  bool is_complete = false;           // otherwise there may be more of them
  std::map<Token, std::string> keys;  // by their tokens

  // Such as "12 long locks, including 'order:1',". There must be one at least.
  [[nodiscard]] std::string description(const std::string& prefix) const;
  // Why the change must not be made, followed by `remedy`; empty if it is safe.
  [[nodiscard]] std::string refusal(const std::string& prefix, std::string_view remedy) const;
};
// Finds the long locks that `change` would leave without a majority.
EndangeredLocks find_endangered_locks(OneShot& shot, const core::NodeChange& change, core::Millis max_ttl);

struct MissingCopies {
  std::vector<std::size_t> locks;  // how many each node lacks
  bool has_agent = false;
};
// Ignores locks that clients are just changing, and those that end before an emptied node would vote again.
MissingCopies count_missing_copies(OneShot& shot, const std::vector<NodeProbe>& probes, core::Millis max_ttl);

// Samples the index of the fullest node, for the locks with this prefix.
std::optional<LongLockUsage> sample_long_locks(OneShot& shot, const std::vector<NodeProbe>& probes,
                                               const std::string& prefix);

// Such as "1 long lock".
std::string long_locks_text(std::size_t count);

}  // namespace redlock::admin
