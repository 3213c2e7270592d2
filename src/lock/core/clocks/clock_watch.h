// Detects a wrong clock, and decides whether it is a node's or this client's. Redis expires keys by its wall
// clock, so a node whose clock gains time drops locks early. It is specified in docs/internals/protocol.md,
// "Clocks"; rules S7 and I2.
//
// Two comparisons run side by side:
//   - Each node against our own clocks, within the 1 % that leases allow. Either side may be wrong, so a
//     failure only makes this client ignore the node.
//   - The nodes against each other, within 0.1 %, using samples taken at about the same moment. Our clock
//     hardly enters this comparison, so it can justify making a node settle, which affects everybody.
//
// A failure of either starts an *inquiry*: the client samples all nodes again, and then assigns the blame.
#pragma once

#include <optional>
#include <vector>

#include "lock/core/base/node.h"
#include "lock/core/base/server_id.h"
#include "lock/core/clocks/clock_loss.h"
#include "lock/core/clocks/clock_offset.h"

namespace redlock::core {

// The node's clock showed `node_time` at some moment between `sent` and `received`.
struct ClockSample {
  Instant sent;
  Instant received;
  Micros node_time{0};
  friend constexpr bool operator==(const ClockSample&, const ClockSample&) = default;
};

struct ClockFindings {
  NodeSet to_sample;
  NodeSet faulty;         // these nodes must settle
  Skew own = Skew::none;  // if our clock has fallen behind, every lease of this client may be over
};

class ClockWatch {
 public:
  // An inquiry ends after this time even if some nodes have not answered. A clock that is already known to be
  // wrong causes at most one inquiry in this time.
  static constexpr Micros kInquiryTimeout{1000000};
  // The clock of a node's new server may be so far ahead of the former one's. That equals the drift that is
  // allowed between two verifications, so it does not matter how quickly the client finds the successor.
  static constexpr Micros kMaxSuccessorLead{10000};

  ClockWatch() = default;
  // `quarantine` is how long a wrong clock is distrusted: until all leases that it may have affected are
  // over. A clock may fall behind by `max_loss` if it is the only node's.
  ClockWatch(int nodes, Micros quarantine, Micros max_loss = {});

  // Call this before the samples of a server.
  void set_server(Node node, ServerId server);
  void add(Node node, const ClockSample& sample, Instant now);
  // While this is true, call investigate() after each sample and at the deadline.
  [[nodiscard]] bool has_doubts() const { return inquiry_ || !suspects_.empty() || nodes_disagree_; }
  [[nodiscard]] ClockFindings investigate(NodeSet reachable, Instant now);
  [[nodiscard]] std::optional<Instant> deadline() const;

  // Until when this client ignores the node's votes, if it does.
  [[nodiscard]] std::optional<Instant> distrusted_until(Node node, Instant now) const;
  // Whether the node is distrusted only until the running inquiry has found out which of two nodes is wrong.
  [[nodiscard]] bool is_disputed(Node node) const { return (disputed_ - suspects_).has(node); }
  // Whether votes requested at `sent` must be discarded, because some clock was found wrong in the meantime.
  [[nodiscard]] bool is_outdated(Instant sent) const { return valid_from_ && !passed(*valid_from_, sent); }
  // When our own clock was last found wrong.
  [[nodiscard]] std::optional<Instant> own_error_at() const { return own_error_at_; }
  [[nodiscard]] Micros tolerated_loss(Instant now) const { return loss_.sum(now); }
  [[nodiscard]] Instant sampled_at(Node node) const { return at(node).last.received; }

  template <class V>
  void visit(V&& v);
  friend bool operator==(const ClockWatch&, const ClockWatch&) = default;

 private:
  struct NodeClock {
    ServerId server;
    ClockSample last;
    ClockOffset offset;      // from our CLOCK_BOOTTIME, at `last.received`
    Skew skew = Skew::none;  // against our clocks, as long as nobody has taken the blame
    Instant skewed_at;
    std::optional<Instant> blamed_at;
    friend bool operator==(const NodeClock&, const NodeClock&) = default;
  };
  // The offset stays unchanged while two nodes disagree, so the evidence lasts until one of them is blamed.
  struct Pair {
    ClockOffset offset;  // of the node with the higher index from the other
    Instant updated_at;
    bool disagrees = false;
    friend bool operator==(const Pair&, const Pair&) = default;
  };
  struct Inquiry {
    Instant since;  // only samples requested from then on are evidence
    Instant deadline;
    NodeSet sampled{};
    friend bool operator==(const Inquiry&, const Inquiry&) = default;
  };

  NodeClock& at(Node node) { return clocks_[node]; }
  [[nodiscard]] const NodeClock& at(Node node) const { return clocks_[node]; }
  [[nodiscard]] static std::size_t pair_index(Node a, Node b);
  [[nodiscard]] Skew skew_from_us(Node node, Instant now) const;
  [[nodiscard]] Skew skew_between(Node node, Node other) const;
  [[nodiscard]] bool was_blamed(Node node, Instant now) const;
  [[nodiscard]] bool is_trusted(Node node, Instant now) const;
  [[nodiscard]] bool is_refuted_by(Node suspect, Node witness, Instant now) const;
  [[nodiscard]] bool is_outlier(Node node, NodeSet sampled, Instant now) const;
  [[nodiscard]] bool is_corroborated(Node node, NodeSet sampled, Instant now) const;
  [[nodiscard]] NodeSet skewed(Skew skew, Instant now) const;
  [[nodiscard]] Skew own_skew(NodeSet sampled, Instant now) const;
  void compare_with_others(Node node, Instant now);
  void inquire(Instant now);
  void blame(NodeSet nodes, Instant now);

  NodeSet all_;
  Micros quarantine_{0};
  ClockLoss loss_;
  PerNode<NodeClock> clocks_{};
  std::vector<Pair> pairs_;
  NodeSet suspects_;  // they have disagreed with our clocks since the last inquiry
  NodeSet stepped_;   // those of them that moved further than a wrong clock rate could explain
  NodeSet disputed_;  // they have just moved ahead of another node
  bool nodes_disagree_ = false;
  std::optional<Inquiry> inquiry_;
  std::optional<Instant> last_inquiry_;
  std::optional<Instant> valid_from_;
  std::optional<Instant> own_error_at_;
};

// For the model checker, in which nodes are interchangeable. So each node reports only how many others it
// disagrees with.
template <class V>
void ClockWatch::visit(V&& v) {
  if (inquiry_) v(inquiry_->since);
  if (valid_from_) v(*valid_from_);
  if (own_error_at_) v(*own_error_at_);
  all_.each([&](Node node) {
    visit_node(v, node, [&] {
      NodeClock& clock = at(node);
      clock.offset.visit(v);
      for (const bool flag :
           {suspects_.has(node), stepped_.has(node), disputed_.has(node), clock.skew != Skew::none,
            clock.blamed_at.has_value(), inquiry_ && inquiry_->sampled.has(node)})
        v(flag);
      const NodeSet others = all_ - NodeSet::of(node);
      v(others.where([&](Node other) { return pairs_[pair_index(node, other)].disagrees; }).count());
    });
  });
}

}  // namespace redlock::core
