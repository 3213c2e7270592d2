// The library's part of `redlock init`. It cannot tell a new node from one that has lost its locks, so it
// makes both settle and waits. Only with --force does the operator assert that no lock was forgotten. All
// nodes are checked before anything is written.
#include <algorithm>
#include <cstddef>
#include <numeric>
#include <optional>
#include <string>
#include <utility>

#include "admin/access/node_admin.h"
#include "admin/access/node_probe.h"
#include "admin/access/one_shot.h"
#include "admin/access/replica_view.h"
#include "admin/locks/long_locks.h"
#include "admin/nodes/quarantine.h"
#include "admin/rules/settings_change.h"
#include "lock/config/node_mode.h"
#include "lock/config/node_url_list.h"
#include "lock/core/base/duration_text.h"
#include "lock/core/guard/eviction_advice.h"
#include "lock/core/guard/marks.h"
#include "lock/core/guard/voter_list.h"
#include "redlock/guard_admin.h"

namespace redlock::admin {
namespace {

// A node that restarts or loses keys during its quarantine needs another one. The limit keeps a start script
// from hanging on a node that does so again and again.
constexpr int kMaxQuarantines = 3;
// A start script may run while the replicas reconnect. A stock master waits 5 s before it synchronizes them.
constexpr int kSecondsForReplicas = 10;

// The options of either init() or reconfigure().
struct InitRequest : InitOptions {
  std::optional<ReconfigureOptions> reconfigure{};
};

class InitCall {
 public:
  InitCall(const ClientOptions& options, const InitRequest& call, std::vector<bool> meant)
      : options_(options), call_(call), meant_(std::move(meant)) {}

  Init run(OneShot& shot) {
    probes_ = probe_nodes(shot, options_);
    if (!forced() && !call_.reconfigure) await_replicas(shot);
    list_.id = shot.engine().host().random().token.low;
    for (const std::string& name : core::names_on_list(shot.engine().labels(), shot.engine().machine()))
      list_.nodes.push_back({{name}, false});
    result_.nodes.resize(probes_.size());
    settling_.resize(probes_.size());
    bool refused = false;
    for (std::size_t i = 0; i < probes_.size(); ++i) {
      NodeInit& node = result_.nodes[i];
      node.node = probes_[i].node;
      node.found = probes_[i].state;
      node.cause = probes_[i].cause;
      node.text = refusal(i);
      if (node.text.empty()) continue;
      if (probes_[i].lacks_replicas && !call_.reconfigure) node.cause = Cause::misconfigured;
      node.outcome = InitOutcome::refused;
      refused = true;
    }
    if (refused || (call_.reconfigure && !may_drop_nodes(shot.engine()))) return std::move(result_);
    check_ = long_lock_check(shot.engine());
    if (!forced() && !call_.reconfigure) {
      settle(shot);
    } else if (keeps_long_locks(shot, InitOutcome::refused)) {
      write(shot);
    }
    return std::move(result_);
  }

 private:
  [[nodiscard]] bool forced() const { return call_.force || !call_.force_nodes.empty(); }
  [[nodiscard]] std::string refusal(std::size_t i) const;
  [[nodiscard]] std::vector<core::Verification> found() const;
  bool may_drop_nodes(const net::Engine& engine);
  [[nodiscard]] std::optional<LongLockCheck> long_lock_check(const net::Engine& engine) const;
  bool keeps_long_locks(OneShot& shot, InitOutcome otherwise);
  [[nodiscard]] MarkOrder order(std::size_t i) const;
  [[nodiscard]] std::string list_for(std::size_t i) const;
  void store_lists(OneShot& shot);
  void await_replicas(OneShot& shot);
  void settle(OneShot& shot);
  bool order_as_clients_do(OneShot& shot);
  bool close(OneShot& shot);
  void write(OneShot& shot);
  void read(std::size_t i, const MarkAnswer& answer);

  const ClientOptions& options_;
  const InitRequest& call_;
  std::vector<bool> meant_;
  std::vector<NodeProbe> probes_;
  std::vector<core::Millis> settling_;  // how long each node settles after this call's order
  core::VoterList list_;                // the list of the nodes that vote, which this call stores
  std::optional<LongLockCheck> check_;  // if the call could free long locks
  Init result_;
};

// Returns why node `i` is not fit for this call, or an empty text if it is. If one node is not fit, init
// writes to none.
std::string InitCall::refusal(std::size_t i) const {
  const NodeProbe& probe = probes_[i];
  if (!probe.known()) {
    if (!meant_[i]) return {};
    if (!probe.missing.empty()) return probe.text;
    return message_of(probe.cause, probe.text) +
           (probe.cause == Cause::loading ? "; wait until it finishes, then run 'redlock init' again"
                                          : "; a node must be reachable to be initialized");
  }
  if (!probe.same_as.empty())
    return "this address points to the same server as " + probe.same_as + "; list each server only once";
  if (meant_[i] && probe.state == GuardState::not_listed && !call_.reconfigure)
    return "the node does not vote: " + probe.text + "; to replace a node, use redlock replace";
  if (probe.unguarded) return "the node uses session locks (lock=session), which need no initialization";
  if (!meant_[i])
    return probe.state == GuardState::mismatched ? mismatch_text(probe, settings_of(options_))
                                                 : std::string();
  if (probe.state == GuardState::replica)
    return probe.database ? "the node is a replica or is read-only, so it cannot vote; use the primary server"
                          : "the node is a replica; only masters vote (if its master is off for good, run "
                            "REPLICAOF NO ONE)";
  if (probe.found.may_be_stranger())
    return std::string(core::kUnconfirmedServer) + "; " + std::string(core::kUnconfirmedRemedy);
  if (probe.write_error.cause == Cause::out_of_memory)
    return probe.write_error.text + "; raise maxmemory first";
  if (probe.found.evicts) return core::why_evicting(probe.found).text();
  if (probe.lacks_replicas && !call_.reconfigure) return probe.write_error.text;
  if (call_.reconfigure || probe.state != GuardState::mismatched) return {};
  return mismatch_text(probe, settings_of(options_)) +
         (is_healable(probe, probes_)
              ? "; most nodes have this client's settings, so repair this node with --heal"
              : "; to change the settings, reconfigure all nodes (--reconfigure)");
}

std::vector<core::Verification> InitCall::found() const {
  std::vector<core::Verification> all;
  for (const NodeProbe& probe : probes_) all.push_back(probe.found);
  return all;
}

// Nodes that the new settings leave out keep serving clients with the old ones. This call does not close
// them: their addresses come from a server, and after a typo they would be those of another deployment.
bool InitCall::may_drop_nodes(const net::Engine& engine) {
  const core::DroppedNodes dropped =
      core::dropped_nodes(found(), core::names_on_list(engine.labels(), engine.machine()));
  const auto is_empty = [](const NodeProbe& probe) { return probe.state == GuardState::unmarked; };
  if (!call_.reconfigure->old_is_off && std::all_of(probes_.begin(), probes_.end(), is_empty))
    result_.notes.emplace_back(
        "none of these nodes has a record of the old settings; if you removed any nodes from the list, shut "
        "them down now so that they stop granting locks, and stop the holders of their long locks");
  if (dropped.count == 0 || call_.reconfigure->old_is_off) return true;
  std::string names;
  for (const std::string& name : dropped.names) (names += names.empty() ? "" : ", ") += name;
  const std::string left_out =
      "the new settings leave out " + (names.empty() ? std::to_string(dropped.count) + " of the old nodes"
                                                     : core::without_host(names, engine.machine()));
  if (!dropped.are_majority) {
    result_.notes.push_back(left_out + "; shut down any node that you removed");
    return true;
  }
  for (NodeInit& node : result_.nodes) {
    node.outcome = InitOutcome::refused;
    node.text = left_out +
                ", which would keep granting locks to clients with the old settings; make sure that 'redlock "
                "status' with the old settings lists no long locks, shut those nodes down permanently, then "
                "retry with --old-is-off";
  }
  return false;
}

std::optional<LongLockCheck> InitCall::long_lock_check(const net::Engine& engine) const {
  if (forced())
    return LongLockCheck{core::Millis{0}, witnesses_among(probes_.size())};  // the nodes vote at once
  if (!call_.reconfigure ||
      !core::may_change_nodes(found(), core::names_on_list(engine.labels(), engine.machine())))
    return std::nullopt;
  const core::Millis max_ttl = core::closed_settings(settings_of(options_), found()).max_ttl;
  // The old nodes may be any of the new ones, so all must answer.
  return LongLockCheck{core::max_key_lifetime(max_ttl), probes_.size()};
}

bool InitCall::keeps_long_locks(OneShot& shot, InitOutcome otherwise) {
  const std::string why = check_ ? refusal_for_long_locks(shot, probes_, options_, *check_) : std::string();
  if (why.empty()) return true;
  for (std::size_t i = 0; i < probes_.size(); ++i) {
    if (!meant_[i]) continue;
    result_.nodes[i].outcome = otherwise;
    result_.nodes[i].text = why + ", then run the same command again";
  }
  return false;
}

MarkOrder InitCall::order(std::size_t i) const {
  MarkOrder order = mark_order(probes_[i], options_);
  order.reconfigure = call_.reconfigure.has_value();
  if (call_.reconfigure) order.voters = list_for(i);
  if (call_.reconfigure && call_.reconfigure->old_is_off) order.record = reset_record(probes_[i], options_);
  return order;
}

// The copy of the list of nodes that this node gets (lock/core/guard/voter_list.h).
std::string InitCall::list_for(std::size_t i) const {
  return core::format_voters(
      {probes_[i].found.server, i, core::Deployment(options_.guard.deployment), list_});
}

// Stores the list of the nodes that vote on each node of a new deployment, so that no client uses one of them
// for another deployment. Clients may be storing a list at the same moment. So write to one node at a time,
// in the order of the server ids as clients do (core::Voters::first_write), and stop if a client was faster.
void InitCall::store_lists(OneShot& shot) {
  const auto is_new = [](const NodeProbe& probe) { return probe.known() && probe.found.voters == ""; };
  if (probes_.size() < 2 || !std::all_of(probes_.begin(), probes_.end(), is_new)) return;
  std::vector<std::size_t> order(probes_.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::sort(order.begin(), order.end(),
            [&](std::size_t a, std::size_t b) { return probes_[a].found.server < probes_[b].found.server; });
  for (const std::size_t next : order) {
    const auto written = shot.ask_all<Written>([&](std::size_t i, auto done) {
      if (i != next) return done({});
      shot.node(i).write_voters({"", list_for(i)}, std::move(done));
    });
    if (!written[next].done) return;
    result_.written = true;
  }
}

void InitCall::await_replicas(OneShot& shot) {
  for (int second = 0; second < kSecondsForReplicas && !call_.stop.stop_requested(); ++second) {
    if (std::ranges::none_of(probes_, &NodeProbe::lacks_replicas)) return;
    shot.run_for(core::Millis{1000});
    probes_ = probe_nodes(shot, options_);
  }
}

void InitCall::settle(OneShot& shot) {
  const auto is_fit = [&](std::size_t i) { return refusal(i).empty(); };
  std::vector<std::size_t> all(probes_.size());
  std::iota(all.begin(), all.end(), std::size_t{0});
  for (int round = 0; std::ranges::all_of(all, is_fit); ++round) {
    if (!order_as_clients_do(shot)) return;
    store_lists(shot);
    result_.done = std::ranges::all_of(probes_, is_ready);
    if (result_.done || round == kMaxQuarantines || call_.stop.stop_requested()) break;
    probes_ = await_quarantines(shot, options_, call_);
  }
  for (const std::size_t i : all) {
    NodeInit& node = result_.nodes[i];
    if (is_ready(probes_[i])) {
      node.outcome = node.found == GuardState::ready ? InitOutcome::untouched : InitOutcome::marked;
      continue;
    }
    node.outcome = InitOutcome::failed;
    node.cause = probes_[i].cause;
    node.text = is_fit(i) ? "the node still does not vote; 'redlock status' shows why" : refusal(i);
  }
}

// Returns false if a write has failed. An order that was not needed means that a client was faster.
bool InitCall::order_as_clients_do(OneShot& shot) {
  const auto answers = shot.ask_all<MarkAnswer>([&](std::size_t i, auto done) {
    const auto order = order_as_client(probes_[i], options_);
    if (!order) return done({core::OrderResult::unneeded, true, Cause::none, {}});
    settling_[i] = order->reconfigure ? order->settling : core::Millis{0};
    shot.node(i).write_mark(*order, std::move(done));
  });
  const bool all = std::ranges::all_of(answers, [](const MarkAnswer& it) { return it.result.has_value(); });
  for (std::size_t i = 0; i < probes_.size(); ++i) {
    if (!all) read(i, answers[i]);
    result_.written = result_.written || answers[i].result == core::OrderResult::done;
  }
  return all;
}

// The first step of reconfigure: gives all nodes a mark that fits no client. Returns whether all have it.
// Without this step, a call that stops half-way would leave old marks. A client that was idle for hours could
// find a majority of them, and another client a majority of the new ones.
bool InitCall::close(OneShot& shot) {
  const core::DeploymentSettings settings = core::closed_settings(settings_of(options_), found());
  for (std::size_t i = 0; i < probes_.size(); ++i)
    settling_[i] = std::max(order(i).settling, core::settle_time(settings.max_ttl, order(i).grace));
  const auto answers = shot.ask_all<MarkAnswer>([&](std::size_t i, auto done) {
    MarkOrder closed = order(i);
    closed.mark.settings = settings;
    closed.record.reset();  // clients may still be changing it
    shot.node(i).write_mark(closed, std::move(done));
  });
  bool all = true;
  for (std::size_t i = 0; i < probes_.size(); ++i) {
    read(i, answers[i]);
    all = all && result_.nodes[i].outcome == InitOutcome::marked;
  }
  if (all) {
    for (NodeInit& node : result_.nodes) node.outcome = InitOutcome::untouched;
    probes_ = probe_nodes(shot, options_);
    return true;
  }
  for (NodeInit& node : result_.nodes) {
    if (node.outcome == InitOutcome::failed) continue;
    node.text =
        node.outcome == InitOutcome::marked
            ? "this node will reject all clients until the other nodes have been reconfigured; run the "
              "same command again"
            : "the node was modified concurrently; check 'redlock status'";
    node.outcome = InitOutcome::failed;
  }
  result_.done = false;
  return false;
}

void InitCall::write(OneShot& shot) {
  // An older agent that is still running may have granted a long lock just before the nodes were closed.
  if (call_.reconfigure && (!close(shot) || !keeps_long_locks(shot, InitOutcome::failed))) return;
  const auto answers = shot.ask_all<MarkAnswer>([&](std::size_t i, auto done) {
    if (!meant_[i]) return done({});
    shot.node(i).write_mark(order(i), std::move(done));
  });
  result_.done = true;
  for (std::size_t i = 0; i < probes_.size(); ++i)
    if (meant_[i]) read(i, answers[i]);
  if (!call_.reconfigure) store_lists(shot);
  for (const NodeProbe& probe : probes_)
    if (call_.reconfigure && !call_.reconfigure->old_is_off &&
        replica_proof_of(probe, options_).group().is_refused())
      result_.notes.push_back(probe.node + ": " + replica_proof_of(probe, options_).group().describe());
  // If a node that this call should mark is still `untouched`, another client changed its mark after the
  // check. Then this call wrote nothing there. The other client may have written the mark that this call
  // wanted. So read the marks again.
  const auto unneeded = [](const NodeInit& node) { return node.outcome == InitOutcome::untouched; };
  const bool look_again = std::any_of(result_.nodes.begin(), result_.nodes.end(), unneeded);
  const auto again = look_again ? probe_nodes(shot, options_) : std::vector<NodeProbe>();
  for (std::size_t i = 0; i < probes_.size(); ++i) {
    NodeInit& node = result_.nodes[i];
    if (!meant_[i] || !unneeded(node)) continue;
    if (again[i].state == GuardState::ready) {
      node.outcome = InitOutcome::marked;
      continue;
    }
    node.outcome = InitOutcome::failed;
    node.text = "the node was modified concurrently; check 'redlock status'";
    result_.done = false;
  }
}

void InitCall::read(std::size_t i, const MarkAnswer& answer) {
  NodeInit& node = result_.nodes[i];
  if (answer.result == core::OrderResult::done) {
    node.outcome = InitOutcome::marked;
    node.settling = settling_[i];
    result_.written = true;
    return;
  }
  if (answer.result) return;  // somebody else changed the node; write() checks it again
  node.outcome = InitOutcome::failed;
  result_.done = false;
  node.cause = answer.cause;
  node.text = message_of(node.cause, answer.text) +
              (answer.answered ? "" : ", so the node may or may not have been initialized") +
              (call_.reconfigure ? "; fix the problem, then reconfigure all nodes again"
                                 : "; fix the problem, then run 'redlock init' to quarantine the node");
}

expected<Init, Error> run_init(const ClientOptions& given, const InitRequest& call) {
  const ClientOptions options = options::with_split_nodes(given);
  if (options::is_development(options) && !call.reconfigure && !validate(options)) {
    Init nothing;  // so that the same setup code works in every environment
    nothing.done = true;
    nothing.notes.emplace_back("with dev=true, the nodes need no initialization");
    return nothing;
  }
  if (!options.guard.enabled)
    return invalid("data-loss detection (the guard) is disabled, so the nodes need no initialization");
  if (options.guard.deployment == core::kBeingReconfigured)
    return invalid("'" + options.guard.deployment +
                   "' is reserved for nodes that are being reconfigured; choose another deployment name");
  auto shot = OneShot::open(without_guard(options));
  if (!shot) return unexpected<Error>(std::move(shot.error()));
  const bool all = call.force || call.force_nodes.empty();
  auto meant = find_nodes(all ? std::vector<std::string>{} : call.force_nodes, shot->engine().labels());
  if (!meant) return unexpected<Error>(std::move(meant.error()));
  Init result = InitCall(options, call, std::move(*meant)).run(*shot);
  if (!result.done && call.stop.stop_requested())
    return failure(ErrorCode::cancelled, "the wait was interrupted; the nodes vote once they have settled");
  return result;
}

}  // namespace

expected<Init, Error> init(const ClientOptions& options, const InitOptions& call) {
  return run_init(options, {call});
}

expected<Init, Error> reconfigure(const ClientOptions& options, const ReconfigureOptions& call) {
  return run_init(options, {{}, call});
}

}  // namespace redlock::admin
