// Records what happens in a simulated run, and passes it to the checkers of tests/support/verify. They check
// the rules of docs/internals/protocol.md. The observer knows the simulation's own time, and converts the
// times on the holders' clocks to it.
//
// A client in the wait queue sends a heartbeat every second, to renew its queue entries. If a lock has a
// minimum hold, it stays taken for that time, even if the holder releases it earlier.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "lock/client/client.h"
#include "lock/client/interface/host.h"
#include "tests/model/sim/clients/cohort_checker.h"
#include "tests/model/sim/clients/liveness_checker.h"
#include "tests/model/sim/world/clock.h"
#include "tests/model/sim/world/world.h"
#include "tests/support/verify/calls.h"
#include "tests/support/verify/crossings.h"
#include "tests/support/verify/history.h"
#include "tests/support/verify/kept_tokens.h"
#include "tests/support/verify/promises.h"
#include "tests/support/verify/rest.h"
#include "tests/support/verify/turns.h"

namespace redlock::sim {

class Process;
class Server;

class Observer {
 public:
  explicit Observer(World& world);

  // ---- what a process sends and receives. `may_count` is false if the node may have forgotten votes, so
  // that its vote must not count. `kept` is the node's fencing counter when it voted, if the node had the key
  // of `token`, and `share` is what it gave to the token.
  void sent(Process& process, int node, client::RequestTag tag, const core::Request& request,
            std::string_view key, core::Micros cap);
  void voted(int node, Token token, const client::RequestTag& tag, core::Share share, core::Fencing kept,
             bool may_count);
  // Called when a hand-over message arrives. The message names a heartbeat of the new holder. It counts as
  // the node's vote for that heartbeat.
  void handed(int node, const core::HandOverMessage& hand_over, bool may_count);

  // Whether a node that may have forgotten votes may still vote for `share` in this round (S12). `now` is the
  // process's time.
  [[nodiscard]] bool may_renew(int node, Token token, const client::RequestTag& tag, core::Share share,
                               core::Instant now);
  void renewed_without_key(Token token, const client::RequestTag& tag, core::Instant now);

  // ---- what the client reports to its caller
  void granted(Process& process, const std::string& name, const client::Granted& lease,
               core::Millis min_validity, core::Sharing sharing = core::Sharing::exclusive);
  void extended(Process& process, Token token, core::Instant end);
  void release_called(Process& process, Token token);
  // A node confirms that it keeps the key of a released lock for the rest of a minimum hold. The process sent
  // that request at `sent`, and asked for the time `left`.
  struct Kept {
    Token token;
    core::Share share = core::Share::whole;
  };
  void kept(const Process& process, int node, const Kept& what, core::Micros sent, core::Millis left);
  // The holder may rely on the validity that it was promised until it has stopped, even after a loss.
  void lost(Process& process, Token token);
  void stopped(Process& process, Token token);
  void detached(Process& process, Token token);
  // A process adopts a detached lease. The new lease keeps the token of the detached one.
  // Returns false if the checkers could not tell this adoption from what the process already does with it.
  [[nodiscard]] bool adopts(Process& process, Token token);
  void adoption_failed(Process& process, Token token) { leases_[alias(process, token)].is_in_use = false; }
  // The checkers follow one process for each token. So they know a lease that another process adopts by a
  // token of its own. Functions without a `process` expect that one.
  [[nodiscard]] Token alias(const Process& process, Token token) const;
  void died(Process& process);
  // Records a lease of a client that this observer does not follow.
  void held_by_outsider(const std::string& name, core::Micros from, core::Micros until) {
    history_.granted(from, "outsider", name, "outsider/" + std::to_string(from.count()), until);
  }

  [[nodiscard]] const verify::History& history() const { return history_; }
  verify::Calls& calls() { return calls_; }
  verify::Progress& progress() { return progress_; }
  verify::Turns& turns() { return turns_; }
  verify::Crossings& crossings() { return crossings_; }
  CohortChecker& cohorts() { return cohorts_; }
  LivenessChecker& liveness() { return liveness_; }
  void violation(std::string text);

  // ---- at the end of a run
  void check_leftovers(const std::vector<std::unique_ptr<Server>>& servers);
  void check_history();

  [[nodiscard]] const std::vector<std::string>& violations() const { return violations_; }
  [[nodiscard]] bool two_holders() const { return two_holders_; }
  [[nodiscard]] std::uint64_t grants() const { return history_.holds().size(); }
  // How late the client may report an event, because timers of the simulated machine may be late.
  [[nodiscard]] core::Micros slack() const {
    return world_.swarm.timer_late_max + world_.swarm.timer_lost_max * 2 + core::Micros{2000};
  }

 private:
  struct Lease {
    int process = 0;
    // The holder died or detached the lease. Its keys may then remain on nodes until they expire.
    bool abandoned = false;
    bool adopted = false;     // adopted after its holder had detached it
    bool is_in_use = false;   // the process holds or adopts it
    bool is_removed = false;  // the process has sent a removal
    bool has_alias = false;
    std::string detached_claim;  // the record of the holder that has detached it last
    std::string name;
    core::Sharing sharing = core::Sharing::exclusive;
    std::string claim;  // the name of its record in `history_`; empty before the grant
    core::Micros claimed_until{0};
    // The process's clocks, copied at the beginning of each round of requests. If the process's clocks stop
    // later, the copies run on. So the copies show when the lease truly ends.
    std::vector<ClockPair> clocks;
    std::map<core::Round, client::RequestTag> heartbeats;  // the heartbeats that were sent for its token
    // By the process's raw clock: when the votes of each round end, and the latest one of each node for each
    // share.
    std::map<verify::Promises::RoundId, core::Micros> round_ends;
    std::map<std::pair<int, core::Share>, core::Micros> vote_ends;
    std::set<verify::Promises::RoundId> extensions;  // by a holder
    core::Micros true_end{0};
    std::optional<core::Micros> release_called;   // when the holder released it
    core::Micros keep_end = core::Micros::max();  // end of its minimum hold
    core::Micros kept_late{0};  // until when its keys may remain because of the minimum hold
    // For each share and node: until when the node keeps it after the release, because of the minimum hold.
    std::map<core::Share, std::map<int, core::Micros>> kept_until;
  };
  [[nodiscard]] verify::Promises::Report report(const Process& process, core::Instant end) const;
  void learn_end(const Process& process, Lease& lease, core::Instant end,
                 const verify::Promises::Source& source);
  void excuse_late_adopter(const Process& process, Lease& lease) const;
  void claim(Process& process, Token token, Lease& lease);

  World& world_;
  verify::History history_;
  verify::Calls calls_;
  verify::Promises promises_;
  verify::KeptTokens kept_;
  verify::Progress progress_;
  verify::Turns turns_;
  verify::Crossings crossings_;
  CohortChecker cohorts_{[this](std::string text) { violation(std::move(text)); }};
  LivenessChecker liveness_{world_};
  std::map<Token, Lease> leases_;
  std::vector<std::string> violations_;
  bool two_holders_ = false;
};

}  // namespace redlock::sim
