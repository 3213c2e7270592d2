// One simulated process with one client object, which is the real code under test. The class is the
// simulator's client::Host: the interface through which the client reads clocks, sets timers and sends
// requests. The process has a connection to every server, two clocks, and an event loop. It can be paused,
// lose the processor between any two calls of the client, and die.
//
// After each group of requests for votes, the process sends a guard check. The check reads whether the node
// may have forgotten votes. Every second while the client is in use, the process sends a verification: a
// check that also reads the server's run id, and whether the server may evict keys.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lock/client/client.h"
#include "lock/client/interface/host.h"
#include "lock/client/links/master_search.h"
#include "lock/client/links/silence.h"
#include "lock/core/guard/verification_schedule.h"
#include "lock/core/vote/rtt.h"
#include "lock/redis/replication/former_master.h"
#include "tests/lock/client/node_host.h"
#include "tests/model/sim/clients/observer.h"
#include "tests/model/sim/nodes/cluster.h"
#include "tests/model/sim/nodes/replica_sets.h"
#include "tests/model/sim/nodes/server.h"
#include "tests/model/sim/nodes/subscription.h"
#include "tests/model/sim/world/clock.h"
#include "tests/model/sim/world/world.h"

namespace redlock::sim {

class Process final : public test::NodeHost, public Listener, public Subscriber {
 public:
  // `list` has the servers of this process's settings, by their position in `servers`.
  Process(World& world, Observer& observer, std::vector<std::unique_ptr<Server>>& servers,
          std::vector<int> list, int id);

  // `names`: how this process calls the nodes of its list.
  void start(std::vector<std::string> names);
  // Makes the nodes slots of this cluster. Call it before start().
  void use_cluster(Cluster& cluster);
  // Likewise, for nodes with replicas.
  void use_replica_sets(ReplicaSets& sets);
  // Runs code of the client's user on the event loop, at `time` or as soon after it as the process runs.
  void post(core::Micros time, std::function<void()> work);
  void pause(core::Micros how_long);
  // Pauses the whole machine, as a suspended virtual machine: the process and its clocks stand still.
  void freeze(core::Micros how_long);
  // Changes the rate of CLOCK_BOOTTIME, as NTP does, or that of both clocks.
  void slew(std::int64_t ppm, bool both);
  void die();
  void partition(int node, core::Micros until, bool out, bool back);

  // The servers of this process's settings.
  [[nodiscard]] const std::vector<int>& list() const { return list_; }
  // Returns when the process last read the server's clock, on any connection.
  [[nodiscard]] std::optional<core::Micros> read_clock_of(int server) const {
    const auto found = std::find(list_.begin(), list_.end(), server);
    return links_[static_cast<std::size_t>(found - list_.begin())].clock_read_at;
  }
  [[nodiscard]] bool uses(int server) const {
    return std::find(list_.begin(), list_.end(), server) != list_.end();
  }
  [[nodiscard]] bool alive() const { return client_ != nullptr; }
  // When a connection last began or ended.
  [[nodiscard]] core::Micros links_changed_at() const { return links_changed_at_; }
  [[nodiscard]] int id() const { return id_; }
  // The observer follows only the library. What an agent does is judged by the answers that its clients get.
  [[nodiscard]] bool is_agent() const { return is_agent_; }
  core::DeploymentSettings settings;   // those of the swarm, unless they are changed before start()
  bool is_development = false;         // dev=true; set it before start()
  std::function<void()> before_death;  // may be empty
  // Called for each request of an agent to a node.
  std::function<void(const core::Request&)> on_send = [](const core::Request& /*request*/) {};
  [[nodiscard]] Dice& dice() { return dice_; }
  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] client::Client& client() { return *client_; }
  // Calls Client::acquire(), and traces the errors that its callbacks get.
  expected<client::CallId, Error> acquire(const core::LockRequest& request, client::AcquireCallback done,
                                          client::LeaseEvents events);
  [[nodiscard]] const ClockPair& clocks() const { return clocks_; }
  // The simulation's own time at the current call of the client.
  [[nodiscard]] core::Micros truth() const { return world_.queue.now() + lag_; }
  // The number of nodes that have failed a request since this time, or were behind with their answers.
  [[nodiscard]] int count_unheard_nodes(core::Micros since) const;
  // Whether its clocks stood still at any time after `since`.
  [[nodiscard]] bool was_frozen(core::Micros since) const { return frozen_until_ > since; }
  // The time for which the process has run: `truth()` less all its pauses.
  [[nodiscard]] core::Micros own_time() const { return truth() - stolen_; }

  // ---- client::Host
  [[nodiscard]] core::Instant now() override;
  [[nodiscard]] core::Micros wall() override { return truth() + wall_error_; }
  void send(core::Node node, client::RequestTag tag, const core::Request& request, std::string_view key,
            core::Micros timeout_cap) override;
  void wake_at(std::optional<core::Instant> at) override;
  void subscribe(core::Waiter waiter) override;
  void wake_at_iteration_end() override { iteration_end_wanted_ = true; }
  [[nodiscard]] client::Random random() override;
  void verify(core::Node node) override;
  void read_clock(core::Node node) override;
  void prompt_replicas(core::Node node, const core::Prompt& prompt) override;
  void carry_out(core::Node node, const core::GuardOrder& order) override;
  void write_voters(core::Node node, const core::Voters::Write& write) override;
  void trim(core::Node node, std::string_view key, const core::DeploymentSettings& ours) override;
  void note_holder(core::Node node,
                   const core::HolderNote& note) override;  // only traced: it decides nothing

  // ---- Listener
  void replied(std::uint64_t connection, std::uint64_t order, AnswerPtr answer) override;
  void ended(std::uint64_t connection) override;

  // ---- Subscriber
  void heard(std::uint64_t subscription, HeardPtr what) override;
  void subscription_ended(std::uint64_t subscription) override;
  [[nodiscard]] std::vector<std::shared_ptr<Subscription>> subscriptions() const;

 private:
  static constexpr core::Micros kMinTimeout{50000};  // the default of ClientOptions::min_node_timeout

  struct Outstanding {
    std::uint64_t order = 0;
    Ask ask = Ask::request;
    client::RequestTag tag;
    core::Request request;
    std::shared_ptr<const core::ValueTexts> texts;  // of the request; they outlive the process
    std::string key;
    core::GuardOrder guard_order;
    core::Voters::Write voters;
    core::Prompt prompt;
    core::Instant asked{};  // for a check or a verification: when the process sent it
    core::Micros cap{0};
    core::Micros wanted{0};  // when the client wanted to send it
    core::Micros sent{0};
    core::Micros due{0};
    bool timed_out = false;
    bool sent_yet = false;
    bool verifies = false;  // for a check: it is a whole verification
  };
  // A node's reply to a request for a vote. The client gets the reply only after the result of the guard
  // check that follows the vote.
  struct Vote {
    client::RequestTag tag;
    Token token;
    core::Reply reply;
    core::Fencing kept = core::kNoFencing;
    bool timed_out = false;
    std::string text{};
  };
  enum class LinkState : std::uint8_t { first_connect, up, down };
  struct Link {
    LinkState state = LinkState::first_connect;
    Cause why_down = Cause::connecting;
    std::shared_ptr<Connection> connection;
    std::deque<Outstanding> outstanding;  // requests without a final reply, in the order of sending
    core::RttEstimator rtt;
    core::Micros first_deadline{0};
    core::Micros attempt_began{0};
    core::Instant hello{};
    core::VerificationSchedule schedule;
    core::Instant list_read_at{};  // when the last verification that got an answer was sent
    std::vector<Vote> votes;
    std::optional<core::Micros> clock_read_at;
    std::size_t unsent = 0;  // how many requests at the end of `outstanding` are not sent yet
    core::Micros next_due = core::Micros::max();    // no request times out before this
    core::Micros unheard_at = core::Micros::min();  // see count_unheard_nodes()
    client::Silence silence;
    client::MasterSearch search;
    std::optional<core::Micros> poll_at;  // of the Sentinels; the process wakes then
    redis::FormerMaster former_master;
    bool has_unsent_votes = false;
    Way way;
    core::ServerId server;  // according to the latest check
    int voter = 0;          // the node whose server answers here; another one if this address is an alias
    std::optional<core::SlotWatch> slot;
    std::optional<core::ClusterMembers> members;

    [[nodiscard]] bool is_behind(core::Micros now) const {
      return !votes.empty() || (!outstanding.empty() && outstanding.front().wanted < now);
    }
  };
  // An event that the process's event loop has not handled yet.
  struct Readable {
    enum class Kind : std::uint8_t {
      reply,
      ended,
      connected,
      refused,
      answers,  // tells whether the server answered on a second connection
      unsent,
      hand_over,
      subscribed,
      unsubscribed
    } kind = Kind::reply;
    int node = 0;
    std::uint64_t connection = 0;
    std::uint64_t order = 0;
    AnswerPtr answer;  // for `reply`; for `connected`: the verification with which a connection begins
    client::RequestTag tag;
    Ask ask = Ask::request;
    Cause why = Cause::none;              // for `unsent` and `refused`; for `answers`: `none` if it did
    std::optional<core::Reply> withheld;  // for `unsent`
    HeardPtr heard;                       // for `hand_over`
  };
  // The subscription to the hand-over messages of one server.
  struct SubscriptionState {
    std::shared_ptr<Subscription> subscription;
    bool reported = false;  // whether the client knows that it is subscribed
    // Grows with each attempt to subscribe, so that events of earlier attempts are ignored.
    std::uint64_t epoch = 0;
  };

  void run();
  void arm();
  [[nodiscard]] bool timer_due();
  void run_iteration();
  void preempt();
  void run_sockets();
  void run_timers();
  void wake_client();
  void trace_error(const Error& error);
  void flush();
  void handle(const Readable& event);
  void on_reply(int node, const Readable& event);
  void on_connected(int node, const Readable& made);
  void drop(int node, Cause why);
  void connect(int node, core::Micros delay);
  void try_connect(int node);
  void reconnect(int node);
  [[nodiscard]] core::Micros until_next_attempt(const Server& server);
  [[nodiscard]] core::Micros silence_due(const Link& link) const;
  void check_silence(int node);
  void ask_elsewhere(int node);
  void answer(int node, const client::RequestTag& tag, const core::Reply& reply, std::string_view text = {});
  [[nodiscard]] core::Instant read_clocks() const { return clocks_.read(truth()); }

  // ---- in process_guard.cpp
  void ask(core::Node node, Outstanding&& what);
  // Asks the node about its state, for the guard. Returns when it asked.
  core::Instant ask_for_facts(core::Node node, Ask what);
  bool withhold(int node, const Outstanding& what);
  void enqueue(Link& link, Outstanding&& what);
  void unanswered(int node, Ask ask, const client::RequestTag& tag, const core::Reply& why);
  void append_check(Link& link);
  void transmit(Link& link, const Outstanding& o, bool continues_batch = false);
  void on_vote(int node, const Outstanding& o, const Answer& answer);
  void on_check(int node, const Outstanding& o, const Answer& answer);
  [[nodiscard]] bool shows_our_list(const core::Verification& found) const;
  void on_verification(int node, core::Verification found, core::Instant asked);
  void on_prompt_answer(int node, const Outstanding& o, const Answer& answer);
  void on_clock(int node, const core::Reading& found, core::Instant asked);
  [[nodiscard]] core::Micros timeout_of(const Link& link, const Outstanding& what) const;

  // ---- in process_slots.cpp
  void survey();
  void on_survey(int node, const std::vector<Cluster::Report>& reports);
  bool aim_at_owner(int node);
  void aim_at(int node, int server);
  void aim_at_only_shard(int node);
  void hear_only_shard(int node, const core::Reading& reading);
  void complete(int node, core::Reading& reading, bool is_whole);

  // ---- in process_failovers.cpp
  bool aim_at_master(int node);
  [[nodiscard]] std::optional<core::MasterChoice> ask_sentinels(int node);
  [[nodiscard]] bool accepts_server(int node, const core::Verification& found);
  void plan_poll(int node);
  [[nodiscard]] std::optional<core::ServerId> master_at_address(int node);
  void leave_former_masters();
  [[nodiscard]] bool sentinels_name_master(int node);
  void poll_sentinels();
  void find_demoted(int node, core::Verification& found);

  // ---- in process_subscriptions.cpp
  void subscribe(int node, core::Micros delay);
  void try_subscribe(int node);
  void report_subscription(int node, bool subscribed);
  void on_hand_over(int node, const Heard& heard);

  World& world_;
  Observer& observer_;
  [[nodiscard]] Server& server(int node) const {
    Server& named = *servers_[static_cast<std::size_t>(list_[static_cast<std::size_t>(node)])];
    return named.alias_of() != nullptr ? *named.alias_of() : named;
  }

  std::vector<std::unique_ptr<Server>>& servers_;
  Cluster* cluster_ = nullptr;
  ReplicaSets* replica_sets_ = nullptr;
  std::vector<int> list_;
  int id_;
  std::string name_;
  Dice dice_;
  ClockPair clocks_;
  core::Micros wall_error_{0};
  std::unique_ptr<client::Client> client_;
  std::vector<Link> links_;
  std::vector<SubscriptionState> subscriptions_;
  bool is_agent_ = false;
  bool has_met_list_ = false;  // some node has shown this process the node list
  core::Waiter waiter_ = core::kNobody;
  bool subscribes_ = false;
  std::vector<Readable> readable_;
  std::vector<Readable> handled_;  // empty; keeps its memory for the next loop iteration
  std::vector<std::function<void()>> work_;
  bool iteration_end_wanted_ = false;
  bool running_ = false;
  core::Micros frozen_until_ = core::Micros::min();
  core::Micros stopped_until_{0};  // until when the process is paused, or busy with the last loop iteration
  core::Micros lag_{0};            // how long the current loop iteration has run
  core::Micros stolen_{0};         // for how long the process has not run, in total
  std::int64_t requests_sent_ = 0;
  core::Micros links_changed_at_{0};
  std::optional<core::Instant> wake_wanted_;
  std::optional<core::Micros> wake_;
  core::Micros armed_ = core::Micros::max();  // when the next loop iteration is scheduled
  std::uint64_t next_token_ = 0;
  std::uint64_t next_order_ = 0;
  std::uint64_t connections_ = 0;
};

}  // namespace redlock::sim
