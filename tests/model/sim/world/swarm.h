// The properties of one seed, from which a simulated run follows: how many nodes and processes there are,
// which delays and faults happen, and how clocks run. Each seed draws its own mixture, because faults that
// are always present hide each other.
//
// Names that end in `_max` are upper limits, and `_every` is the mean time between two faults of one kind
// (0: never). `_per_million` is a probability.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "databases/record/lock_record.h"
#include "lock/core/base/time.h"
#include "lock/core/guard/guard_facts.h"

namespace redlock::sim {

struct Swarm {
  int nodes = 3;
  int processes = 2;
  int actors = 2;  // concurrent callers per process
  int names = 1;
  int calls_per_actor = 60;  // calls per caller; without a limit, fast callers would take most of the time
  // How long the clients are connected and make no calls, before everything else begins.
  core::Micros idle_first{0};
  core::Micros faults_stop{0};  // when faults and new calls stop, counted from the start of the run

  // ---- network
  core::Micros delay_min{0};
  core::Micros delay_max{0};
  core::Micros reconnect_max{0};
  core::Micros hand_over_max{0};  // from the end of a connection until a client notices it
  core::Micros late_max{0};       // how late requests may still arrive after their connection has ended
  bool kill_leftovers = false;    // a new connection first kills the old one on the server
  bool refused_fails_fast = false;
  core::Millis connect_timeout{1000};
  int backlog = 0;

  // ---- faults
  core::Micros cut_every{0};
  core::Micros silence_every{0};
  core::Micros partition_every{0};
  core::Micros crash_every{0};
  core::Micros stall_every{0};
  core::Micros pause_every{0};
  core::Micros death_every{0};
  core::Micros outage_max{0};             // how long a partition, crash, stall or pause may last
  std::uint32_t refusal_per_million = 0;  // a node replies with an error
  std::uint32_t preempt_per_million = 0;  // a process loses the processor between two calls of the client
  core::Micros preempt_max{0};
  core::Micros timer_late_max{0};

  // ---- the guard, and the faults that only a client with a guard survives
  bool guard = false;
  bool initialised = true;  // false: the nodes are new and settle first
  core::Millis max_ttl{30000};
  core::Millis grace{0};
  core::Micros save_every{0};
  core::Micros forget_every{0};  // a node restarts with old data or none, or is flushed
  core::Micros power_every{0};   // all nodes lose power and their data at once
  core::Micros demote_every{0};  // a node becomes a replica and is promoted again
  core::Micros attach_every{0};  // a node gets a replica
  core::Micros evict_every{0};
  core::Micros step_every{0};  // a node's clock is stepped
  core::Micros slew_every{0};  // a node's clock changes its rate, within node_ppm_low and node_ppm_high
  core::Micros slow_every{0};
  core::Micros freeze_every{0};    // a process's machine pauses, and its clocks stop
  core::Micros timer_lost_max{0};  // how late a lost timer fires
  std::uint32_t timer_lost_per_million = 0;
  // The rate error of all nodes' clocks. It is so small that it does not show between one reading of a clock
  // and the next. The guard must notice it over many readings.
  std::int64_t creep_ppm = 0;
  // If `nodes_in_step`, the nodes' clocks may differ by this much, in percent of max_ttl. If they differ by
  // more, fencing tokens may lose their order.
  int apart_percent = 5;
  std::uint32_t split_per_million = 0;  // the server runs a guard check in two loop iterations
  // How long a node settles, in percent of the correct time. Below 100, the script that makes it settle is
  // broken on purpose.
  int settle_percent = 100;
  [[nodiscard]] core::DeploymentSettings settings() const {
    return {static_cast<std::uint8_t>(nodes), max_ttl, core::Deployment("sim")};
  }

  // ---- the wait queue
  bool wait_queue = false;   // processes use the wait queue
  bool check_turns = false;  // also check that waiting clients are served in order (rule L5)
  std::size_t queue_entries =
      record::kQueueEntries;                // with few, many clients get a place among the later ones
  std::uint32_t queue_off_per_million = 0;  // how many processes do not use the queue while faults happen
  core::Micros subscribe_max{0};
  core::Micros hand_over_late_max{0};
  std::uint32_t hand_over_twice_per_million = 0;
  core::Micros unsubscribe_every{0};  // a subscription to hand-over messages ends
  // How many processes start after the faults have stopped, and then wait for the same lock.
  int crowd = 0;
  int crowd_sections = 3;  // how often each of them takes the lock
  core::Micros crowd_hold{0};

  // ---- lists of nodes: see node_changes.h
  int spares = 0;                 // servers that are on no list at first
  core::Micros replace_every{0};  // a node is replaced by a spare server
  void use_lists(std::uint64_t seed);

  // ---- misconfigured clients, a bad node and an operator: see troublemakers.h
  enum class Trouble : std::uint8_t {
    none,
    client_settings,
    client_clock,
    node_clock,
    alias,
    corrupt_mark,
    foreign_replica,
    stray_mark,
    stray_lease,
    reconfiguration,
    // ---- only with use_trouble_alone()
    development,
    deletion
  };
  // Which other faults happen: `network` includes those of processes, and `all` adds nodes that restart or
  // lose data.
  enum class Background : std::uint8_t { none, network, all };
  Trouble trouble = Trouble::none;
  Background background = Background::all;
  void use_isolation(std::uint64_t seed);
  void use_trouble_alone(std::uint64_t seed, Trouble only);
  // Whether ordinary processes may have outdated or wrong lists of nodes.
  [[nodiscard]] bool lists_vary() const {
    return spares > 0 && (trouble == Trouble::none || replace_every > core::Micros{0});
  }

  // ---- nodes that are slots of a cluster: see cluster.h
  int masters = 0;  // of the cluster; 0: there is none
  core::Millis named_for = core::kNamedFor;
  core::Micros move_every{0};    // slots fail over or migrate
  bool long_migrations = false;  // half of them may outlast a TTL
  void use_cluster(std::uint64_t seed);
  bool changes_ttls = false;  // holders keep extending by hand, each time with another TTL
  bool starts_with_one_shard = false;
  void use_one_shard(std::uint64_t seed);

  // ---- nodes that consist of a master and its replicas: see replica_sets.h
  enum class Replication : std::uint8_t { none, healthy, failing, planned, competing };
  Replication replication = Replication::none;
  // See group_scripts.cpp.
  enum class Script : std::uint8_t {
    none,
    late_majority,
    early_quarantine,
    reset_and_return,
    brief_absence,
    failback,
    slow_ages,
    false_heir
  };
  Script script = Script::none;
  int replicas = 0;          // of each node, at first
  bool has_minimum = false;  // min-replicas-to-write 1
  bool denies_wait = false;
  bool denies_client_list = false;
  bool has_maintenance = false;
  int sentinels = 0;  // of each node; 0: clients reach it by a name
  core::Micros failover_every{0};
  core::Micros replica_round_trip_max{0};
  core::Micros servers_apart{1000};    // how far the clocks of masters and replicas differ
  core::Millis longer_grace{0};        // if set, every other process has this one
  bool ignores_partial_syncs = false;  // on purpose, the count of links omits sync_partial_ok
  bool restores_link_count = false;    // after CONFIG RESETSTAT, which is beyond the rule's limits
  void use_replicas(std::uint64_t seed);
  void use_planned_failovers(std::uint64_t seed);
  [[nodiscard]] bool replicas_keep_leases() const {
    return replication == Replication::healthy || (replication == Replication::planned && !agents);
  }
  [[nodiscard]] bool has_replicas() const { return replication != Replication::none; }

  // ---- holders while nodes settle
  bool keeps_leases = false;  // all nodes restart at once, nothing else fails, and no lease may be lost (L7)
  bool is_volatile = false;   // the nodes have a `volatile-*` policy, and their statistics are reset at times
  // So many processes, the last ones, only try the locks, without a pause, and release at once what they get.
  int trying = 0;
  [[nodiscard]] bool only_tries(int id) const { return id < processes && id >= processes - trying; }
  void use_restarts(std::uint64_t seed);

  // ---- nodes that are slow but never fail as a majority: see liveness_checker.h
  core::Micros lag_every{0};
  core::Micros lag_max{0};  // the longest round trip
  enum class Minority : std::uint8_t { healthy, hung, dead };
  Minority minority = Minority::healthy;
  static Swarm draw_slow(std::uint64_t seed);
  [[nodiscard]] bool is_slow() const { return lag_max > core::Micros{0}; }

  // ---- many callers of a process that want the same lock: see cohort_checker.h
  core::Micros burst_every{0};  // half of the calls begin together, at multiples of this time
  core::Millis usual_ttl{0};    // of most calls
  void use_cohorts(std::uint64_t seed);
  [[nodiscard]] bool has_bursts() const { return burst_every > core::Micros{0}; }

  // ---- calls for several locks at once: see multi_workload.h
  int several = 0;        // callers per process that take several locks
  int ring_sections = 0;  // in a ring, how often each caller takes its two locks
  void use_several_names(std::uint64_t seed);
  bool has_breaks = false;  // an operator breaks locks, and their holders work on; see after_loss.h
  static Swarm draw_ring(std::uint64_t seed);

  // ---- many processes that compete for locks: see contention.h
  enum class Contest : std::uint8_t { none, hung_node, long_holders, frozen_host };
  Contest contest = Contest::none;
  bool reverses_lists = false;  // every other process lists the nodes in reverse order
  static Swarm draw_contention(std::uint64_t seed);

  static constexpr core::Micros kNodeEpoch{1800000000};  // where the clocks begin, with nodes_in_step

  // ---- requests that keep arriving: see overload.h
  bool overload = false;
  bool has_rush = false;  // the load is light, except for one burst of calls with long waits
  bool strict_order = false;
  static Swarm draw_overload(std::uint64_t seed);
  core::Micros service_time{0};  // of a node, for each request; only in a flood (flood.h)
  [[nodiscard]] bool is_flood() const { return service_time > core::Micros{0}; }
  static Swarm draw_flood(std::uint64_t seed);

  // ---- routine operation, in which no rule has an exemption: see routine.h
  bool is_routine = false;
  // The time for one node to restart, settle and vote again.
  [[nodiscard]] core::Micros routine_turn() const { return max_ttl + grace + core::Millis{10000}; }
  static Swarm draw_routine(std::uint64_t seed, bool with_agents);
  bool has_upkeep = false;  // see RoutineNetwork::plan_upkeep()
  static Swarm draw_upkeep(std::uint64_t seed, bool with_agents);
  // Whether a process may have hundreds of calls, so that visiting them all takes long.
  [[nodiscard]] bool has_many_calls() const { return is_flood() || is_routine; }

  // ---- agents: see agent_workload.h
  bool agents = false;
  int native_every = 0;                   // one of so many processes uses the library instead; 0: none does
  std::uint32_t limit_per_million = 0;    // TTLs of max_ttl, just below it, or above it
  std::uint32_t foreign_per_million = 0;  // commands about a lock that the client has not taken itself
  std::uint32_t leases_per_million = 0;
  std::uint32_t scripts_per_million = 0;  // calls with WATCH, or for two locks
  bool reuses_values = false;
  bool only_a_minority = false;  // of the nodes fails, and nothing else but agents
  bool rolls = false;            // that minority is one node after the other, as in a rolling restart
  // How long it is one node's turn: for its faults, for settling, and for the agents to set its keys again.
  [[nodiscard]] core::Micros roll_time() const { return outage_max * 2 + max_ttl + core::Micros{2500000}; }
  int tidy_from = INT32_MAX;  // this process is an agent that tidies up at the end, and the next one is none
  [[nodiscard]] bool is_agent(int id) const {
    return agents && (id >= tidy_from ? id == tidy_from : native_every == 0 || id % native_every != 2);
  }
  void use_agents(std::uint64_t seed);

  // ---- agents on nodes that restart without losing data: see durable_redis.h
  bool is_durable = false;
  std::uint32_t released_agents_per_million = 0;  // these forget a command that has failed
  static Swarm draw_durable(std::uint64_t seed);

  // ---- clients of agents that do what lock libraries do: see library_workload.h
  enum class LibraryUse : std::uint8_t { either, twice, tokens, signals, crowd };
  bool libraries = false;
  LibraryUse use_of_libraries = LibraryUse::either;
  char value_type = 's';  // a keeper::Contents::Type, for the locks of agent_workload.h
  bool hears_losses = false;
  void use_libraries(std::uint64_t seed);
  bool resumes = false;  // see roaming_client.h
  void use_resumes(std::uint64_t seed);

  // ---- rate errors of clocks, in parts per million; together they stay within the ttl/100 that the protocol
  // allows
  std::int64_t client_ppm_low = 0, client_ppm_high = 0;
  std::int64_t node_ppm_low = 0, node_ppm_high = 0;

  // ---- shared locks
  std::uint32_t share_per_million = 0;  // how many calls want only a share
  int permits = 0;                      // how many clients may share a lock; 0: any number of readers
  bool permits_vary = false;            // callers name different numbers of permits
  bool some_never_reserve = false;      // every other process reserves no permits, as in a database

  [[nodiscard]] record::Scripts scripts(int process = 0) const {
    return {.entries = queue_entries, .reserves = !some_never_reserve || process % 2 == 0};
  }

  // ---- callers
  core::Millis ttl_low{100}, ttl_high{10000};
  std::uint32_t watchdog_per_million = 500000;
  std::uint32_t try_per_million = 300000;
  std::uint32_t expire_per_million = 0;  // the caller keeps its lease until it expires
  std::uint32_t detach_per_million = 0;
  std::uint32_t cancel_per_million = 0;
  std::uint32_t max_hold_per_million = 0;
  std::uint32_t min_hold_per_million = 0;
  std::uint32_t fenced_per_million = 0;
  bool nodes_in_step = false;  // the nodes' clocks are close enough for fencing tokens
  core::Micros think_max{0};
  core::Micros hold_max{0};

  // Whether fencing tokens must grow. If so, the nodes' clocks must stay close together, and no fault may
  // change that.
  [[nodiscard]] bool in_order() const { return fenced_per_million > 0 && nodes_in_step; }
  // How far the nodes' clocks may differ at the beginning. During a run, a step may add as much again, and
  // different rates add 0.15 s. Fencing tokens grow only while all this together is at most max_ttl/4, so
  // `apart_percent` is small enough for that.
  // The order of the wait queues is only as exact as the clocks, so runs that measure it have good ones. So
  // do those with replicas, since a successor with another clock would stop clients before any proof has to.
  [[nodiscard]] core::Micros max_apart() const {
    if (has_replicas()) return servers_apart;
    const bool has_good_clocks = overload || is_flood() || is_routine;
    return has_good_clocks ? core::Micros{1000} : core::Micros{max_ttl} * apart_percent / 100;
  }

  // If set, only these faults happen, each named by kind and number, such as crash.0. That serves to shorten
  // the history of a failed run.
  std::optional<std::vector<std::string>> only;
  [[nodiscard]] bool happens(const std::string& fault) const {
    return !only || std::find(only->begin(), only->end(), fault) != only->end();
  }

  // How long after its request an answer may still tell a client the time on a node's clock. The client
  // ignores later votes, and later verifications time out. A shorter step forward of the clock would look
  // like a late answer. So faults step clocks forward by more than this. Pauses of the process are not
  // included.
  [[nodiscard]] core::Micros longest_answer() const {
    return core::Micros{max_ttl} + outage_max * 4 + preempt_max * 4 + core::Micros{2000000};
  }

  static Swarm draw(std::uint64_t seed);
  // Prints all properties on one line.
  [[nodiscard]] std::string describe() const;
};

}  // namespace redlock::sim
