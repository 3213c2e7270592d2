// Removes the keys of a token from every node that may have one, after a release or a failed attempt. A
// release also has a result, which the replies of a majority decide. The removal continues in the background
// until no node can have a key (rule L3 in docs/internals/protocol.md):
//   - A node executes the requests of one connection in order. So if the connection still works, one definite
//     reply to the removal is enough.
//   - The connection may break before the node replies to the request for the key. If the server only hangs,
//     it may execute that request later, and set the key. So the client repeats the removal on the next
//     connection until such a key must have expired.
//   - A node that is down gets the removal when it is connected again. The client forgets the node once its
//     key must have expired. If the connection broke as described above, the client remembers the node for
//     ten minutes longer.
//
// A lease with min_hold is released in the same way. But until min_hold is over, the requests do not delete
// the keys: they set them to expire at its end.
#pragma once

#include <cstdint>
#include <optional>

#include "lock/core/messages/action.h"
#include "lock/core/messages/write_set.h"
#include "lock/core/vote/votes.h"

namespace redlock::core {

class Release {
 public:
  Release() = default;
  // With HandOver::ours_or_free, this releases a held lock: it asks all nodes and has a result. With any
  // other value, it removes the keys of a failed attempt or a lost lease: it asks only the nodes in the write
  // set, and has no result. `keep_until` is the end of min_hold, or Instant{} if there is none. `share` is
  // what the token had of the lock.
  Release(int nodes, Token token, HandOver hand_over, Millis ttl, const WriteSet& write_set, Instant now,
          Actions& out, Instant keep_until = {}, Share share = Share::whole);
  // Releases a lock for a caller that knows only the token. Hands over only keys that have this token, not
  // free ones.
  Release(int nodes, Token token, Instant now, Actions& out);

  void on_reply(Node node, Round round, const Reply& reply, Instant now, Actions& out);
  // Handles a late reply to a request that was sent for this token before the release began. The reply may
  // show that there is nothing to remove on the node.
  void on_earlier_reply(Node node, KeyRequest kind, const Reply& reply);
  void on_node_up(Node node, Instant now, Actions& out);
  void on_wake(Instant now, Actions& out);
  [[nodiscard]] std::optional<Instant> deadline(Instant now) const;

  // True if the result has been reported, or if there is none to report.
  [[nodiscard]] bool decided() const { return decided_; }
  // True if no node can have a key any more. The object can then be deleted.
  [[nodiscard]] bool done() const;
  [[nodiscard]] const Votes& votes() const { return votes_; }

  template <class V>
  void visit(V&& v) {
    votes_.visit(v);
    v(token_);
    v(hand_over_);
    v(decided_);
    v(had_);
    write_set_.visit(v);
    v(touched_);
    v(broken_);
    v(unanswered_);
    v(caught_up_);
    v(last_);
    v(key_ttl_);
    v(until_);
    if (keep_until_ != Instant{}) v(keep_until_);
    if (!decided_) v(answer_by_);
    NodeSet::first(votes_.tally().nodes()).each([&](Node node) {
      Cleanup& cleanup = at(node);
      visit_node(v, node, [&] {
        v(cleanup.state);
        v(cleanup.tries);
        if (cleanup.state == State::due) v(cleanup.due);
      });
    });
  }

  friend bool operator==(const Release&, const Release&) = default;

 private:
  enum class State : std::uint8_t { done, in_flight, node_down, due };
  struct Cleanup {
    State state = State::done;
    std::uint8_t tries = 0;
    Instant due{};
    friend bool operator==(const Cleanup&, const Cleanup&) = default;
  };

  Cleanup& at(Node node) { return cleanups_[node]; }
  [[nodiscard]] const Cleanup& at(Node node) const { return cleanups_[node]; }
  [[nodiscard]] NodeSet all() const { return NodeSet::first(votes_.tally().nodes()); }
  void send(NodeSet nodes, Instant now, Actions& out);
  void on_final_reply(Node node, const Reply& reply, Instant now);
  void again_later(Node node, Instant last, Instant now);
  void decide(bool timed_out, Actions& out);
  [[nodiscard]] bool key_may_live(Node node, Instant now) const;

  Token token_;
  HandOver hand_over_ = HandOver::ours_or_free;
  bool has_share_ = false;
  Millis ttl_{0};
  Votes votes_;
  WriteSet write_set_;
  NodeSet touched_;
  NodeSet broken_;
  NodeSet unanswered_;  // nodes whose reply for this token was outstanding when the release began
  NodeSet caught_up_;   // nodes that refused a removal, so they have executed all older requests
  NodeSet last_;        // nodes whose latest removal was sent after `until_`, so that no other is needed
  Millis key_ttl_{0};   // the longest ttl of any key of this token
  Instant until_;       // when the keys have expired on all nodes that answered every request
  Instant keep_until_;  // the end of min_hold; Instant{}: there is none
  Instant answer_by_;   // when the result is reported, even if too few nodes have answered
  bool decided_ = false;
  bool had_ = false;  // at least one node still had our key when it was released
  PerNode<Cleanup> cleanups_{};
};

}  // namespace redlock::core
