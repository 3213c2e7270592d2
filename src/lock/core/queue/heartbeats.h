// The *heartbeats* of one wait in the queue (queue_wait.h): the requests that renew its entry on every node.
// This class remembers when they were sent, measures how fast the nodes answer, and times the next one. T0 of
// a heartbeat is the time just before it is sent.
//
// On a slow network, the heartbeats follow the replies: none is sent early while a majority has yet to answer
// the last one. If that takes a second, they also ask for entries and keys that last for the lease's whole
// TTL.
#pragma once

#include <algorithm>
#include <array>
#include <optional>

#include "lock/core/base/time.h"
#include "lock/core/messages/request.h"
#include "lock/core/vote/quorum.h"

namespace redlock::core {

class Heartbeats {
 public:
  // The TTL of a queue entry, and of a key that is handed over to it. Both count from the client's last
  // heartbeat. So however many waiting clients hang at once, they delay the others by at most this time.
  static constexpr Millis kEntryTtl{4000};
  static constexpr Micros kEvery{1000000};
  // The longest time between heartbeats, for a client far back in the queue. If all clients before it hang,
  // only its own heartbeat can make the nodes skip them. So longer entries would mean longer stalls.
  static constexpr Micros kSeldom{3000000};
  // The time between heartbeats while fewer than a majority of the nodes can send us hand-over messages. We
  // then find most keys that were handed to us only by asking.
  static constexpr Micros kUnsubscribed{250000};

  // What the time of the next heartbeat depends on, apart from the nodes' speed.
  struct Situation {
    int rank = 0;                        // the number of clients before us; UINT16_MAX if unknown
    bool has_arrival = false;            // a heartbeat has named our arrival, so the nodes agree on the rank
    bool is_unsubscribed = false;        // see kUnsubscribed
    bool has_votes = false;              // they need to be renewed
    bool soon = false;                   // the caller does not want to wait
    bool exchanges_permits = false;      // the nodes gave us different ones
    bool may_take_free = false;          // there are free keys, which the latest heartbeat left alone
    bool raises_counters = false;        // a request to store a fencing token followed the latest heartbeat
    std::optional<Instant> split_since;  // since when we have some keys but no majority
    int early_beats = 0;                 // heartbeats since the last new vote, while the votes are split
    std::optional<Instant> free_at;      // when enough keys of other clients will have expired
  };

  Heartbeats() = default;
  // The arguments are those of QueueWait::Setup.
  Heartbeats(int nodes, Millis key_ttl, Millis slow_key_ttl, Micros round_trip)
      : nodes_(nodes),
        key_ttl_(key_ttl),
        slow_key_ttl_(std::max(key_ttl, slow_key_ttl)),
        round_trip_(round_trip) {}

  void sent(Round round, Instant t0);
  // Call this for replies to the latest heartbeat.
  void answered(Node node, const Reply& reply, Instant now);
  // Makes plan() choose the earliest time, until the next heartbeat is sent.
  void hurry() { hurried_ = true; }
  void plan(const Situation& wait, Instant now);

  [[nodiscard]] Instant next_at() const { return next_at_; }
  [[nodiscard]] Round latest() const { return known_[0].round; }
  [[nodiscard]] Round previous() const { return known_[1].round; }
  // The TTL that the latest heartbeat asks for.
  [[nodiscard]] Millis key_ttl() const { return key_ttl(known_[0]); }
  // Whether a majority has voted on the latest heartbeat, or can no longer do so.
  [[nodiscard]] bool is_answered() const {
    return answered_.count() >= quorum_of(nodes_) || failed_.count() > nodes_ - quorum_of(nodes_);
  }
  [[nodiscard]] Micros round_trip() const { return round_trip_; }  // to a majority
  // Both are none if the heartbeat is so old that it is no longer stored.
  [[nodiscard]] std::optional<Instant> t0_of(Round round) const;
  [[nodiscard]] std::optional<Instant> end_of_votes(Round round) const;

  template <class V>
  void visit(V&& v) {
    v(hurried_);
    v(is_answered());
    if (!is_answered()) v(answered_);
    if (!is_answered()) v(failed_);
    v(round_trip_);
    v(next_at_);
    v(slowest_);
    for (Heartbeat& heartbeat : known_) {
      v(heartbeat.round);
      if (heartbeat.round != Round{}) v(heartbeat.t0);
      if (heartbeat.is_slow) v(heartbeat.is_slow);
    }
  }
  friend bool operator==(const Heartbeats&, const Heartbeats&) = default;

 private:
  struct Heartbeat {
    Round round{};
    bool is_slow = false;  // it asked for `slow_key_ttl_`
    Instant t0;
    friend bool operator==(const Heartbeat&, const Heartbeat&) = default;
  };

  [[nodiscard]] const Heartbeat* find(Round round) const;
  [[nodiscard]] Millis key_ttl(const Heartbeat& of) const { return of.is_slow ? slow_key_ttl_ : key_ttl_; }

  int nodes_ = 0;
  Millis key_ttl_{0};
  Millis slow_key_ttl_{0};
  std::array<Heartbeat, 6> known_{};  // newest first
  NodeSet answered_;                  // nodes that have granted or refused the latest heartbeat
  NodeSet failed_;                    // nodes that will do neither, or whose vote does not count
  bool hurried_ = false;
  Micros round_trip_{0};
  Micros slowest_{0};  // the slowest recent reply of any node
  Instant next_at_;
};

}  // namespace redlock::core
