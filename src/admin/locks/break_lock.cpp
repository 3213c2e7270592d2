// Breaks a lock in four steps:
// 1. Read the lock's key on every node.
// 2. Take the keys over: set the key to a new token on every node.
// 3. Wait until the holder's lease must have ended.
// 4. Delete the keys.
//
// This is safe for the following reasons:
// - When a quorum of the nodes has the new token, the holder cannot extend its lease any more.
// - The holder may have extended its lease on a quorum of the nodes just before the takeover. Two quorums
//   share at least one node. On that node, the takeover finds a key that lives at least as long as the lease.
//   So the wait lasts for the longest TTL that the takeover found on any node, plus the drift.
// - A node that settles may have lost that key, so the wait then lasts for max_ttl. A holder can also renew
//   its vote on a node that loses the new token. So unless a quorum still has that token after the wait, the
//   steps are repeated. They also are if the only node is a slot that has migrated keys, since the holder
//   then needs no key (rule C8).
// - A long lock of an agent counts as max_ttl. That outlasts the lease under which an agent may set its keys
//   again.
// - The clock of the wait stops while this machine is suspended. That only makes the wait longer.
// - The new keys live longer than the wait, so no other client gets a majority before the wait ends. If this
//   process is killed, the new keys expire by themselves.
//
// If the takeover succeeds on fewer nodes than a quorum, the holder may still rely on the keys that were
// replaced. Deleting them could give another client a majority, so they are left to expire.
#include <algorithm>
#include <chrono>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "admin/access/key_probe.h"
#include "admin/access/node_admin.h"
#include "admin/access/node_probe.h"
#include "admin/access/one_shot.h"
#include "admin/base/unanswered.h"
#include "admin/base/verdict.h"
#include "lock/core/vote/validity.h"
#include "redlock/admin.h"
#include "redlock/node_url.h"

namespace redlock::admin {
namespace {

using core::Millis;
using Clock = std::chrono::steady_clock;

// The keys that take_over() sets live this much longer than the wait. The wait begins only when all nodes
// have answered, so it ends later if a node is slow. The keys must not expire before that.
constexpr Millis kMargin{2000};
// How often `progress` is called and `stop` is checked during the wait.
constexpr Millis kTick{100};
constexpr int kMaxTakeovers = 3;
constexpr const char* kHolderChanged = "the holder has changed, so the lock was not broken; inspect it again";

Millis with_drift(Millis ttl) {
  return std::chrono::ceil<Millis>(ttl + core::drift(ttl));
}

bool has_key(const NodeKey& key) {
  return key.state == KeyState::held || key.state == KeyState::no_expiry || key.state == KeyState::wrong_type;
}

class Breaker {
 public:
  Breaker(OneShot& shot, ClientOptions options, const LockName& name, const BreakOptions& call)
      : shot_(shot), options_(std::move(options)), name_(name), call_(call) {}

  expected<Break, Error> run();

 private:
  [[nodiscard]] std::size_t quorum() const { return shot_.engine().labels().size() / 2 + 1; }
  [[nodiscard]] Millis holders_time(const NodeKey& key) const;
  [[nodiscard]] Millis longest() const;
  [[nodiscard]] std::size_t number_broken() const;
  [[nodiscard]] std::vector<NodeReport> reports() const;
  std::optional<Error> probe_first();
  std::optional<Error> doubt_absence();
  void read_marks();
  bool may_have_lost_keys();
  bool has_kept_keys();
  std::optional<core::Mark> state_of_only_slot();
  void take_over(Millis ttl);
  void read(TakenOver taken, BrokenKey& key);
  [[nodiscard]] Error not_enough() const;
  bool wait(Millis time);
  std::vector<bool> give_up(bool lease_is_over);
  void finish(bool waited);

  OneShot& shot_;
  ClientOptions options_;
  std::vector<bool> aliases_;
  const LockName& name_;
  const BreakOptions& call_;
  TakeOver request_;
  Clock::time_point taken_;
  Break result_;
  std::set<std::string> of_agents_;  // owners that have an agent's record
};

// How long the owner of this key may still rely on the lock. Clients always set a key with an expiry. If the
// key has none, somebody else has removed the expiry. Then assume the longest possible lease, max_ttl.
Millis Breaker::holders_time(const NodeKey& key) const {
  if (key.state == KeyState::no_expiry) return options_.max_ttl;
  const Millis left = key.state == KeyState::held ? key.time_left.value_or(Millis{0}) : Millis{0};
  return of_agents_.contains(key.owner) ? std::min(left, options_.max_ttl) : left;
}

Millis Breaker::longest() const {
  Millis ttl{0};
  // A key that was not taken over may be a long lock's. The quorum of the others shows any longer lease.
  for (const auto& [found, broken] : result_.nodes)
    ttl = std::max(ttl, broken ? holders_time(found) : std::min(holders_time(found), options_.max_ttl));
  return ttl;
}

std::size_t Breaker::number_broken() const {
  return static_cast<std::size_t>(std::ranges::count_if(result_.nodes, &BrokenKey::broken));
}

std::vector<NodeReport> Breaker::reports() const {
  std::vector<NodeReport> reports;
  for (const auto& [found, broken] : result_.nodes) {
    NodeReport report{found.node, Vote::granted, Cause::none, found.text, found.elapsed, found.time_left};
    if (!broken) {
      report.vote = found.state == KeyState::unreachable ? Vote::unknown : Vote::refused;
      report.cause = found.cause == Cause::none ? Cause::held : found.cause;
    }
    reports.push_back(std::move(report));
  }
  return reports;
}

Error Breaker::not_enough() const {
  auto nodes = reports();
  const auto foreign = static_cast<std::size_t>(std::ranges::count(nodes, Cause::held, &NodeReport::cause));
  if (foreign == 0 || number_broken() + foreign < quorum()) return unanswered(std::move(nodes));
  return Error{ErrorCode::contended, kHolderChanged, std::move(nodes), {}};
}

// Finds the owners whose keys will be taken over. Returns an error if the lock cannot be broken. Leaves
// `result_.result` at `nothing` if nobody holds the lock.
std::optional<Error> Breaker::probe_first() {
  Inspection seen = std::move(probe_keys(shot_, options_, {&name_, 1}).front());
  std::size_t answered = 0;
  bool any = false;
  bool expected = true;
  for (auto& key : seen.nodes) {
    answered += key.cause == Cause::none || has_key(key) ? 1 : 0;
    any = any || has_key(key);
    if (key.state == KeyState::held || key.state == KeyState::no_expiry) {
      expected = expected && (!call_.owners || expected_owner(key, *call_.owners));
      request_.owners.push_back(key.owner);
    }
    result_.nodes.push_back({std::move(key), false});
  }
  std::sort(request_.owners.begin(), request_.owners.end());
  request_.owners.erase(std::unique(request_.owners.begin(), request_.owners.end()), request_.owners.end());
  if (answered < quorum()) {
    // reports() counts a node as answered only if `broken` is set.
    for (auto& key : result_.nodes) key.broken = key.found.state == KeyState::free || has_key(key.found);
    return unanswered(reports());
  }
  if (!any) return doubt_absence();
  if (!expected) return Error{ErrorCode::contended, kHolderChanged, reports(), {}};
  result_.result = BreakResult::broken;
  return std::nullopt;
}

// After a restart, a held lock has no keys until its holder's next extension.
std::optional<Error> Breaker::doubt_absence() {
  const auto probes = probe_nodes(shot_, options_);
  const auto settling = std::ranges::count(probes, GuardState::settling, &NodeProbe::state);
  if (static_cast<std::size_t>(settling) < quorum()) return std::nullopt;
  return Error{ErrorCode::settling,
               "no key was found, but the lock may still be held, because a holder does not restore lost "
               "keys until it next extends its lease",
               {},
               {}};
}

// The nodes' max_ttl applies, not this client's: too long a one would block the lock for everybody (rule I1).
// One server must not count twice, either.
void Breaker::read_marks() {
  std::vector<Millis> marked;
  std::vector<core::ServerId> servers;
  for (const NodeProbe& probe : probe_nodes(shot_, options_)) {
    aliases_.push_back(!probe.same_as.empty() &&
                       std::count(servers.begin(), servers.end(), probe.found.server) > 0);
    servers.push_back(probe.found.server);
    if (probe.found.reading.mark_state == core::MarkState::present)
      marked.push_back(probe.found.reading.mark.settings.max_ttl);
  }
  std::sort(marked.begin(), marked.end());
  if (options_.guard.enabled && !marked.empty()) options_.max_ttl = marked[marked.size() / 2];
}

// Whether too few of the nodes that were taken over are known to remember their votes.
bool Breaker::may_have_lost_keys() {
  const auto probes = probe_nodes(shot_, options_);
  std::size_t reliable = 0;
  for (std::size_t n = 0; n < probes.size(); ++n) {
    const core::Reading& reading = probes[n].found.reading;
    const bool remembers = probes[n].known() && !reading.settling &&
                           reading.mark.server == probes[n].found.server &&
                           probes[n].state != GuardState::changed;
    reliable += remembers && result_.nodes[n].broken ? 1 : 0;
  }
  return options_.guard.enabled && reliable < quorum();
}

bool Breaker::has_kept_keys() {
  const Inspection seen = std::move(probe_keys(shot_, options_, {&name_, 1}).front());
  std::size_t kept = 0;
  for (std::size_t n = 0; n < seen.nodes.size(); ++n)
    kept += result_.nodes[n].broken && seen.nodes[n].owner == request_.token.to_string() ? 1 : 0;
  return kept >= quorum();
}

// Changes with every migration. None if the nodes are of another kind.
std::optional<core::Mark> Breaker::state_of_only_slot() {
  const auto url = parse_node_url(options_.nodes.size() == 1 ? options_.nodes.front() : "");
  if (!url || url->transport != NodeUrl::Transport::cluster) return std::nullopt;
  const core::Verification found = probe_nodes(shot_, options_).front().found;
  return core::Mark{found.server, found.reading.history, found.reading.lost, {}};
}

void Breaker::read(TakenOver taken, BrokenKey& key) {
  // The first takeover of this key succeeded, and only the second one failed. The second one only makes the
  // key live longer. So the key still counts as taken over.
  if (key.broken && taken.before.cause != Cause::none) return;
  if (key.broken && taken.before.owner == request_.token.to_string()) return;
  key.broken = taken.done;
  if (taken.of_agent) of_agents_.insert(taken.before.owner);
  taken.before.node = std::move(key.found.node);
  key.found = std::move(taken.before);
}

void Breaker::take_over(Millis ttl) {
  request_.ttl = ttl;
  auto taken = shot_.ask_all<TakenOver>([&](std::size_t n, auto done) {
    if (aliases_[n]) {
      TakenOver skipped;
      skipped.before.cause = Cause::same_server;
      return done(std::move(skipped));
    }
    shot_.node(n).take_over(options_.prefix + name_.str(), request_, std::move(done));
  });
  for (std::size_t n = 0; n < taken.size(); ++n) read(std::move(taken[n]), result_.nodes[n]);
  taken_ = Clock::now();
}

// Waits until `time` has passed since the takeover. Returns false if `stop` was requested.
bool Breaker::wait(Millis time) {
  const auto end = taken_ + time;
  while (true) {
    const auto left = std::chrono::ceil<Millis>(end - Clock::now());
    if (left <= Millis{0}) return true;
    if (call_.stop.stop_requested()) return false;
    if (call_.progress) call_.progress(left);
    shot_.run_for(std::min(left, kTick));
  }
}

// Deletes the keys that take_over() has set. Returns for each node whether its key is certainly gone. The
// deletion uses the same connection as the takeover, so each node executes the takeover first. If the
// connection is broken, the key stays until it expires.
std::vector<bool> Breaker::give_up(bool lease_is_over) {
  return shot_.ask_all<bool>([&](std::size_t n, auto done) {
    if (!lease_is_over && result_.nodes[n].found.state != KeyState::free) return done(false);
    shot_.node(n).remove(options_.prefix + name_.str(), request_.token, std::move(done));
  });
}

void Breaker::finish(bool waited) {
  result_.waited = std::chrono::duration_cast<Millis>(Clock::now() - taken_);
  if (!waited) result_.result = BreakResult::interrupted;
  const auto clean = waited ? give_up(true) : std::vector<bool>(result_.nodes.size());
  for (std::size_t n = 0; n < clean.size(); ++n) {
    const auto& [found, broken] = result_.nodes[n];
    if (!broken || clean[n]) continue;
    const Millis ttl = std::max(request_.ttl, holders_time(found)) - result_.waited;
    result_.expires_in = std::max(result_.expires_in, ttl);
  }
}

expected<Break, Error> Breaker::run() {
  if (auto error = probe_first()) return unexpected<Error>(std::move(*error));
  if (result_.result == BreakResult::nothing) return std::move(result_);
  read_marks();
  if (call_.stop.stop_requested()) return failure(ErrorCode::cancelled, {});
  request_.token = shot_.engine().host().random().token;
  const Millis ttl = with_drift(options_.max_ttl) + kMargin;
  for (int takeovers = 0; takeovers < kMaxTakeovers; ++takeovers) {
    const auto slot = state_of_only_slot();
    take_over(ttl);
    // The new keys must outlive the holder's lease. The holder may have other settings than this client, and
    // a TTL above our max_ttl. Then take the keys over again, with a longer TTL.
    if (!call_.now && with_drift(longest()) + kMargin > ttl) take_over(with_drift(longest()) + kMargin);
    if (number_broken() < quorum()) {
      Error error = not_enough();
      give_up(false);
      shot_.drain();
      return unexpected<Error>(std::move(error));
    }
    const bool waited =
        call_.now ||
        wait(with_drift(may_have_lost_keys() ? std::max(longest(), options_.max_ttl) : longest()));
    if (call_.now || !waited || (has_kept_keys() && state_of_only_slot() == slot && slot != core::Mark{})) {
      finish(waited);
      shot_.drain();
      return std::move(result_);
    }
    for (BrokenKey& key : result_.nodes) key.broken = false;
  }
  return failure(ErrorCode::no_quorum,
                 "the lock may still be held, because the nodes lost data during every attempt to break it");
}

// Returns an error if the only node is a database without redlock's tables. Otherwise a mistyped URL would
// create the tables in the wrong database, and `break` would report that nobody holds the lock.
std::optional<Error> missing_tables(const ClientOptions& options) {
  const auto url = parse_node_url(options.nodes.size() == 1 ? options.nodes.front() : "");
  auto shot = url && url->is_database() ? std::optional(OneShot::open_read_only(options)) : std::nullopt;
  if (!shot || !*shot) return std::nullopt;
  const NodeProbe probe = probe_nodes(**shot, options).front();
  if (!probe.lacks_tables) return std::nullopt;
  return Error{ErrorCode::no_quorum, probe.node + ": " + probe.text, {}, {}};
}

}  // namespace

expected<Break, Error> break_lock(const ClientOptions& options, const LockName& name,
                                  const BreakOptions& call) {
  if (auto missing = missing_tables(options)) return unexpected<Error>(std::move(*missing));
  auto shot = OneShot::open(without_guard(options));
  if (!shot) return unexpected<Error>(std::move(shot.error()));
  return Breaker(*shot, options, name, call).run();
}

std::string_view to_string(BreakResult result) {
  switch (result) {
    case BreakResult::broken:
      return "broken";
    case BreakResult::nothing:
      return "nothing";
    case BreakResult::interrupted:
      return "interrupted";
  }
  return "?";
}

}  // namespace redlock::admin
