// The library's part of `redlock probe`. An ordinary client runs, and its guard makes the node settle and
// decides whether it votes. But this client may write to one server only, and only after a *survey* of all
// nodes has found no problem. The survey is that of `redlock status`, and also explains why a node does not
// vote. It can only turn the guard's yes into a no. So can the trial vote, which comes last.
#include "redlock/probe.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "admin/access/node_admin.h"
#include "admin/access/one_shot.h"
#include "admin/nodes/trial_votes.h"
#include "lock/config/node_url_list.h"
#include "lock/core/guard/eviction_advice.h"
#include "lock/core/guard/voter_list.h"
#include "lock/net/link/node_link.h"
#include "redlock/node_url.h"
#include "redlock/observer.h"

namespace redlock::admin {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

// If the probed node has a mark: how long to wait for the answers of a majority, and then for those of the
// rest.
constexpr milliseconds kMajorityAnswersIn{200};
constexpr milliseconds kStragglers{50};
constexpr milliseconds kMaxVerification{1000};
constexpr milliseconds kPauseBetweenSurveys{1000};
// The pause while the node does not answer. Its settling cannot begin before the next survey.
constexpr milliseconds kShortPause{200};
constexpr milliseconds kStopNoticedIn{100};

constexpr const char* kNeedsSingle =
    "the node is new or empty and no other nodes are configured, so probing it would create a single-node "
    "deployment; list all nodes";

std::optional<core::VoterRecord> copy_of_list(const NodeProbe& probe) {
  return probe.known() ? core::parse_voters(probe.found.voters.value_or("")) : std::nullopt;
}

// Returns why no client with these options gets the vote of node `ours`, however long it waits. Empty if
// there is no such reason.
std::string refusal_of_state(const std::vector<NodeProbe>& probes, std::size_t ours,
                             const ClientOptions& options) {
  const NodeProbe& node = probes[ours];
  if (!node.known()) return message_of(node.cause, node.text);
  if (node.state == GuardState::mismatched && !node.reclaimable)
    return mismatch_text(node, settings_of(options));
  if (node.state == GuardState::not_listed) return "the node is not listed: " + node.list_text;
  if (node.state == GuardState::replica) return "the node is a replica";
  if (node.state == GuardState::refused) return node.write_error.text;
  if (node.state == GuardState::same_server)
    return node.same_as + " points to the same server as the probed node";
  for (const NodeProbe& other : probes) {
    if (&other == &node || !other.stops_clients) continue;
    if (other.state == GuardState::mismatched)
      return other.node + " has different settings: " + mismatch_text(other, settings_of(options));
    if (other.state == GuardState::same_server)
      return other.node + " points to the same server as another node";
  }
  return {};
}

// Returns why the server that answered as node `ours` may be another one, as when DNS still has an old
// address. Empty if its copy of the list of nodes fits, or if it has none for this run. `name` is the node's
// name on that list.
std::string refusal_of_identity(const std::vector<NodeProbe>& probes, std::size_t ours,
                                const std::string& name) {
  const auto copy = copy_of_list(probes[ours]);
  if (!copy || copy->server != probes[ours].found.server || !copy->place) return {};
  const auto place = copy->list.find(name);
  std::string answers_as =
      "the server at this address identifies itself as " + copy->list.nodes[*copy->place].label();
  if (place && place != copy->place) return answers_as;
  std::size_t same = 0, different = 0;
  for (std::size_t i = 0; i < probes.size(); ++i)
    if (const auto other = i == ours ? std::nullopt : copy_of_list(probes[i]))
      ++(other->list.id == copy->list.id ? same : different);
  if (different > probes.size() / 2) return answers_as + " of another deployment";
  if (!place && same == 0)
    return answers_as + ", but no other node confirms that it belongs to this deployment";
  return {};
}

class NodeWatch {
 public:
  NodeWatch(OneShot shot, std::size_t ours, const ClientOptions& options, const ProbeOptions& call,
            std::optional<Token>& trial_id)
      : options_(options), call_(call), ours_(ours), shot_(std::move(shot)) {
    net::UvHost& host = shot_.engine().host();
    if (!trial_id) trial_id = host.random().token;
    host.client().admit(trials_.emplace(host, *trial_id));
    host.client().set_guard_hooks(
        {[this](core::Node to, core::ServerId server) {
           const bool allowed = addresses_.has(to) && approved_ == server;
           wrote_ = wrote_ || allowed;
           return allowed;
         },
         [this](core::Node from, const core::Verification& found, core::NodeVerdict verdict) {
           if (addresses_.has(from) && verdict.cause != Cause::same_server) latest_ = {from, found, verdict};
         }});
  }
  NodeWatch(const NodeWatch&) = delete;
  NodeWatch& operator=(const NodeWatch&) = delete;

  Probed look() {
    Probed result = survey();
    if (!result.why.empty()) return result;
    if (result.state == GuardState::off) return with_trial(std::move(result), node());
    wrote_ = false;
    ask_guard();
    if (wrote_) result = survey();
    if (!result.why.empty()) return result;
    const bool current = latest_ && approved_ == latest_->found.server;
    const core::NodeVerdict verdict = current ? latest_->verdict : core::NodeVerdict{};
    if (result.state == GuardState::evicting) {
      result.why = (current ? core::why_evicting(latest_->found) : core::kUnsafePolicy).text();
    } else if (result.state == GuardState::unmarked || result.state == GuardState::changed) {
      result.why = infer_write_error().text;
      if (result.why.empty())
        result.why =
            "the client could not write to the node to start the quarantine; check the user's permissions";
    } else if (verdict.cause == Cause::settling || verdict.cause == Cause::own_clock) {
      result.votes_in = verdict.time_left;
      result.why =
          verdict.cause == Cause::settling ? "the node is settling" : "this machine's clock was paused";
      if (verdict.cause == Cause::settling && core::has_evicted(latest_->found))
        result.why += ": " + core::kEvicted.text();
    } else if (verdict.cause != Cause::none &&
               verdict.cause != Cause::misconfigured) {  // the trial explains that
      result.why = message_of(verdict.cause, "");
    } else {
      result.state = GuardState::ready;  // it may have settled since the survey
      return with_trial(std::move(result), latest_->address);
    }
    return result;
  }

  // Whether a name may have led to the wrong server. A connection stays with its server, so only a new client
  // would see that the name has got another address.
  [[nodiscard]] bool doubts_addresses() const { return doubts_addresses_; }

  // A connection outlives its certificate. Only a new one shows whether the node has a renewed certificate.
  [[nodiscard]] bool has_expired_certificate() const {
    return options_.tls.verify && certificate_expiry_ &&
           *certificate_expiry_ < std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
  }

  void pause(milliseconds time) {
    const auto end = steady_clock::now() + time;
    while (!call_.stop.stop_requested() && steady_clock::now() < end)
      shot_.run_for(std::clamp(std::chrono::ceil<milliseconds>(end - steady_clock::now()), milliseconds{1},
                               kStopNoticedIn));
  }

 private:
  struct Verified {
    core::Node address;
    core::Verification found;
    core::NodeVerdict verdict;
  };

  [[nodiscard]] core::Node node() const { return core::node_at(static_cast<int>(ours_)); }

  // Reads all nodes. Those that answer too late count as unreachable.
  std::vector<NodeProbe> read_nodes() {
    using Result = std::optional<NodeProbe>;
    const auto answers = std::make_shared<std::vector<Result>>(shot_.size());
    for (std::size_t i = 0; i < shot_.size(); ++i)
      shot_.node(i).probe(options_.guard.enabled,
                          [answers, i](NodeProbe probe) { (*answers)[i] = std::move(probe); });
    const Result& own = (*answers)[ours_];
    const auto has_mark = [](const Result& one) {
      return one && one->known() && one->found.reading.mark_state != core::MarkState::missing;
    };
    const auto all_done = [&] {
      return std::find(answers->begin(), answers->end(), std::nullopt) == answers->end();
    };
    shot_.run_until([&] { return own.has_value(); });
    const auto most_done = [&] {
      const auto marked = std::count_if(answers->begin(), answers->end(), has_mark);
      return all_done() || static_cast<std::size_t>(marked) > shot_.size() / 2;
    };
    // Only the other nodes can tell which settings an empty node must get, so then wait until they time out.
    const bool empty = own->known() && !has_mark(own) && options_.guard.enabled;
    shot_.engine().run_until(most_done, empty ? std::nullopt : std::optional(kMajorityAnswersIn));
    shot_.engine().run_until(all_done, kStragglers);
    std::vector<NodeProbe> probes(answers->size());
    for (std::size_t i = 0; i < probes.size(); ++i)
      (*answers)[i] ? void(probes[i] = *(*answers)[i]) : probes[i].fail(Cause::timed_out, {});
    set_states(probes, options_, shot_.engine());
    return probes;
  }

  // Allows the client to write to the node unless the result has a reason in `why`.
  Probed survey() {
    approved_.reset();
    auto probes = read_nodes();
    certificate_expiry_ = probes[ours_].certificate_expiry;
    const NodeProbe& own = probes[ours_];
    addresses_ = core::NodeSet::first(static_cast<int>(probes.size())).where([&](core::Node other) {
      return other == node() ||
             (!own.same_as.empty() && probes[core::position(other)].found.server == own.found.server);
    });
    Probed result{own.node, false, own.state};
    if (own.known() && call_.local && !shot_.engine().host().link(node()).is_local())
      result.why = "the node's address points to a server on another machine";
    if (result.why.empty()) result.why = refusal_of_state(probes, ours_, options_);
    if (result.why.empty() && !call_.local)
      result.why = refusal_of_identity(probes, ours_, core::name_on_list(own.node, shot_.engine().machine()));
    doubts_addresses_ = !result.why.empty() && (own.known() || own.answered);
    const bool unmarked =
        own.state != GuardState::off && own.found.reading.mark_state == core::MarkState::missing;
    if (result.why.empty() && unmarked && probes.size() == 1 && !call_.single) {
      result.needs_single = true;
      result.why = kNeedsSingle;
    }
    if (result.why.empty()) approved_ = own.found.server;
    surveyed_ = std::move(probes);
    return result;
  }

  // Lets the guard verify the node now. If it writes a mark then, waits until it has verified that, too.
  void ask_guard() {
    latest_.reset();
    addresses_.each([this](core::Node address) { shot_.engine().host().link(address).verify(); });
    shot_.engine().run_until([this] { return latest_.has_value(); }, kMaxVerification);
    // The guard asks for the ages of the replicas' links first, and acts on them with its next verification.
    const NodeProbe& own = surveyed_[ours_];
    if (own.state == GuardState::changed && own.found.reading.replication.ages)
      shot_.engine().run_until([this] { return wrote_; }, 2 * kMaxVerification);
    if (!wrote_) return;
    const bool must_settle = own.state == GuardState::changed;
    shot_.engine().run_until(
        [&] {
          return latest_ && (latest_->found.reading.settling ||
                             (!must_settle && latest_->verdict.cause != Cause::settling));
        },
        kMaxVerification);
  }

  // What `redlock status` finds. Not for every look, since it may wait for the replicas.
  WriteError infer_write_error() {
    check_writes(shot_, options_, core::NodeSet::of(node()), surveyed_);
    const NodeProbe& own = surveyed_[ours_];
    return own.known() ? own.write_error : WriteError{own.cause, message_of(own.cause, own.text)};
  }

  // Completes the result for a node that the guard accepts.
  Probed with_trial(Probed result, core::Node address) {
    do {
      trials_->ask(address);
      const auto is_decided = [&] { return trials_->is_decided(address); };
      shot_.engine().run_until(is_decided, kStopNoticedIn);
    } while (!trials_->is_decided(address) && !call_.stop.stop_requested());
    WriteError error =
        trials_->result(address).value_or(WriteError{Cause::timed_out, "the probe was interrupted"});
    // A user who may only read, or only some locks, gets no trial vote from a healthy node.
    if (error.cause == Cause::permission) error = infer_write_error();
    result.votes = error.cause == Cause::none;
    if (result.votes) return result;
    if (error.cause == Cause::settling) {  // since the guard's verdict
      result.state = GuardState::settling;
      result.why = "the node is settling";
      return result;
    }
    result.state = GuardState::refused;
    result.why = std::move(error.text);
    doubts_addresses_ = true;
    return result;
  }

  const ClientOptions& options_;
  const ProbeOptions& call_;
  const std::size_t ours_;
  core::NodeSet addresses_;  // of the node, with its aliases: the guard uses whichever connected first
  std::optional<core::ServerId> approved_;  // the only server to which the client may write
  std::optional<Verified> latest_;
  std::vector<NodeProbe> surveyed_;
  std::optional<TrialVotes> trials_;
  std::optional<std::chrono::sys_seconds> certificate_expiry_;
  bool wrote_ = false;
  bool doubts_addresses_ = false;
  OneShot shot_;  // the last member, since its hooks use the others
};

expected<std::unique_ptr<NodeWatch>, Error> watch_node(const ClientOptions& options, const ProbeOptions& call,
                                                       std::optional<Token>& trial_id) {
  ClientOptions watching = options;
  // With an observer, the guard verifies all nodes every second although the client takes no lock.
  if (!watching.observer) watching.observer = std::make_shared<Observer>();
  auto shot = OneShot::open(watching);
  if (!shot) return unexpected<Error>(std::move(shot.error()));
  auto ours = find_node(call.node, shot->engine().labels());
  if (!ours) return unexpected<Error>(std::move(ours.error()));
  return std::make_unique<NodeWatch>(std::move(*shot), *ours, options, call, trial_id);
}

// An ordinary client creates missing tables and SQLite files as soon as it connects. So refuse what can be
// refused with a read-only client first. Returns nothing if the probe may go on.
std::optional<expected<Probed, Error>> refusal_for_databases(const ClientOptions& options,
                                                             const ProbeOptions& call) {
  const auto is_database = [](const std::string& node) {
    const auto url = parse_node_url(node);
    return url && url->is_database();
  };
  if (std::ranges::none_of(options.nodes, is_database)) return std::nullopt;
  auto shot = OneShot::open_read_only(options);
  if (!shot) return unexpected<Error>(std::move(shot.error()));
  auto ours = find_node(call.node, shot->engine().labels());
  if (!ours) return unexpected<Error>(std::move(ours.error()));
  if (call.local && is_database(options.nodes[*ours]))
    return invalid("only a Redis server can be probed as a local node");
  if (shot->size() > 1 || call.single || call.stay) return std::nullopt;
  const NodeProbe own = probe_nodes(*shot, options).front();
  if (own.state != GuardState::unmarked) return std::nullopt;
  const Probed found{.node = own.node, .state = own.state, .why = kNeedsSingle, .needs_single = true};
  if (call.progress) call.progress(found);
  return found;
}

}  // namespace

expected<Probed, Error> probe(const ClientOptions& given, const ProbeOptions& call) {
  const ClientOptions options = options::with_split_nodes(given);
  const auto start = steady_clock::now();
  if (auto refused = refusal_for_databases(options, call)) return std::move(*refused);
  std::optional<Token> trial_id;
  std::unique_ptr<NodeWatch> watch;
  while (true) {
    if (!watch) {
      auto made = watch_node(options, call, trial_id);
      if (!made) return unexpected<Error>(std::move(made.error()));
      watch = std::move(*made);
    }
    const Probed found = watch->look();
    if (call.progress) call.progress(found);
    const milliseconds left = call.wait - std::chrono::ceil<milliseconds>(steady_clock::now() - start);
    if (!call.stay && (found.votes || found.needs_single || left <= milliseconds{0})) return found;
    milliseconds pause = found.state == GuardState::unreachable ? kShortPause : kPauseBetweenSurveys;
    if (found.votes_in) pause = std::min(pause, std::max(*found.votes_in, milliseconds{0}) + milliseconds{5});
    watch->pause(call.stay ? pause : std::min(pause, left));
    if (call.stop.stop_requested()) return found;
    if (watch->doubts_addresses() || watch->has_expired_certificate()) watch.reset();
  }
}

}  // namespace redlock::admin
