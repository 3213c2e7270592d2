// A server's links to its replicas. As in Redis, they are listed in the order of their arrival, a replica
// acknowledges its offset once a second, and the master dates an acknowledgement when it reads it. Those that
// arrive during a hang stay in the socket, so a master that resumes takes them for new ones.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "lock/core/guard/replica_facts.h"
#include "tests/model/sim/world/world.h"

namespace redlock::sim {

class Replicas {
 public:
  // Applies the stream on the replica. Returns false if that one is not running.
  using Delivery = std::function<bool()>;
  struct Link {
    core::Micros round_trip{200};
    core::Micros began{0};
    core::Micros online_from{0};  // until then, the master sends its snapshot
    core::Micros loads_until{0};  // until then, the replica sends only empty lines
    bool is_backup = false;       // `redis-cli --rdb`, which ends at `loads_until`
    bool is_cut = false;          // nothing arrives in either direction
    bool is_abandoned = false;    // the replica has left, perhaps unnoticed
    bool is_closed = false;
    // Captures the master's data. Empty if the replica is not simulated as a server.
    std::function<Delivery()> capture{};
    // ---- what the master knows
    core::Micros heard_at{0};
    std::int64_t acknowledged = 0;
    std::optional<std::int64_t> unread{};

    [[nodiscard]] bool is_streaming(core::Micros now) const {
      return !is_backup && !is_cut && !is_abandoned && !is_closed && now >= loads_until;
    }
  };
  using LinkPtr = std::shared_ptr<Link>;
  enum class Sync : std::uint8_t { full, partial };

  explicit Replicas(World& world) : world_(world) {}

  LinkPtr accept(Link link, Sync sync);
  // Removes the closed links, unless the master hangs.
  void drop_closed_links();
  // What the master learns once a broken network is repaired.
  void close_abandoned_links();
  // A server does this when it changes its role or stops.
  void close_all();
  void reset_statistics() { syncs_ = 0; }

  // ---- the master's own steps
  void hang() { is_hung_ = true; }
  // A master that resumes reads the acknowledgements, serves the waiting requests, and only then notices the
  // links that were closed.
  void resume();
  std::int64_t write() { return ++offset; }
  // WAIT: asks the replicas to acknowledge at once. Returns when `count` of them will have.
  core::Micros request_acknowledgements(int count);

  [[nodiscard]] int count() const { return static_cast<int>(links_.size()); }
  [[nodiscard]] int count_acknowledged(std::int64_t at_least) const;
  [[nodiscard]] std::int64_t syncs() const { return syncs_; }
  [[nodiscard]] bool allow_writes() const { return !has_minimum || good_ > 0; }
  // INFO and CLIENT LIST TYPE replica
  [[nodiscard]] core::Replication shown() const;
  [[nodiscard]] std::vector<std::chrono::seconds> ages() const;

  std::int64_t offset = 1;
  bool has_minimum = false;  // min-replicas-to-write 1
  bool is_relay = false;     // the server is a replica itself, so it adds nothing to the stream

 private:
  void tick();
  void acknowledge(const LinkPtr& link);
  void read(Link& link);
  void count_good();

  World& world_;
  std::vector<LinkPtr> links_;
  std::int64_t syncs_ = 0;
  std::uint16_t good_ = 0;  // cached
  int ticks_ = 0;
  bool is_ticking_ = false;
  bool is_hung_ = false;
};

}  // namespace redlock::sim
