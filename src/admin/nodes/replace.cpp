// Carries out the steps of admin/rules/replacement.h on real nodes.
#include "redlock/replace.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "admin/access/node_admin.h"
#include "admin/access/node_probe.h"
#include "admin/access/one_shot.h"
#include "admin/access/replica_view.h"
#include "admin/locks/long_locks.h"
#include "admin/nodes/listed_nodes.h"
#include "admin/rules/replacement.h"
#include "lock/config/node_url_list.h"
#include "lock/config/text/setting_name.h"
#include "lock/core/guard/eviction_advice.h"
#include "redlock/name.h"
#include "redlock/node_url.h"

namespace redlock::admin {
namespace {

using core::Millis;
using Kind = core::ReplacementStep::Kind;
using Stage = ReplaceProgress::Stage;

constexpr Millis kPause{200};
// A node that refuses to write is asked again after so many pauses.
constexpr int kAskAgain = 10;

class ReplaceCall {
 public:
  ReplaceCall(OneShot& shot, const ClientOptions& options, const ReplaceOptions& call, std::size_t old_node,
              std::size_t new_node)
      : shot_(shot), options_(options), call_(call), old_(old_node), new_(new_node) {}

  expected<Replaced, Error> run() {
    while (!call_.stop.stop_requested()) {
      look();
      if (auto why = refusal()) return invalid(std::move(*why));
      const bool waited = left_at_ && elapsed() >= longest();
      const auto step = core::next_step(settings_of(options_).deployment, seen_, old_, new_,
                                        waited ? std::optional(left_with_) : std::nullopt);
      if (step.kind == Kind::refused) return invalid(shown(step.why));
      if (auto why = step.replaced ? std::nullopt : refusal_of_old()) return invalid(std::move(*why));
      if (step.kind == Kind::done && probes_[new_].state == GuardState::ready)
        return Replaced{voters(), begun_};
      if (step.kind != Kind::wait || step.list != left_with_) left_at_.reset();
      if (auto why = refusal_of_locks(step)) return invalid(std::move(*why));
      mark_new();
      if (!begun_ && !refusals_[new_].empty())
        return invalid("node " + label(new_) + ": the server rejects writes: " + refusals_[new_]);
      if (step.kind == Kind::wait && !left_at_) {
        left_at_ = shot_.engine().host().now();
        left_with_ = step.list;
      }
      carry_out(step);
      report(step);
      const bool refused = std::any_of(refusals_.begin(), refusals_.end(),
                                       [](const std::string& refusal) { return !refusal.empty(); });
      if (step.kind != Kind::write || refused) shot_.run_for(kPause);
    }
    return failure(ErrorCode::cancelled,
                   "the replacement was interrupted (the nodes are still serving clients); "
                   "run the same command again to complete it");
  }

 private:
  [[nodiscard]] const std::string& label(std::size_t i) const {
    return i < shot_.size() ? shot_.engine().labels()[i] : call_.old_node;
  }
  [[nodiscard]] std::string shown(std::string text) const {
    return core::without_host(std::move(text), shot_.engine().machine());
  }

  void look() {
    probes_ = shot_.ask_all<NodeProbe>(
        [&](std::size_t i, auto done) { shot_.node(i).probe(true, std::move(done)); });
    ignore_aliases();
    if (old_ == probes_.size()) probes_.emplace_back().fail(Cause::not_connected, {});
    for (NodeProbe& probe : probes_)
      if (probe.known()) probe.state = state_of(probe, options_);
    // Forget the refusals from time to time, so that those nodes are asked again. Do not do so while waiting
    // for the old node's last leases to end: normally nothing is written then.
    if (rounds_++ % kAskAgain == 0 && !left_at_) refusals_.assign(probes_.size(), {});
    seen_.clear();
    for (std::size_t i = 0; i < probes_.size(); ++i) {
      const core::Verification& found = probes_[i].found;
      core::SeenNode node{i < shot_.size() ? core::name_on_list(label(i), shot_.engine().machine())
                                           : label(i)};
      node.answers = probes_[i].known() && found.reading.master && refusals_[i].empty();
      if (node.answers) {
        node.server = found.server;
        node.voters = found.voters.value_or("");
        node.settles = settles_for_ever(i);
      }
      seen_.push_back(std::move(node));
    }
  }

  // An address that leads to another node's server counts as silent. Otherwise that healthy server would be
  // retired.
  void ignore_aliases() {
    for (std::size_t i = 0; i < probes_.size(); ++i) {
      const core::Verification& found = probes_[i].found;
      const auto copy = core::parse_voters(found.voters.value_or(""));
      const auto place =
          copy ? copy->list.find(core::name_on_list(label(i), shot_.engine().machine())) : std::nullopt;
      if (i != new_ && place && copy->server == found.server && copy->place && place != copy->place)
        aliases_.insert(i);
      if (aliases_.contains(i)) probes_[i].fail(Cause::not_connected, {});
    }
  }

  [[nodiscard]] bool settles_for_ever(std::size_t i) const {
    return probes_[i].known() && probes_[i].found.reading.settling_left > core::kSettlesForEver / 2;
  }

  // Returns why the replacement cannot go on, if it cannot. A node that is only temporarily silent does not
  // stop it.
  [[nodiscard]] std::optional<std::string> refusal() const {
    for (std::size_t i = 0; i < probes_.size(); ++i) {
      const NodeProbe& probe = probes_[i];
      const std::string who = "node " + label(i) + ": ";
      if (probe.database)
        return who + "a database cannot be replaced online, because it does not store the node list";
      if (!probe.known()) continue;
      const core::Reading& reading = probe.found.reading;
      if (!probe.found.voters) return who + "the user is not allowed to read the key redlock:voters";
      const bool marked = reading.mark_state == core::MarkState::present;
      if (i != new_ && marked && reading.mark.settings != settings_of(options_))
        return who + mismatch_text(probe, settings_of(options_));
    }
    const NodeProbe& joins = probes_[new_];
    const std::string who = "node " + label(new_) + ": ";
    if (!begun_ && !joins.known())
      return who + message_of(joins.cause, joins.text) + "; the new node must be reachable";
    if (!begun_ && serves_others())
      return who +
             "the node belongs to another deployment; if that deployment is no longer in use, flush the node "
             "first";
    for (std::size_t i = 0; i < seen_.size(); ++i)
      if (i != new_ && seen_[i].answers && seen_[new_].answers && seen_[i].server == seen_[new_].server)
        return who + "this address points to the same server as " + label(i);
    if (joins.known() && !joins.found.reading.master) return who + "the node is a replica; only masters vote";
    if (joins.known() && joins.found.evicts) return who + core::why_evicting(joins.found).text();
    if (const core::ReplicaGroup group = replica_proof_of(joins, options_).group(); group.is_refused())
      return who + group.describe();
    return std::nullopt;
  }

  // Why the old node cannot leave.
  [[nodiscard]] std::optional<std::string> refusal_of_old() const {
    const NodeProbe& probe = probes_[old_];
    const std::string confirm = (options::program_setting_name != nullptr ? "retry with " : "set ") +
                                options::setting_name("old_is_off");
    const std::string leaves = "node " + label(old_) + ": ";
    if (!refusals_[old_].empty() && !settles_for_ever(old_))
      return leaves + "the node rejects writes (" + refusals_[old_] +
             "), so it cannot be told to stop voting; shut it down, then " + confirm;
    if (probe.known() || left_at_) return std::nullopt;
    if (probe.state == GuardState::refused)
      return leaves + message_of(probe.cause, probe.text) + "; fix this problem or shut the node down";
    if (call_.old_is_off) return std::nullopt;
    return leaves + "the node is unreachable; if it has been shut down permanently, " + confirm;
  }

  // Whether the new node belongs to another deployment, whose locks would lose its vote.
  [[nodiscard]] bool serves_others() const {
    const core::Verification& found = probes_[new_].found;
    const core::Reading& reading = found.reading;
    if (reading.mark_state == core::MarkState::present && reading.mark.settings != settings_of(options_))
      return true;
    const auto record = core::parse_voters(found.voters.value_or(""));
    if (!record || record->server != found.server || !record->votes()) return false;
    for (std::size_t i = 0; i < seen_.size(); ++i)
      if (i != new_ && record->list.find(seen_[i].name)) return false;
    return true;
  }

  // Checks for long locks before the old node leaves. An older agent may grant one with the old node's vote
  // until that node has left, so the check is repeated before the wait begins.
  std::optional<std::string> refusal_of_locks(const core::ReplacementStep& step) {
    const bool begins = step.kind == Kind::write && !step.replaced && !has_checked_long_locks_;
    const bool has_left = step.kind == Kind::wait && !left_at_;
    if (!begins && !has_left) return std::nullopt;
    has_checked_long_locks_ = true;
    std::vector<NodeProbe> members = probes_;
    members[new_].fail(Cause::not_connected, {});
    const std::string why = refusal_for_long_locks(
        shot_, members, options_,
        {core::max_key_lifetime(options_.max_ttl), witnesses_among(options_.nodes.size())});
    if (why.empty()) return std::nullopt;
    return (has_left ? label(old_) + " has stopped voting, but cannot be replaced yet: "
                     : "cannot replace " + label(old_) + " yet: ") +
           why + ", then run the same command again";
  }

  // Writes the step's lists to the nodes in parallel. Then, if the step says so, makes the old node settle
  // for ever.
  void carry_out(const core::ReplacementStep& step) {
    begun_ = true;
    std::vector<const core::Voters::Write*> writes(shot_.size());
    for (const auto& [i, write] : step.writes) writes[i] = &write;
    note(shot_.ask_all<Written>([&](std::size_t i, auto done) {
      if (writes[i] == nullptr) return done({});
      shot_.node(i).write_voters(*writes[i], std::move(done));
    }));
    if (!step.retire) return;
    note(shot_.ask_all<Written>([&](std::size_t i, auto done) {
      if (i != old_) return done({});
      shot_.node(i).settle_for_ever(probes_[i].found.reading.node_time, std::move(done));
    }));
  }

  void note(const std::vector<Written>& answers) {
    for (std::size_t i = 0; i < answers.size(); ++i)
      if (!answers[i].refusal.empty()) refusals_[i] = answers[i].refusal;
  }

  // Marks the new node and makes it settle, unless that is done already. It can settle while the old node
  // leaves.
  void mark_new() {
    const NodeProbe& probe = probes_[new_];
    const bool fits = probe.state == GuardState::ready || probe.state == GuardState::settling;
    if (!probe.known() || (fits && !settles_for_ever(new_))) return;
    MarkOrder order = mark_order(probe, options_);
    order.reconfigure = true;
    order.settles_anew = settles_for_ever(new_);
    const auto answers = shot_.ask_all<MarkAnswer>([&](std::size_t i, auto done) {
      if (i != new_) return done({});
      shot_.node(i).write_mark(order, std::move(done));
    });
    if (answers[new_].answered && !answers[new_].result) refusals_[new_] = answers[new_].text;
  }

  void report(const core::ReplacementStep& step) const {
    if (!call_.progress) return;
    ReplaceProgress progress;
    progress.stage = step.replaced             ? Stage::joining
                     : step.kind == Kind::wait ? Stage::waiting
                                               : Stage::leaving;
    if (progress.stage == Stage::waiting)
      progress.left = std::chrono::ceil<Millis>(std::max(longest() - elapsed(), core::Micros{0}));
    if (step.kind == Kind::nodes)
      for (const std::string& name : step.missing) progress.missing.push_back(shown(name));
    call_.progress(progress);
  }

  [[nodiscard]] std::vector<std::string> voters() const {
    std::vector<std::string> names;
    const auto record = core::parse_voters(seen_[new_].voters);
    if (record)
      for (const core::VoterNode& node : record->list.nodes) names.push_back(shown(node.label()));
    return names;
  }

  [[nodiscard]] core::Micros elapsed() const { return core::elapsed(*left_at_, shot_.engine().host().now()); }
  // Returns how long to wait for the leases that counted the old node's vote. This includes the guard's grace
  // unless the node is known to have no replication: a former master may serve clients for a while after a
  // failover.
  [[nodiscard]] core::Micros longest() const {
    const core::Reading& reading = probes_[old_].found.reading;
    const bool alone = probes_[old_].known() && !reading.needs_grace();
    return core::Micros{core::settle_time(options_.max_ttl, alone ? Millis{0} : options_.guard.grace)};
  }

  OneShot& shot_;
  const ClientOptions& options_;  // as the clients have them, without the extra node of the replacement
  const ReplaceOptions& call_;
  std::size_t old_;  // index of the old node; shot_.size() if this machine has no address for it
  std::size_t new_;
  std::vector<NodeProbe> probes_;
  std::vector<core::SeenNode> seen_;
  std::optional<core::Instant> left_at_;  // when the old node had left
  core::ListState left_with_;             // the state of the list of nodes at `left_at_`
  std::vector<std::string> refusals_;     // why nodes did not write, if they answered with an error
  std::set<std::size_t> aliases_;         // remembered, since the old name leaves the list
  int rounds_ = 0;
  bool has_checked_long_locks_ = false;
  bool begun_ = false;
};

}  // namespace

expected<Replaced, Error> replace(const ClientOptions& given, const ReplaceOptions& call) {
  const ClientOptions options = options::with_split_nodes(given);
  if (!options.guard.enabled)
    return invalid("cannot replace a node while data-loss detection (the guard) is disabled");
  if (options.nodes.size() < 2)
    return invalid("a node cannot be replaced online if it is the only one in the deployment");
  const std::string new_url = url_like(options.nodes, call.new_node);
  if (const auto parsed = parse_node_url(new_url); !parsed) return invalid("NEW: " + parsed.error());
  auto nodes = nodes_that_vote(options);
  if (!nodes) return unexpected<Error>(std::move(nodes.error()));
  ClientOptions all = without_guard(options);
  all.nodes = std::move(nodes->urls);
  const std::size_t new_node = add_node(all.nodes, new_url);
  // The list may have names that mean nothing here, such as the "localhost" of another host.
  const std::string old_url = url_like(options.nodes, call.old_node);
  const auto parsed = parse_node_url(old_url);
  if (!parsed && !nodes->list.find(call.old_node)) return invalid("OLD: " + parsed.error());
  const std::size_t old_node = parsed ? add_node(all.nodes, old_url) : all.nodes.size();
  if (old_node == new_node) return invalid("OLD and NEW are the same node: " + parsed->label());
  if (nodes->list.nodes.empty() && all.nodes.size() != options.nodes.size() + 1)
    return invalid("exactly one of OLD and NEW must be a configured node");
  auto shot = OneShot::open(all);
  if (!shot) return unexpected<Error>(std::move(shot.error()));
  return ReplaceCall(*shot, options, call, old_node, new_node).run();
}

}  // namespace redlock::admin
