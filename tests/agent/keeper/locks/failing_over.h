// Fixtures in which all three nodes fail over to replicas that lack the latest writes.
#pragma once

#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "tests/agent/keeper/program_driver.h"

namespace redlock::keeper {

class FailingOver : public ProgramDriver {
 protected:
  static constexpr NodeSet kAll = NodeSet::first(kNodes);
  static constexpr Millis kQuarantine{43'000};

  // These clients have no guard, so the test plays it.
  static client::NodeStates& states_of(Agent& agent) {
    return const_cast<client::NodeStates&>(agent.keeper->nodes.states());
  }
  [[nodiscard]] core::Reading check_of(Agent& agent, Node node) const {
    core::Reading reading = master;
    reading.sent = reading.received = agent.host.now();
    reading.master = true;
    reading.history = {history, 1};
    reading.was_replica = is_promoted;
    reading.settling = settling.has(node);
    return reading;
  }
  void show_masters(const std::vector<Agent*>& agents) {
    for (Agent* agent : agents)
      kAll.each([&](Node node) {
        core::Verification found;
        found.reading = check_of(*agent, node);
        found.named_address = address;
        states_of(*agent).on_verified(node, found.reading.settling ? verdict : Cause::none, found);
      });
  }
  // Later writes reach no replica.
  void promote() { successors_ = nodes; }
  // The agents find the successors only with show_masters().
  void switch_over() {
    pass(1ms);
    nodes = successors_;
    ++history;
    settling = kAll;
    for (auto& node : nodes) node.data.settles_until = std::chrono::floor<Millis>(now()) + kQuarantine;
  }
  void fail_over() {
    is_promoted = true;
    switch_over();
    show_masters({&first, &second});
  }
  void settle() {
    pass(kQuarantine + 1ms);
    settling = {};
    show_masters({&first, &second});
    pass(1s);
  }
  void acquire(Agent& agent, const std::string& value, const std::string& seconds = "3600") {
    ASSERT_EQ(ask(agent, {"SET", "n", value, "NX", "EX", seconds}), Reply::ok());
  }
  void unlock(Agent& agent) { ASSERT_EQ(ask(agent, {"DEL", "n"}), Reply::integer(1)); }
  Reply value() { return ask(second, {"GET", "n"}); }
  // The first agent finds the successors, and replays its writes, only after this release.
  Reply value_after_a_failed_release(const std::string& owner) {
    EXPECT_TRUE(ask(second, if_owner(owner, {"DEL", "n"})).is_error(WireError::no_quorum));
    pass(2s);
    show_masters({&first, &second});
    settle();
    return value();
  }

  core::Reading master;  // what the nodes show of their replicas
  std::uint64_t history = 1;
  Cause verdict = Cause::settling;
  bool is_promoted = false;
  std::string address;  // as the Sentinels name it

 private:
  std::vector<sim::RedisModel> successors_;
};

class Replays : public FailingOver {
 protected:
  Replays() {
    master.replicas = 2;
    address = "a:6379";
    show_masters({&first, &second});
  }
};

}  // namespace redlock::keeper
