// Checks what the client tells holders about their leases, by these rules of docs/internals/protocol.md:
//   - S2: no lease ends later than T0 + ttl − drift of the round that won it, and some validity is left at
//     the grant.
//   - S3: an extension neither shortens a lease nor revives it. After the client began to remove a key, it
//     sends no request that extends the key's TTL.
//   - S4: no client sends a request for another client's token.
//   - S7: a round grants or extends a lease only with a quorum of votes that may count.
//   - L4: the holder learns in time that its lease has ended.
//
// A round is one request to every node, and the answers. T0 is the time before the first of these requests. A
// client in the wait queue sends a heartbeat every second, which is a round of its own. Votes for several
// heartbeats count together, each until the end that its own heartbeat allows.
//
// The checker has its own version of these rules, so that a mistake in the core cannot hide itself.
//
// It uses two kinds of time. The end of a lease is a time on the holder's two clocks. Whether the holder was
// told in time is measured in the holder's own time. That time stands still while the holder's process is
// stopped, because a stopped process cannot react.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tests/support/verify/history.h"

namespace redlock::verify {

// The random number that names a lock's holder. In the simulator it is not random: `high` names the process,
// and `low` the attempt.
struct TokenId {
  std::uint64_t high = 0;
  std::uint64_t low = 0;
  friend auto operator<=>(const TokenId&, const TokenId&) = default;
};
[[nodiscard]] std::string brief(TokenId token);

// A time on both clocks of a process, CLOCK_BOOTTIME and CLOCK_MONOTONIC_RAW. Validity ends as soon as either
// clock reaches the end.
struct TwoClocks {
  TrueTime boot{0};
  TrueTime raw{0};
  friend bool operator==(const TwoClocks&, const TwoClocks&) = default;
};

class Promises {
 public:
  struct RoundId {
    std::uint64_t slot = 0;
    std::uint64_t generation = 0;
    std::uint64_t round = 0;
    friend auto operator<=>(const RoundId&, const RoundId&) = default;
  };
  enum class Kind : unsigned char {
    vote,       // asks for the lock or extends the lease: needs a quorum in its own round
    heartbeat,  // a heartbeat of a waiting client: votes for several heartbeats count together
    confirm,    // raises a fencing counter or reads the wait queue: extends no lease
    clean_up    // gives the token up: its key is removed or left to expire, and its queue entry removed
  };
  struct Request {
    Kind kind = Kind::vote;
    RoundId round;
    TwoClocks sent;  // T0, if this is the first request of its round
    TrueTime ttl{0};
    TrueTime timeout{0};  // how long the client waits for the node's reply, at most
  };
  // What the client tells a holder about a grant or an extension.
  struct Report {
    TwoClocks end;    // when the lease's validity ends
    TwoClocks read;   // the holder's clocks when the client decided
    TrueTime own{0};  // the holder's own time when the client decided
    // By when the holder must learn that validity is over, in its own time.
    TrueTime due{0};
  };
  // Why the client may report this end of a lease. `in_force`: the lease already had this end. `round`: the
  // first round with enough votes that are valid until then. Rounds are counted from 0.
  struct Source {
    bool in_force = false;
    std::optional<std::size_t> round;
  };

  Promises(int nodes, std::function<void(std::string)> on_violation)
      : quorum_(static_cast<std::size_t>(nodes / 2 + 1)), violation_(std::move(on_violation)) {}

  // Returns true if this request is the first of a round of votes.
  bool sent(const std::string& who, TokenId token, const Request& request);
  void voted(TokenId token, const RoundId& round, int node, bool may_count);
  // A client that knows only the token sets a missing key. `round` must have confirmed the lease until `now`.
  void restores(const std::string& who, TokenId token, const RoundId& round, const TwoClocks& now);

  Source granted(const std::string& who, TokenId token, const Report& report, TrueTime min_left);
  // Returns nothing if the holder has released or detached the lease. Then the client reports the result of
  // an older request, which is not checked.
  std::optional<Source> extended(const std::string& who, TokenId token, const Report& report);
  // Returns false if the holder has released or detached the lease. Then it need not be told of the loss.
  bool lost(const std::string& who, TokenId token, TrueTime own);
  // The holder released or detached the lease.
  void let_go(const std::string& who, TokenId token);
  // Another process adopts the detached lease. Votes from earlier rounds do not count for it.
  void adopts(TokenId token);
  void died(const std::string& who);
  // Called at the end of a run, when all leases are over. Reports each holder that was not told so.
  void finish();

 private:
  struct Round {
    RoundId id;
    bool is_heartbeat = false;
    TwoClocks promise;  // the latest end that the round allows, on each of the two clocks
    std::set<int> votes;
  };
  struct Lease {
    std::string who;
    bool held = false;
    bool let_go = false;
    bool cleaning = false;
    std::vector<Round> rounds;
    TwoClocks end;
    TrueTime due{0};
  };
  Lease* find(const std::string& who, TokenId token, std::string_view what);
  [[nodiscard]] bool carries(const Lease& lease, const Round& round, const TwoClocks& end) const;
  Source learn_end(const std::string& who, Lease& lease, const Report& report, std::string_view what);

  std::size_t quorum_;
  std::function<void(std::string)> violation_;
  std::map<TokenId, Lease> leases_;
};

}  // namespace redlock::verify
