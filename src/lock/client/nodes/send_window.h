// Limits the acquisitions in flight while the nodes are overloaded (rule L14 in docs/internals/protocol.md).
// Otherwise every reply would come after its call's deadline, and extensions would wait behind those requests
// until their leases expire. docs/internals/waiting.md explains the rules. The invariants are:
//
//   W1  An acquisition is in flight from its first round until a majority has sent a final reply, or all
//       remaining nodes during an outage. A call that gives up does not relieve the nodes. Other requests do
//       not count, and never wait.
//   W2  All calls share one limit, from 1 to kMax. They are throttled only while it is reached.
//   W3  Only evidence of a queue on the nodes lowers the limit, and any other measured reply lets it grow.
//   W4  The evidence is forgotten once the limit has not been reached for kMemory. A call while all nodes
//       are down counts as reaching it.
#pragma once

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
  // With a short TTL too, a few bursts of a request handler may overlap.
  static constexpr int kMinInitial = 512;
  static constexpr core::Micros kMemory{1000000};

  SendWindow(Host& host, int nodes, int min_initial_limit = kMinInitial)
      : host_(host), nodes_(core::NodeSet::first(nodes)), min_initial_limit_(min_initial_limit) {}

  [[nodiscard]] static bool counts(const RequestTag& tag) {
    return tag.machine == Machine::session && tag.round == core::Round{1};
  }
  // ---- only for requests that count
  void on_sent(core::NodeSet nodes);
  void on_reply(core::Node node, const core::Reply& reply);

  // Call these for each acquisition, and protect() also for each extension. They bound the queue on the
  // nodes.
  void expect(std::optional<core::Micros> wait);
  void protect(core::Millis ttl, core::Instant now);
  void on_node_up(core::Node node) { set_failed(node, false); }

  [[nodiscard]] int limit() const { return limit_ ? static_cast<int>(*limit_) : initial_limit(); }
  [[nodiscard]] bool has_room() const { return in_flight() < limit(); }
  // Of the latest request that was measured, or 0 under a light load.
  [[nodiscard]] core::Micros latency() const { return trend_ ? trend_->latest : core::Micros{0}; }

 private:
  struct Request {
    std::optional<core::Instant> sent;  // empty if its latency is not measured
    double load = 0;  // the requests in flight when it was sent, or the limit if it reached that
    bool reached_limit = false;
  };
  // The latencies of consecutive requests. A queue lengthens them step by step, whereas a stall, a slower
  // route or a node that hangs does so at once. So the largest recent step does not count as queueing.
  struct Trend {
    core::Micros lowest;
    core::Micros latest;
    core::Instant began;
    core::Instant at;
    core::Micros step{0};

    void add(core::Micros latency, core::Instant now);
    [[nodiscard]] core::Micros queueing() const { return latest - lowest - step; }
  };

  [[nodiscard]] int in_flight() const { return static_cast<int>(requests_.size()); }
  [[nodiscard]] int initial_limit() const;
  [[nodiscard]] bool majority_has_fewer_than(int requests) const;
  void set_failed(core::Node node, bool has_failed);
  void on_answered();
  void adapt(const Request& request, core::Instant now);

  Host& host_;
  core::NodeSet nodes_;
  int min_initial_limit_;
  core::PerNode<int> unanswered_{};
  core::NodeSet failed_;  // the latest request got no answer, so an empty queue says nothing about them
  std::deque<Request> requests_;  // in flight, the oldest first
  // Set once the initial limit is reached or lowered. Its fraction lets many clients grow by less than one
  // each.
  std::optional<double> limit_;
  bool was_lowered_ = false;
  core::Instant reached_at_;
  std::optional<Trend> trend_;  // since the limit was lowered, or the load was light
  core::Micros mean_wait_{0};
  core::Millis shortest_ttl_{0};
  core::Instant protected_until_;
};

}  // namespace redlock::client
