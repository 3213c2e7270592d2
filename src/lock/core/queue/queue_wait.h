// One wait in the queue of a lock, under one token. The client stores a queue entry on every node, and
// renews it with *heartbeats*, which heartbeats.h times. A node that gives its key to the client votes for
// it. check_grant() (grant.h) decides when the votes are enough to win the lock, and split_votes.h what to do
// if they are not. queue_view.h stores what the nodes report about other clients.
//
// A node votes for this client in one of two ways:
//   - It answers a heartbeat: its key was free, or is ours already.
//   - It hands its key over when another client releases the lock, and a hand-over message reports that.
// A hand-over message does not show its own age, but it names a heartbeat. So its vote is valid from T0 of
// that heartbeat, the time just before the heartbeat was sent. Votes for different heartbeats count together,
// each with its own end (rule S2 in docs/internals/protocol.md).
//
// Nodes that execute two releases in opposite order give two clients opposite permits. Giving these back
// would only pass the mismatch on. So each client chooses one of its permits, and its heartbeats ask for that
// one instead of the others. A node may then give the others away, so votes for them never count again.
//
// A key can be free although another client holds the lock. The node may have lost the key in a restart, and
// the holder will set it again. So the client takes no free key while another client may hold the lock.
//
// After each outcome except `won`, acquisition.h starts the next wait under a new token. Late messages for
// the old token are then ignored.
#pragma once

#include <algorithm>
#include <array>
#include <optional>

#include "lock/core/messages/action.h"
#include "lock/core/queue/heartbeats.h"
#include "lock/core/queue/queue_view.h"
#include "lock/core/queue/split_votes.h"
#include "lock/core/vote/fencing.h"
#include "lock/core/vote/grant.h"
#include "lock/core/vote/live_votes.h"
#include "lock/core/vote/validity.h"
#include "lock/core/vote/votes.h"

namespace redlock::core {

class QueueWait {
 public:
  using Outcome = WaitOutcome;

  struct Setup {
    int nodes = 0;
    Millis key_ttl{0};             // the TTL of a key after it is handed over to us
    bool fenced = false;           // the caller wants a fencing token
    Millis max_ttl{0};             // of the deployment; needed only with a fencing token
    Arrival arrival = kNoArrival;  // when we first joined the queue, if known from an earlier wait
    bool take_free = true;         // false: leave free keys alone, since they may belong to a holder
    // The caller does not want to wait: find out within a few round trips who has the lock.
    bool soon = false;
    Sharing sharing = Sharing::exclusive;
    std::uint64_t yielded_to = 0;  // the possible_holder() when the previous wait gave up its keys
    Millis slow_key_ttl{0};        // replaces `key_ttl` while the nodes are slow, if it is longer
    Micros round_trip{0};          // to a majority, as far as it is known
    friend constexpr bool operator==(const Setup&, const Setup&) = default;
  };

  static constexpr Millis kEntryTtl = Heartbeats::kEntryTtl;

  QueueWait() = default;
  // `t0` was read before anything is sent (S2). `proposal` is the client's proposed fencing token at t0. Only
  // the nodes in `subscribed` can send us hand-over messages.
  QueueWait(const Setup& setup, Token token, Fencing proposal, NodeSet subscribed, Round round, Instant t0,
            Actions& out);

  void on_reply(Node node, Round round, Reply reply, Instant now, Actions& out);
  // Call this when a hand-over message reports that `node` has given us its key. `heartbeat` is the one that
  // the message names. `vote` is a grant, but it may be marked as not counted.
  void on_hand_over(Node node, Round heartbeat, const Reply& vote, Instant now, Actions& out);
  // Call this when the subscription to hand-over messages on `node` has begun or ended. Nodes hand no keys to
  // a client without a subscription. So when it begins, the client sends its request to that node again.
  // Returns true if it did.
  bool on_subscribed(Node node, bool subscribed, Actions& out);
  // Sends the next heartbeat if it is due. Returns true if it sent one.
  bool on_wake(Instant now, Actions& out);
  // Sends the next heartbeat soon, to collect new votes. If the lock was already won, but the votes expire
  // too soon for the caller, this continues the wait.
  void ask_soon(Instant now);
  // Moves our entry to an earlier position, with the next heartbeat.
  void move_forward(Arrival arrival, Instant now) {
    setup_.arrival = arrival;
    ask_soon(now);
  }

  [[nodiscard]] Outcome outcome() const { return outcome_; }
  [[nodiscard]] Instant deadline(Instant now) const;
  [[nodiscard]] Instant valid_until() const { return valid_until_; }  // only if won
  [[nodiscard]] Fencing fencing() const { return fencing_; }          // only if won, with a fencing token
  [[nodiscard]] Share share() const { return share_; }                // only if won
  [[nodiscard]] LiveVotes live_votes() const { return {counted().nodes, ends_}; }  // only if won
  // Only if won. Without a fencing token, the range is empty.
  [[nodiscard]] FencingRange fencing_range() const {
    return setup_.fenced ? FencingRange{counters_.first_unused(quorum()), fencing_} : FencingRange{};
  }
  // How long the latest heartbeat's entry lasts, and any key that comes of it.
  [[nodiscard]] Millis entry_ttl() const { return request_.stay; }
  [[nodiscard]] Micros round_trip() const { return heartbeats_.round_trip(); }

  // True if another client has a majority, according to the replies to the last two heartbeats. With `since`,
  // only the replies to that round and later ones count.
  [[nodiscard]] bool somebody_has_it(Instant now, Round since = {}) const {
    return view_.somebody_has(quorum(), others(), std::max(since, heartbeats_.previous()), now);
  }
  // Identifies a client that may have a majority, or is 0. See QueueView::possible_holder().
  [[nodiscard]] std::uint64_t possible_holder(Instant now) const {
    return view_.possible_holder(quorum(), others(), heartbeats_.previous(), now);
  }
  // True if some nodes gave us their keys although another client may have a majority. These nodes may have
  // lost the holder's key in a restart, and the holder will set it again.
  [[nodiscard]] bool keys_may_be_the_holders(Instant now) const {
    return split_since_ && early_beats_ > 0 &&
           view_.possible_holder(quorum(), others(), heartbeats_.latest(), now) != 0;
  }
  // Whether a refusal among votes() shows a key or a waiter of another client, and not just a free key.
  [[nodiscard]] bool has_met_rival() const;
  [[nodiscard]] bool mostly_unsubscribed() const { return subscribed_.count() < quorum(); }
  // When we joined the queue. None if fewer than a majority of the nodes have reported it.
  [[nodiscard]] Arrival arrival() const;
  // True if the replies to the first heartbeat won the lock, which means that the queue was empty.
  [[nodiscard]] bool won_at_once() const { return votes_.round() == first_round_ && !handed_over_; }

  // The votes for the latest heartbeat. While too few nodes have answered it, the votes for an earlier one.
  [[nodiscard]] const Votes& votes() const {
    const bool told = votes_.tally().verdict() != Verdict::pending || votes_before_.tally().nodes() == 0;
    return told ? votes_ : votes_before_;
  }
  [[nodiscard]] Round last_round() const { return last_round_; }
  // True if this round of requests only raised fencing counters. Such a round leaves no key and no queue
  // entry.
  [[nodiscard]] bool raised_in(Round round) const {
    return round != Round{} && std::find(raises_.begin(), raises_.end(), round) != raises_.end();
  }
  [[nodiscard]] std::optional<Round> raise_round() const {
    return raises_.front() != Round{} ? std::optional(raises_.front()) : std::nullopt;
  }
  // T0 of a heartbeat. None if the heartbeat is so old that its T0 is no longer stored.
  [[nodiscard]] std::optional<Instant> t0_of(Round heartbeat) const { return heartbeats_.t0_of(heartbeat); }
  [[nodiscard]] std::optional<Instant> end_of_votes(Round heartbeat) const {
    return heartbeats_.end_of_votes(heartbeat);
  }

  template <class V>
  void visit(V&& v);
  friend bool operator==(const QueueWait&, const QueueWait&) = default;

 private:
  void send_heartbeat(Instant now, Actions& out);
  [[nodiscard]] Micros too_long() const;
  [[nodiscard]] Micros least_validity() const;
  void plan(Instant now);
  [[nodiscard]] bool may_hear_of_holder(Instant now) const;
  void record_vote(Node node, Round heartbeat, Reply reply, Instant now);
  void record_refusal(Node node, Round heartbeat, const Reply& reply, Instant now);
  void drop_vote(Node node);
  void decide(Instant now, Actions& out);
  void on_majority(const Grant& grant, Instant now, Actions& out);
  void raise_counters(const Grant& grant, Actions& out);
  [[nodiscard]] SplitVotes split_votes(Instant now) const;
  [[nodiscard]] bool is_free(Instant now) const;
  // The largest group of nodes whose votes count together. Votes for different permits do not.
  [[nodiscard]] Shares::Group counted() const {
    if (setup_.sharing == Sharing::exclusive) return {voted_};
    return has_chosen_permit() ? shares_.group_for(request_.permit, voted_) : shares_.largest(voted_);
  }
  [[nodiscard]] bool has_chosen_permit() const { return request_.permit != Share::whole; }
  // True if a majority has voted for us, but not for the same permit.
  [[nodiscard]] bool permits_differ() const {
    return voted_.count() >= quorum() && counted().nodes.count() < quorum();
  }
  [[nodiscard]] NodeSet others() const { return NodeSet::first(setup_.nodes) - voted_; }
  [[nodiscard]] int quorum() const { return quorum_of(setup_.nodes); }
  [[nodiscard]] Round& vote_answers(Node node) { return vote_answers_[node]; }

  Setup setup_;
  EnterRequest request_;  // sent again with each heartbeat
  Fencing proposal_ = kNoFencing;
  Round first_round_{};
  Round last_round_{};
  std::array<Round, 4> raises_{};  // the latest rounds that raised counters, newest first
  Outcome outcome_ = Outcome::waiting;
  Votes votes_;         // for the latest heartbeat
  Votes votes_before_;  // for an earlier heartbeat; used while the latest has too few replies
  NodeSet voted_;       // nodes whose key is ours and whose vote counts
  NodeSet uncounted_;   // nodes whose key is ours but whose vote does not count
  Shares shares_;       // the share of the lock that each node in voted_ has given us
  Share share_ = Share::whole;
  VoteEnds ends_;
  PerNode<Round> vote_answers_{};  // for each node, the heartbeat that its vote answers
  Counters counters_;
  Fencing fencing_ = kNoFencing;  // the value to which the counters were last raised
  NodeSet subscribed_;
  QueueView view_;
  Heartbeats heartbeats_;
  Instant began_;
  bool handed_over_ = false;            // at least one hand-over message has arrived
  std::uint8_t early_beats_ = 0;        // heartbeats sent since the last new vote, while the votes are split
  std::optional<Instant> split_since_;  // we have some keys, but no majority of votes
  std::optional<Instant> unstored_since_;  // we have a majority, but it has not stored the fencing token
  Instant valid_until_;
};

template <class V>
void QueueWait::visit(V&& v) {
  votes_.visit(v);
  v(last_round_);
  for (Round& raised : raises_)
    if (raised != Round{}) v(raised);
  v(setup_.arrival);
  v(request_.take_free);
  if (has_chosen_permit()) v(request_.permit);
  v(outcome_);
  v(handed_over_);
  v(early_beats_);
  v(subscribed_);
  v(voted_);
  v(uncounted_);
  shares_.visit(voted_, v);
  ends_.visit(voted_, v);
  if (setup_.fenced) {
    counters_.visit(v);
    v(fencing_);
    v(proposal_);
    v(began_);
  }
  if (split_since_) v(*split_since_);
  if (unstored_since_) v(*unstored_since_);
  if (outcome_ == Outcome::won) v(valid_until_);
  heartbeats_.visit(v);
  NodeSet::first(setup_.nodes).each([&](Node node) { visit_node(v, node, [&] { v(vote_answers(node)); }); });
  view_.visit(setup_.nodes, v);
}

}  // namespace redlock::core
