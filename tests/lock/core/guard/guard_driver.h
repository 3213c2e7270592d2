// A guard and five simulated nodes, for the tests of guard.h. A node answers a short *check* with each vote,
// and a longer *verification* on each connect and every second. A test changes what the nodes report.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <vector>

#include "lock/core/guard/guard.h"
#include "tests/lock/core/shorthand.h"

namespace redlock::core {

inline void PrintTo(const NodeVerdict& verdict, std::ostream* out) {
  *out << to_string(verdict.cause) << ' ' << verdict.time_left.count() << "ms";
}

}  // namespace redlock::core

namespace redlock::core::test {

using namespace std::chrono_literals;

inline constexpr Millis kMaxTtl = 10s;
inline constexpr DeploymentSettings kSettings{5, kMaxTtl, Deployment("default")};
inline constexpr NodeVerdict kCounts{Cause::none, kNoTimeLeft};
inline constexpr NodeVerdict kUnverified{Cause::unverified, kNoTimeLeft};
inline constexpr NodeVerdict kMustSettle{Cause::settling, 10102ms};
inline constexpr NodeVerdict kMustSettleWithGrace{Cause::settling, 22102ms};

struct FakeNode {
  ServerId run_id;
  ServerId history;
  bool master = true;
  bool was_replica = false;
  std::uint16_t replicas = 0;
  std::int64_t lost = 0;
  bool evicts = false;
  Micros clock{1'700'000'000'000'000};  // the node's clock, far ahead of the client's
  MarkState mark_state = MarkState::missing;
  Mark mark;
  bool settling = false;
  Millis settling_left = 3s;
  Eviction eviction = Eviction::none;
  bool has_receipt = false;
  bool listed = false;
  // With an epoch, the node is a slot of a cluster. The ages tell how long ago the masters named its owner.
  std::optional<std::int64_t> epoch;
  std::optional<Micros> majority_age = 0us;
  std::optional<Micros> sole_age = 0us;
};

class GuardTest : public testing::Test {
 protected:
  GuardTest() {
    for (std::size_t i = 0; i < 5; ++i) {
      nodes[i].run_id = {1, i + 1};
      nodes[i].history = {2, i + 1};
    }
  }

  Reading reading(int node) const {
    const FakeNode& it = nodes[static_cast<std::size_t>(node)];
    Reading reading;
    reading.sent = now - 1ms;
    reading.received = now;
    reading.node_time = it.clock + now.boot - 500us;
    reading.master = it.master;
    reading.history = it.history;
    reading.was_replica = it.was_replica;
    reading.replicas = it.replicas;
    reading.lost = it.lost;
    reading.mark_state = it.mark_state;
    reading.mark = it.mark;
    reading.settling = it.settling;
    reading.settling_left = it.settling_left;
    if (!it.epoch) return reading;
    const auto ago = [&](std::optional<Micros> age) {
      return age ? std::optional(now - *age) : std::nullopt;
    };
    reading.ownership = Ownership{ago(it.majority_age), ago(it.sole_age), *it.epoch, {3, 3}};
    reading.lost = with_epoch(it.lost, *it.epoch);
    return reading;
  }
  Verification verification(int node) const {
    const FakeNode& it = nodes[static_cast<std::size_t>(node)];
    Verification found;
    found.reading = reading(node);
    found.server = it.run_id;
    found.evicts = it.evicts;
    found.eviction = it.eviction;
    found.receipt = {7, it.lost};
    if (it.has_receipt) found.receipted_spaces = {7};
    return found;
  }
  // The node answers a verification.
  void verify(int node) {
    ++verifications;
    guard.verified(node_at(node), verification(node), now, commands,
                   nodes[static_cast<std::size_t>(node)].listed);
  }
  void verify_all() {
    for (int i = 0; i < 5; ++i) verify(i);
  }
  void read_clock(int node) {
    ++clock_readings;
    const Reading found = reading(node);
    Reading times;
    times.sent = found.sent;
    times.received = found.received;
    times.node_time = found.node_time;
    guard.clock_read(node_at(node), times, now, commands);
  }
  void connect(int node) {
    guard.connected(node_at(node), nodes[static_cast<std::size_t>(node)].run_id, now);
    verify(node);
  }
  NodeVerdict check(int node) { return guard.checked(node_at(node), reading(node), now, commands).verdict; }

  // Discards the commands, and returns them as a text such as "verify 0, order 3".
  std::string take_commands() {
    static constexpr std::array kNames{"verify", "order", "read_clock", "clock_stopped", "clock_fast"};
    std::string text;
    for (const GuardCommand& command : commands) {
      if (!text.empty()) text += ", ";
      text += std::string(kNames.at(static_cast<std::size_t>(command.kind))) + " " +
              std::to_string(index(command.node));
    }
    commands.clear();
    return text;
  }
  // Discards the commands, and returns the first order among them.
  std::optional<GuardOrder> take_order() {
    const auto found = std::ranges::find(commands, GuardCommand::Kind::order, &GuardCommand::kind);
    auto order = found == commands.end() ? std::nullopt : std::optional(found->order);
    commands.clear();
    return order;
  }

  // Lets the nodes carry out all commands of the guard. Returns the orders among them, which make a node
  // settle or renew its mark.
  std::vector<GuardOrder> obey() {
    std::vector<GuardOrder> orders;
    for (int turns = 0; !commands.empty(); ++turns) {
      if (turns == 100) {
        ADD_FAILURE() << "it never comes to rest";
        break;
      }
      now = now + 2ms;  // an answer takes 2 ms
      const auto given = std::move(commands);
      commands.clear();
      for (const GuardCommand& command : given) {
        if (command.kind == GuardCommand::Kind::clock_stopped) ++stops;
        if (command.kind == GuardCommand::Kind::clock_fast) ++found_fast;
        if (command.kind == GuardCommand::Kind::verify) verify(index(command.node));
        if (command.kind == GuardCommand::Kind::read_clock) read_clock(index(command.node));
        if (command.kind != GuardCommand::Kind::order) continue;
        orders.push_back(command.order);
        FakeNode& it = nodes[static_cast<std::size_t>(index(command.node))];
        if (command.order.settle) it.settling = true;
        if (command.order.receipt) it.has_receipt = true;
        it.mark_state = MarkState::present;
        it.mark = command.order.mark;
        guard.order_ended(command.node, OrderResult::done, now, commands);
      }
    }
    return orders;
  }
  // Connects all nodes, and waits until they have settled and their votes count.
  void all_ready() {
    for (int i = 0; i < 5; ++i) connect(i);
    obey();
    for (auto& node : nodes) node.settling = false;
    pass(20s);
    for (int i = 0; i < 5; ++i) ASSERT_EQ(check(i), kCounts) << i;
    ASSERT_TRUE(commands.empty());
  }
  // Like all_ready(), but forgets what has happened so far. Each node is like `model`, and was verified just
  // now.
  void start_over(const FakeNode& model = {}) {
    guard = Guard(guard.setup());
    commands.clear();
    for (std::size_t i = 0; i < 5; ++i) {
      nodes[i] = model;
      nodes[i].run_id = {1, i + 1};
      nodes[i].history = {2, i + 1};
    }
    all_ready();
    verify_all();
  }
  // Lets time pass. The nodes answer every verification that becomes due.
  void pass(Micros time) {
    for (const Micros until = now.boot + time; now.boot < until;) {
      now = now + 500ms;
      guard.on_wake(now, in_use, commands);
      obey();
    }
  }

  Guard guard{Guard::Setup{true, kSettings, 12s}};
  std::array<FakeNode, 5> nodes;
  GuardCommands commands;
  Instant now = kStart;
  int stops = 0;
  int found_fast = 0;
  bool in_use = true;  // the client of the guard
  int clock_readings = 0;
  int verifications = 0;
};

}  // namespace redlock::core::test
