// A Host whose nodes answer, and whose time passes, only when a test says so. It keeps the contract of
// lock/client/interface/host.h. It never answers from inside send(), and each node answers in order. If a
// connection breaks, all its requests fail before the node is up again. It also checks that the client sends
// nothing from inside a call.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "lock/client/client.h"
#include "lock/client/interface/host.h"
#include "lock/core/messages/holder_note.h"
#include "tests/lock/client/node_host.h"

namespace redlock::client::test {

struct Sent {
  core::Node node{};
  RequestTag tag;
  core::Request request;
  std::string key;
  core::Micros cap{0};
  bool timed_out = false;

  template <class Kind>
  [[nodiscard]] bool is() const {
    return std::holds_alternative<Kind>(request);
  }
  template <class Kind>
  [[nodiscard]] const Kind& as() const {
    return std::get<Kind>(request);
  }
  // How the request hands the lock over. Nothing if the request removes no key.
  [[nodiscard]] std::optional<core::HandOver> hand_over() const {
    return is<core::RemoveRequest>() ? std::optional(as<core::RemoveRequest>().hand_over) : std::nullopt;
  }
};

// A request to store, prolong or delete the note about a holder.
struct Note {
  core::Node node{};
  Token token{};
  std::string text;
  core::Millis ttl{0};
};

class FakeHost final : public redlock::test::NodeHost {
 public:
  explicit FakeHost(int nodes, std::size_t max_waiters = 10000, core::Guard::Setup guard = {},
                    core::Waiter waiter = core::kNobody,
                    const std::function<void(ClientConfig&)>& change = {})
      : outstanding_(static_cast<std::size_t>(nodes)) {
    ClientConfig config;
    for (int i = 1; i <= nodes; ++i) config.node_labels.push_back("node " + std::to_string(i));
    config.prefix = "lock:";
    config.max_waiters_per_name = max_waiters;
    config.guard = guard;
    config.waiter = waiter;
    config.log = [this](LogLevel level, std::string_view line) {
      if (level == LogLevel::error) errors.emplace_back(line);
    };
    if (change) change(config);
    client = std::make_unique<Client>(*this, std::move(config));
  }

  // ---- Host
  core::Instant now() override { return time; }
  core::Micros wall() override { return wall_time += wall_step; }
  void send(core::Node node, RequestTag tag, const core::Request& request, std::string_view key,
            core::Micros cap) override {
    EXPECT_TRUE(entered_) << "the client sent from inside a call instead of at the end of the iteration";
    Sent one{node, tag, request, std::string(key), cap, false};
    sent.push_back(one);
    if (up(node)) {
      outstanding_[at(node)].push_back(std::move(one));
    } else {
      unsent_.push_back(std::move(one));
    }
  }
  void wake_at(std::optional<core::Instant> at) override { wake_ = at; }
  void subscribe(core::Waiter) override { ++subscriptions; }
  void wake_at_iteration_end() override { iteration_end_ = true; }
  Random random() override { return {{token_high, ++tokens}, jitter}; }
  void verify(core::Node node) override { verifications.push_back(node); }
  void prompt_replicas(core::Node /*node*/, const core::Prompt& prompt) override {
    prompts.push_back(prompt);
  }
  void read_clock(core::Node node) override { clock_readings.push_back(node); }
  void trim(core::Node node, std::string_view key, const core::DeploymentSettings& ours) override {
    trims.emplace_back(node, std::string(key), core::max_key_lifetime(ours.max_ttl));
  }
  void note_holder(core::Node node, const core::HolderNote& note) override {
    notes.push_back({node, note.token, std::string(note.text), note.ttl});
  }
  void carry_out(core::Node node, const core::GuardOrder& order) override {
    orders.emplace_back(node, order);
  }

  // ---- functions with which a test makes something happen
  // Ends the loop iteration, and further ones while the client has work that needs no time to pass.
  void finish_iteration() {
    while (iteration_end_ || !unsent_.empty()) {
      if (!unsent_.empty()) {
        const Sent one = std::move(unsent_.front());
        unsent_.pop_front();
        enter([&] {
          client->on_reply(one.node, one.tag, {core::ReplyKind::unknown, Cause::not_connected}, "");
        });
        continue;
      }
      iteration_end_ = false;
      enter([&] { client->on_iteration_end(); });
    }
  }
  // Ends only one loop iteration, even if the client has more work.
  void one_iteration_end() {
    iteration_end_ = false;
    enter([&] { client->on_iteration_end(); });
  }
  // Delivers `reply` as the final answer to the node's oldest open request. Returns false if there is none.
  // Two causes are different:
  //   - `timed_out` is no final answer. It goes to the oldest request that has not timed out yet.
  //   - `backlog` means that the host could not store another request. So it goes to the newest one.
  bool answer(core::Node node, const core::Reply& reply, std::string_view text = {}) {
    auto& queue = outstanding_[at(node)];
    const bool late = reply.cause == Cause::timed_out;
    auto it =
        std::find_if(queue.begin(), queue.end(), [&](const Sent& one) { return !late || !one.timed_out; });
    if (it == queue.end()) return false;
    if (reply.cause == Cause::backlog) it = std::prev(queue.end());
    it->timed_out = true;
    const Sent one = *it;
    if (!late) queue.erase(it);
    enter([&] { client->on_reply(node, one.tag, reply, text); });
    return true;
  }
  // Delivers an event that is not the answer to a request.
  void event(const std::function<void(Client&)>& deliver) {
    enter([&] { deliver(*client); });
  }
  void break_connection(core::Node node, Cause cause = Cause::disconnected) {
    down_.add(node);
    auto queue = std::exchange(outstanding_[at(node)], {});
    for (const Sent& one : queue)
      enter([&] { client->on_reply(node, one.tag, {core::ReplyKind::unknown, cause}, ""); });
  }
  void node_up(core::Node node) {
    down_.remove(node);
    enter([&] { client->on_node_up(node); });
  }
  // Lets time pass, and wakes the client at the times that it asked for.
  void advance(core::Micros how_long) {
    const core::Instant until = time + how_long;
    for (int wakes = 0; wake_ && core::remaining(*wake_, until) <= core::Micros{0}; ++wakes) {
      ASSERT_LT(wakes, 100000) << "the client asks to be woken again and again for the same instant";
      const core::Micros left = std::max(core::Micros{0}, core::remaining(*wake_, time));
      time = time + left;
      wake_.reset();
      enter([&] { client->on_wake(); });
      finish_iteration();
    }
    time = until;
  }
  // Lets time pass as if the process were stopped: no timer wakes the client. Meanwhile `boot` passes on
  // CLOCK_BOOTTIME, and `raw` on CLOCK_MONOTONIC_RAW (lock/core/base/time.h).
  void stop(core::Micros boot, core::Micros raw) { time = {time.boot + boot, time.raw + raw}; }
  void wake() {
    wake_.reset();
    enter([&] { client->on_wake(); });
    finish_iteration();
  }

  [[nodiscard]] bool up(core::Node node) const { return !down_.has(node); }
  [[nodiscard]] std::size_t outstanding(core::Node node) const { return outstanding_[at(node)].size(); }
  [[nodiscard]] std::optional<core::Instant> wake_wanted() const { return wake_; }
  [[nodiscard]] bool inside() const { return entered_; }

  core::Instant time{core::Micros{18'000'000'000}, core::Micros{3'600'000'000}};
  core::Micros wall_time{1000};
  core::Micros wall_step{0};    // added with each reading
  std::uint64_t jitter = 3000;  // each retry follows after 3 ms
  std::uint64_t tokens = 0;
  std::uint64_t token_high = 0;  // the first 64 bits of each token
  std::vector<Sent> sent;
  std::vector<core::Node> verifications;
  std::vector<core::Node> clock_readings;
  std::vector<core::Prompt> prompts;
  std::vector<std::tuple<core::Node, std::string, core::Millis>> trims;
  std::vector<Note> notes;
  std::vector<std::pair<core::Node, core::GuardOrder>> orders;
  std::vector<std::string> errors;  // logged at level error
  int subscriptions = 0;
  std::unique_ptr<Client> client;

 private:
  static std::size_t at(core::Node node) { return static_cast<std::size_t>(core::index(node)); }
  template <class Fn>
  void enter(Fn&& fn) {
    EXPECT_FALSE(entered_);
    entered_ = true;
    fn();
    client->check_invariants();
    entered_ = false;
  }

  std::vector<std::deque<Sent>> outstanding_;
  std::deque<Sent> unsent_;
  core::NodeSet down_;
  std::optional<core::Instant> wake_;
  bool iteration_end_ = false;
  bool entered_ = false;
};

}  // namespace redlock::client::test
