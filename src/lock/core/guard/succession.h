// Tracks which server answers for one node, and decides whether another server may still grant locks in its
// place: a former master after a failover, or a former owner of a cluster's slot. Rules S12 and C6 to C8
// depend on that.
#pragma once

#include <cstdint>
#include <optional>

#include "lock/core/guard/guard_facts.h"

namespace redlock::core {

class Succession {
 public:
  struct Limits {
    Millis max_ttl{0};
    Millis grace{0};
    Millis named_for{0};
    Micros clock_loss{0};  // our clock may have gained this much (clock_loss.h)
  };

  // Call this for each reading whose votes count, given the replica proof.
  void voted(const Reading& reading, bool is_followed = true);
  // Call this for each reading of a server that only lacks settling. Returns whether no other server can vote
  // as this node any more. `is_sole` says that no other has a majority now, of the cluster's masters or of
  // the node's replicas.
  bool is_unrivalled(const Reading& reading, bool is_sole, const Limits& limits, Instant now);
  // Whether the owner of a slot differs from its mark only by a new epoch, and cannot have lost the slot in
  // between. The cluster must have confirmed it as the sole owner.
  [[nodiscard]] bool has_kept_slot(const Reading& reading, const Limits& limits, Instant now) const;
  // Call this for each verification of a slot's owner that redirects the guard's check.
  void redirected(ServerId server, const Reading& reading, bool has_our_mark);
  // If keys are migrating: until when no server can give a new vote as this node.
  [[nodiscard]] std::optional<Instant> closed_until(const Limits& limits) const;

  friend bool operator==(const Succession&, const Succession&) = default;

 private:
  // Changes with every restart, failover and move of the slot.
  struct Identity {
    ServerId server;
    ServerId history;
    std::int64_t epoch = 0;
    friend bool operator==(const Identity&, const Identity&) = default;
  };
  struct Tenure {
    Identity identity;
    ServerId member;
    Instant named;  // when a majority of the cluster's masters last named it
    bool needs_grace = false;
    bool voted = false;
    bool is_proven = true;  // otherwise it may be a former master, and any other server may have voted last
    // ---- only for a slot
    std::int64_t lost = 0;  // Reading::lost, as read after `lost_at`
    Instant lost_at{};
    bool is_alone = false;                    // as in Ownership
    Instant marked_at{};                      // after this time, its mark still had our settings
    std::optional<Instant> migrated_after{};  // `lost` has grown since
    friend bool operator==(const Tenure&, const Tenure&) = default;
  };

  static Tenure tenure_of(const Reading& reading, bool voted);
  [[nodiscard]] bool needs_grace(const Reading& reading, const Limits& limits, Instant now) const;

  Tenure last_;  // the latest one without a rival
  Identity successor_;
  Instant successor_since_;
};

}  // namespace redlock::core
