// Two agents' keepers on three modelled nodes, in virtual time. All commands concern the lock `n`. Nodes
// answer at once, unless a test makes them hang or settle.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "agent/keeper/keeper.h"
#include "tests/lock/client/fake_host.h"
#include "tests/lock/core/judged.h"
#include "tests/model/sim/nodes/redis_model.h"

namespace redlock::keeper {

using namespace std::chrono_literals;

class KeeperDriver : public testing::Test {
 protected:
  static constexpr int kNodes = 3;
  static constexpr const char* kKey = "lock:n";

  using Configure = std::function<void(client::ClientConfig&)>;
  explicit KeeperDriver(const Configure& configure = {}) : first(1, configure), second(2, configure) {}

  struct Agent {
    Agent(std::uint64_t id, const Configure& configure) : host(kNodes, 10, {}, core::Waiter{id}, configure) {
      host.tokens = id << 16U;
      keeper.emplace(
          *host.client, [](const std::string& value) { return value; },
          [this](const auto& /*name*/, Token token, auto /*why*/) { lost.push_back(token); });
    }
    Agent(const Agent&) = delete;
    Agent& operator=(const Agent&) = delete;
    ~Agent() {
      keeper->nodes.close();
      host.client.reset();
    }
    Locks& locks() { return keeper->locks; }

    client::test::FakeHost host;
    std::optional<Keeper> keeper;
    std::vector<Token> lost;
    NodeSet unreachable;
    Cause why_unreachable = Cause::not_connected;
    std::array<std::size_t, kNodes>
        served{};  // for each node, the position in `host.sent` that it has reached
  };

  // Runs `work` inside an event of the agent's client, and then delivers all replies.
  void run(Agent& agent, std::function<void()> work) {
    agent.keeper->nodes.later(std::move(work));
    serve();
  }
  void pass(Millis time) {
    for (Millis step = 1ms; time > 0ms;) {
      for (Agent* agent : {&first, &second}) agent->host.advance(step);
      serve();
      time -= step;
      step = std::max(1ms, std::min({time, idle_time(first), idle_time(second)}));
    }
  }

  // These let time pass until the result is there.
  expected<Outcome, std::string> make(Agent& agent, const Change& change) {
    return result_of<Outcome>(agent, [&](const auto& done) { agent.locks().make(change, done); });
  }
  expected<KeyState, std::string> look(Agent& agent) {
    return result_of<KeyState>(agent, [&](const auto& done) { agent.locks().look("n", done); });
  }
  Outcome take(Agent& agent, const std::string& value, Millis ttl = 10s) {
    return make(agent, {Change::Kind::take, "n", value, ttl}).value();
  }
  Outcome extend(Agent& agent, Token token, const std::string& value, Millis ttl) {
    return make(agent,
                {.kind = Change::Kind::extend, .name = "n", .value = value, .ttl = ttl, .token = token})
        .value();
  }
  Outcome release(Agent& agent, Token token) {
    return make(agent, {.kind = Change::Kind::release, .name = "n", .token = token}).value();
  }

  // Stores a long lock on all nodes, as an agent of version 0.8 does. It first gives the keys only max_ttl.
  Outcome store_long_lock(const std::string& text, Millis ttl, bool is_first_write = false) {
    constexpr Millis kMaxTtl = 30s;
    Value value{.changes = 1, .ids = {(std::uint64_t{5} << 32U) + 1}, .text = text};
    value.slack = ttl == kEndless ? 0ms : ttl / 99 + 53ms;
    value.rest = ttl == kEndless ? kEndless : ttl + value.slack - kMaxTtl;
    const core::ValueTexts texts{body_of(value)};
    core::ValueRequest write{.token = {5, 5}, .step = core::ValueRequest::Step::write, .sets_key = true};
    write.version = is_first_write ? kTaken : kSeen;
    write.ttl = is_first_write ? kMaxTtl : value.full_ttl(kMaxTtl);
    write.rest = write.ttl - kMaxTtl;
    write.max_ttl = kMaxTtl;
    write.texts = &texts;
    Outcome stored{.token = write.token, .change = value.id()};
    for (auto& node : nodes)
      if (node.execute_value(now(), write, kKey).reply.kind == core::ReplyKind::granted) stored.made = true;
    return stored;
  }
  // Executes the request of some other client on all nodes.
  void on_all_nodes(const core::Request& request) {
    for (auto& node : nodes) node.execute(now(), request, kKey);
  }
  int keys_of(Token token) {
    int count = 0;
    for (auto& node : nodes) {
      const auto& keys = node.keys(now());
      if (const auto key = keys.find(kKey); key != keys.end() && key->second.owner == token) ++count;
    }
    return count;
  }
  // How many requests for the lock the agent has sent since the last call.
  int requests_of(Agent& agent) { return std::exchange(requests_[&agent == &first ? 0 : 1], 0); }
  Micros now() { return first.host.now().boot; }

  std::vector<sim::RedisModel> nodes{kNodes, sim::RedisModel({})};
  std::array<Millis, kNodes> clock_ahead{};
  NodeSet hung;      // these execute their requests only once they are removed from this set
  NodeSet settling;  // these reply as the guard would report a settling node
  std::function<void(const client::test::Sent&)> before_request;  // called when it reaches its node
  std::function<void(const client::test::Sent&, record::ValueResult&)> before_reply;  // may change the reply
  Agent first;
  Agent second;

 private:
  template <class Result, class Start>
  expected<Result, std::string> result_of(Agent& agent, const Start& start) {
    const auto result = std::make_shared<std::optional<expected<Result, std::string>>>();
    run(agent, [&] { start([result](expected<Result, std::string> got) { *result = std::move(got); }); });
    for (Millis waited{0}; !*result && waited < 10s; waited += 1ms) pass(1ms);
    return result->value();
  }

  static Millis idle_time(Agent& agent) {
    const auto wake = agent.host.wake_wanted();
    return wake ? std::chrono::floor<Millis>(core::remaining(*wake, agent.host.now())) : Millis::max();
  }

  void serve() {
    for (bool busy = true; std::exchange(busy, false);)
      for (Agent* agent : {&first, &second}) {
        agent->host.finish_iteration();
        for (int node = 0; node < kNodes; ++node) busy = serve_next(*agent, core::node_at(node)) || busy;
      }
  }

  // Returns false if the node had nothing to answer.
  bool serve_next(Agent& agent, Node node) {
    if (hung.has(node) || agent.host.outstanding(node) == 0) return false;
    const auto index = static_cast<std::size_t>(core::index(node));
    std::size_t& next = agent.served.at(index);
    while (agent.host.sent.at(next).node != node) ++next;
    const client::test::Sent sent = agent.host.sent.at(next++);
    if (sent.key == kKey) ++requests_[&agent == &first ? 0 : 1];
    if (before_request) before_request(sent);
    if (agent.unreachable.has(node))
      return agent.host.answer(node, {core::ReplyKind::unknown, agent.why_unreachable});
    const auto value = core::value_request(sent.request);
    const Micros clock = now() + clock_ahead.at(index);
    auto result = value ? nodes[index].execute_value(clock, *value, sent.key)
                        : record::ValueResult{nodes[index].execute(clock, sent.request, sent.key)};
    if (settling.has(node) && !sent.is<core::RemoveRequest>())  // the guard does not check removals
      result.reply = core::test::renewable(result.reply);
    if (before_reply) before_reply(sent, result);
    return agent.host.answer(node, result.reply, result.text);
  }

  std::array<int, 2> requests_{};
};

}  // namespace redlock::keeper
