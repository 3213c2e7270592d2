// Decides whether a node's reply counts as a vote. judge_vote() is the only code that can make one count, in
// production, the simulator and the model checker alike. Its callers only collect the evidence.
//
// The rules are S6, S7, S11 to S13 and S18 in docs/internals/protocol.md, and C8 in
// docs/internals/cluster.md.
#pragma once

#include <cstdint>
#include <optional>
#include <variant>

#include "lock/core/messages/reply.h"

namespace redlock::core {

// Whether a node votes, which it does if `cause` is `none`. If that is `settling` or `own_clock`, `time_left`
// is the longest time until it votes again.
struct NodeVerdict {
  Cause cause = Cause::unverified;
  Millis time_left = kNoTimeLeft;
  friend constexpr bool operator==(const NodeVerdict&, const NodeVerdict&) = default;
};

// The result of one check (guard/guard.h), which concerns that node alone.
struct CheckResult {
  NodeVerdict verdict{};
  bool only_settles = false;     // and no former master can vote in its place
  bool settles_forever = false;  // as a replaced node does
  // ---- what the check has read, against which judge_vote() asserts its rules
  bool is_marked_master = false;  // its mark has its run ID and our settings
  bool is_verified = false;       // on this connection, and recently enough
  bool has_kept_data = false;     // it is not settling, and its replication ID is the mark's
  bool has_kept_keys = false;     // its eviction count is the mark's, and is known not to have been reset
};

// Whether the node's replicas have confirmed it as their master, or it has none. Only ReplicaProof
// (guard/replica_proof.h) can give the proof. It has no default, so code that forgets it does not compile.
class Proof {
 public:
  static constexpr Proof missing() { return Proof(false); }
  [[nodiscard]] constexpr bool is_given() const { return is_given_; }

 private:
  friend class ReplicaProof;
  constexpr explicit Proof(bool is_given) : is_given_(is_given) {}

  bool is_given_;
};

// The evidence with the guard off.
struct Unguarded {
  std::optional<NodeVerdict> duplicate{};  // set if the server may have voted as another node
};

// The evidence with the guard on. The defaults describe nodes that agree with the client's configuration.
struct Guarded {
  // What the marks of all nodes say about our settings (guard/marks.h).
  enum class Settings : std::uint8_t {
    accepted,
    awaits_reclaim,     // this node has others, but that only costs its own vote
    refused,            // a client with other settings may have a majority
    refused_by_silent,  // the same, but those nodes have fallen silent, and may have been healed since
  };
  // What the list of voting nodes says about this node (guard/voters.h).
  enum class Listing : std::uint8_t {
    listed,
    undecided,  // too few lists are known yet, or some node's mark is being reclaimed
    unlisted,
    outdated,  // unlisted, according to a copy that has expired
  };

  Proof proof;
  CheckResult check{};
  std::optional<NodeVerdict> duplicate{};
  Settings settings = Settings::accepted;
  Millis reclaim_time = kNoTimeLeft;  // how long a node settles once its mark is replaced
  Listing listing = Listing::listed;
  bool may_renew = false;  // a list that was read behind the vote allows it, and so do the marks
  bool is_hand_over = false;
  // Any reply to the agent may amount to a grant: after an error, its client reads the lock to learn whether
  // it has got it.
  bool is_for_agent = false;
};

// The evidence that a migrating slot, which has redirected a holder's extension, can vote for nobody else.
struct ClosedSlot {};

// The evidence that a holder adds: when the node's earlier vote for the same lease expires. `now` must be
// read after the reply has arrived, since an expired vote may have gone to another client.
struct EarlierVote {
  Instant end;
  Instant now;
};

struct Evidence : std::variant<Unguarded, Guarded, ClosedSlot, EarlierVote, Proof> {
  using variant::variant;
};

// Returns the reply with its standing. A vote stays unjudged while its listing is undecided. A rejected vote
// stays rejected, unless it is renewable and the evidence is an earlier vote that is still valid. A grant
// without the proof counts only when it is judged again with that proof as the evidence.
[[nodiscard]] Reply judge_vote(Reply reply, const Evidence& evidence);

// The verdict on the node itself, apart from the list of voting nodes.
[[nodiscard]] NodeVerdict verdict_on_node(const Guarded& node);

}  // namespace redlock::core
