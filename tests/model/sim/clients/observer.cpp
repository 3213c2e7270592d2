// Records what happens in a simulated run, for the checkers of the rules.
//
// If a lock has a minimum hold, it stays taken for that time, even if the holder releases it earlier. The
// release then asks the nodes to keep the key for the remaining time.
#include "tests/model/sim/clients/observer.h"

#include <algorithm>
#include <utility>

#include "lock/core/vote/validity.h"
#include "tests/model/sim/clients/process.h"
#include "tests/model/sim/nodes/server.h"
#include "tests/model/sim/world/severity.h"
#include "tests/support/verify/fencing_order.h"
#include "tests/support/verify/mutual_exclusion.h"

namespace redlock::sim {

using core::Instant;
using core::Micros;

namespace {

verify::TokenId id(Token token) {
  return {token.high, token.low};
}

verify::TwoClocks both(Instant at) {
  return {at.boot, at.raw};
}

// Each machine numbers its own slots.
verify::Promises::RoundId id(const client::RequestTag& tag) {
  const auto slot = std::uint64_t{tag.slot} * client::kMachines + static_cast<std::uint64_t>(tag.machine);
  return {slot, tag.generation, static_cast<std::uint64_t>(tag.round)};
}

verify::Promises::Kind kind_of(const core::Request& request) {
  using Kind = verify::Promises::Kind;
  if (core::is_cleanup(request)) return Kind::clean_up;
  if (std::holds_alternative<core::EnterRequest>(request)) return Kind::heartbeat;
  return core::is_vote(request) && !std::holds_alternative<core::RaiseRequest>(request) ? Kind::vote
                                                                                        : Kind::confirm;
}

// A KeepRequest keeps the key for the rest of a minimum hold. If a node executes it late by up to this time,
// the key remains longer, which is no fault.
constexpr Micros kLateKeep{2000000};

std::string brief(Token token) {
  return verify::brief(id(token));
}

}  // namespace

Observer::Observer(World& world)
    : world_(world),
      promises_(world.swarm.nodes, [this](std::string text) { violation(std::move(text)); }),
      kept_(world.swarm.nodes) {}

void Observer::violation(std::string text) {
  world_.trace(world_.queue.now(), "FAULT", text);
  constexpr std::size_t kMaxKept = 20;
  // Many liveness failures must not hide a later violation of safety.
  const std::size_t limit = is_liveness_failure(text, world_.swarm) ? kMaxKept : 2 * kMaxKept;
  if (violations_.size() < limit) violations_.push_back(std::move(text));
}

void Observer::sent(Process& process, int node, client::RequestTag tag, const core::Request& request,
                    std::string_view key, Micros cap) {
  const auto at = process.truth();
  const Token token = alias(process, core::token_of(request));
  const bool is_adoption_lock = key.starts_with(core::kOwnKeys);
  const core::Millis ttl = ttl_of(request);
  world_.trace(at, process.name(), "sends to node", node, request_name(request), key, "token", token.high,
               token.low, "ttl", ttl.count(), "round", static_cast<std::uint32_t>(tag.round), "cap",
               cap.count());
  auto& lease = leases_[token];
  if (lease.process == 0) lease.process = process.id() + 1;
  if (is_adoption_lock) lease.abandoned = true;
  if (core::is_cleanup(request)) lease.is_removed = true;
  // The minimum hold ends at `keep_end` if the node executes this request at once. If the node is late, the
  // key may remain until `kept_late`, which is no fault. The first request has the time that was left when
  // the holder released the lock. A process that stops in between sends it late.
  if (std::holds_alternative<core::KeepRequest>(request)) {
    const auto counted = lease.keep_end == Micros::max() ? lease.release_called.value_or(at) : at;
    lease.keep_end = std::min(lease.keep_end, counted + Micros{ttl});
    lease.kept_late = std::max(lease.kept_late, at + Micros{ttl} * 51 / 50 + kLateKeep);
  }
  if (const auto* enter = std::get_if<core::EnterRequest>(&request))
    lease.heartbeats.emplace(enter->heartbeat, tag);
  if (world_.swarm.guard && core::is_vote(request))
    lease.round_ends.try_emplace(id(tag), process.clocks().read(at).raw + Micros{ttl});
  if (const auto* extend = std::get_if<core::ExtendRequest>(&request); extend != nullptr && extend->heal) {
    // The client has decided on this request at some moment of the present loop iteration.
    const auto decided = both(process.clocks().read(world_.queue.now()));
    if (tag.machine == client::Machine::extension)
      promises_.restores(process.name(), id(token), {id(tag).slot, tag.generation, 1}, decided);
    else
      lease.extensions.insert(id(tag));
  }
  const bool begins =
      promises_.sent(process.name(), id(token),
                     {kind_of(request), id(tag), both(process.clocks().read(at)), Micros{ttl}, cap});
  if (begins) lease.clocks.push_back(process.clocks());
}

void Observer::voted(int node, Token token, const client::RequestTag& tag, core::Share share,
                     core::Fencing kept, bool may_count) {
  promises_.voted(id(token), id(tag), node, may_count);
  if (!may_count) return;
  kept_.kept(id(token), node, static_cast<std::uint64_t>(kept));
  if (const auto lease = leases_.find(token); lease != leases_.end()) {
    Micros& end = lease->second.vote_ends[{node, share}];
    end = std::max(end, lease->second.round_ends[id(tag)]);
  }
}

// A vote for one permit does not keep the node from giving another permit to somebody else. A vote for the
// whole lock does, so it covers every share.
bool Observer::may_renew(int node, Token token, const client::RequestTag& tag, core::Share share,
                         Instant now) {
  const auto lease = leases_.find(token);
  if (lease == leases_.end() || !lease->second.extensions.contains(id(tag))) return false;
  auto& ends = lease->second.vote_ends;
  return now.raw < std::max(ends[{node, share}], ends[{node, core::Share::whole}]);
}

void Observer::renewed_without_key(Token token, const client::RequestTag& tag, Instant now) {
  const auto lease = leases_.find(token);
  if (lease == leases_.end() || !world_.dropped_keys_at) return;
  const Micros settles_for =
      *world_.dropped_keys_at + world_.swarm.max_ttl + world_.swarm.grace - world_.queue.now();
  if (lease->second.round_ends[id(tag)] > now.raw + settles_for) return;
  for (const auto& [vote, end] : std::map(lease->second.vote_ends))
    if (may_renew(vote.first, token, tag, vote.second, now))
      voted(vote.first, token, tag, vote.second, core::kNoFencing, true);
}

void Observer::handed(int node, const core::HandOverMessage& hand_over, bool may_count) {
  const auto lease = leases_.find(hand_over.token);
  if (lease == leases_.end()) return violation("L5: a node handed a key to a token that no client sent");
  const auto tag = lease->second.heartbeats.find(hand_over.heartbeat);
  if (tag == lease->second.heartbeats.end())
    return violation("L5: a hand-over message answers a heartbeat that was never sent: " +
                     brief(hand_over.token));
  voted(node, hand_over.token, tag->second, hand_over.share, hand_over.fencing, may_count);
}

// Describes the end of a lease as the client reports it, for the checker in verify/promises.h. The client may
// have decided this at any moment of the present loop iteration. So the checker counts the remaining validity
// from the start of the iteration.
//
// `due` is when the holder must know that the lease is over. That is never before now, because the holder
// learns of this end only now.
verify::Promises::Report Observer::report(const Process& process, Instant end) const {
  const auto at = process.truth();
  const Instant read = process.clocks().read(world_.queue.now());
  const auto due = std::max(process.clocks().when(end), at) + slack() - (at - process.own_time());
  return {both(end), both(read), process.own_time(), due};
}

void Observer::learn_end(const Process& process, Lease& lease, Instant end,
                         const verify::Promises::Source& source) {
  if (source.in_force) return;
  lease.true_end = (source.round ? lease.clocks.at(*source.round) : process.clocks()).when(end);
}

void Observer::granted(Process& process, const std::string& name, const client::Granted& grant,
                       core::Millis min_validity, core::Sharing sharing) {
  const auto at = process.truth();
  world_.trace(at, process.name(), "GRANTED", name, brief(grant.token), "until",
               verify::seconds(process.clocks().when(grant.valid_until)));
  const Token token = alias(process, grant.token);
  auto& lease = leases_[token];
  lease.is_in_use = true;
  // An adopted lease has the token of the detached one. End the record of the detached lease here; claim()
  // begins a new one.
  if (!lease.adopted) lease.sharing = sharing;
  if (lease.adopted) {
    history_.ended(at, leases_[grant.token].detached_claim, verify::Ending::released);
    lease.sharing = leases_[grant.token].sharing;
    lease.claimed_until = Micros{0};
    lease.abandoned = false;
  }
  // A lease that another caller has passed on also gets a record of its own.
  if (std::exchange(lease.release_called, std::nullopt)) lease.claimed_until = Micros{0};
  const auto source =
      promises_.granted(process.name(), id(token), report(process, grant.valid_until), Micros{min_validity});
  learn_end(process, lease, grant.valid_until, source);
  lease.name = name;
  claim(process, token, lease);
  // An adopted lease keeps its fencing token, which was recorded at the first grant.
  if (grant.fencing == core::kNoFencing || lease.adopted) return;
  const auto fencing = static_cast<std::uint64_t>(grant.fencing);
  history_.fenced(lease.claim, fencing);
  if (auto unkept = kept_.granted(process.name(), id(grant.token), fencing)) violation(std::move(*unkept));
}

// Records that the process has the lock until `true_end`. This is when the lease would end if the process's
// clocks had never stopped. A process whose clocks stopped believes in a later end, and may extend the lease
// after `true_end`. It did not have the lock in between, so the extension begins a new record.
void Observer::claim(Process& process, Token token, Lease& lease) {
  const auto at = process.truth();
  if (lease.true_end <= at) return;
  if (!lease.claim.empty() && lease.claimed_until >= at) {
    history_.extended(lease.claim, lease.true_end);
  } else {
    lease.claim = lease.claim.empty() ? brief(token) : lease.claim + "'";
    history_.granted(at, process.name(), lease.name, lease.claim, lease.true_end);
    history_.shared(lease.claim, static_cast<std::uint16_t>(lease.sharing));
  }
  lease.claimed_until = std::max(lease.claimed_until, lease.true_end);
}

void Observer::extended(Process& process, Token token, Instant end) {
  token = alias(process, token);
  world_.trace(process.truth(), process.name(), "EXTENDED", brief(token), "until",
               verify::seconds(process.clocks().when(end)));
  const auto source = promises_.extended(process.name(), id(token), report(process, end));
  if (!source) return;
  auto& lease = leases_[token];
  learn_end(process, lease, end, *source);
  claim(process, token, lease);
}

// An adopter that resumes long after its lease has ended must leave the keys alone (S15).
void Observer::excuse_late_adopter(const Process& process, Lease& lease) const {
  if (lease.adopted && process.truth() > lease.true_end + Micros{world_.swarm.max_ttl} * 49 / 100)
    lease.abandoned = true;
}

void Observer::release_called(Process& process, Token token) {
  token = alias(process, token);
  world_.trace(process.truth(), process.name(), "RELEASES", brief(token));
  promises_.let_go(process.name(), id(token));
  history_.ended(process.truth(), leases_[token].claim, verify::Ending::released);
  leases_[token].release_called = process.truth();
  excuse_late_adopter(process, leases_[token]);
}

// Nobody may get a released lock while a quorum of nodes keeps the same share of it for the minimum hold. So
// record this time as if a client called "nobody" had the lock. The checkers then report any client that gets
// it. The clocks of node and process may each be wrong by 1 %, so the record ends a little earlier.
void Observer::kept(const Process& process, int node, const Kept& what, Micros sent, core::Millis left) {
  const auto at = process.truth();
  auto& lease = leases_[what.token];
  auto& kept_until = lease.kept_until[what.share];
  const auto quorum = static_cast<std::size_t>(world_.swarm.nodes) / 2 + 1;
  const bool known = kept_until.size() >= quorum;
  kept_until[node] = std::min(sent + Micros{left}, lease.keep_end) - Micros{left} / 50 - Micros{5000};
  if (known || kept_until.size() < quorum) return;
  std::vector<Micros> ends;
  for (const auto& [who, end] : kept_until) ends.push_back(end);
  const auto end = *std::min_element(ends.begin(), ends.end());
  world_.trace(at, process.name(), "KEPT", brief(what.token), "until", verify::seconds(end));
  if (end <= at) return;
  history_.granted(at, "nobody", lease.name, lease.claim + "/kept", end);
  history_.shared(lease.claim + "/kept", static_cast<std::uint16_t>(lease.sharing));
}

void Observer::lost(Process& process, Token token) {
  token = alias(process, token);
  world_.trace(process.truth(), process.name(), "LOST", brief(token));
  ++world_.lost_leases;
  excuse_late_adopter(process, leases_[token]);
  if (promises_.lost(process.name(), id(token), process.own_time()))
    history_.detached(leases_[token].claim, core::kSignalMargin * 51 / 50);  // by the process's clocks
}

void Observer::stopped(Process& process, Token token) {
  token = alias(process, token);
  world_.trace(process.truth(), process.name(), "STOPS", brief(token));
  excuse_late_adopter(process, leases_[token]);
  history_.ended(process.truth(), leases_[token].claim, verify::Ending::lost);
}

// The record of the lease does not end here: the process may use a detached lease until its validity ends.
void Observer::detached(Process& process, Token token) {
  leases_[token].detached_claim = leases_[alias(process, token)].claim;
  token = alias(process, token);
  leases_[token].is_in_use = false;
  promises_.let_go(process.name(), id(token));
  history_.detached(leases_[token].claim, core::kSignalMargin);
  leases_[token].abandoned = true;
}

Token Observer::alias(const Process& process, Token token) const {
  const auto lease = leases_.find(token);
  if (lease == leases_.end() || !lease->second.has_alias || lease->second.process == process.id() + 1)
    return token;
  return {token.high, token.low + static_cast<std::uint64_t>(process.id() + 1) * 1000000000};
}

bool Observer::adopts(Process& process, Token token) {
  if (leases_[token].process != process.id() + 1) leases_[token].has_alias = true;
  token = alias(process, token);
  auto& lease = leases_[token];
  if (lease.is_in_use || lease.is_removed) return false;
  promises_.adopts(id(token));
  lease.adopted = lease.is_in_use = true;
  lease.clocks.clear();
  return true;
}

void Observer::died(Process& process) {
  calls_.died(process.name());
  history_.died(process.truth(), process.name());
  promises_.died(process.name());
  for (auto& [token, lease] : leases_)
    if (lease.process == process.id() + 1) lease.abandoned = true;
}

void Observer::check_leftovers(const std::vector<std::unique_ptr<Server>>& servers) {
  verify::Leftovers leftovers;
  // Locks of agents stay until they expire.
  const auto is_known = [this](Token token) { return !world_.swarm.agents || leases_.contains(token); };
  for (const auto& [token, lease] : leases_)
    if (lease.abandoned || lease.kept_late > world_.queue.now()) leftovers.excuse(id(token));
  for (const auto& token : world_.very_late) leftovers.excuse(id(token));
  for (const auto& server : servers) {
    for (const auto& [key, stored] : server->redis().live_tokens(world_.queue.now())) {
      if (world_.very_late.contains(stored)) continue;  // a reservation is excused by its own token
      const Token reserver = record::reservation_of(stored);
      const Token token = leases_.contains(reserver) ? reserver : stored;
      if (is_known(token)) leftovers.found("node" + std::to_string(server->index()), key, id(token));
    }
    for (const auto& [key, token] : server->redis().live_entries(world_.queue.now()))
      if (is_known(token))
        leftovers.found("node" + std::to_string(server->index()), "a queue entry for " + key, id(token));
  }
  for (auto& left : leftovers.violations()) violation(std::move(left));
}

void Observer::check_history() {
  if (world_.swarm.keeps_leases && world_.lost_leases > 0)
    violation("L7: a restart of the nodes ended a lease");
  for (auto& stuck : progress_.violations()) violation(std::move(stuck));
  if (world_.swarm.check_turns)
    for (auto& unfair : turns_.violations()) violation(std::move(unfair));
  // In a ring, each caller takes two neighbouring locks again and again. A call may be overtaken by at most
  // as many later calls as there are callers (rule L6).
  const int callers = world_.swarm.processes * world_.swarm.several;
  if (world_.swarm.ring_sections > 0)
    for (auto& unfair : crossings_.violations(static_cast<std::size_t>(callers)))
      violation(std::move(unfair));
  promises_.finish();
  for (const auto& late : calls_.violations()) violation("L2: " + late);
  for (const auto& missing : calls_.unanswered()) violation("L2: " + missing);
  for (const auto& overlap : verify::overlaps(history_)) {
    two_holders_ = true;
    violation("S1: " + verify::describe(overlap));
  }
  for (const auto& disorder : verify::disorders(history_)) violation("S5: " + verify::describe(disorder));
}

}  // namespace redlock::sim
