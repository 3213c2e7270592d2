// A master's links to its replicas, with min-replicas-to-write 1. As in Redis, a replica acknowledges its
// offset once a second, and the master dates an acknowledgement when it reads it. Those that arrive during a
// hang stay in the socket, so a master that resumes takes them for new ones.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "lock/core/guard/guard_facts.h"
#include "tests/model/sim/world/world.h"

namespace redlock::sim {

class Replicas {
 public:
  explicit Replicas(World& world) : world_(world) {}

  // Replaces all links by new ones with these round trips.
  void attach(const std::vector<core::Micros>& round_trips);
  // The replicas follow another master. If they are `cut_off`, this one does not see their links end.
  void leave(bool cut_off);
  // All replicas start a full sync. Meanwhile they count as good, and show the offset 0.
  void load(core::Micros how_long);
  bool are_hidden = false;  // as on a managed service

  // ---- the master's own steps
  void hang() { is_hung_ = true; }
  // A master that resumes reads the acknowledgements, serves the waiting requests, and only then notices the
  // links that have ended.
  void resume();
  void drop_ended_links();
  std::int64_t write() { return ++offset_; }
  // WAIT: asks the replicas to acknowledge at once. Returns when the first will have.
  core::Micros request_acknowledgements();

  [[nodiscard]] bool has_minimum() const { return has_minimum_; }
  [[nodiscard]] bool allow_writes() const { return !has_minimum_ || good_ > 0; }
  [[nodiscard]] core::Replication shown() const;

 private:
  struct Link {
    core::Micros round_trip{0};
    core::Micros acknowledged_at{0};
    std::int64_t acknowledged = 0;
    std::optional<std::int64_t> unread{};
    core::Micros loads_until{0};
    bool follows = true;
    bool has_ended = false;
  };
  using LinkPtr = std::shared_ptr<Link>;

  void tick();
  void acknowledge(const LinkPtr& link);
  void read(Link& link);
  void count_good();

  World& world_;
  std::vector<LinkPtr> links_;
  std::int64_t offset_ = 1;
  std::uint16_t good_ = 0;  // cached
  int ticks_ = 0;
  bool has_minimum_ = false;
  bool is_hung_ = false;
};

}  // namespace redlock::sim
