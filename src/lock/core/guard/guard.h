// Finds out whether a node has lost data (rule S7 in docs/internals/protocol.md). It may have forgotten its
// earlier votes because it was restarted, promoted or flushed, because it evicted keys, or because its clock
// was changed. Such a node must *settle*: it must not vote until every lease that relied on a forgotten vote
// has expired. The clients enforce this with a mark that they store on the node. The mark describes the
// node's state when it was last ready to vote.
//
// The client reads the state of a node in two ways:
//   - A *check* is sent after each group of requests for votes, in the same write. The votes count only if
//     the check allows it.
//   - A *verification* follows each connect, and is repeated every second while the client is in use. It
//     reads more than a check. If the last one is old, the next votes bring a whole verification instead of a
//     check.
// If a verification shows that the node must settle, or needs a new mark or replica record, the client sends
// an *order* that starts the settling and stores them.
//
// When a connection ends, the client forgets what it verified. It still knows how far the node's clock is
// from its own, whether the node has to settle, and which server it was (succession.h).
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "lock/core/clocks/clock_watch.h"
#include "lock/core/guard/guard_facts.h"
#include "lock/core/guard/replica_group.h"
#include "lock/core/guard/succession.h"
#include "lock/core/messages/request.h"
#include "lock/core/vote/judge.h"

namespace redlock::core {

enum class OrderResult : std::uint8_t {
  done,        // the node settles now, or has a new mark
  unneeded,    // another client did it first
  mismatched,  // the node's mark belongs to another deployment
  failed       // the node gave no usable answer
};

struct GuardCommand {
  enum class Kind : std::uint8_t {
    verify,         // ask `node` for a Verification
    order,          // carry out `order` on `node`
    read_clock,     // ask `node` for its time alone
    clock_stopped,  // our own clock stood still or ran slow: every lease of this client may be over
    clock_fast      // our own clock ran fast, which only shortens leases
  };
  Kind kind = Kind::verify;
  Node node{};
  GuardOrder order{};
  friend bool operator==(const GuardCommand&, const GuardCommand&) = default;
};
using GuardCommands = std::vector<GuardCommand>;

class Guard {
 public:
  struct Setup {
    bool on = false;
    DeploymentSettings settings;   // `nodes` must be set even if the guard is off
    Millis grace{0};               // extra settling time for nodes that have or had replicas
    Millis named_for = kNamedFor;  // for slots of a cluster
    friend constexpr bool operator==(const Setup&, const Setup&) = default;
  };
  static constexpr Micros kVerifyEvery{1000000};
  // The client must have verified the node within this time, or the node's votes do not count.
  static constexpr Micros kVerifiedFor{2000000};
  // If the last verification was sent longer ago, the next check must be a whole verification.
  static constexpr Micros kVerifyAgain{1500000};
  // While the client is not in use, the guard *rests*: it does not verify the nodes, and only reads their
  // clocks at this interval. A jump of a clock goes unnoticed if it is less than a thousandth of the interval
  // (clock_watch.h). So the interval is at most ten times max_ttl, which keeps such a jump within the 1 %
  // that leases allow for drift.
  static constexpr Micros rest_period(Millis max_ttl) {
    return std::clamp(Micros{max_ttl} * 10, kVerifyEvery, Micros{60000000});
  }
  // By default, this exceeds the 400 ms that systemd-timesyncd corrects by slewing.
  static constexpr Micros max_clock_loss(Millis max_ttl) { return Micros{max_ttl} / 60; }

  Guard() = default;
  explicit Guard(const Setup& setup)
      : setup_(setup),
        clocks_(setup.on ? setup.settings.nodes : 0, max_key_lifetime(setup.settings.max_ttl),
                max_clock_loss(setup.settings.max_ttl)) {}

  // Call this for each new connection. `server` identifies the server that it reached. The verification of
  // the previous connection does not count any more.
  void connected(Node node, ServerId server, Instant now);
  void disconnected(Node node, Instant now);
  // `listed` is true if the node is on the list of voting nodes (voters.h).
  void verified(Node node, const Verification& found, Instant now, GuardCommands& out, bool listed = false,
                const GroupReport& group = {});
  void not_verified(Node node, Instant now);
  // Replaces the foreign mark that the verification found. marks.h decides when that is allowed.
  void replace_mark(Node node, const Verification& found, GuardCommands& out);
  void verify(Node node, GuardCommands& out);
  void order_ended(Node node, OrderResult result, Instant now, GuardCommands& out);
  // Call this with each check. The result is evidence for the votes that were requested in the same write.
  CheckResult checked(Node node, const Reading& reading, Instant now, GuardCommands& out,
                      const GroupReport& group = {});
  // Returns the verdict that checked() would return, but learns nothing from the reading.
  [[nodiscard]] NodeVerdict judge(Node node, const Reading& reading, Instant now) const;
  // Whether the node's latest reading shows that it may renew a holder's vote, although it gives no new ones
  // (S12).
  [[nodiscard]] bool renews(Node node) const { return renewing_.has(node); }
  // Whether a slot that is migrating may renew a holder's vote until `end`, although it stores no key (C8).
  [[nodiscard]] bool renews_without_key(Node node, Instant end, Instant now) const;
  // The answer to the command read_clock. Only the times in `reading` are used.
  void clock_read(Node node, const Reading& reading, Instant now, GuardCommands& out);
  // `in_use` is true if the client has a lease or a call, or removes keys. Otherwise the guard may rest (see
  // rest_period()).
  void on_wake(Instant now, bool in_use, GuardCommands& out);
  [[nodiscard]] bool rests() const { return rests_; }
  // Call this when the client is used again. It sends no verification, because one is sent with the next
  // requests for votes.
  void end_rest(Instant now);
  [[nodiscard]] std::optional<Instant> deadline(Instant now) const;

  [[nodiscard]] const Setup& setup() const { return setup_; }
  // Nodes of the list that are the same server as another node. They are found even if the guard is off.
  [[nodiscard]] NodeSet duplicates() const { return duplicates_; }
  // Those of them that reached their server second. They have no vote; the first address keeps it.
  [[nodiscard]] NodeSet aliases() const { return aliases_; }
  // The verdict on all votes while our own clock is considered wrong.
  [[nodiscard]] std::optional<NodeVerdict> own_clock(Instant now) const;
  [[nodiscard]] bool ever_doubted_own_clock() const { return clocks_.own_error_at().has_value(); }
  // Rejects a vote that may be the second vote of the same server (S6). Returns nothing if there is no such
  // risk. This check also runs with the guard off. There are two cases:
  //   - The node is an alias. With the guard off, no vote of any node counts then.
  //   - The client reached this server as another node before. The votes that the server gave as that node
  //     may still count. So its new votes count only after the old ones have expired.
  [[nodiscard]] std::optional<NodeVerdict> reject_duplicate_vote(Node node, Instant now) const;
  // True if reject_duplicate_vote() may reject a vote. Otherwise the caller can skip that call, and need not
  // read the clock for it.
  [[nodiscard]] bool may_have_duplicate_votes() const { return !aliases_.empty() || !former_.empty(); }
  // The lines that the node's INFO lacks. While any is missing, none of the node's votes counts.
  [[nodiscard]] InfoLines missing(Node node) const { return at(node).missing; }

  template <class V>
  void visit(V&& v);
  friend bool operator==(const Guard&, const Guard&) = default;

 private:
  struct NodeState {
    bool up = false;
    bool verified = false;  // since the current connection began
    bool verifying = false;
    bool has_order = false;
    bool evicts = false;
    bool lacks_receipt = false;
    bool must_settle = false;  // it lost keys, so it has to settle even if its mark looks right
    // The node lost more keys after the order to settle was sent, so it needs another order.
    bool must_settle_again = false;
    bool mismatched = false;  // its mark is corrupt, or has other settings
    InfoLines missing;
    ServerId server;
    Instant verified_at;                    // when the last successful verification was sent
    Instant verify_at;                      // when to verify the node, or to read its clock
    std::optional<Instant> settling_since;  // when it confirmed that it settles because of lost keys
    Succession succession;
    friend bool operator==(const NodeState&, const NodeState&) = default;
  };

  // A server that the client reached as `node` earlier. The client remembers it until the votes that it gave
  // as this node have expired.
  struct Former {
    Node node{};
    ServerId server;
    Instant until;
    friend bool operator==(const Former&, const Former&) = default;
  };

  NodeState& at(Node node) { return states_[node]; }
  [[nodiscard]] const NodeState& at(Node node) const { return states_[node]; }
  [[nodiscard]] NodeSet all() const { return NodeSet::first(setup_.settings.nodes); }
  template <class Predicate>
  [[nodiscard]] NodeSet where(Predicate&& predicate) const {
    return all().where([&](Node node) { return predicate(at(node)); });
  }

  [[nodiscard]] Succession::Limits limits(Instant now) const {
    return {setup_.settings.max_ttl, setup_.grace, setup_.named_for, clocks_.tolerated_loss(now)};
  }
  [[nodiscard]] bool may_rest() const;
  [[nodiscard]] std::optional<NodeVerdict> disqualify(Node node, const Reading& reading, Instant now) const;
  [[nodiscard]] bool is_fresh(Node node, const Reading& reading) const;
  [[nodiscard]] bool only_settles(Node node, const Reading& reading, Instant now) const;
  [[nodiscard]] bool has_kept_slot(Node node, const Reading& reading, Instant now) const;
  NodeVerdict judge_and_record(Node node, const Reading& reading, bool is_followed, Instant now);
  [[nodiscard]] bool is_recent(std::optional<Instant> named, const Reading& reading) const;
  void identify(Node node, ServerId server, Instant now);
  void find_duplicates(Instant now);
  [[nodiscard]] const Former* moved(Node node, Instant now) const;
  void read_clocks(Instant now, GuardCommands& out);
  void follow_migration(Node node, const Verification& found, Instant now, GuardCommands& out);
  void note_settings(Node node, const Reading& reading);
  [[nodiscard]] std::optional<GuardOrder> order_for(const Verification& found) const;
  [[nodiscard]] std::optional<GuardOrder> needed_order(Node node, const Verification& found, bool listed,
                                                       const std::optional<RecordChange>& record,
                                                       Instant now) const;
  void order(Node node, const GuardOrder& order, GuardCommands& out);
  void require_settling(NodeState& state);
  void investigate(Instant now, GuardCommands& out);

  Setup setup_;
  PerNode<NodeState> states_{};
  NodeSet duplicates_;
  NodeSet aliases_;
  NodeSet renewing_;
  std::vector<Former> former_;
  ClockWatch clocks_;
  bool rests_ = false;
};

template <class V>
void Guard::visit(V&& v) {
  v(duplicates_);
  // For the state search (docs/internals/simulation.md). Leaves out former_, which matters only if two nodes
  // are the same server, and what concerns the grace or evictions. The search has none of these.
  clocks_.visit(v);
  all().each([&](Node node) {
    visit_node(v, node, [&] {
      NodeState& state = at(node);
      for (const bool flag :
           {state.up, state.verified, state.verifying, state.has_order, state.evicts, state.must_settle,
            state.must_settle_again, state.mismatched, !state.missing.empty()})
        v(flag);
      v(state.server);
      if (state.verified) v(state.verified_at);
      if (state.up && !state.verifying) v(state.verify_at);
      if (state.settling_since) v(*state.settling_since);
    });
  });
}

}  // namespace redlock::core
