// A client with the guard, and three nodes that tell about themselves.
#pragma once

#include <gtest/gtest.h>

#include <utility>

#include "tests/lock/client/caller.h"

namespace redlock::client::test {

class ClientGuardTest : public testing::Test {
 protected:
  static constexpr core::ServerId run_id(int node) { return {1, static_cast<std::uint64_t>(node + 1)}; }
  static constexpr core::ServerId history(int node) { return {2, static_cast<std::uint64_t>(node + 1)}; }

  core::Reading reading(int node) {
    core::Reading reading;
    reading.sent = reading.received = host.time;
    reading.node_time = core::Micros{1'700'000'000'000'000} + host.time.boot + clock_ahead;
    reading.master = true;
    reading.history = history(node);
    reading.mark_state = core::MarkState::present;
    reading.mark = {run_id(node), history(node), 0, {3, 30s, deployment}};
    return reading;
  }
  core::Verification verification(int node) { return {reading(node), run_id(node), false}; }
  void connect(int node) {
    host.event([&](Client& client) { client.on_identified(core::node_at(node), run_id(node)); });
    const auto found = verification(node);
    host.event([&](Client& client) { client.on_verified(core::node_at(node), &found); });
    host.node_up(core::node_at(node));
  }
  void SetUp() override {
    for (int i = 0; i < 3; ++i) connect(i);
  }
  // Delivers the guard's check that came with a write, and then the vote that the check is about.
  void answer(int node, const core::Reply& reply, const core::Reading& check) {
    host.event([&](Client& client) { client.on_check(core::node_at(node), check); });
    host.answer(core::node_at(node), reply);
    host.finish_iteration();
  }
  void hold(Caller& caller) {
    caller.acquire("x");
    host.finish_iteration();
    for (int i = 0; i < 3; ++i) answer(i, kGranted, reading(i));
    ASSERT_TRUE(caller.lease);
  }
  void answer_verifications() {
    const auto asked = std::exchange(host.verifications, {});
    for (const auto node : asked) {
      const auto found = verification(core::index(node));
      host.event([&](Client& client) { client.on_verified(node, &found); });
    }
  }

  core::Deployment deployment{"default"};
  core::Micros clock_ahead{0};
  FakeHost host{3, 10000, {true, {0, 30s, core::Deployment("default")}, 0ms}};
};

}  // namespace redlock::client::test
