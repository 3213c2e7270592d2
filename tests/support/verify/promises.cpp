// For each lease, this file keeps its rounds: one request to every node, and the votes. A heartbeat, which a
// waiting client sends every second, is also a round.
#include "tests/support/verify/promises.h"

#include <algorithm>
#include <utility>

#include "tests/support/verify/validity.h"

namespace redlock::verify {
namespace {

TrueTime left(const TwoClocks& end, const TwoClocks& read) {
  return std::min(end.boot - read.boot, end.raw - read.raw);
}

TrueTime beyond(const TwoClocks& end, const TwoClocks& promise) {
  return std::max({end.boot - promise.boot, end.raw - promise.raw, TrueTime{0}});
}

}  // namespace

std::string brief(TokenId token) {
  return "t" + std::to_string(token.high) + "." + std::to_string(token.low);
}

bool Promises::sent(const std::string& who, TokenId token, const Request& request) {
  auto& lease = leases_[token];
  if (lease.who.empty()) lease.who = who;
  if (lease.who != who) violation_("S4: " + who + " sends for a token of another process");
  if (request.kind == Kind::clean_up) {
    lease.cleaning = true;
    return false;
  }
  if (lease.cleaning) violation_("S3: " + who + " raises " + brief(token) + " after its clean-up began");
  if (request.kind == Kind::confirm) return false;
  if (request.timeout > request.ttl / 4)
    violation_("a node may take longer than ttl/4: " + std::to_string(request.timeout.count()) + " us");
  if (!lease.rounds.empty() && lease.rounds.back().id == request.round) return false;
  const TrueTime ttl = request.ttl - drift(request.ttl);
  const bool is_heartbeat = request.kind == Kind::heartbeat;
  lease.rounds.push_back(
      {request.round, is_heartbeat, {request.sent.boot + ttl, request.sent.raw + ttl}, {}});
  return true;
}

void Promises::voted(TokenId token, const RoundId& round, int node, bool may_count) {
  if (!may_count) return;
  for (auto& known : leases_[token].rounds)
    if (known.id == round) known.votes.insert(node);
}

void Promises::restores(const std::string& who, TokenId token, const RoundId& round, const TwoClocks& now) {
  const auto confirms = [&](const Round& known) {
    return known.id == round && known.votes.size() >= quorum_ && left(known.promise, now) > TrueTime{0};
  };
  if (std::ranges::none_of(leases_[token].rounds, confirms))
    violation_("S3: " + who + " restores a key of " + brief(token) + " without a quorum's confirmation");
}

Promises::Lease* Promises::find(const std::string& who, TokenId token, std::string_view what) {
  const auto found = leases_.find(token);
  if (found != leases_.end()) return &found->second;
  violation_(who + " " + std::string(what) + " a token that was never sent");
  return nullptr;
}

// Whether a quorum voted for a lease that is valid until `end`. Votes for all heartbeats of a waiting client
// count together. Any other round needs a quorum of its own.
bool Promises::carries(const Lease& lease, const Round& round, const TwoClocks& end) const {
  if (!round.is_heartbeat) return round.votes.size() >= quorum_;
  std::set<int> votes;
  for (const auto& other : lease.rounds)
    if (other.is_heartbeat && beyond(end, other.promise) == TrueTime{0})
      votes.insert(other.votes.begin(), other.votes.end());
  return votes.size() >= quorum_;
}

Promises::Source Promises::learn_end(const std::string& who, Lease& lease, const Report& report,
                                     std::string_view what) {
  const auto& rounds = lease.rounds;
  const auto allows = [&](const Round& r) { return beyond(report.end, r.promise) == TrueTime{0}; };
  if (std::none_of(rounds.begin(), rounds.end(), allows)) {
    const auto by = rounds.empty() ? TrueTime{0} : beyond(report.end, rounds.back().promise);
    violation_("S2: " + who + " " + std::string(what) + " with an end beyond T0 + ttl - drift by " +
               std::to_string(by.count()) + " us");
  }
  Source source;
  // The client reports either the end that the lease already had, or a new one. A new end needs a round with
  // enough votes that are valid until then. Take the first such round.
  source.in_force = lease.held && report.end == lease.end;
  const auto by = std::find_if(rounds.begin(), rounds.end(),
                               [&](const Round& r) { return allows(r) && carries(lease, r, report.end); });
  if (by != rounds.end()) source.round = static_cast<std::size_t>(by - rounds.begin());
  if (!source.in_force && !source.round)
    violation_("S7: " + who + " " + std::string(what) +
               " by a round without a quorum of votes that count, at " + seconds(report.own) +
               " of its time");
  lease.end = report.end;
  lease.due = report.due;
  return source;
}

Promises::Source Promises::granted(const std::string& who, TokenId token, const Report& report,
                                   TrueTime min_left) {
  Lease* lease = find(who, token, "was granted");
  if (lease == nullptr) return {};
  if (lease->held) violation_("granted twice: " + brief(token));
  // Call learn_end() before `held` is set. If a lease is held, learn_end() also accepts its previous end. A
  // new lease has no previous end.
  const auto source = learn_end(who, *lease, report, "was granted");
  lease->held = true;
  lease->let_go = false;
  const auto remains = left(report.end, report.read);
  if (remains <= TrueTime{0} || remains < min_left)
    violation_("S2: " + who + " was granted a lease with " + std::to_string(remains.count()) + " us left");
  return source;
}

std::optional<Promises::Source> Promises::extended(const std::string& who, TokenId token,
                                                   const Report& report) {
  Lease* lease = find(who, token, "extended");
  if (lease == nullptr || lease->let_go) return std::nullopt;
  if (!lease->held) violation_("extended after its end: " + brief(token));
  if (left(report.end, report.read) < left(lease->end, report.read))
    violation_("S3: an extension shortened " + brief(token));
  if (report.own > lease->due) violation_("S3: an expired lease was revived: " + brief(token));
  return learn_end(who, *lease, report, "was extended");
}

bool Promises::lost(const std::string& who, TokenId token, TrueTime own) {
  Lease* lease = find(who, token, "lost");
  // A lease may end in the same loop iteration in which its holder releases it. The client may then still
  // report the loss, which is no fault.
  if (lease == nullptr || lease->let_go) return false;
  if (!lease->held) violation_("lost after its end: " + brief(token));
  lease->held = false;
  if (own > lease->due)
    violation_("L4: " + who + " was told of the loss of " + brief(token) + " at " + seconds(own) +
               " of its time, due by " + seconds(lease->due));
  return true;
}

void Promises::let_go(const std::string& who, TokenId token) {
  Lease* lease = find(who, token, "lets go");
  if (lease == nullptr) return;
  lease->held = false;
  lease->let_go = true;
}

void Promises::adopts(TokenId token) {
  const auto found = leases_.find(token);
  if (found != leases_.end()) found->second.rounds.clear();
}

void Promises::died(const std::string& who) {
  for (auto& [token, lease] : leases_)
    if (lease.who == who) lease.held = false;
}

void Promises::finish() {
  for (const auto& [token, lease] : leases_)
    if (lease.held) violation_("L4: nobody was told that " + brief(token) + " is over");
}

}  // namespace redlock::verify
