// Nodes that are hash slots of a Redis Cluster (docs/internals/cluster.md). Each slot has two servers, and
// belongs to one of them at a time. The other masters are only witnesses. Each of them, and the former owner,
// hears of a change at a time of its own, perhaps long after all locks have ended. Meanwhile some clients
// reach only those that have not.
//
// In half of the runs one witness moves to a new address, and a member of a foreign cluster takes over the
// old one.
//
// A cluster may instead start with one shard, whose servers learn of a second one at different times. Each of
// them has min-replicas-to-write, so a former owner soon refuses writes.
#pragma once

#include <array>
#include <memory>
#include <vector>

#include "lock/core/guard/cluster_members.h"
#include "lock/core/guard/slot_watch.h"
#include "tests/model/sim/nodes/server.h"
#include "tests/model/sim/world/world.h"

namespace redlock::sim {

class Cluster {
 public:
  // The reply to CLUSTER NODES from one address.
  struct Report {
    NodeUrl::Endpoint address;
    core::Roster roster;
    core::SlotView view;
  };

  // With N nodes, the servers of node i are at i and N + i.
  Cluster(World& world, std::vector<std::unique_ptr<Server>>& servers);

  // Call this when the servers exist, and before any process does.
  void begin();
  // The hosts in the clients' URL.
  [[nodiscard]] std::vector<NodeUrl::Endpoint> seeds() const;
  // What the servers that this process can reach say about the slot.
  std::vector<Report> survey(int slot, int process, core::Instant asked);
  // A member's id has its position among the servers.
  static core::ServerId id_of(int server) { return {1, static_cast<std::uint64_t>(server)}; }
  static int server_of(core::ServerId member) { return static_cast<int>(member.low); }
  // The foreign cluster stores no locks, so a client that follows it makes no progress.
  static bool is_foreign(core::ServerId member) { return server_of(member) >= kFirstForeigner; }

 private:
  static constexpr int kFirstForeigner = 200;

  struct AddressChange {
    core::Micros at = core::Micros::max();
    core::Micros known_at = core::Micros::max();  // from then on, the other members report the new address
    bool is_of_seed = false;
    bool shares_an_id = false;  // the foreign cluster lists one of our members
  };
  struct Tenure {
    int server = 0;
    std::int64_t epoch = 0;
  };
  struct Slot {
    Tenure latest;
    std::vector<Tenure> views;  // of its two servers, and then of the other masters
    bool is_split = false;
    bool is_migrating = false;
    bool was_taken_alone = false;  // its owner knew of no other shard when it got the slot
  };

  void plan_address_change();
  [[nodiscard]] bool knows_second_shard(std::size_t witness) const {
    return witness >= grows_at_.size() || world_.queue.now() >= grows_at_.at(witness);
  }
  void fence_former_owner(int slot);
  [[nodiscard]] int member_at(int slot, std::size_t witness) const;
  [[nodiscard]] core::Roster roster_of(int slot, std::size_t witness) const;
  void add_foreign_reports(std::vector<Report>& reports, core::Instant asked) const;
  void plan();
  void fail_over(int slot);
  void migrate(int slot);
  void end_migration(int slot, const RedisModel::Data& all);
  void migrate_slowly(int slot, Server& owner, const std::shared_ptr<const RedisModel::Data>& all);
  void cancel(int slot, Server& owner);
  void give(int slot, int server);
  void learn(int slot, std::size_t witness, Tenure tenure);
  Server& at(int server) { return *servers_[static_cast<std::size_t>(server)]; }
  Slot& state(int slot) { return slots_[static_cast<std::size_t>(slot)]; }
  [[nodiscard]] int other(int server) const {
    return (server + world_.swarm.nodes) % (2 * world_.swarm.nodes);
  }
  [[nodiscard]] core::Micros until_calm(core::Micros time) const;

  World& world_;
  std::vector<std::unique_ptr<Server>>& servers_;
  Dice dice_;
  std::vector<Slot> slots_;
  AddressChange change_;
  std::array<core::Micros, 3> grows_at_{};  // by witness
  std::int64_t epoch_ = 1;
};

}  // namespace redlock::sim
