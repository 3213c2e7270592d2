// A guarded client with a guest and an observer, whose settings a test may change.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "redlock/observer.h"
#include "tests/lock/client/guarded_client.h"

namespace redlock::client::test {

class GuardEvents : public ClientGuardTest {
 protected:
  struct RecordingGuest final : Guest {
    void on_reply(core::Node /*node*/, RequestTag /*tag*/, const core::Reply& reply,
                  std::string_view text) override {
      scheduler->call_back([this, reply, text = std::string(text)] { replies.emplace_back(reply, text); });
    }
    void on_timer(std::uint32_t slot) override { timers.push_back(slot); }
    void on_clock_stopped() override { ++clock_stops; }

    Scheduler* scheduler = nullptr;
    std::vector<std::pair<core::Reply, std::string>> replies;
    std::vector<std::uint32_t> timers;
    int clock_stops = 0;
  };
  struct RecordingObserver final : Observer {
    void on_lock(const LockEvent& event) override { lock = event.kind; }
    void on_node(const NodeEvent& event) override { node = event; }

    std::optional<LockEventKind> lock;
    NodeEvent node;
  };
  static constexpr core::Reply kDown{core::ReplyKind::unknown, Cause::not_connected};
  static constexpr core::Reply kHeldForAnHour{core::ReplyKind::held, Cause::none, 1h};

  void SetUp() override { make({}); }
  // A new client. The guard's number of nodes and max_ttl are left for it to fill in.
  void make(const std::function<void(ClientConfig&)>& change) {
    ClientConfig config;
    config.node_labels = {"node 1", "node 2", "node 3"};
    config.guard = {true, {0, 0s, deployment}, 0ms};
    if (change) change(config);
    host.client = std::make_unique<Client>(host, config);
    guest.scheduler = &host.client->admit(guest).scheduler;
  }
  void verify(int node, const core::Verification* found) {
    host.event([&](Client& client) { client.on_verified(core::node_at(node), found); });
  }
  core::Verification listed(int node) {
    core::Verification found = verification(node);
    found.voters = core::format_voters({run_id(node), static_cast<std::size_t>(node), deployment, list});
    return found;
  }
  void join(int node, const core::Verification& found) {
    host.event([&](Client& client) { client.on_identified(core::node_at(node), run_id(node)); });
    verify(node, &found);
    host.node_up(core::node_at(node));
  }
  void join_all() {
    for (int i = 0; i < 3; ++i) join(i, listed(i));
  }
  void answer_all(const core::Reply& reply) {
    host.finish_iteration();
    for (int i = 0; i < 3; ++i) answer(i, reply, reading(i));
  }
  void reply_to_guest(int node, core::Round round, const core::Reply& reply, const core::Reading& check) {
    host.event([&](Client& client) {
      client.on_check(core::node_at(node), check);
      client.on_reply(core::node_at(node), {0, 1, round, Machine::guest}, reply, "own");
    });
  }
  void extend_by_token(core::Millis ttl = 10s) {
    host.client->extend_by_token(*LockName::make("x"), {9, 9}, ttl, [this](const auto& end, const auto&) {
      by_token.push_back(end.has_value());
    });
    host.finish_iteration();
  }
  // For how many of the next 40 seconds the client verifies the nodes.
  int seconds_in_use() {
    int seconds = 0;
    for (int i = 0; i < 40; ++i) {
      host.advance(1s);
      seconds += host.verifications.empty() ? 0 : 1;
      answer_verifications();
    }
    return seconds;
  }
  // The first two nodes have granted an attempt, but their votes wait until the third is reclaimed.
  void vote_during_a_reclaim() {
    for (const int node : {0, 1}) join(node, listed(node));
    core::Verification stray = verification(2);
    stray.reading.mark.settings.max_ttl = 1h;
    stray.reading.settling = true;
    stray.voters = "";
    join(2, stray);
    caller.acquire("x");
    host.finish_iteration();
    for (const int node : {0, 1}) answer(node, kGranted, reading(node));
  }
  [[nodiscard]] bool removes_keys() const { return host.sent.back().is<core::RemoveRequest>(); }

  core::VoterList list{1, 0, 0, {{{"node 1"}, false}, {{"node 2"}, false}, {{"node 3"}, false}}};
  RecordingGuest guest;
  Caller caller{host};
  std::vector<bool> by_token;
};

}  // namespace redlock::client::test
