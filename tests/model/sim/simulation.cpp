// Runs a seed: first with injected faults, then without, until all work has ended.
#include "tests/model/sim/simulation.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <numeric>
#include <optional>

#include "tests/model/sim/agents/agent_workload.h"
#include "tests/model/sim/clients/contention.h"
#include "tests/model/sim/clients/flood.h"
#include "tests/model/sim/clients/multi_workload.h"
#include "tests/model/sim/clients/observer.h"
#include "tests/model/sim/clients/overload.h"
#include "tests/model/sim/clients/process.h"
#include "tests/model/sim/clients/workload.h"
#include "tests/model/sim/faults.h"
#include "tests/model/sim/isolation/operator.h"
#include "tests/model/sim/isolation/troublemakers.h"
#include "tests/model/sim/nodes/node_changes.h"
#include "tests/model/sim/nodes/replica_sets.h"
#include "tests/model/sim/nodes/server.h"
#include "tests/model/sim/routine/routine.h"
#include "tests/model/sim/world/world.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;

namespace {

// How long all work may take to end after the faults have stopped. The limit is high for three reasons. A
// dead process's key lives up to 10 s. Clients repeat removals. Waiting clients take a lock one after the
// other.
constexpr Micros kRest{120000000};

class Simulation {
 public:
  Simulation(std::uint64_t seed, const Swarm& swarm, bool keep_trace)
      : world_(seed, swarm, keep_trace), dice_(world_.dice_for(World::Luck::nodes, 0)), observer_(world_) {}

  Outcome run() {
    const bool has_slots = world_.swarm.masters > 0;
    const int per_node = world_.swarm.has_replicas() ? ReplicaSets::kServersPerNode : has_slots ? 2 : 1;
    for (int i = 0; i < world_.swarm.nodes * per_node + world_.swarm.spares; ++i) add_server(i);
    if (has_slots) cluster_.begin();
    if (world_.swarm.has_replicas()) replica_sets_.begin([this] { add_process(); });
    const bool at_once = world_.swarm.idle_first == Micros{0};
    for (int i = 0; i < world_.swarm.processes; ++i) add_process(at_once);
    if (!at_once) end_idle_time();
    faults_.plan();
    changes_.plan();
    contention_.plan();
    overload_.plan();
    flood_.plan();
    routine_.plan();
    if (world_.swarm.has_breaks) plan_break();
    if (world_.swarm.is_durable) truth_.watch();
    if (world_.swarm.trouble != Swarm::Trouble::none)
      troublemakers_.emplace(world_, observer_, servers_).plan();
    world_.queue.run_until(world_.swarm.faults_stop);
    end_changes();
    for (auto& workload : workloads_) workload->wind_down();
    for (auto& workload : multi_workloads_) workload->wind_down();
    if (world_.swarm.agents) begin_tidying();
    rest("calls", [this] { return idle(); });
    crowd();
    probe();
    if (world_.swarm.agents) end_agents();
    for (auto& workload : multi_workloads_) workload->close();
    each_living([](Process&, Workload& workload) { workload.close(); });
    // A client remembers a node that is switched off for ten minutes.
    rest(
        "clean-up", [this] { return quiet(); }, world_.swarm.replace_every > 0us ? kRest + 10min : kRest);
    world_.queue.run_until(world_.queue.now() + world_.swarm.delay_max * 2);
    replica_sets_.excuse_unreachable_keys();
    observer_.check_leftovers(servers_);
    observer_.check_history();
    if (world_.swarm.replicas_keep_leases() && !observer_.liveness().kept_leases(agent_history_.exemptions))
      observer_.violation("L9: a lease was lost, although its master and replicas are healthy");
    if (world_.swarm.replication == Swarm::Replication::healthy && replica_sets_.has_settled())
      observer_.violation("L10: a master had to settle, although a majority has always followed it");
    for (auto& violation : observer_.liveness().violations(truth_, agent_history_.exemptions))
      observer_.violation(std::move(violation));
    contention_.check();
    overload_.check();
    flood_.check();
    const RoutineResult routine = routine_.check();
    for (auto& violation : agent_history_.violations(world_.swarm, truth_, observer_.history()))
      observer_.violation(std::move(violation));
    return outcome(routine);
  }

 private:
  void add_server(int i) {
    const Micros apart = world_.swarm.max_apart();
    const SkewedClock clock{world_.swarm.nodes_in_step
                                ? Swarm::kNodeEpoch + Micros{dice_.between(0, apart.count())}
                                : Micros{dice_.between(0, 3600000000)},
                            dice_.between(world_.swarm.node_ppm_low, world_.swarm.node_ppm_high)};
    servers_.push_back(std::make_unique<Server>(world_, i, clock));
  }
  void add_process(bool calls = true) {
    // Only an agent that lives can restore missing keys.
    if (world_.swarm.only_a_minority && !world_.swarm.is_agent(static_cast<int>(processes_.size())))
      start_process(calls);
    start_process(calls);
  }
  void start_process(bool calls) {
    const int id = static_cast<int>(processes_.size());
    std::vector<int> list = changes_.draw_list();
    if (world_.swarm.reverses_lists && id % 2 == 1) std::reverse(list.begin(), list.end());
    processes_.push_back(std::make_unique<Process>(world_, observer_, servers_, std::move(list), id));
    workloads_.push_back(std::make_unique<Workload>(world_, observer_, *processes_.back()));
    if (world_.swarm.masters > 0) processes_.back()->use_cluster(cluster_);
    if (world_.swarm.has_replicas()) processes_.back()->use_replica_sets(replica_sets_);
    processes_.back()->start(changes_.draw_names(processes_.back()->list()));
    if (processes_.back()->is_agent()) {
      agents_.push_back(std::make_unique<AgentWorkload>(world_, agent_history_, truth_, *processes_.back()));
      return calls ? agents_.back()->start() : void();
    }
    if (calls && !(world_.swarm.several > 0 && world_.swarm.only_tries(id))) workloads_.back()->start();
    if (!calls || world_.swarm.several == 0) return;
    multi_workloads_.push_back(std::make_unique<MultiWorkload>(world_, observer_, *processes_.back()));
    multi_workloads_.back()->start();
  }

  void plan_break() {
    world_.queue.after(dice_.between(Micros{1ms}, Micros{2s}), [this] {
      if (world_.calm()) return;
      std::vector<int> nodes(static_cast<std::size_t>(world_.swarm.nodes));
      std::iota(nodes.begin(), nodes.end(), 0);
      operator_.break_lock(nodes, "lock:n0");
      plan_break();
    });
  }

  void end_trouble() {
    for (auto& workload : workloads_) workload->wind_down();
    if (troublemakers_->finish()) return;
    for (const auto& process : processes_) process->die();
  }

  // A process whose list has too few nodes in common with the others can get no lock. That is right, but its
  // calls would never end.
  void end_changes() {
    if (troublemakers_) end_trouble();
    if (!world_.swarm.lists_vary()) return;
    changes_.finish([this](Micros until) { world_.queue.run_until(until); });
    // A node may have restarted before its list had the names of all living processes. Then another process
    // must tell it which node it is.
    add_process(false);
    workloads_.back()->wind_down();
    world_.queue.run_until(world_.queue.now() +
                           core::Guard::kVerifyEvery * 3);  // until all clients know the list
    for (const auto& process : processes_)
      if (process->alive() && !changes_.enough_in(process->list())) process->die();
  }

  // One process begins to make calls now, and the others at any time until the faults stop. So a fault may
  // happen while a process still knows only what it knew when it was idle.
  void end_idle_time() {
    world_.queue.run_until(world_.swarm.idle_first);
    const Micros left = world_.swarm.faults_stop - world_.swarm.idle_first;
    for (std::size_t i = 0; i < workloads_.size(); ++i)
      world_.queue.after(i == 0 ? Micros{0} : dice_.between(Micros{0}, left), [this, i] {
        if (processes_[i]->alive() && !world_.calm()) workloads_[i]->start();
      });
  }

  void each_living(const std::function<void(Process&, Workload&)>& fn) {
    for (std::size_t i = 0; i < processes_.size(); ++i)
      if (processes_[i]->alive() && !processes_[i]->is_agent()) fn(*processes_[i], *workloads_[i]);
  }

  bool idle() {
    bool all = contention_.idle() && overload_.idle() && flood_.idle() && routine_.idle();
    each_living([&](Process&, Workload& w) { all = all && w.idle(); });
    for (const auto& workload : multi_workloads_) all = all && workload->idle();
    for (const auto& agent : agents_) all = all && agent->idle();
    return all;
  }
  bool quiet() {
    bool all = true;
    each_living([&](Process& p, Workload& w) { all = all && w.closed() && p.client().quiet(); });
    return all && idle();
  }

  void rest(const std::string& what, const std::function<bool()>& at_rest, Micros max = kRest) {
    const auto limit = world_.queue.now() + max;
    while (!at_rest()) {
      if (world_.queue.now() > limit || !world_.queue.run_one()) {
        return observer_.progress().stuck(what);
      }
    }
  }

  // Starts many processes that wait for one lock, and take it one after the other. First, each process takes
  // every lock once. The new processes begin to wait only when the votes of all nodes count. Before that, a
  // client could get keys on a majority of the nodes, but no lock. These keys would block all others for a
  // while.
  void crowd() {
    if (world_.swarm.crowd == 0 || servers_.size() > 5) return;
    // If a node's clock was stepped, keys may have expired too early. Only processes that read the clock
    // before the step can detect that. So start the new processes after one of them has, or after the time
    // for which keys can live.
    const auto seen_by = world_.queue.now() + kRest;
    for (const auto& server : servers_)
      while (server->stepped_unseen()) {
        if (world_.queue.now() > seen_by)
          return observer_.progress().stuck("the detection of a stepped clock");
        world_.queue.run_until(world_.queue.now() + Micros{100000});
      }
    const auto first = workloads_.size();
    for (int i = 0; i < world_.swarm.crowd; ++i) {
      add_process(false);
      workloads_.back()->wind_down();
    }
    probe();
    const auto limit = world_.queue.now() + kRest;
    const auto all_vote = [this] {
      return std::all_of(servers_.begin(), servers_.end(), [](const auto& s) { return s->may_vote(); });
    };
    while (!all_vote() && world_.queue.now() < limit)
      world_.queue.run_until(world_.queue.now() + Micros{100000});
    for (auto i = first; i < workloads_.size(); ++i) workloads_[i]->queue(world_.swarm.crowd_sections);
    rest("the crowd", [&] {
      return std::none_of(workloads_.begin(), workloads_.end(), [](const auto& w) { return w->queues(); });
    });
  }

  // A new agent releases the locks that clients have left behind, and a new process of the library must
  // get every lock. Both begin when no step of a node's clock can mislead them.
  void begin_tidying() {
    truth_.await_settling(world_.queue.now() + kRest);
    while (std::any_of(servers_.begin(), servers_.end(),
                       [](const auto& server) { return server->stepped_unseen(); }))
      world_.queue.run_until(world_.queue.now() + 100ms);
    world_.swarm.tidy_from = static_cast<int>(processes_.size());
    start_process(false);
    processes_.back()->post(world_.queue.now(), [agent = agents_.back().get()] { agent->tidy_up(); });
    start_process(false);
    workloads_.back()->wind_down();
  }

  void end_agents() {
    agents_.back()->stop();
    rest("the agents", [this] { return idle(); });
    for (const auto& process : processes_)
      if (process->is_agent()) process->die();
  }

  void probe() {
    each_living([&](Process&, Workload& w) { w.probe(); });
    rest("probes", [&] { return observer_.progress().done() && idle(); });
  }

  Outcome outcome(const RoutineResult& routine) {
    Outcome out;
    out.violations = observer_.violations();
    out.two_holders = observer_.two_holders();
    out.trace_hash = world_.trace.hash();
    out.calls = observer_.calls().count() + agent_history_.entries.size() + routine.calls;
    out.contended_takes = routine.contended;
    out.contended_errors = routine.agent_errors;
    out.grants = observer_.grants();
    out.passes = observer_.cohorts().passes();
    out.fenced_passes = observer_.cohorts().fenced_passes();
    out.events = world_.queue.done();
    out.max_overtaken = observer_.crossings().max_overtaken();
    out.exemptions = agent_history_.exemptions;
    out.happened = faults_.happened();
    out.trace = world_.trace.lines();
    return out;
  }

  World world_;
  Dice dice_;
  Observer observer_;
  std::vector<std::unique_ptr<Server>> servers_;
  Cluster cluster_{world_, servers_};
  ReplicaSets replica_sets_{world_, servers_};
  NodeChanges changes_{world_, servers_};
  std::optional<Troublemakers> troublemakers_;
  Operator operator_{world_, servers_};
  std::vector<std::unique_ptr<Process>> processes_;
  std::vector<std::unique_ptr<Workload>> workloads_;
  std::vector<std::unique_ptr<MultiWorkload>> multi_workloads_;
  AgentHistory agent_history_;
  GroundTruth truth_{world_, servers_, changes_};
  std::vector<std::unique_ptr<AgentWorkload>> agents_;
  const std::function<Process&()> add_idle_process_ = [this]() -> Process& {
    start_process(false);
    return *processes_.back();
  };
  Contention contention_{world_, observer_, servers_, add_idle_process_};
  Overload overload_{world_, observer_, servers_, add_idle_process_};
  Flood flood_{world_, observer_, servers_, add_idle_process_};
  Routine routine_{world_, observer_, servers_, [this]() -> Routine::Instance {
                     Process& process = add_idle_process_();
                     return {&process, process.is_agent() ? &agents_.back()->operations() : nullptr};
                   }};
  Faults faults_{world_, servers_, processes_, [this] { add_process(); }};
};

}  // namespace

Outcome run(std::uint64_t seed, const Swarm& swarm, bool keep_trace) {
  return std::make_unique<Simulation>(seed, swarm, keep_trace)->run();
}

std::string report(std::uint64_t seed, const Swarm& swarm, std::size_t last_lines,
                   const std::string& replay) {
  const auto outcome = run(seed, swarm, true);
  std::string out =
      "seed " + std::to_string(seed) + "\nreplay: " + replay + "\nswarm: " + swarm.describe() + "\n";
  const auto from = outcome.trace.size() > last_lines ? outcome.trace.size() - last_lines : 0;
  for (auto i = from; i < outcome.trace.size(); ++i) out += outcome.trace[i] + "\n";
  for (const auto& violation : outcome.violations) out += "FAULT " + violation + "\n";
  return out;
}

}  // namespace redlock::sim
