// The votes of one *round*, which is one request to every node. They consist of each node's answer, with the
// details that error messages need, and of the tally that decides the round. The caller makes sure that a
// reply belongs to the round.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>

#include "lock/core/base/compact_per_node.h"
#include "lock/core/base/time.h"
#include "lock/core/messages/request.h"
#include "lock/core/vote/quorum.h"
#include "redlock/error.h"

namespace redlock::core {

struct NodeAnswer {
  Cause cause = Cause::none;
  Millis time_left = kNoTimeLeft;
  Micros elapsed{0};
};

class Votes {
 public:
  Votes() = default;
  Votes(int nodes, Round round, Instant t0) : tally_(nodes), round_(round), t0_(t0) {}

  [[nodiscard]] Round round() const { return round_; }
  [[nodiscard]] Instant t0() const { return t0_; }
  [[nodiscard]] const Tally& tally() const { return tally_; }
  // The largest group of granted votes for the same share of the lock. Only votes for the same share count
  // together.
  [[nodiscard]] Shares::Group alike() const { return shares_.largest(tally_.granted()); }
  [[nodiscard]] NodeAnswer answer(Node node) const {
    return {causes_[node], times_[node].left, times_[node].elapsed};
  }

  // Counts a reply. `is_grant` says whether the caller accepts it as a grant.
  void record(Node node, const Reply& reply, bool is_grant, Instant now);
  // Records a success that needs no new vote: the node has answered a release, or voted in an earlier round.
  void confirm(Node node, Instant now) { store(node, {}, true, now); }

  // Returns the votes for a second round under the same token. The nodes in `nodes` are asked again; the
  // other nodes keep their answers.
  [[nodiscard]] Votes again(NodeSet nodes, Round round) const;

  // The nodes that answered with this cause.
  [[nodiscard]] NodeSet with(Cause cause) const;
  [[nodiscard]] int count(Cause cause) const { return with(cause).count(); }
  // The nodes that have not answered in time, but are not known to be unavailable either.
  [[nodiscard]] NodeSet late() const;
  // Whether a majority is possible if the nodes in `more` and all pending ones grant the request.
  [[nodiscard]] bool may_win_with(NodeSet more) const {
    return (tally_.granted() | tally_.pending() | more).count() >= tally_.quorum();
  }
  // Whether a majority has granted the request or refused it for another client.
  [[nodiscard]] bool is_answered() const {
    return tally_.granted().count() + count(Cause::held) >= tally_.quorum();
  }
  // Whether late nodes may still grant the request, or show that another client has the lock.
  [[nodiscard]] bool awaits_late_nodes() const {
    return !late().empty() && may_win_with(late() | with(Cause::held));
  }
  // The tally's verdict, except that nodes that have only timed out keep the round pending.
  [[nodiscard]] Verdict verdict() const;
  // The shortest remaining TTL of another client's key, among the nodes that refused. kNoTimeLeft if none
  // reported it.
  [[nodiscard]] Millis time_left() const;
  // The time until enough nodes have settled to form a majority. kNoTimeLeft if it is unknown.
  [[nodiscard]] Millis settles_in() const;
  // Why the round was lost, or why it failed if it was given up while pending. If several reasons apply, the
  // order in redlock/error.h decides. Nodes that have not answered count as possible grants.
  [[nodiscard]] ErrorCode reason() const;
  [[nodiscard]] Vote vote(Node node) const;

  template <class V>
  void visit(V&& v) {
    v(tally_);
    v(round_);
    v(t0_);
    NodeSet::first(tally_.nodes()).each([&](Node node) {
      visit_node(v, node, [&] {
        v(causes_[node]);
        v(times_[node].left);
      });
    });
    shares_.visit(tally_.granted(), v);
  }

  friend bool operator==(const Votes&, const Votes&) = default;

 private:
  void store(Node node, const Reply& reply, bool is_grant, Instant now);
  using TimeLeft = std::chrono::duration<std::int32_t, std::milli>;
  using Elapsed = std::chrono::duration<std::uint32_t, std::micro>;
  // Small types save memory, since every lease stores three rounds of votes. A value that is too large for
  // its type is stored as the largest possible one.
  struct Times {
    TimeLeft left{kNoTimeLeft};
    Elapsed elapsed{0};
    friend bool operator==(const Times&, const Times&) = default;
  };

  Tally tally_;
  Round round_{};
  Instant t0_;
  Shares shares_;
  PerNode<Cause> causes_{};
  CompactPerNode<Times> times_;
};

}  // namespace redlock::core
