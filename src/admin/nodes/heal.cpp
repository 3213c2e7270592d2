// The library's part of `redlock init --heal`: gives single nodes the settings of the majority. A client with
// the other settings may hold a lease there (rule I5 in docs/internals/protocol.md), so there are three
// steps:
// 1. Close the node with a mark that fits no client. That lease can no longer be extended, and our clients
//    still refuse.
// 2. Wait until the lease must be over.
// 3. Write our mark. The node is then like one that restarted empty: it settles, and clients store their list
//    on it.
// If clients could still reclaim the node, there is no such lease, and the call does so in the same way.
// A long lock would outlast the wait and the settling, so the call stops if it finds one.
#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "admin/access/node_admin.h"
#include "admin/access/node_probe.h"
#include "admin/access/one_shot.h"
#include "admin/locks/long_locks.h"
#include "admin/rules/settings_change.h"
#include "lock/config/node_url_list.h"
#include "redlock/guard_admin.h"

namespace redlock::admin {
namespace {

class HealCall {
 public:
  HealCall(OneShot& shot, const ClientOptions& options, const HealOptions& call, std::vector<bool> named)
      : shot_(shot), options_(options), call_(call), ours_(settings_of(options)), named_(std::move(named)) {}

  Init run() {
    probes_ = probe_nodes(shot_, options_);
    bool refused = false;
    for (std::size_t i = 0; i < probes_.size(); ++i) {
      const NodeProbe& probe = probes_[i];
      const std::string text = named_[i] ? refusal(probe) : std::string();
      result_.nodes.push_back({probe.node, probe.state,
                               text.empty() ? InitOutcome::untouched : InitOutcome::refused, text,
                               probe.cause});
      refused = refused || !text.empty();
    }
    result_.done = !refused && wait_out_leases() && mark(ours_);
    return std::move(result_);
  }

 private:
  [[nodiscard]] std::string refusal(const NodeProbe& probe) const {
    if (!probe.known()) return message_of(probe.cause, probe.text) + "; the node must be reachable";
    if (probe.state != GuardState::mismatched)
      return "the node has no settings mismatch, so there is nothing to heal";
    if (probe.stranger)
      return "this server is not one of the voting nodes and may belong to another deployment";
    if (is_healable(probe, probes_)) return {};
    return mismatch_text(probe, ours_) +
           ". Healing requires a majority of the nodes to report the same settings as this client; check the "
           "client's configuration or reconfigure all nodes (--reconfigure)";
  }

  bool wait_out_leases() {
    const core::Voters voters = voters_of(probes_, options_, shot_.engine());
    std::vector<core::Verification> strays;
    core::Millis wait{0};
    bool all_reclaimable = true;
    for (std::size_t i = 0; i < probes_.size(); ++i) {
      if (!named_[i]) continue;
      all_reclaimable = all_reclaimable && probes_[i].reclaimable;
      strays.push_back(probes_[i].found);
      wait = std::max(wait, core::wait_before_healing(probes_[i].found, ours_, voters.list()));
    }
    if (all_reclaimable) wait = core::Millis{0};
    const LongLockCheck all{wait + core::max_key_lifetime(options_.max_ttl), witnesses_among(probes_.size())};
    if (!keeps_long_locks(probes_, all, InitOutcome::refused)) return false;
    if (wait == core::Millis{0}) return true;
    const core::DeploymentSettings closed = core::closed_settings(ours_, strays);
    if (!mark(closed) || !are_marked(closed) || !has_only_leases(wait)) return false;
    if (call_.on_wait) call_.on_wait(wait);
    // This machine's clock may be fast, so the nodes' clocks must show the time, too.
    const std::vector<NodeProbe> start = probes_;
    for (core::Millis left = wait; left > core::Millis{0};) {
      shot_.run_for(std::exchange(left, core::Millis{0}));
      if (!are_marked(closed)) return false;
      for (std::size_t i = 0; i < probes_.size(); ++i) {
        const core::Micros passed = probes_[i].found.reading.node_time - start[i].found.reading.node_time;
        if (named_[i]) left = std::max(left, std::chrono::ceil<core::Millis>(wait - passed));
      }
    }
    return true;
  }

  // The other nodes grant locks as soon as the named ones have our mark. So whatever a client with the other
  // settings holds there must end within the wait.
  bool has_only_leases(core::Millis wait) {
    std::vector<NodeProbe> named = probes_;
    for (std::size_t i = 0; i < named.size(); ++i)
      if (!named_[i]) named[i].fail(Cause::not_connected, {});
    return keeps_long_locks(named, {wait, 1}, InitOutcome::failed);
  }

  bool keeps_long_locks(const std::vector<NodeProbe>& probes, const LongLockCheck& check,
                        InitOutcome otherwise) {
    const std::string why = refusal_for_long_locks(shot_, probes, options_, check);
    if (why.empty()) return true;
    for (std::size_t i = 0; i < named_.size(); ++i) {
      if (!named_[i]) continue;
      result_.nodes[i].outcome = otherwise;
      result_.nodes[i].text = why + ", then run 'redlock init --heal' for this node again";
    }
    return false;
  }

  // Reads the nodes again. Returns whether all named ones have these settings.
  bool are_marked(const core::DeploymentSettings& settings) {
    probes_ = probe_nodes(shot_, options_);
    bool all = true;
    for (std::size_t i = 0; i < probes_.size(); ++i) {
      const NodeProbe& probe = probes_[i];
      if (!named_[i] || (probe.known() && probe.found.reading.mark.settings == settings)) continue;
      fail(i, probe.cause, probe.text);
      all = false;
    }
    return all;
  }

  // Makes the named nodes settle under a mark with these settings. Returns whether all have it.
  bool mark(const core::DeploymentSettings& settings) {
    const auto answers = shot_.ask_all<MarkAnswer>([&](std::size_t i, auto done) {
      if (!named_[i]) return done({});
      MarkOrder anew = mark_order(probes_[i], options_);
      anew.mark.settings = settings;
      anew.reconfigure = true;
      if (settings != ours_) anew.record.reset();  // the node's clients may still be changing it
      if (const core::Verification& found = probes_[i].found; probes_[i].reclaimable && settings == ours_)
        anew.as_client = {.why = core::Why::reclaim,
                          .expected = found.reading.mark,
                          .mark = anew.mark,
                          .grace = anew.grace,
                          .voters = *found.voters,
                          .record = anew.record};
      shot_.node(i).write_mark(anew, std::move(done));
    });
    bool all = true;
    for (std::size_t i = 0; i < probes_.size(); ++i) {
      if (!named_[i]) continue;
      if (answers[i].result != core::OrderResult::done) {
        fail(i, answers[i].cause, answers[i].text);
        all = false;
        continue;
      }
      NodeInit& node = result_.nodes[i];
      result_.written = true;
      node.outcome = settings == ours_ ? InitOutcome::marked : InitOutcome::failed;
      node.text = settings == ours_ ? ""
                                    : "the repair did not finish, so the node rejects all clients; run "
                                      "'redlock init --heal' for this node again";
      node.settling = settling_of(probes_[i], options_);
    }
    return all;
  }

  void fail(std::size_t i, Cause cause, const std::string& text) {
    NodeInit& node = result_.nodes[i];
    node.outcome = InitOutcome::failed;
    node.cause = cause;
    node.text = cause == Cause::none ? "the node was modified concurrently; check 'redlock status'"
                                     : message_of(cause, text) +
                                           "; fix that, then run 'redlock init --heal' for this node again";
  }

  OneShot& shot_;
  const ClientOptions& options_;
  const HealOptions& call_;
  const core::DeploymentSettings ours_;
  const std::vector<bool> named_;
  std::vector<NodeProbe> probes_;
  Init result_;
};

}  // namespace

expected<Init, Error> heal(const ClientOptions& given, const std::vector<std::string>& nodes,
                           const HealOptions& call) {
  const ClientOptions options = options::with_split_nodes(given);
  if (!options.guard.enabled)
    return invalid("data-loss detection (the guard) is disabled, so the nodes need no initialization");
  if (nodes.empty()) return invalid("no node was specified");
  auto shot = OneShot::open(without_guard(options));
  if (!shot) return unexpected<Error>(std::move(shot.error()));
  auto named = find_nodes(nodes, shot->engine().labels());
  if (!named) return unexpected<Error>(std::move(named.error()));
  return HealCall(*shot, options, call, std::move(*named)).run();
}

}  // namespace redlock::admin
