// The model that the model checker explores: which steps can happen, and what each one does.
//
// Time advances in ticks of 2 ms, and a ttl is five ticks. The drift is 2.1 ms, so a lease is valid for four
// ticks. A node with a fast clock also drops the key after four ticks. If a lease were valid for one tick
// more, two clients could hold the lock during that tick. So the model checker finds a mistake of a single
// tick.
//
// A paused client, a slow reply and a late timer are the same in this model: whatever is due may happen at
// any later time.
//
// With the guard, clients verify every second whether a node may have forgotten votes. A search lasts only
// milliseconds. So all clients have verified all nodes before the first tick, and what they know never
// becomes too old. New verifications may start at any time, as often as the bounds allow.
#pragma once

#include <string>
#include <vector>

#include "tests/model/search/state.h"

namespace redlock::search {

class Model {
 public:
  explicit Model(const Bounds& bounds) : bounds_(bounds) {}

  // Sets `state` to the first state: all clients are connected, and none has called.
  void begin(State& state) const;
  // Copies only the clients that take part, because a whole State is several times as large.
  void copy(const State& from, State& to) const;
  void steps(const State& state, std::vector<Step>& out) const;
  void apply(State& state, const Step& step) const;
  // Whether two clients have valid leases, each by its own clock, although they may not share the lock (S1).
  [[nodiscard]] bool two_holders(const State& state) const;
  // Returns a hash of the state. If the same steps can follow from two states, their hashes are equal. Then
  // the model checker continues from only one of them.
  [[nodiscard]] std::uint64_t fingerprint(State& state) const;
  // Whether at most one client has a lease or can still get one. Then no later state can have two holders.
  [[nodiscard]] bool settled(const State& state) const;
  // Describes the step, and the nodes and clients after it, on one line.
  [[nodiscard]] std::string describe(const Step& step, const State& after) const;

 private:
  void client_steps(const State& state, int client, std::vector<Step>& out) const;
  void link_steps(const State& state, int client, int node, std::vector<Step>& out) const;
  void node_steps(const State& state, int node, std::vector<Step>& out) const;
  void client_step(State& state, const Step& step) const;
  void node_step(State& state, const Step& step) const;
  [[nodiscard]] bool worth_verifying(const State& state) const;
  [[nodiscard]] bool may_lose(const State& state, int node) const;
  [[nodiscard]] bool may_be_repaired(const State& state, int node) const;
  void lose(State& state, int node, LossKind kind) const;

  // ---- in client.cpp
  void begin_call(State& state, int client) const;
  void begin_reduced(State& state, int client, unsigned reached) const;
  void clean_reduced(State& state, int client) const;
  void offer_lease(State& state, int client, core::TokenIs token) const;
  void wake(State& state, int client) const;
  void step_session(State& state, int client, const core::Event& event) const;
  void run(State& state, int client, const core::Actions& actions) const;
  void send(State& state, int client, const core::Action& action, const Asker& asker) const;
  void execute(State& state, int client, int node, const Request& request, bool answers) const;
  void execute_apart(Link& link, bool vote, const Answer& answer) const;
  void hear(State& state, int client, int node, const Answer& answer) const;
  void deliver(State& state, int client, int node, const Asker& asker, const core::Reply& reply) const;
  void hear_idle(State& state, int client) const;
  [[nodiscard]] bool matters(const State& state, int client, const Answer& answer) const;
  void send_hand_overs(State& state, int node, const HandOvers& handed) const;
  void die(State& state, int client) const;
  static void keep_orphans(Link& link);
  void disconnect(State& state, int client, int node) const;
  void reconnect(State& state, int client, int node) const;

  // ---- in watch.cpp
  void introduce_all(State& state) const;
  void introduce(State& state, int client, int node) const;
  void introduce_silent(State& state, int client, int node) const;
  void command(State& state, int client, const core::GuardCommands& commands, bool paid = false) const;
  void hear_guard(State& state, int client, int node, const Answer& answer) const;
  void verify_nodes(State& state, int client) const;
  bool hear_message(State& state, int client, int node, const HandOverMessage& message) const;
  [[nodiscard]] bool concerns(const State& state, int client, const HandOverMessage& message) const;
  [[nodiscard]] core::Reply counted(State& state, int client, int node, const Answer& answer) const;

  [[nodiscard]] bool reduced(int client) const { return client >= 2; }
  [[nodiscard]] bool reads(int client) const { return ((bounds_.readers >> client) & 1) != 0; }
  [[nodiscard]] bool takes_part(int client) const {
    return bounds_.calls[static_cast<std::size_t>(client)] > 0;
  }
  // Whether any connection may end. If none may, clients never repeat the removal of a key. Then fingerprints
  // need not contain what a client remembers about it.
  [[nodiscard]] bool connections_end() const {
    return bounds_.breaks > 0 || ((bounds_.losses > 0 || bounds_.outages > 0) &&
                                  (bounds_.loss_kinds & bit(LossKind::restart)) != 0);
  }
  // Whether a guard can learn anything about a node during a run.
  [[nodiscard]] bool guards_learn() const { return bounds_.jumps > 0 || bounds_.verifications > 0; }
  // Returns the present tick, as the time at which a request is sent or a node is read. If no clock jumps,
  // that time does not matter. It is 0 then, so that fewer states differ.
  [[nodiscard]] std::uint8_t read_clock(const State& state) const {
    return bounds_.jumps > 0 ? state.at.tick : std::uint8_t{0};
  }

  Bounds bounds_;
};

}  // namespace redlock::search
