#include "tests/model/sim/clients/liveness_checker.h"

#include <algorithm>
#include <utility>

#include "lock/core/base/ttl.h"
#include "lock/core/vote/validity.h"
#include "tests/model/sim/clients/process.h"
#include "tests/model/sim/nodes/ground_truth.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;

LivenessChecker::Id LivenessChecker::began(const Process& process, const std::string& name,
                                           const AcquireOptions& options) {
  calls_.push_back({process.name(), name, options, process.truth(), process.truth() - process.own_time()});
  return calls_.size() - 1;
}

void LivenessChecker::failed(Id id, const Process& process, ErrorCode why) {
  Call& call = calls_[id];
  call.ended = process.truth();
  call.paused = process.truth() - process.own_time() - call.paused;
  call.error = why;
  call.connected = process.links_changed_at() >= call.began;
}

void LivenessChecker::granted(Id id, const Process& process, core::Instant valid_until) {
  Call& call = calls_[id];
  call.granted = process.truth();
  // A key that is handed over for 4 s is first extended after 250 ms.
  const Micros delay = world_.swarm.wait_queue && core::ttl_of(call.options) > 4s ? 250ms : 0ms;
  const Micros extension = std::max(world_.swarm.lag_max, 2 * world_.swarm.delay_max + core::kSignalMargin);
  call.is_short = process.clocks().when(valid_until) - process.truth() < delay + extension;
}

void LivenessChecker::extended(Id id) {
  calls_[id].is_short = false;
  calls_[id].replacements = 0;
}

void LivenessChecker::replaced_connection(const Process& process) {
  for (Call& call : calls_)
    if (call.granted && call.ended == Micros::max() && call.who == process.name()) ++call.replacements;
}

void LivenessChecker::ended(Id id, const Process& process, bool is_lost) {
  calls_[id].ended = process.truth();
  calls_[id].is_lost = is_lost;
}

// The keys of a call remain until their removal arrives, which a hung node gets only when it recovers.
std::vector<const LivenessChecker::Call*> LivenessChecker::rivals_of(const Call& call) const {
  const bool has_recovered =
      world_.swarm.minority == Swarm::Minority::hung && call.ended >= world_.swarm.faults_stop;
  std::vector<const Call*> rivals;
  for (const Call& other : calls_) {
    const bool overlaps =
        other.began <= call.ended && (other.ended >= call.began - world_.swarm.lag_max || has_recovered);
    if (&other != &call && other.name == call.name && overlaps) rivals.push_back(&other);
  }
  return rivals;
}

// Follows the tries that were told of a holder, to the calls whose keys they may have met.
LivenessChecker::Rivalry LivenessChecker::rivalry_of(const Call& call) const {
  // Split votes take up to eight round trips, but no try waits longer than this.
  constexpr Micros kLongestTry = 30s;
  const auto ran_out_of_time = [&](const Call& one) {
    return 8 * world_.swarm.lag_max > kLongestTry && one.ended - one.began >= kLongestTry;
  };
  std::vector<const Call*> refused{&call};
  Rivalry found = Rivalry::all_refused;
  for (std::size_t i = 0; i < refused.size(); ++i)
    for (const Call* rival : rivals_of(*refused[i])) {
      if (rival->granted) return Rivalry::won;
      if (rival->options.wait != 0ms || rival->error != ErrorCode::contended || ran_out_of_time(*rival)) {
        found = Rivalry::abandoned;
      } else if (std::ranges::count(refused, rival) == 0) {
        refused.push_back(rival);
      }
    }
  return found;
}

bool LivenessChecker::is_excused(const Call& call, Exemptions& exemptions) const {
  const Micros trip = world_.swarm.lag_max;
  const bool has_rival = !rivals_of(call).empty();
  const bool tries = call.options.wait == 0ms;
  const Micros took = call.ended - call.began;
  if (tries && has_rival && call.error == ErrorCode::contended) {
    const Rivalry rivalry = rivalry_of(call);
    exemptions.count(Exemption::rival_keys, rivalry == Rivalry::won ? 0 : 1, 0);
    // Without the wait queue, nothing decides between tries that have split the votes.
    return rivalry != Rivalry::all_refused || !world_.swarm.wait_queue;
  }
  // A try that finds keys of others waits in the queue for only a second, if the nodes were fast until then.
  if (tries && has_rival && took >= std::min<Micros>(1s, core::ttl_of(call.options) * 3 / 4)) {
    exemptions.count(Exemption::rival_keys, rivalry_of(call) == Rivalry::won ? 0 : 1, 0);
    return true;
  }
  if (!call.options.wait) return false;
  const Micros ttl = core::ttl_of(call.options);
  const Micros usable = ttl - ttl / 100 - 2ms - call.options.min_validity;
  const Micros deadline = tries ? std::min(ttl * 3 / 4, usable) : Micros{*call.options.wait};
  // A new connection may take one attempt that times out, and one that succeeds. The second round for a
  // fencing token does not ask every node, so its votes may have to wait for the node lists of the others.
  // Keys from the wait queue are extended before the grant if the caller needs much of their TTL.
  const bool confirms = !tries && world_.swarm.wait_queue && call.options.min_validity > 0ms;
  const int trips = 1 + (call.options.fencing ? 2 : 0) + (call.connected ? 2 : 0) + (confirms ? 1 : 0);
  return took >= deadline - 1ms && (has_rival || std::min(deadline, usable) <= trip * trips + call.paused);
}

// The longest interval in which the call waited although nobody held its lock. The two rounds for a fencing
// token may take longer than min_validity allows. Such a call occupies the keys again and again, like a
// holder.
std::pair<Micros, Micros> LivenessChecker::waited_in_vain(const Call& call) const {
  const Micros until = std::min({call.granted.value_or(call.ended), call.ended, world_.queue.now()});
  std::vector<std::pair<Micros, Micros>> held{{until, until}};
  for (const Call& other : calls_) {
    const bool is_hopeless = other.options.fencing && other.options.min_validity > 0ms;
    const auto from = is_hopeless ? other.began : other.granted;
    if (other.name == call.name && from && *from < until)
      held.emplace_back(*from, std::min(other.ended, until));
  }
  std::ranges::sort(held);
  std::pair<Micros, Micros> longest{};
  Micros free_since = call.began;
  for (const auto& [from, to] : held) {
    if (from - free_since > longest.second - longest.first) longest = {free_since, from};
    free_since = std::max(free_since, to);
  }
  return longest;
}

// A distant replica may confirm a grant so late that no time is left to extend it.
bool LivenessChecker::kept_leases(Exemptions& exemptions) const {
  int excused = 0;
  for (const Call& call : calls_) {
    if (!call.granted) continue;
    const bool was_too_short = call.is_lost && call.is_short;
    exemptions.count(Exemption::short_grant, was_too_short ? 1 : 0);
    excused += was_too_short ? 1 : 0;
  }
  return world_.lost_leases <= excused;
}

std::vector<std::string> LivenessChecker::violations(const GroundTruth& truth, Exemptions& exemptions) const {
  std::vector<std::string> found;
  if (!world_.swarm.is_slow()) return found;
  for (const Call& call : calls_) {
    const auto report = [&](const std::string& rule, const std::string& what) {
      found.push_back(rule + ": " + call.who + ", which asked for " + call.name + " at " +
                      verify::seconds(call.began) + ", " + what + " at " + verify::seconds(call.ended));
    };
    if (call.granted) exemptions.count(Exemption::short_grant, call.is_lost && call.is_short ? 1 : 0);
    const bool was_cut = call.replacements > 0 && call.replacements <= world_.swarm.nodes;
    if (call.granted) exemptions.count(Exemption::replaced_connection, call.is_lost && was_cut ? 1 : 0);
    if (call.is_lost && !call.is_short && !was_cut) report("L9", "lost its lease");
    if (call.options.wait == 0ms) exemptions.count(Exemption::rival_keys, 0);
    if (call.error && !is_excused(call, exemptions))
      report(call.error == ErrorCode::contended ? "L13" : "L10",
             "failed with " + std::string(to_string(*call.error)));
    if (!world_.swarm.wait_queue) continue;  // callers that poll may split the votes any number of times
    const auto [from, to] = waited_in_vain(call);
    const Micros idle = to - from;
    const Micros limit = 8 * world_.swarm.lag_max + 3s;
    const bool was_split =
        idle > limit && idle <= limit * 3 / 2 && truth.were_votes_split(call.name, from, to);
    exemptions.count(Exemption::split_votes, was_split ? 1 : 0);
    if (idle > limit && !was_split)
      report("L10", "waited for a free lock for " + verify::seconds(idle) + ", and ended");
  }
  return found;
}

}  // namespace redlock::sim
