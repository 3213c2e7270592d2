// Finds out how a client treats each node, by passing the probes to the classes that a client uses:
// core::Guard, Voters and Marks. So `status`, `doctor` and `probe` agree with a real attempt to lock. But
// they read a node only once, whereas a client checks every vote and watches the clocks, so it may detect
// more.
#include <algorithm>
#include <utility>

#include "admin/access/node_probe.h"
#include "admin/access/replica_view.h"
#include "lock/config/check.h"
#include "lock/config/node_mode.h"
#include "lock/core/guard/guard.h"
#include "lock/core/guard/marks.h"
#include "lock/core/vote/quorum.h"
#include "redlock/name.h"

namespace redlock::admin {
namespace {

// Whether the server's copy of the list says that it is the node that was first listed under this name.
bool answers_to(const NodeProbe& probe, const std::string& name) {
  const auto copy = core::parse_voters(probe.found.voters.value_or(""));
  return copy && copy->place && copy->list.nodes[*copy->place].names.front() == name;
}

core::Guard make_guard(const ClientOptions& options) {
  return core::Guard({options.guard.enabled, settings_of(options), options.guard.grace});
}

// Lets the guard verify the probed server as its first node. Returns the order that it gives, if any.
std::optional<core::GuardOrder> show_to(core::Guard& guard, const NodeProbe& probe,
                                        const core::GroupReport& group) {
  const core::Instant now = probe.found.reading.received;
  core::GuardCommands commands;
  guard.connected({}, probe.found.server, now);
  guard.verified({}, probe.found, now, commands, false, group);
  const auto command =
      std::ranges::find(commands, core::GuardCommand::Kind::order, &core::GuardCommand::kind);
  return command == commands.end() ? std::nullopt : std::optional(command->order);
}

// The first address to connect keeps a server's vote. That order is up to chance, so blame the address that
// the server does not answer to.
void find_aliases(std::vector<NodeProbe>& probes, const std::vector<std::string>& names,
                  const ClientOptions& options) {
  const auto at = [](core::Node node) { return core::position(node); };
  const core::NodeSet all = core::NodeSet::first(static_cast<int>(probes.size()));
  const core::NodeSet known = all.where([&](core::Node node) { return probes[at(node)].known(); });
  const core::NodeSet first =
      known.where([&](core::Node node) { return answers_to(probes[at(node)], names[at(node)]); });
  core::Guard guard = make_guard(options);
  for (const core::NodeSet group : {first, known - first})
    group.each([&](core::Node node) { guard.connected(node, probes[at(node)].found.server, {}); });
  const core::NodeSet rejected =
      all.where([&](core::Node node) { return guard.reject_duplicate_vote(node, {}).has_value(); });
  const bool lacks_quorum = (all - rejected).count() < core::quorum_of(all.count());
  guard.duplicates().each([&](core::Node node) {
    NodeProbe& probe = probes[at(node)];
    for (const NodeProbe& other : probes)
      if (&other != &probe && other.known() && other.found.server == probe.found.server)
        probe.same_as = other.node;
    if (!lacks_quorum && !rejected.has(node)) return;
    probe.state = GuardState::same_server;
    probe.text = "this address points to the same server as " + probe.same_as;
    probe.stops_clients = lacks_quorum;
  });
}

// Finds nodes that are not on the list of those that vote.
void find_unlisted(std::vector<NodeProbe>& probes, const core::Voters& voters, const net::Engine& engine) {
  const std::string& machine = engine.machine();
  if (voters.list() == nullptr || voters.undecided()) return;
  const core::VoterList& list = *voters.list();
  const auto shown = [&](std::string text) { return core::without_host(std::move(text), machine); };
  std::string leaving, joining;
  for (const core::VoterNode& node : list.nodes) {
    if (!node.leaving) continue;
    leaving = shown(node.label());
    joining = shown(printable(node.successor));
  }
  const std::vector<std::string> names = core::names_on_list(engine.labels(), machine);
  const auto place = [&](std::size_t i) { return list.find(names[i]); };
  bool any_listed = false;
  for (std::size_t i = 0; i < probes.size(); ++i) any_listed = any_listed || place(i);
  std::size_t unlisted = 0;
  for (std::size_t i = 0; i < probes.size(); ++i) {
    NodeProbe& probe = probes[i];
    probe.leaving = leaving;
    probe.joining = joining;
    const bool leaves = place(i) && list.nodes[*place(i)].leaving;
    if (leaves) probe.successor = joining;
    probe.stranger = any_listed && !place(i);
    probe.joins = !place(i) && shown(names[i]) == joining;
    const bool gone = probe.state == GuardState::unreachable && probe.stranger;
    const bool fit = will_vote(probe.state);
    if (!gone && !(fit && voters.unlisted().has(core::node_at(static_cast<int>(i))))) continue;
    ++unlisted;
    probe.unlisted = true;
    probe.list_text = leaves ? "it is being replaced by " + joining
                      : probe.joins
                          ? "it is replacing " + leaving + " and will vote when 'redlock replace' finishes"
                          : "the voting nodes are " + shown(core::names_of(list));
    if (gone) continue;
    probe.state = GuardState::not_listed;
    probe.text = probe.list_text;
  }
  for (NodeProbe& probe : probes) probe.too_few_listed = unlisted > (probes.size() - 1) / 2;
}

// Decides whether a node with other settings costs one vote or stops all clients.
void weigh_mismatches(std::vector<NodeProbe>& probes, const core::DeploymentSettings& ours,
                      const core::Voters& voters) {
  core::Marks marks(ours);
  for (std::size_t i = 0; i < probes.size(); ++i) {
    const NodeProbe& probe = probes[i];
    if (probe.unguarded) continue;
    // A node that does not answer is no help in reclaiming another, just like an empty one.
    core::Verification found =
        probe.known() && probe.state != GuardState::same_server ? probe.found : core::Verification{};
    found.reading.sent = {};
    marks.verified(core::node_at(static_cast<int>(i)), found, probe.state == GuardState::ready);
  }
  const bool refused = marks.decide(voters, false) == core::Marks::Decision::refuse;
  const core::NodeSet reclaimable = marks.to_reclaim(voters, {});
  const core::NodeSet culprits = marks.conflicts().empty() ? marks.corrupt() : marks.conflicts();
  culprits.each([&](core::Node node) {
    NodeProbe& probe = probes[core::position(node)];
    probe.reclaimable = reclaimable.has(node);
    probe.stops_clients = refused && !probe.reclaimable;
  });
}

// Any mark stops a development client (rule I6).
void find_marks(std::vector<NodeProbe>& probes, const ClientOptions& options) {
  for (NodeProbe& probe : probes) {
    if (!probe.known() || probe.found.reading.mark_state == core::MarkState::missing) continue;
    probe.state = GuardState::mismatched;
    probe.stops_clients = true;
    probe.conversion_advice =
        options::conversion_advice(options::with_login_hints(options::valid_urls(options.nodes), options));
  }
}

}  // namespace

core::Voters voters_of(const std::vector<NodeProbe>& probes, const ClientOptions& options,
                       const net::Engine& engine) {
  core::Voters voters(
      {core::Deployment(options.guard.deployment), core::names_on_list(engine.labels(), engine.machine())});
  for (std::size_t i = 0; i < probes.size(); ++i)
    if (probes[i].known())
      voters.read(core::node_at(static_cast<int>(i)), probes[i].found.server, probes[i].found.voters, false);
  return voters;
}

GuardState state_of(const NodeProbe& probe, const ClientOptions& options) {
  if (probe.role == "replica") return GuardState::replica;
  if (probe.write_error.cause != Cause::none) return GuardState::refused;
  if (!options.guard.enabled || probe.unguarded) return GuardState::off;
  core::Reading reading = probe.found.reading;
  core::Guard guard = make_guard(options);
  const core::GroupReport group = replica_proof_of(probe, options).report();
  const auto order = show_to(guard, probe, group);
  const bool must_settle = order && order->settle;
  // A node that needs only a new mark gets it from the next client, and votes at once.
  if (order && !must_settle) reading.mark = order->mark;
  const Cause verdict = guard.judge({}, reading, reading.received).cause;
  if (verdict == Cause::evicting) return GuardState::evicting;
  if (verdict == Cause::mismatch || reading.mark_state == core::MarkState::garbled)
    return GuardState::mismatched;
  if (group.is_refused) return GuardState::refused;  // the end of a quarantine would not help
  if (verdict == Cause::none && !must_settle) return GuardState::ready;
  if (reading.mark_state == core::MarkState::missing) return GuardState::unmarked;
  return verdict == Cause::settling && !must_settle ? GuardState::settling : GuardState::changed;
}

std::optional<core::GuardOrder> order_of(const NodeProbe& probe, const ClientOptions& options) {
  core::Guard guard = make_guard(options);
  return show_to(guard, probe, replica_proof_of(probe, options).report());
}

void set_states(std::vector<NodeProbe>& probes, const ClientOptions& options, const net::Engine& engine) {
  for (std::size_t i = 0; i < probes.size(); ++i) probes[i].node = engine.labels()[i];
  for (NodeProbe& probe : probes) {
    if (!probe.known()) continue;
    probe.state = state_of(probe, options);
    if (probe.state == GuardState::refused && probe.write_error.cause == Cause::none)
      probe.refuse_for_replicas(replica_proof_of(probe, options).group());
  }
  find_aliases(probes, core::names_on_list(engine.labels(), engine.machine()), options);
  if (options::is_development(options)) find_marks(probes, options);
  if (!options.guard.enabled) return;
  const core::Voters voters = voters_of(probes, options, engine);
  find_unlisted(probes, voters, engine);
  weigh_mismatches(probes, settings_of(options), voters);
}

}  // namespace redlock::admin
