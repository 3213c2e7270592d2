// A simulated deployment that a history (histories.h) drives step by step. It has the guard, the wait queue
// and the default max_ttl of 30 s. A message takes 1 ms, and nothing fails by itself. All commands are about
// the lock "n".
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "agent/keeper/keeper.h"
#include "agent/keeper/operations/operations.h"
#include "tests/model/sim/clients/process.h"

namespace redlock::agents {

class Script {
 public:
  // A reply as text: OK, nil, a number, a value, "MAXTTL", or "error". Empty until it has come.
  using Pending = std::shared_ptr<std::string>;
  static constexpr const char* kKey = "lock:n";

  Script(int nodes, bool keeps_trace);
  Script(const Script&) = delete;
  Script& operator=(const Script&) = delete;
  ~Script() { stop_agents(); }

  // ---- agents, by their numbers
  int start_agent(std::optional<core::Millis> wrong_max_ttl = {});
  void stop_agent(int agent) { at(agent).process->die(); }
  void stop_agents();
  // Stops the agent as SIGTERM does. Returns how long that took.
  core::Micros terminate(int agent);
  // The same, but the agent stays alive, as if its stop took long. The result becomes true when it could
  // exit.
  std::shared_ptr<bool> begin_to_stop(int agent);
  Pending send(int agent, keeper::Arguments command);
  std::string await(const Pending& reply);
  std::string ask(int agent, keeper::Arguments command) { return await(send(agent, std::move(command))); }
  // Waits for a lease of 10 s with the library in this agent's process. The text becomes "held", and perhaps
  // "lost".
  Pending acquire(int agent);
  void release(int agent);
  // Tries REDLOCK.ACQUIRE, and disconnects. The text is "held", "expired" for a grant that came too late, or
  // "error".
  Pending try_lease(int agent, core::Millis ttl) { return ask_for_lease(agent, ttl, true); }
  // The same with a connection that stays open until disconnect().
  Pending hold_lease(int agent, core::Millis ttl) { return ask_for_lease(agent, ttl, false); }
  void disconnect(int agent);
  // From now on, the agents often lose the processor in the middle of an event.
  void preempt_agents(core::Micros longest);

  // ---- the network
  void delay_requests(int agent, int node, core::Micros time);
  void delay_replies(int agent, int node, core::Micros time);
  // The node answers the requests that would set an agent's key with an error, or stops doing so.
  void reject_new_keys(int node, bool rejects = true);

  // ---- nodes
  sim::Server& server(int node) { return *servers_.at(static_cast<std::size_t>(node)); }
  Token owner(int node);
  core::Millis ttl(int node);  // 0 without a key
  // Executes a request of some process that then dies.
  void execute(int node, const core::Request& request);
  void promise_to_another(int node, Token token);
  void store_long_lock(core::Millis ttl);  // on all nodes; see stored_lock.h

  [[nodiscard]] core::Micros now() const { return world_.queue.now(); }
  void wait(core::Micros time) { world_.queue.run_until(world_.queue.now() + time); }
  void wait_until(const std::function<bool()>& condition, int line = __builtin_LINE());
  void expect(bool condition, int line = __builtin_LINE());

  [[nodiscard]] std::vector<std::string> trace() const { return world_.trace.lines(); }

  std::vector<int> failed_lines;

 private:
  struct Agent {
    std::unique_ptr<sim::Process> process;
    std::optional<keeper::Keeper> keeper;
    std::optional<keeper::Operations> operations;
    client::CallId call{};
  };
  Pending ask_for_lease(int agent, core::Millis ttl, bool disconnects);
  Agent& at(int agent) { return agents_.at(static_cast<std::size_t>(agent)); }

  sim::World world_;
  sim::Observer observer_{world_};
  std::vector<std::unique_ptr<sim::Server>> servers_;
  std::deque<Agent> agents_;
};

inline constexpr Token kStranger{7, 7};

keeper::Arguments set_nx(const char* value, core::Millis ttl);
// Returns a new agent whose client holds the lock with the value "a".
int holder(Script& s, core::Millis ttl);

}  // namespace redlock::agents
