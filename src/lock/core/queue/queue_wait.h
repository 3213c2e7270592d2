// One wait in the queue of a lock, under one token. The client stores a queue entry on every node, and
// renews it with a *heartbeat*: every second, or less often if many clients wait before it. A node that
// gives its key to the client votes for it. check_grant() (grant.h) decides when the votes are enough to
// win the lock. queue_view.h stores what the nodes report about other clients.
//
// A node votes for this client in one of two ways:
//   - It answers a heartbeat: its key was free, or is ours already.
//   - It hands its key over when another client releases the lock, and a hand-over message reports that.
// A hand-over message does not show its own age, but it names a heartbeat. So its vote is valid from T0 of
// that heartbeat, the time just before the heartbeat was sent. Votes for different heartbeats count together,
// each with its own end (rule S2 in docs/internals/protocol.md).
//
// Nodes may give their keys to different clients, so that no client has a majority. A client with too few
// votes therefore asks who has the other keys, and acts on the answer. `Outcome` below explains the actions:
//   who has the other keys                | outcome
//   one client has a majority             | waiting, since we are probably next; after 2 s withdraw
//   split, a client before us has some    | give_back
//   split, we are first in the queue      | waiting, since the others give back; after 2 s back_off
//   one client may have a majority, with  | as if split, but withdraw instead of back_off, and instead of a
//   nodes that do not answer or vote      | second give_back: a holder needs these nodes for its extension
//   we have different permits             | waiting, while the nodes exchange them; then pause
//   too few nodes answer us               | back_off: other clients may reach more nodes
//
// Nodes that execute two releases in opposite order give two clients opposite permits. Giving these back
// would only pass the mismatch on. So each client chooses one of its permits, and its heartbeats ask for that
// one instead of the others. A node may then give the others away, so votes for them never count again.
//
// On a slow network, the heartbeats follow the replies: none is sent early while a majority has yet to answer
// the last one. If that takes a second, they also ask for entries and keys that last for the lease's whole
// TTL.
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
#include "lock/core/queue/queue_view.h"
#include "lock/core/vote/fencing.h"
#include "lock/core/vote/grant.h"
#include "lock/core/vote/live_votes.h"
#include "lock/core/vote/validity.h"
#include "lock/core/vote/votes.h"

namespace redlock::core {

class QueueWait {
 public:
  enum class Outcome : std::uint8_t {
    waiting,
    won,
    give_back,  // hand our keys to the clients before us, and wait on at our position
    withdraw,   // delete our keys without handing them over, since they may be the holder's; wait on
    pause,      // hand our keys over, pause, and wait on at our position
    back_off    // hand our keys over, pause, and join the end of the queue
  };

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

  // The TTL of a queue entry, and of a key that is handed over to it. Both count from the client's last
  // heartbeat. So however many waiting clients hang at once, they delay the others by at most this time.
  static constexpr Millis kEntryTtl{4000};
  static constexpr Micros kHeartbeatEvery{1000000};
  // The longest time between heartbeats, for a client far back in the queue. If all clients before it hang,
  // only its own heartbeat can make the nodes skip them. So longer entries would mean longer stalls.
  static constexpr Micros kHeartbeatSeldom{3000000};
  // The time between heartbeats while fewer than a majority of the nodes can send us hand-over messages. We
  // then find most keys that were handed to us only by asking.
  static constexpr Micros kHeartbeatUnsubscribed{250000};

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
  [[nodiscard]] Micros round_trip() const { return setup_.round_trip; }

  // True if another client has a majority, according to the replies to the last two heartbeats.
  [[nodiscard]] bool somebody_has_it(Instant now) const {
    return view_.somebody_has(quorum(), others(), heartbeats_[1].round, now);
  }
  // Identifies a client that may have a majority, or is 0. See QueueView::possible_holder().
  [[nodiscard]] std::uint64_t possible_holder(Instant now) const {
    return view_.possible_holder(quorum(), others(), heartbeats_[1].round, now);
  }
  // True if some nodes gave us their keys although another client may have a majority. These nodes may have
  // lost the holder's key in a restart, and the holder will set it again.
  [[nodiscard]] bool keys_may_be_the_holders(Instant now) const {
    return too_few_ && probes_ > 0 &&
           view_.possible_holder(quorum(), others(), heartbeats_.front().round, now) != 0;
  }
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
  [[nodiscard]] std::optional<Instant> t0_of(Round heartbeat) const;
  [[nodiscard]] std::optional<Instant> end_of_votes(Round heartbeat) const;

  template <class V>
  void visit(V&& v);
  friend bool operator==(const QueueWait&, const QueueWait&) = default;

 private:
  static constexpr std::size_t kHeartbeatsKnown = 6;
  struct Heartbeat {
    Round round{};
    bool is_slow = false;  // it asked for `slow_key_ttl`
    Instant t0;
    friend bool operator==(const Heartbeat&, const Heartbeat&) = default;
  };

  void send_heartbeat(Instant now, Actions& out);
  [[nodiscard]] const Heartbeat* find(Round heartbeat) const;
  [[nodiscard]] Millis key_ttl(const Heartbeat& heartbeat) const {
    return heartbeat.is_slow ? std::max(setup_.key_ttl, setup_.slow_key_ttl) : setup_.key_ttl;
  }
  // Whether a majority has voted on the latest heartbeat, or can no longer do so.
  [[nodiscard]] bool is_answered() const {
    return answered_.count() >= quorum() || failed_.count() > setup_.nodes - quorum();
  }
  [[nodiscard]] Micros pace() const;
  [[nodiscard]] Micros too_long() const;
  [[nodiscard]] Micros least_validity() const;
  void plan(Instant now);
  void record_vote(Node node, Round heartbeat, Reply reply, Instant now);
  void record_refusal(Node node, Round heartbeat, const Reply& reply, Instant now);
  void drop_vote(Node node);
  void decide(Instant now, Actions& out);
  void on_majority(const Grant& grant, Instant now, Actions& out);
  void raise_counters(const Grant& grant, Actions& out);
  void on_split_votes(Instant now);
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
  [[nodiscard]] Round& vote_answers(Node node) {
    return vote_answers_[static_cast<std::size_t>(index(node))];
  }

  Setup setup_;
  EnterRequest request_;  // sent again with each heartbeat
  Fencing proposal_ = kNoFencing;
  Round first_round_{};
  Round last_round_{};
  std::array<Round, 4> raises_{};  // the latest rounds that raised counters, newest first
  Outcome outcome_ = Outcome::waiting;
  Votes votes_;         // for the latest heartbeat
  Votes votes_before_;  // for an earlier heartbeat; used while the latest has too few replies
  NodeSet answered_;    // nodes that have granted or refused the latest heartbeat
  NodeSet failed_;      // nodes that will do neither, or whose vote does not count
  NodeSet voted_;       // nodes whose key is ours and whose vote counts
  NodeSet uncounted_;   // nodes whose key is ours but whose vote does not count
  Shares shares_;       // the share of the lock that each node in voted_ has given us
  Share share_ = Share::whole;
  VoteEnds ends_;
  std::array<Round, kMaxNodes> vote_answers_{};  // for each node, the heartbeat that its vote answers
  Counters counters_;
  Fencing fencing_ = kNoFencing;  // the value to which the counters were last raised
  NodeSet subscribed_;
  QueueView view_;
  std::array<Heartbeat, kHeartbeatsKnown> heartbeats_{};  // newest first
  Instant began_;
  Instant next_heartbeat_;
  Micros slowest_{0};  // the slowest recent reply of any node
  bool hurried_ = false;
  bool handed_over_ = false;          // at least one hand-over message has arrived
  std::uint8_t probes_ = 0;           // heartbeats sent since the last new vote, while the votes are split
  std::optional<Instant> too_few_;    // since when we have some votes but no majority
  std::optional<Instant> unsettled_;  // since when we have a majority that has not stored the fencing token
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
  v(hurried_);
  v(handed_over_);
  v(probes_);
  v(subscribed_);
  v(is_answered());
  if (!is_answered()) v(answered_);
  if (!is_answered()) v(failed_);
  v(setup_.round_trip);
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
  v(next_heartbeat_);
  v(slowest_);
  if (too_few_) v(*too_few_);
  if (unsettled_) v(*unsettled_);
  if (outcome_ == Outcome::won) v(valid_until_);
  for (Heartbeat& heartbeat : heartbeats_) {
    v(heartbeat.round);
    if (heartbeat.round != Round{}) v(heartbeat.t0);
    if (heartbeat.is_slow) v(heartbeat.is_slow);
  }
  NodeSet::first(setup_.nodes).each([&](Node node) { visit_node(v, node, [&] { v(vote_answers(node)); }); });
  view_.visit(setup_.nodes, v);
}

}  // namespace redlock::core
