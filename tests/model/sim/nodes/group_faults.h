// Faults of one group that follow no failover procedure. Any replica may be promoted, any server may join any
// master, and the node's name leads each client to any master, so that several compete for most of a run.
//
// The faults stay within the limits of rule S18. One that changes or erases the group waits for a healthy
// group, and the next one waits until a client has recorded the result.
#pragma once

#include <array>
#include <functional>
#include <utility>
#include <vector>

#include "tests/model/sim/nodes/group.h"

namespace redlock::sim {

class GroupFaults {
 public:
  GroupFaults(World& world, Group& group, Dice dice, std::function<void()> add_process)
      : world_(world), group_(group), dice_(dice), add_process_(std::move(add_process)) {}
  GroupFaults(const GroupFaults&) = delete;
  GroupFaults& operator=(const GroupFaults&) = delete;

  void plan();
  // Returns the master that remains.
  int end();
  // The member to which the name leads for this process.
  [[nodiscard]] int route(int process) const;

 private:
  using Fault = void (GroupFaults::*)(int member);
  enum class Clients : std::uint8_t { all, odd };

  void repeat(core::Micros every);
  void move_clients(core::Micros every);
  void delay_orders(Server& server);
  void send(Clients clients, int member);
  void send(std::size_t route, int member, bool disconnects);
  // Does nothing if the faults have stopped by then.
  void after(core::Micros delay, std::function<void()> step);
  [[nodiscard]] int any_of(const std::vector<int>& members) { return members[dice_.below(members.size())]; }
  [[nodiscard]] std::optional<int> other_master(int member);
  [[nodiscard]] std::optional<int> await_record();
  [[nodiscard]] core::Micros sync_time();
  [[nodiscard]] core::Micros quarantine() const { return world_.swarm.max_ttl + world_.swarm.grace; }

  void promote(int member);
  void follow(int member);
  void cut(int member);
  void hang(int member);
  void back_up(int member);
  void mark(int member);
  void restart(int member);
  void chain(int member);
  void replace(int member);
  void remove(int member);
  void add(int member);
  void wipe(int member);
  void reset_statistics(int member);

  // ---- in group_scripts.cpp
  void play(Swarm::Script script);
  void keep_writing();
  void fail_over();
  void play_late_majority();
  void play_early_quarantine();
  void play_reset_and_return();
  void play_brief_absence();
  void play_failback();
  void play_slow_ages();
  void play_false_heir();

  World& world_;
  Group& group_;
  Dice dice_;
  std::function<void()> add_process_;
  std::vector<Fault> faults_;
  std::array<int, 4> routes_{};  // by process, in turn
  bool is_fixed_ = false;        // no server ever joins, leaves or loses its record
  bool awaits_record_ = false;
};

}  // namespace redlock::sim
