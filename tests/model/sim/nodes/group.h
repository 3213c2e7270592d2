// The servers of one node: a master and its replicas. Each replica follows one server at a time, copies its
// data, and reconnects within a second if it loses its link. Nothing here prevents several masters.
//
// A *member* is the position of a server in the group. Member 0 is the first master.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "tests/model/sim/nodes/server.h"
#include "tests/model/sim/world/world.h"

namespace redlock::sim {

class Group {
 public:
  static constexpr int kMaxReplicas = 4;
  static constexpr int kServers = kMaxReplicas + 2;  // one may be a former master that was replaced

  struct Snapshot {
    RedisModel::Data data{};
    core::ServerId history{};
    std::int64_t offset = 1;
  };

  Group(World& world, const std::vector<Server*>& servers, Dice dice);
  Group(const Group&) = delete;
  Group& operator=(const Group&) = delete;

  // The replicas have followed for an hour. If `is_recorded`, `redlock init` has seen them.
  void begin(int replicas, bool is_recorded);

  // ---- what happens to a member
  void promote(int member);
  // A full sync takes `sync_time`. The former master may not notice the departure if that `is_silent`.
  void follow(int member, int master, core::Micros sync_time = {}, bool is_silent = false);
  void cut(int member, bool is_cut);
  // Applies all writes of its master, as before a planned failover.
  void catch_up(int member);
  void save(int member);
  void shut_down(int member);
  // The server is then a replica that follows nobody.
  void start(int member, const Snapshot& snapshot);
  void restart_empty_master(int member);
  // Starts another replica.
  void add(int master, core::Micros sync_time = {});
  // Takes the member out for good. A former master that has the record keeps running, but gets no replicas.
  void remove(int member);
  // What a client of version 0.8 does on a promoted server: it knows no record.
  void mark_without_record(int member);
  // Repairs everything, and makes all members follow this one. Starts replicas if it lacks some.
  void reunite(int master);

  // ---- facts
  [[nodiscard]] Server& server(int member) const { return *at(member).server; }
  [[nodiscard]] std::vector<int> members() const;
  [[nodiscard]] std::vector<int> running_masters() const;
  [[nodiscard]] bool is_master(int member) const;  // also if it hangs, or was removed
  [[nodiscard]] bool is_cut(int member) const { return at(member).is_cut; }
  [[nodiscard]] bool has_own_record(int member) const;
  [[nodiscard]] const std::vector<Snapshot>& snapshots(int member) const { return at(member).snapshots; }

  // ---- the limits of rule S18 (docs/reference/limitations.md)
  // Whether these data have a record that counts all members.
  [[nodiscard]] bool counts_all(const RedisModel::Data& data) const;
  [[nodiscard]] bool may_promote(int member) const;
  // Whether a replica has joined a master that was alone, and no client has recorded that yet.
  [[nodiscard]] bool has_unseen_replica() const;
  // The only master, if all others follow it and have a record that is up to date.
  [[nodiscard]] std::optional<int> healthy_master() const;

 private:
  enum class Role : std::uint8_t { spare, member, removed };
  struct Member {
    Server* server = nullptr;
    Role role = Role::spare;
    core::Micros round_trip{0};
    std::optional<int> master{};
    Replicas::LinkPtr link{};
    bool is_cut = false;
    bool has_received = false;
    core::ServerId former_history{};  // master_replid2
    std::vector<Snapshot> snapshots{};
  };

  Member& at(int member) { return members_[static_cast<std::size_t>(member)]; }
  [[nodiscard]] const Member& at(int member) const { return members_[static_cast<std::size_t>(member)]; }
  [[nodiscard]] bool is_running(int member) const { return server(member).state() == Server::State::up; }
  [[nodiscard]] bool is_streaming(int member) const;
  [[nodiscard]] core::Mark mark_of(int member) const;
  void leave(int member, bool is_silent);
  void connect(int member, core::Micros sync_time);
  void keep_connecting();
  void keep_replicas(int master);
  [[nodiscard]] Replicas::Delivery capture(int member, int master);

  World& world_;
  Dice dice_;
  std::vector<Member> members_;
};

}  // namespace redlock::sim
