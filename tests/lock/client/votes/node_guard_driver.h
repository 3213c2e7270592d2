// A NodeGuard by itself, with three nodes whose reports a test can change, and a host that records what it is
// asked.
#pragma once

#include <gtest/gtest.h>

#include <array>
#include <string>
#include <vector>

#include "lock/client/votes/node_guard.h"
#include "tests/lock/client/node_host.h"
#include "tests/lock/core/shorthand.h"
#include "tests/support/mentions.h"

namespace redlock::client::test {

using namespace std::chrono_literals;
using core::test::kA, core::test::kB, core::test::kC, core::test::Lines;
using redlock::test::mentions;

class RecordingHost final : public redlock::test::NodeHost {
 public:
  core::Instant now() override { return time; }
  void verify(core::Node node) override { record("verify", node); }
  void read_clock(core::Node node) override { record("clock", node); }
  void carry_out(core::Node node, const core::GuardOrder& sent) override {
    record("order", node);
    order = sent;
  }
  void write_voters(core::Node node, const core::Voters::Write& sent) override {
    record("write", node);
    write = sent;
  }
  void trim(core::Node node, std::string_view key, const core::DeploymentSettings& ours) override {
    record("trim " + std::string(key) + " to " + format_duration(ours.max_ttl) + " on", node);
  }
  // The guard uses none of these.
  core::Micros wall() override { return {}; }
  void send(core::Node, RequestTag, const core::Request&, std::string_view, core::Micros) override {}
  void wake_at(std::optional<core::Instant>) override {}
  void wake_at_iteration_end() override {}
  Random random() override { return {}; }

  core::Instant time = core::test::kStart;
  Lines calls;
  core::GuardOrder order;     // the latest one
  core::Voters::Write write;  // the latest one

 private:
  void record(const std::string& what, core::Node node) {
    calls.push_back(what + ' ' + static_cast<char>('a' + core::index(node)));
  }
};

class NodeGuardTest : public testing::Test {
 protected:
  using Node = core::Node;
  using Place = std::optional<std::size_t>;
  static constexpr core::Millis kMaxTtl = 30302ms;

  NodeGuardTest() {
    config.node_labels = {"a", "b", "c"};
    config.guard = {true, {3, 30s, core::Deployment("shop")}, 0ms};
    config.log = [this](LogLevel, std::string_view line) { logged.emplace_back(line); };
    reset();
  }
  // A new guard, and healthy nodes that store the list `abc`.
  void reset() {
    for (std::size_t i = 0; i < 3; ++i) {
      core::Verification& found = reports_[i] = {};
      found.server = {1, i + 1};
      found.reading.master = true;
      found.reading.mark_state = core::MarkState::present;
      found.reading.mark = {found.server, {}, 0, config.guard.settings};
    }
    store(abc);
    host.calls.clear();
    logged.clear();
    guard.emplace(host, scheduler, config);
  }

  // ---- the nodes
  core::Verification& report(Node node) { return reports_[static_cast<std::size_t>(core::index(node))]; }
  std::string copy(Node node, const core::VoterList& list) {
    const Place place = list.find(config.node_labels[static_cast<std::size_t>(core::index(node))]);
    return core::format_voters({report(node).server, place, config.guard.settings.deployment, list});
  }
  void store(const core::VoterList& list) {
    for (const Node node : {kA, kB, kC}) report(node).voters = copy(node, list);
  }
  void settle(Node node, core::Millis left = 3s) {
    report(node).reading.settling = true;
    report(node).reading.settling_left = left;
  }
  void erase(Node node) {
    report(node).reading.mark_state = core::MarkState::missing;
    report(node).reading.mark = {};
    report(node).voters = "";
  }
  // A client with another max_ttl has marked the node. That can be repaired while it settles without a list.
  void mark_foreign(Node node, bool reclaimable = false) {
    report(node).reading.mark.settings.max_ttl = 1h;
    if (!reclaimable) return;
    settle(node);
    report(node).voters = "";
  }
  const core::Reading& reading(Node node) {
    core::Reading& read = report(node).reading;
    read.sent = read.received = host.time;
    read.node_time = core::Micros{1'700'000'000'000'000} + host.time.boot + clocks_ahead;
    return read;
  }

  // ---- events
  void run_commands() {
    guard->run_commands([this] { host.calls.emplace_back("invalidate"); });
  }
  void verify(Node node) {
    reading(node);
    guard->on_verified(node, &report(node));
    run_commands();
  }
  void connect(std::initializer_list<Node> nodes = {kA, kB, kC}) {
    for (const Node node : nodes) {
      guard->on_identified(node, report(node).server);
      verify(node);
    }
  }
  // The node grants a lock, and answers the check after it.
  core::Reply vote(Node node, bool is_extension = false) {
    guard->on_check(node, reading(node));
    run_commands();
    using enum NodeGuard::Asker;
    return guard->check_vote(node, {core::ReplyKind::granted}, core::test::proven(),
                             is_extension ? holder : contender);
  }
  core::Reply judge(core::Node node, const core::Reply& reply) {
    return guard->check_vote(node, reply, core::test::proven());
  }
  core::Reply judge_hand_over(core::Node node, const core::HandOverMessage& message,
                              const core::Reading* check, std::optional<core::Instant> t0) {
    return guard->check_hand_over(node, message, check, t0, core::test::proven());
  }
  // Lets time pass, and returns whether the guard's timer fired.
  bool pass(core::Micros how_long, bool in_use = true) {
    host.time = host.time + how_long;
    bool fired = false;
    scheduler.fire_timers([&](TimerKey key, core::Instant at) {
      fired = key.machine == Machine::guard;
      guard->on_timer(at, in_use);
    });
    run_commands();
    return fired;
  }

  Lines asked() { return std::exchange(host.calls, {}); }
  static core::Reply uncounted(Cause cause, core::Millis left = core::kNoTimeLeft) {
    return {.kind = core::ReplyKind::granted,
            .cause = cause,
            .time_left = left,
            .standing = core::Standing::rejected()};
  }

  const core::Reply counts = core::test::granted();
  const core::VoterList abc{7, 0, 0, {{{"a"}}, {{"b"}}, {{"c"}}}};
  const core::VoterList abx{7, 2, 0, {{{"a"}}, {{"b"}}, {{"x"}}}};
  RecordingHost host;
  core::Micros clocks_ahead{0};
  ClientConfig config;
  Scheduler scheduler{host};
  std::optional<NodeGuard> guard;
  Lines logged;

 private:
  std::array<core::Verification, 3> reports_;
};

}  // namespace redlock::client::test
