// A simulated Redis master as a process. It runs, is stopped (SIGSTOP), or is down. A stopped server later
// executes the requests that arrived meanwhile, even if their connection has ended.
//
// When a server comes back after being down, it may first refuse requests, because it is loading its data. It
// then has its keys, an old snapshot, or no data. The old snapshot also simulates a lagging replica that was
// promoted and has taken over this address. A running server can lose its data, too.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tests/model/sim/nodes/network.h"
#include "tests/model/sim/nodes/redis_model.h"
#include "tests/model/sim/nodes/replicas.h"
#include "tests/model/sim/nodes/subscription.h"
#include "tests/model/sim/world/world.h"

namespace redlock::sim {

class Server {
 public:
  enum class State : std::uint8_t { up, stopped, down };

  enum class Memory : std::uint8_t { kept, old, none };

  Server(World& world, int index, SkewedClock clock);

  [[nodiscard]] State state() const { return state_; }
  // Since when it has answered requests, if it is up.
  [[nodiscard]] core::Micros ready_since() const { return loading_until_; }
  [[nodiscard]] int index() const { return index_; }
  RedisModel& redis() { return redis_; }
  // For scripted histories: the requests that get an error. May be empty.
  std::function<bool(int process, const core::Request&)> rejects;

  void accept(std::shared_ptr<Connection> connection);
  void arrived(Connection& connection, Flight flight);
  void subscribe(std::shared_ptr<Subscription> subscription);

  void stop(core::Micros how_long);
  void crash(core::Micros how_long, Memory memory);
  // The server is replaced as a node. It settles for ever.
  void retire();
  // The server never comes back.
  void switch_off();
  [[nodiscard]] bool is_off() const { return off_; }
  // Takes the snapshot that the next crash with old data, or the next demotion, will restore.
  void save();
  void flush();
  // Makes the node a replica of another master for a while, and then promotes it. Before that, it usually
  // gets the data of `source`. If `source` is null, it gets its own old snapshot.
  void demote(core::Micros how_long, Server* source);
  // A planned failover. The node's address leads to the new master after `lag`, but open connections stay.
  void switch_over(core::Micros lag);
  bool has_stale_sentinel = false;  // the first of its three Sentinels names a dead address
  // Adds a replica that is not simulated as a server. It reconnects at once whenever it can.
  void attach_replica();
  // As with `redis-cli --rdb`, which leaves a replication backlog behind.
  void back_up(core::Micros how_long = {});
  // For a `volatile-*` policy: evicts some keys, and may then reset the statistics.
  void evict_and_reset();
  // Lets the server evict some keys, by a policy that is switched on for `how_long`.
  void evict_for(core::Micros how_long);
  void step_clock(core::Micros by);
  void slew_clock(std::int64_t ppm);
  void slow_down(core::Micros how_long, core::Micros by);

  // Lets this node's address lead to another server from now on, or to this one again if `to` is null.
  void redirect(Server* to);
  [[nodiscard]] Server* alias_of() const { return alias_of_; }
  // Becomes a replica of another deployment's master, until it restarts.
  void replicate_foreign_master();
  std::function<void(int process, const Flight&, const Answer&)> on_executed;  // may be empty

  // ---- as a member of a group; see group.h
  Replicas& replicas() { return replicas_; }
  bool denies_wait = false;
  bool denies_client_list = false;
  // Sees each request as it arrives, and returns true if it takes it away. May be empty.
  std::function<bool(Connection&, const Flight&)> intercepts;
  void create_backlog();
  void become_replica();
  // REPLICAOF NO ONE. `has_received` says whether any master has sent it data since it started.
  void take_over(bool has_received);
  void shut_down();
  void start_as_replica(RedisModel::Data data);
  void resume();

  // ---- as a member of a cluster; see cluster.h
  [[nodiscard]] bool has_slot() const { return has_slot_; }
  [[nodiscard]] core::ServerId promoted_from() const { return promoted_from_; }  // a history
  void lose_slot();
  // A master that loses its slots by a failover becomes a replica. It must be promoted before it gets any
  // again.
  void follow_successor();
  void import_from(const Server& source, bool lags = false);
  // Takes the place of its master. If it `lags`, it lacks the keys of all locks.
  void replace(const Server& master, bool lags);
  // With `splits_keys`, some key of each script has moved, so that all requests are redirected.
  void begin_migration(bool splits_keys, bool moves_mark);
  // Moves some keys away. If that `fails`, the connection to the target breaks afterwards.
  void migrate_keys(bool fails);
  void end_migration() { is_migrating_ = false; }
  // Excuses the present keys and queue entries from the check for leftovers.
  void note_later_ends();

  // ---- facts for the simulation itself, which clients cannot know
  // Whether votes of this node may count now. The node must be a master that does not settle. If it has
  // forgotten votes, all leases that counted them must be over.
  [[nodiscard]] bool may_vote();
  // Whether a step of the node's clock still matters: a step forward lets keys expire too early. It matters
  // until a client makes the node settle, or until all older keys would have expired. A process that starts
  // in this time cannot detect the step, because it never read the clock before.
  [[nodiscard]] bool stepped_unseen() const;
  // Whether a client may treat the node as settling although it has no quarantine. A client does so for
  // max_ttl after it has noticed a step back that is too small to tell from a slow clock.
  [[nodiscard]] bool may_be_distrusted() const;
  [[nodiscard]] bool clock_was_stepped() const { return last_step_.has_value(); }
  // A process that got a reading after this time has certainly detected the last step of the clock. An
  // earlier reading may be from before the step, since answers can be late.
  [[nodiscard]] core::Micros clock_seen_from() const;
  [[nodiscard]] bool is_listed() const {
    const auto record = core::parse_voters(redis_.data.voters);
    return world_.swarm.spares == 0 || (record && record->votes());
  }
  [[nodiscard]] bool evicts() const { return redis_.identity.evicts; }
  [[nodiscard]] bool demoted() const { return !redis_.identity.master; }
  [[nodiscard]] core::Micros slowness() const;
  // Queues a request that arrives at this time behind the earlier ones. Returns when it is executed.
  [[nodiscard]] core::Micros serve(core::Micros arrival) {
    if (service_time == core::Micros{0}) return arrival;
    return busy_until_ = std::max(busy_until_, arrival) + service_time;
  }
  core::Micros service_time{0};
  // What a client reads from the node when it connects.
  core::Verification introduce();
  // Returns the connections that have not ended, so that faults.cpp can break some of them.
  std::vector<std::shared_ptr<Connection>> connections();

 private:
  void join_list();
  void come_up(Memory memory);
  void forget(std::string_view how);
  void take(RedisModel::Data data);
  void store(RedisModel::Data data);
  [[nodiscard]] bool redirects(const Flight& flight) const;
  void promote();
  void evict_some();
  core::ServerId new_id();
  [[nodiscard]] Answer ask(Connection& connection, const Flight& flight);
  void execute(Connection& connection, const Flight& flight, Answer& answer);
  [[nodiscard]] Answer examine(const Connection& connection, const Flight& flight);
  void note_lateness(const Connection& connection, const Flight& flight);
  void execute(Connection& connection, const Flight& flight);
  bool publish(core::Waiter waiter, const RedisModel::Message& message);
  void read_sockets();
  void show_replicas();
  void complete_prompt(const Flight& flight, Answer& answer) const;
  void connect_standbys();
  [[nodiscard]] bool blocks(Connection& connection, const Flight& flight);
  [[nodiscard]] bool lacks_replicas_for(const Flight& flight) const;
  [[nodiscard]] core::Reply refusal();

  World& world_;
  int index_;
  Dice dice_;
  RedisModel redis_;
  Replicas replicas_{world_};
  State state_ = State::up;
  core::Micros loading_until_{0};
  bool writable_replica_ = false;
  bool has_slot_ = true;
  core::ServerId promoted_from_;
  bool is_migrating_ = false;
  bool splits_keys_ = false;
  bool has_moved_mark_ = false;
  Server* alias_of_ = nullptr;
  bool off_ = false;
  RedisModel::Data saved_;
  std::optional<core::Micros> forgot_at_;
  std::optional<core::Micros> stepped_at_;
  std::optional<core::Micros> last_step_;
  std::optional<core::Micros> stepped_back_at_;
  core::Micros slow_until_{0};
  core::Micros slow_by_{0};
  core::Micros busy_until_{0};
  // Whether the server has a replication backlog. The first replica creates the backlog, which changes the
  // server's replication id. Later replicas do not change it.
  bool has_backlog_ = false;
  int standbys_ = 0;  // replicas that are not simulated as servers
  std::vector<std::shared_ptr<Connection>> connections_;
  std::vector<std::shared_ptr<Subscription>> subscriptions_;
};

}  // namespace redlock::sim
