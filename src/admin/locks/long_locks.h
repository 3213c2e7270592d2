// Finds the long locks that agents up to version 0.8 have stored (storage/core/long_index.h), and decides
// whether a command may change which nodes vote. It only reads. It covers all prefixes, since they share the
// nodes.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "admin/access/node_probe.h"
#include "admin/access/one_shot.h"
#include "redlock/guard_admin.h"

namespace redlock::admin {

inline constexpr std::string_view kLongLockCure =
    "let them expire, release them, or stop their holders and free them with 'redlock break NAME'";

// Whether a key with this TTL is that of a long lock, rather than an ordinary one with an agent's margin.
bool outlasts_quarantine(core::Millis key_ttl, core::Millis quarantine);

// Asks every node whose probe is known.
LongLocks find_long_locks(OneShot& shot, const std::vector<NodeProbe>& probes, const ClientOptions& options);

// The rule for a command that changes which nodes vote. Its quarantine protects ordinary locks, and no lock
// may outlast that.
struct LongLockCheck {
  core::Millis quarantine;    // the change takes effect no sooner
  std::size_t witnesses = 0;  // so many nodes must answer
};
// So many of these nodes include one of each majority.
constexpr std::size_t witnesses_among(std::size_t nodes) {
  return (nodes + 1) / 2;
}
// Returns why the command must not go on, with the cure; empty if it may. Blocks for about two seconds at
// most if a key outlasts the quarantine by no more than an agent's margin.
std::string refusal_for_long_locks(OneShot& shot, const std::vector<NodeProbe>& probes,
                                   const ClientOptions& options, const LongLockCheck& check);

// Such as "12 long locks: 'a' (no expiry), 'b' (5m left), 'c' (1m left) and 9 more". There must be one.
std::string long_locks_text(const LongLocks& locks);

}  // namespace redlock::admin
