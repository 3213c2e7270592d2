// What a node reports about itself, as plain values. The guard's mark is what the clients stored on the node
// when it was last ready to vote. The client sends a *check* after each group of requests for votes. It
// sends a *verification* after each connect and then every second while it is in use. Both are specified in
// docs/internals/protocol.md, "Guard". Only src/lock/redis knows the commands that read them.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lock/core/base/assert.h"
#include "lock/core/base/server_id.h"
#include "lock/core/base/time.h"
#include "lock/core/guard/info_lines.h"
#include "lock/core/guard/replica_facts.h"
#include "lock/core/guard/slot_facts.h"
#include "lock/core/messages/request.h"
#include "redlock/duration.h"
#include "redlock/error.h"

namespace redlock::core {

// Keys with this prefix are the library's own data, not locks. own_keys.h lists them.
inline constexpr std::string_view kOwnKeys = "redlock:";

// Stands for the replication id of a server that reports only its role, as Azure Cache for Redis does.
inline constexpr ServerId kHiddenHistory{0, 1};

// Who owns a slot of a cluster, and when the masters were asked that named this server as its owner.
struct Ownership {
  std::optional<Instant> majority{};  // enough to make a majority with the server itself
  std::optional<Instant> sole{};      // so many others that no former owner has a majority
  std::int64_t epoch = 0;
  ServerId member{};
  ServerId ceded_by{};    // the previous owner, if it names this one, too
  bool is_alone = false;  // it is the only shard, so these times rest on its own word (rule C9)

  friend constexpr bool operator==(const Ownership&, const Ownership&) = default;
};

// The name of a deployment: letters, digits, dot, dash, underscore.
class Deployment {
 public:
  static constexpr std::size_t kMaxChars = 32;

  constexpr Deployment() = default;
  constexpr explicit Deployment(std::string_view name) {
    REDLOCK_ASSERT(fits(name));
    for (std::size_t i = 0; i < name.size(); ++i) chars_[i] = name[i];
  }

  static constexpr bool fits(std::string_view name) {
    if (name.empty() || name.size() > kMaxChars) return false;
    for (const char c : name) {
      const bool fine = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                        c == '.' || c == '-' || c == '_';
      if (!fine) return false;
    }
    return true;
  }
  [[nodiscard]] constexpr std::string_view view() const {
    std::size_t size = 0;
    while (size < kMaxChars && chars_[size] != '\0') ++size;
    return {chars_.data(), size};
  }
  friend constexpr bool operator==(const Deployment&, const Deployment&) = default;

 private:
  std::array<char, kMaxChars> chars_{};
};

// The settings that all clients of a deployment must share. If they differed, two majorities might have no
// node in common, and nodes might settle for too short a time.
struct DeploymentSettings {
  std::uint8_t nodes = 0;
  Millis max_ttl{0};
  Deployment deployment;

  friend constexpr bool operator==(const DeploymentSettings&, const DeploymentSettings&) = default;
};

// Returns a text such as "5 nodes, max_ttl 30s, deployment default".
inline std::string text_of(const DeploymentSettings& settings) {
  return std::to_string(settings.nodes) + (settings.nodes == 1 ? " node" : " nodes") + ", max_ttl " +
         format_duration(settings.max_ttl) + ", deployment " + std::string(settings.deployment.view());
}

// The guard's mark: the state of the node when it was last ready to vote. If `server`, `history` or `lost`
// has changed since, the node may have forgotten votes.
struct Mark {
  ServerId server;        // changes when the server loses its data in a restart
  ServerId history;       // changes when a replica is promoted, which may lack the latest data
  std::int64_t lost = 0;  // how many keys the server had dropped by itself, as Redis does to save memory
  DeploymentSettings settings;

  friend constexpr bool operator==(const Mark&, const Mark&) = default;
};

enum class MarkState : std::uint8_t {
  missing,
  present,
  garbled  // the mark's key holds something that no version of the guard wrote
};

// Why the client takes a server for the node's master (rule S19).
enum class Naming : std::uint8_t {
  confirmed,  // by the URL, by a cluster, or by a majority of the listed Sentinels
  minority,   // fewer Sentinels name it
  tie         // as many name another server, but only this one has our mark and replicas
};

inline constexpr std::string_view kUnconfirmedServer =
    "the server is empty, and is initialized only once a majority of the listed Sentinels name it";
inline constexpr std::string_view kUnconfirmedRemedy =
    "start the other Sentinels, or remove them from the URL";

// The result of one guard check. The client sends the check after a group of requests for votes, in the same
// write. So the node executes the check directly after these requests.
struct Reading {
  Cause failed = Cause::none;  // if not `none`, the check failed, and the other fields are not set
  Instant sent;                // the client's clock before the write
  Instant received;            // the client's clock after the reply
  Micros node_time{0};         // the node's wall clock
  bool master = false;
  ServerId history;
  bool was_replica = false;  // it was promoted; if `history` differs from the mark's, data may be missing
  // The server has never received data from a master. So `was_replica` only means that it has restarted from
  // a snapshot that was saved after a backup, or while it had replicas.
  bool from_snapshot = false;
  std::uint16_t replicas = 0;
  Replication replication{};
  std::int64_t lost = 0;  // how many keys the server has evicted since its counters were reset
  MarkState mark_state = MarkState::missing;
  Mark mark;
  bool settling = false;
  Millis settling_left{0};
  Millis settles_at{0};  // by the node's clock; tells one quarantine from the next
  // Only for a slot of a cluster. slot_watch.h sets `ownership`, and adds the migrations to `lost`.
  Migrations migrations{};
  std::optional<Ownership> ownership{};
  // Only in a verification of a master that Sentinels name, or of a cluster's only shard: its predecessor, if
  // that is now its only replica.
  ServerId demoted{};

  // Whether the node has or had replicas, or requires some.
  [[nodiscard]] bool shows_group() const {
    return replicas > 0 || replication.record || replication.is_record_corrupt || replication.has_minimum;
  }
  // Whether another server may have been this node, and may still grant locks.
  [[nodiscard]] constexpr bool needs_grace() const {
    return replicas > 0 || was_replica || ownership || replication.record || replication.is_record_corrupt;
  }
  // Whether other masters of a cluster prevent split brain. Otherwise the replica proof must do that.
  [[nodiscard]] constexpr bool has_witnesses() const { return ownership && !ownership->is_alone; }
  friend bool operator==(const Reading&, const Reading&) = default;
};

// How the guard notices evictions on a node that votes although it has a `volatile-*` policy (rule S13).
enum class Eviction : std::uint8_t {
  none,
  watched,  // by their count, and by a receipt which shows that the count was not reset
  counted   // by their count alone, on a service whose users cannot reset it
};

// The script that starts the settling of a watched node leaves a line in INFO errorstats, which CONFIG
// RESETSTAT removes. Each lock space of a server settles by itself, so each has its own line.
struct Receipt {
  std::uint32_t space = 0;   // the database number, or the slot
  std::int64_t evicted = 0;  // the script refuses unless the server still has this count

  friend constexpr bool operator==(const Receipt&, const Receipt&) = default;
};

// The result of a verification. It contains a check and some facts that change rarely. If a slot's owner
// redirects the check, the reading has failed, but `server` and the facts that need no key are set, as is the
// mark if the server still has it.
struct Verification {
  Reading reading;
  ServerId server;
  bool evicts = false;  // its memory is limited, and it may evict keys unnoticed
  InfoLines missing{};  // if any is missing, reading.failed is always `unverified`
  // The node's copy of the list of the nodes that vote (voter_list.h); empty if it has none. Not set if this
  // kind of node has no list, or if the client may not read it.
  std::optional<std::string> voters{};
  Eviction eviction = Eviction::none;
  Receipt receipt{};                              // the one that this node needs, if it is watched
  std::vector<std::uint32_t> receipted_spaces{};  // those that the server has
  bool at_error_limit = false;  // the server lists no further error codes, so it issues no new receipts
  // Only of a node that settles and has exactly one replica: that one's "host:port", and the history that the
  // node followed before it was promoted.
  std::string only_replica{};
  ServerId promoted_from{};
  Naming naming = Naming::confirmed;

  // Whether this may be an unrelated server that a stale Sentinel names. Members of the node inherit its
  // mark.
  [[nodiscard]] bool may_be_stranger() const {
    return naming != Naming::confirmed && reading.failed == Cause::none &&
           reading.mark_state == MarkState::missing;
  }
  // A receipt that is still listed proves that there was no reset, however many other codes were dropped.
  void set_lock_space(std::uint32_t space) {
    receipt.space = space;
    if (at_error_limit) evicts = lacks_receipt();
  }
  [[nodiscard]] std::optional<Receipt> needed_receipt() const {
    return eviction == Eviction::watched ? std::optional(receipt) : std::nullopt;
  }
  [[nodiscard]] bool lacks_receipt() const {
    return eviction == Eviction::watched && std::ranges::count(receipted_spaces, receipt.space) == 0;
  }
  // A count that is back at 0 was reset. That hides nothing unless the node may evict keys.
  [[nodiscard]] bool may_have_lost_keys() const {
    const bool is_harmless_reset = reading.lost == 0 && eviction == Eviction::none;
    return (reading.lost != reading.mark.lost && !is_harmless_reset) || lacks_receipt();
  }
  friend bool operator==(const Verification&, const Verification&) = default;
};

// How long a node must not vote after it forgot votes. After this time, no lease that relied on one of them
// is valid, even if a clock is wrong by one percent. `grace` is added for a former master that continues to
// serve clients after its replica was promoted.
constexpr Millis settle_time(Millis max_ttl, Millis grace) {
  return max_ttl + Millis{(max_ttl.count() + 99) / 100} + Millis{2} + grace;
}
// No key of a lock has a longer TTL than this, unless the clock of its node was set back.
constexpr Millis max_key_lifetime(Millis max_ttl) {
  return settle_time(max_ttl, Millis{0});
}
// Whether a node settles far longer than any client would order: it was replaced, or its clock was set back.
// The factor leaves room for an earlier, longer max_ttl.
constexpr bool is_endless(Millis settling_left, Millis max_ttl, Millis grace) {
  return settling_left > 10 * settle_time(max_ttl, grace);
}

// Why a node must settle.
enum class Why : std::uint8_t {
  // The node differs from its mark. If another client has already made it settle, there is nothing to do.
  lost,
  // The node lost keys, although its mark may look right. So it must settle whatever the mark says.
  again,
  // The node's remaining settling time is far too long, so the settling starts again with the normal time.
  // Either its data were copied from a replaced node, which settles for ever (admin/rules/replacement.h), or
  // its clock was set back.
  endless,
  // A client with other settings has marked the node, which still settles (marks.h).
  reclaim
};

// What a node needs before it may vote. If it may have forgotten votes, it must settle: its votes do not
// count until all leases that relied on them are over. Otherwise it only needs a new mark.
struct GuardOrder {
  bool settle = true;
  Why why = Why::lost;
  Mark expected;  // without `settle`, and to reclaim a node: replace the mark only if it equals this one
  Mark mark;      // the new mark
  Millis grace{0};
  bool of_slot = false;              // the node is a slot of a cluster
  std::string voters{};              // to reclaim a node: the list of nodes that the node must still have
  std::optional<Receipt> receipt{};  // with `settle`
  std::optional<RecordChange> record{};

  friend bool operator==(const GuardOrder&, const GuardOrder&) = default;
};

}  // namespace redlock::core
