// Gives the agent access to the nodes, to clocks and to timers. It uses the connections and the guard of a
// client::Client, as its guest (lock/client/interface/guest.h).
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "agent/keeper/nodes/round.h"
#include "lock/client/client.h"
#include "lock/client/loop/slots.h"
#include "lock/client/votes/node_states.h"
#include "lock/core/clocks/clock_watch.h"

namespace redlock::keeper {

using SharedRound = std::shared_ptr<Round>;

// Returns the text of the error reply that a client of the agent gets for this error.
std::string error_text(const Error& error);

class Nodes final : public client::Guest {
 public:
  // This object must exist until the client's host has closed.
  explicit Nodes(client::Client& client) : client_(client), hosting_(client.admit(*this)) {}

  [[nodiscard]] client::Client& client() { return client_; }
  [[nodiscard]] client::Host& host() const { return hosting_.host; }
  [[nodiscard]] const client::ClientConfig& config() const { return hosting_.config; }
  [[nodiscard]] NodeSet all() const { return NodeSet::first(static_cast<int>(config().node_labels.size())); }
  [[nodiscard]] Instant now() const { return hosting_.host.now(); }
  [[nodiscard]] Micros wall() const { return hosting_.host.wall(); }
  [[nodiscard]] client::Random random() const { return hosting_.host.random(); }
  // A new id for a change; see Value::ids.
  [[nodiscard]] std::uint64_t next_change();
  // How long a majority has lately taken to answer.
  [[nodiscard]] Micros round_trip() const { return round_trip_; }
  void sample(Micros round_trip);
  // The nodes on which a request has timed out, and that have not replied since. They probably hang.
  [[nodiscard]] NodeSet overdue() const { return overdue_; }
  // The time that the agent adds to the TTL of a key. With it, the lock lasts as long as requested even if
  // the client counts from the reply, not from its command.
  [[nodiscard]] Millis margin() const;

  // Runs `work` at the end of this loop iteration. It then runs inside an event of the client::Client, so it
  // may send requests.
  void later(std::function<void()> work);

  // Where a write may set a missing key, and until when. A node that executes it later sets none.
  struct Setting {
    NodeSet nodes;
    Instant until;
  };
  // Where a take may set its key. If it cannot win because too many nodes settle, its keys on those would
  // only keep a holder from restoring its own (rule L7). A take that can win stores as many copies as
  // possible.
  [[nodiscard]] NodeSet open_to_takes() const;
  // Sends the round's request to these nodes. They answer later, never from inside the call.
  void ask(const SharedRound& round, NodeSet nodes, const Setting& setting = {});
  // Deletes the key of this release with a plain RemoveRequest, which ignores the node's record. The answer
  // is ignored.
  void remove_key(const Round& release, Node node);
  // Whether one of the rounds that lack a node's final reply meets the condition.
  [[nodiscard]] bool has_open_round(const std::function<bool(const Round&)>& condition);
  // Returns the text of an error reply that says why too few answers of this round count.
  [[nodiscard]] std::string failure(const Round& round) const;

  std::function<void()> clock_stopped;              // called if this machine's clock stood still
  std::function<void(const Round&, Node)> written;  // called for each reply to a write
  // Gets the replies to trial votes, which the agent's server requests on the same connections.
  client::Guest* trials = nullptr;

  // Calls a function at a time. Destroy it before the Nodes.
  class Alarm {
   public:
    explicit Alarm(Nodes& nodes) : nodes_(nodes), entry_(nodes.alarms_.add()) {}
    Alarm(const Alarm&) = delete;
    Alarm& operator=(const Alarm&) = delete;
    ~Alarm();
    // Replaces what was set before. `ring` may destroy the alarm.
    void set(Instant at, std::function<void()> ring);
    void clear();

   private:
    Nodes& nodes_;
    client::Slots<std::function<void()>>::Entry& entry_;
  };

  // Call this when the client is about to be destroyed. Nothing is sent or called back afterwards.
  void close();

 private:
  struct Link {
    core::ClockSample clock{};  // from its latest answer; `node_time` is 0 if there is none
    Instant next_trim{};
    std::size_t bytes = 0;  // of requests without a final reply
  };

  void on_reply(Node node, client::RequestTag tag, const core::Reply& reply, std::string_view text) override;
  void on_timer(std::uint32_t slot) override;
  void on_clock_stopped() override;
  void record(Round& round, Node node, const core::Reply& reply, std::string_view text);
  [[nodiscard]] Millis on_clock_of(Node node, Instant at) const;
  Link& link(Node node) { return links_[node]; }

  client::Client& client_;
  client::Hosting hosting_;
  bool closed_ = false;
  client::Slots<std::function<void()>> alarms_;
  client::Slots<SharedRound> rounds_;
  core::PerNode<Link> links_{};
  NodeSet overdue_;
  Micros round_trip_{0};
  std::uint64_t change_ = 0;
};

}  // namespace redlock::keeper
