// Limits the requests for locks that are in flight (rule L14 in docs/internals/protocol.md). Otherwise every
// reply would come after its call's deadline, and extensions would wait behind those requests until their
// leases expire. docs/internals/waiting.md explains the rules. The invariants are:
//
//   W1  A request is in flight until a majority has sent a final reply, or all remaining nodes during an
//       outage. A call that gives up does not relieve the nodes.
//   W2  All calls share one limit, from 1 to kMax. They are throttled only while it is reached.
//   W3  Beyond the initial limit, only a node's answer raises the limit, and at most to twice a load that the
//       nodes have served. A failure never raises it.
//   W4  A latency above a quarter of the shortest protected TTL lowers the limit. If our own load is known
//       not to cause it, that threshold is a third. The limit falls below kFew only if calls have reached it.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>

#include "lock/client/interface/host.h"
#include "lock/core/base/node.h"
#include "lock/core/messages/reply.h"
#include "lock/core/vote/quorum.h"

namespace redlock::client {

class SendWindow {
 public:
  // With as many releases, this fills a connection's backlog.
  static constexpr int kMax = 8192;
  // A client with so few requests is not in a flood. If even they are slow, throttling only makes calls fail.
  static constexpr int kFew = 16;
  static constexpr int kMinInitial = 32;

  SendWindow(Host& host, int nodes, int min_initial_limit = kMinInitial)
      : host_(host), nodes_(core::NodeSet::first(nodes)), min_initial_limit_(min_initial_limit) {}

  // ---- only for requests with RequestTag::takes_room
  void on_sent(core::NodeSet nodes, core::Instant now);
  void on_reply(core::Node node, const core::Reply& reply);

  // Call these for each acquisition, and protect() also for each extension. They bound the queue on the
  // nodes.
  void expect(std::optional<core::Micros> wait);
  void protect(core::Millis ttl, core::Instant now);
  void on_node_up(core::Node node);

  [[nodiscard]] int limit() const { return limit_ ? static_cast<int>(*limit_) : initial_limit(); }
  [[nodiscard]] int room() const { return limit() - in_flight(); }
  [[nodiscard]] bool has_room() const { return room() > 0; }  // the client asks Backlog::may_send()
  // Of the latest request that was measured.
  [[nodiscard]] core::Micros latency() const { return latency_; }

 private:
  struct Request {
    std::optional<core::Instant> sent;  // empty if its latency is not measured
    int load = 0;                       // the requests in flight when it was sent, including itself
    std::int16_t limit = 0;             // at that time
    bool is_limited = false;            // the window had recently been full
  };
  struct Sample {
    int load = 0;
    core::Micros latency{0};
    std::optional<core::Instant> quartered_at{};  // when a quarter of that load was first answered
  };

  [[nodiscard]] int in_flight() const { return static_cast<int>(requests_.size()); }
  [[nodiscard]] int initial_limit() const;
  [[nodiscard]] bool is_limiting(core::Instant now) const;
  [[nodiscard]] core::Micros target(bool is_limited) const;
  [[nodiscard]] bool majority_has_fewer_than(int requests) const;
  void on_overdue();
  void set_failed(core::Node node, bool has_failed);
  void estimate_round_trip(const Request& request, core::Micros latency);
  void adapt(const Request& request, core::Instant now);

  Host& host_;
  core::NodeSet nodes_;
  int min_initial_limit_;
  core::PerNode<int> unanswered_{};
  core::NodeSet failed_;  // the latest request got no answer, so an empty queue says nothing about them
  std::deque<Request> requests_;  // in flight, the oldest first
  std::optional<double> limit_;   // empty: the initial limit. Its fraction lets many clients grow slowly.
  std::optional<core::Instant> connected_at_;  // for the first time
  bool was_idle_ = false;                      // between connecting and sending the requests in flight
  std::optional<core::Instant> answered_at_;
  core::Instant full_at_;    // when an answer last found the limit reached
  bool is_flooded_ = false;  // the limit was lowered while it throttled calls, and it still does
  core::Micros latency_{0};
  std::optional<core::Micros> round_trip_;  // the latency without our own load
  core::Micros unthrottled_latency_{0};     // the latest before the limit was reached; 0 after a reduction
  core::Micros foreign_latency_{0};         // a reduction of the load has not lowered it
  std::optional<Sample> before_reduction_;  // the highest load whose latency was too long
  std::optional<core::Micros> mean_wait_;
  core::Millis shortest_ttl_{0};
  core::Instant protected_until_;
};

}  // namespace redlock::client
