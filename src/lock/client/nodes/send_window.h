// Limits the acquisitions in flight to what a majority of the nodes answers in time (rule L14 in
// docs/internals/protocol.md). Otherwise every reply would come after its call's deadline, and extensions
// would wait behind those requests until their leases expire.
//
// Only the first round of an acquisition counts, until its final reply: a call that gives up does not relieve
// the nodes. Other requests are never held back. They lengthen the measured latency, and so shrink the
// window.
#pragma once

#include <optional>

#include "lock/client/interface/host.h"
#include "lock/core/base/node.h"
#include "lock/core/messages/reply.h"
#include "lock/core/vote/quorum.h"

namespace redlock::client {

class SendWindow {
 public:
  // Fewer acquisitions in flight are a *light* load, which is measured and limited only on congested nodes.
  static constexpr int kLight = 16;
  // The window for nearby nodes before the first measurement, and at most. A longer queue gains nothing.
  static constexpr int kInitial = 256;
  static constexpr int kMaxQueued = 2048;
  // Distant nodes get one more for each such part of their round trip, which allows 50,000 locks per second.
  static constexpr core::Micros kSpacing{20};
  // With as many releases, this fills a connection's backlog.
  static constexpr int kMax = 8192;

  SendWindow(Host& host, int nodes) : host_(host), nodes_(core::NodeSet::first(nodes)) {}

  [[nodiscard]] static bool counts(const RequestTag& tag) {
    return tag.machine == Machine::session && tag.round == core::Round{1};
  }
  // ---- only for requests that count
  void on_sent(core::NodeSet nodes);
  void on_reply(core::Node node, const core::Reply& reply);

  // Call this for each attempt and extension. Requests queue only for a fraction of the shortest TTL in use.
  void protect(core::Millis ttl, core::Instant now);
  // These nodes have answered something within `time`.
  void on_round_trip(core::NodeSet nodes, core::Micros time);
  void on_node_up(core::Node node);
  void on_node_down(core::Node node) { round_trips_[node].reset(); }
  // Measures the latency of the requests in flight, unless a measurement is under way.
  void measure();

  [[nodiscard]] bool is_light() const { return busy_.empty() || has_fewer_than(kLight); }
  // Whether the requests that were last measured queued for much of a call's `wait`.
  [[nodiscard]] bool is_congested(core::Micros wait) const;
  [[nodiscard]] bool has_room(std::optional<core::Micros> time_left) const {
    return has_fewer_than(size(time_left));
  }
  [[nodiscard]] int size(std::optional<core::Micros> time_left) const;
  // With less time left, a call would probably not be answered in time.
  [[nodiscard]] core::Micros time_needed() const;

 private:
  // Measures how long a majority takes to answer all that was in flight at one moment.
  struct Probe {
    core::Instant began;
    int requests = 0;
    core::PerNode<int> unanswered{};
    core::NodeSet done{};
  };
  struct Sample {
    int requests = 0;
    core::Micros latency{0};
  };
  // Consecutive measurements of light loads that have shown about the same latency.
  struct Plateau {
    core::Micros latency{0};
    int samples = 0;
    int most_requests = 0;

    [[nodiscard]] bool is_long() const;
    [[nodiscard]] int half_load() const;
  };

  [[nodiscard]] int quorum() const { return core::quorum_of(nodes_.count()); }
  [[nodiscard]] bool has_fewer_than(int requests) const;
  template <class T, class Fn>
  [[nodiscard]] T of_majority(Fn&& value_of) const;
  [[nodiscard]] core::Micros shortest_round_trip() const;
  void advance_probe(core::Node node);
  void notice_longer_round_trip(const Sample& sample);
  // `left` is the time that a call has left.
  [[nodiscard]] int size_after(const std::optional<Sample>& sample, core::Micros left) const;

  Host& host_;
  core::NodeSet nodes_;
  core::PerNode<int> in_flight_{};
  core::NodeSet busy_;    // at least kLight requests are in flight
  core::NodeSet failed_;  // the latest request got no answer, so an empty queue says nothing about them
  // The shortest on the current connection, since the last plateau.
  core::PerNode<std::optional<core::Micros>> round_trips_{};
  Plateau plateau_;
  std::optional<Probe> probe_;
  std::optional<Sample> sample_;
  std::optional<Sample> previous_sample_;
  core::Millis shortest_ttl_{0};
  core::Instant protected_until_;
};

}  // namespace redlock::client
