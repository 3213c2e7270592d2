#include "tests/model/agents/stage.h"

#include <algorithm>
#include <deque>
#include <map>
#include <memory>
#include <utility>

#include "tests/lock/client/node_host.h"
#include "tests/model/agents/stored_lock.h"
#include "tests/model/sim/agents/agent_workload.h"
#include "tests/model/sim/nodes/redis_model.h"

namespace redlock::agents {
namespace {

using namespace std::chrono_literals;
using core::Micros;

constexpr int kNodes = 3;
constexpr int kLibrary = 2;  // the process that is no agent
constexpr Micros kQuiet = 20ms;
constexpr Micros kMax = 5s;

struct Sent {
  int process = 0;
  core::Node node{};
  client::RequestTag tag;
  core::Request request;
  std::string key;
  bool is_doubted = false;
  [[nodiscard]] bool shares_connection_with(const Sent& other) const {
    return process == other.process && node == other.node;
  }
};

struct Network {
  Micros now = 1s;
  std::deque<Sent> sent;
  sim::Dice dice{1};
};

// Without the guard and the wait queue, which the other searches cover.
class Player final : public test::NodeHost {
 public:
  Player(Network& network, int id)
      : network_(network), id_(id), client_(std::make_unique<client::Client>(*this, config())) {
    for (int node = 0; node < kNodes; ++node) client_->on_node_up(core::node_at(node));
    if (id == kLibrary) return;
    keeper_.emplace(
        *client_, [](const std::string& value) { return value; }, nullptr);
    operations.emplace(keeper_->nodes, keeper_->locks);
  }
  Player(const Player&) = delete;
  Player& operator=(const Player&) = delete;
  ~Player() override {
    if (keeper_) keeper_->nodes.close();
    client_.reset();
  }

  client::Client& client() { return *client_; }
  void run_loop() {
    while (std::exchange(wants_end_, false)) client_->on_iteration_end();
  }

  core::Instant now() override { return {network_.now, network_.now}; }
  Micros wall() override { return network_.now; }
  void send(core::Node node, client::RequestTag tag, const core::Request& request, std::string_view key,
            Micros /*cap*/) override {
    network_.sent.push_back({id_, node, tag, request, std::string(key)});
  }
  void wake_at(std::optional<core::Instant> at) override { wake = at ? at->boot : Micros::max(); }
  void wake_at_iteration_end() override { wants_end_ = true; }
  client::Random random() override {
    return {{network_.dice.next(), network_.dice.next()}, network_.dice.next()};
  }

  Micros wake = Micros::max();

 private:
  static client::ClientConfig config() {
    client::ClientConfig made;
    made.node_labels = {"a", "b", "c"};
    made.prefix = "lock:";
    return made;
  }

  Network& network_;
  int id_;
  bool wants_end_ = false;
  std::unique_ptr<client::Client> client_;
  std::optional<keeper::Keeper> keeper_;

 public:
  std::optional<keeper::Operations> operations;
};

class Stage {
 public:
  Performance perform(const Play& play, const std::vector<Deviation>& deviations) {
    for (int id = 0; id <= kLibrary; ++id) players_.emplace_back(network_, id);
    if (play.has_stored_lock) store_lock();
    send(0, play.before, 0);
    run({});
    steps_ = 0;
    send(0, play.first, 0);
    send(1, play.second, 0);
    try_library();
    run(deviations);
    const std::size_t steps = steps_;
    if (open_ == 0 && play.has_stored_lock) come_back_later();
    std::vector<verify::Command> commands;
    for (const auto& entry : entries_) commands.push_back(entry.command);
    Performance done{steps, verify::breaches(commands)};
    if (open_ > 0) done.violations.emplace_back("L2: a command has no answer");
    // One node whose connections break is a minority. It does not keep the only take of a lock from its
    // answer.
    const bool begins_free = play.before.empty() && !play.has_stored_lock;
    const bool is_only_take = begins_free && play.second.front().kind == verify::Command::Kind::get;
    if (is_only_take && broken_.count() <= 1 && !entries_.front().error.empty())
      done.violations.push_back("A4: " + entries_.front().error);
    // Doubts pass, and so does a race with another take.
    const bool has_only_takes = begins_free && play.second.front().kind == verify::Command::Kind::take;
    for (const auto& entry : entries_)
      if (has_only_takes && broken_.empty() && !entry.error.empty())
        done.violations.push_back("A4: " + entry.error);
    return done;
  }

 private:
  void store_lock() {
    using verify::Command;
    for (sim::RedisModel& node : nodes_) store_long_lock(node, network_.now, 1h);
    entries_.push_back({{Command::Kind::take,
                         "version 0.8",
                         "n",
                         "a",
                         {},
                         1h,
                         network_.now,
                         network_.now + 1us,
                         Command::Answer::yes}});
    network_.now += 2us;
  }

  void come_back_later() {
    using Kind = verify::Command::Kind;
    static const std::vector<verify::Command> commands{{Kind::get, {}, "n"},
                                                       {Kind::take, {}, "n", "z", {}, 1s}};
    players_.clear();
    network_.sent.clear();
    stalled_.clear();
    network_.now += 10min;
    players_.emplace_back(network_, 0);
    send(0, commands, 0);
    run({});
  }

  void send(std::size_t agent, const std::vector<verify::Command>& commands, std::size_t next) {
    if (next == commands.size()) return;
    const std::size_t at = entries_.size();
    verify::Command& command = entries_.emplace_back(sim::AgentHistory::Entry{commands[next]}).command;
    command.who = "agent" + std::to_string(agent);
    command.sent = ++network_.now;
    met_keys_[static_cast<int>(agent)].clear();
    ++open_;
    players_.at(agent).operations->start(
        sim::program_for(command, std::chrono::floor<core::Millis>(command.ttl)),
        [=, this, &commands](const keeper::Reply& reply, std::optional<core::Instant> /*good_until*/) {
          --open_;
          sim::note_answer(entries_[at], reply);
          entries_[at].command.answered = ++network_.now;
          // Keys on a minority are no reason to refuse the lock.
          entries_[at].command.meets_keys =
              std::ranges::any_of(met_keys_[static_cast<int>(agent)],
                                  [](const auto& of_token) { return of_token.second.count() > kNodes / 2; });
          send(agent, commands, next + 1);
        });
  }

  void try_library() {
    ++open_;
    const auto granted = [this](const expected<client::Granted, Error>& lease) {
      --open_;
      if (lease)
        entries_.push_back({{verify::Command::Kind::hold,
                             "library",
                             "n",
                             {},
                             {},
                             lease->valid_until.boot - network_.now,
                             network_.now}});
    };
    REDLOCK_ASSERT(players_[kLibrary]
                       .client()
                       .acquire({*LockName::make("n"), {.wait = 0ms, .watchdog = false}}, granted, {})
                       .has_value());
  }

  void run(const std::vector<Deviation>& deviations) {
    const Micros end = network_.now + kMax;
    Micros busy_at = network_.now;
    for (auto deviation = deviations.begin(); network_.now < end;) {
      for (Player& player : players_) player.run_loop();
      if (!network_.sent.empty()) {
        const bool deviates = deviation != deviations.end() && deviation->step == steps_;
        ++steps_;
        take_turn(deviates ? std::optional((deviation++)->kind) : std::nullopt);
        busy_at = ++network_.now;
        continue;
      }
      Player& next = *std::min_element(players_.begin(), players_.end(),
                                       [](auto& a, auto& b) { return a.wake < b.wake; });
      if (!stalled_.empty() && next.wake > busy_at + kQuiet) {
        network_.now = busy_at + kQuiet;
        network_.sent = std::exchange(stalled_, {});
      } else if (open_ == 0 && stalled_.empty()) {
        return;
      } else {
        if (next.wake > end) return void(network_.now = end);
        network_.now = std::max(network_.now, std::exchange(next.wake, Micros::max()));
        next.client().on_wake();
      }
    }
  }

  // Takes the first request, and those after it on its connection.
  std::deque<Sent> take_connection() {
    const Sent first = network_.sent.front();
    const auto others =
        std::stable_partition(network_.sent.begin(), network_.sent.end(),
                              [&](const Sent& one) { return !one.shares_connection_with(first); });
    std::deque<Sent> taken(others, network_.sent.end());
    network_.sent.erase(others, network_.sent.end());
    return taken;
  }

  void take_turn(std::optional<Deviation::Kind> deviation) {
    using Kind = Deviation::Kind;
    const Sent first = network_.sent.front();
    client::Client& client = players_.at(static_cast<std::size_t>(first.process)).client();
    const bool is_stalled = std::any_of(stalled_.begin(), stalled_.end(),
                                        [&](const Sent& one) { return one.shares_connection_with(first); });
    if (is_stalled || deviation == Kind::stalled || deviation == Kind::overtaken) {
      for (Sent& one : take_connection())
        (deviation == Kind::overtaken && !is_stalled ? network_.sent : stalled_).push_back(std::move(one));
      return;
    }
    if (deviation == Kind::doubted) {
      for (Sent& one : network_.sent) one.is_doubted = one.is_doubted || one.process == first.process;
      return;
    }
    record::ValueResult result = deviation == Kind::cut ? record::ValueResult{} : execute(first);
    if (first.is_doubted) result.reply.reject(Cause::unverified);
    if (!deviation) {
      network_.sent.pop_front();
      return client.on_reply(first.node, first.tag, result.reply, result.text);
    }
    broken_.add(first.node);
    for (const Sent& one : take_connection())
      client.on_reply(one.node, one.tag, {core::ReplyKind::unknown, Cause::disconnected}, {});
    client.on_node_up(first.node);
  }

  record::ValueResult execute(const Sent& sent) {
    sim::RedisModel& node = nodes_.at(static_cast<std::size_t>(core::index(sent.node)));
    for (const auto& [key, token] : node.live_tokens(network_.now))
      met_keys_[sent.process][token].add(sent.node);
    const auto value = core::value_request(sent.request);
    if (value) return node.execute_value(network_.now, *value, sent.key);
    return {node.execute(network_.now, sent.request, sent.key)};
  }

  Network network_;
  std::deque<Sent> stalled_;
  std::vector<sim::RedisModel> nodes_{kNodes, sim::RedisModel({})};
  std::vector<sim::AgentHistory::Entry> entries_;
  std::deque<Player> players_;
  std::map<int, std::map<Token, core::NodeSet>> met_keys_;  // by process, during its current command
  core::NodeSet broken_;
  int open_ = 0;
  std::size_t steps_ = 0;
};

}  // namespace

Performance perform(const Play& play, const std::vector<Deviation>& deviations) {
  return Stage().perform(play, deviations);
}

}  // namespace redlock::agents
