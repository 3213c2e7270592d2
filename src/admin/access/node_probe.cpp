// Finds the state of each node, such as `ready` or `settling`. To agree with a client's guard, state_of() applies the
// rules of lock/core/guard/guard.cpp in the same order. But this file checks a node only once. The guard checks every vote,
// so it may detect more.
#include "admin/access/node_probe.h"

#include <algorithm>
#include <utility>

#include "admin/access/bad_nodes.h"
#include "admin/access/key_probe.h"
#include "admin/access/node_admin.h"
#include "lock/core/guard/voters.h"
#include "redlock/duration.h"
#include "redlock/name.h"
#include "redlock/node_url.h"

namespace redlock::admin {
namespace {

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
    const bool fit = probe.state == GuardState::ready || probe.state == GuardState::settling ||
                     probe.state == GuardState::unmarked || probe.state == GuardState::changed;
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
  const core::Verification& found = probe.found;
  const core::Reading& reading = found.reading;
  if (probe.role == "replica") return GuardState::replica;
  if (probe.write_error.cause != Cause::none) return GuardState::refused;
  if (!options.guard.enabled || probe.unguarded) return GuardState::off;
  if (reading.mark_state == core::MarkState::garbled) return GuardState::mismatched;
  const bool present = reading.mark_state == core::MarkState::present;
  if (present && reading.mark.settings != settings_of(options)) return GuardState::mismatched;
  if (found.evicts) return GuardState::evicting;
  if (!present) return GuardState::unmarked;
  // A new replication id does not prove that the node was promoted: a master also gets one when a replica is
  // attached. So also check whether the node was a replica before. Only a promoted replica may lack locks.
  const bool promoted = reading.mark.history != reading.history && reading.was_replica;
  if (reading.mark.server != found.server || promoted || found.may_have_lost_keys())
    return GuardState::changed;
  return reading.settling ? GuardState::settling : GuardState::ready;
}

std::vector<NodeProbe> probe_nodes(OneShot& shot, const ClientOptions& options) {
  auto probes = shot.ask_all<NodeProbe>(
      [&](std::size_t i, auto done) { shot.node(i).probe(options.guard.enabled, std::move(done)); });
  set_states(probes, options, shot.engine());
  return probes;
}

void set_states(std::vector<NodeProbe>& probes, const ClientOptions& options, const net::Engine& engine) {
  for (std::size_t i = 0; i < probes.size(); ++i) probes[i].node = engine.labels()[i];
  for (NodeProbe& probe : probes)
    if (probe.known()) probe.state = state_of(probe, options);
  find_aliases(probes, core::names_on_list(engine.labels(), engine.machine()), options.guard.enabled);
  if (!options.guard.enabled) return;
  const core::Voters voters = voters_of(probes, options, engine);
  find_unlisted(probes, voters, engine);
  weigh_mismatches(probes, settings_of(options), voters);
}

expected<std::size_t, Error> find_node(const std::string& name, const std::vector<std::string>& labels) {
  auto found = std::find(labels.begin(), labels.end(), name);
  const auto url = parse_node_url(name.find_first_of("/@") == std::string::npos ? "redis://" + name : name);
  const std::string label = url ? url->label() : name;
  if (found == labels.end()) found = std::find(labels.begin(), labels.end(), label);
  if (found != labels.end()) return static_cast<std::size_t>(found - labels.begin());
  std::string all;
  for (const auto& each : labels) (all += all.empty() ? "" : ", ") += each;
  const bool bare = name.find("://") == std::string::npos;
  return invalid("'" + printable(bare ? name : label) + "' is not a configured node; the nodes are " + all);
}

expected<std::vector<bool>, Error> find_nodes(const std::vector<std::string>& names,
                                              const std::vector<std::string>& labels) {
  std::vector<bool> meant(labels.size(), names.empty());
  for (const std::string& name : names) {
    auto found = find_node(name, labels);
    if (!found) return unexpected<Error>(std::move(found.error()));
    meant[*found] = true;
  }
  return meant;
}

void NodeProbe::fail(Cause why, std::string said) {
  cause = why;
  text = std::move(said);
  const bool unreachable = state_without_answer(why) == KeyState::unreachable;
  state = unreachable ? GuardState::unreachable : GuardState::refused;
}

core::DeploymentSettings settings_of(const ClientOptions& options) {
  return {static_cast<std::uint8_t>(options.nodes.size()), options.max_ttl,
          core::Deployment(options.guard.deployment)};
}

bool is_healable(const NodeProbe& probe, const std::vector<NodeProbe>& all) {
  const auto ours = std::count_if(all.begin(), all.end(), [](const NodeProbe& one) {
    return one.state == GuardState::ready || one.state == GuardState::settling ||
           one.state == GuardState::changed;
  });
  return probe.state == GuardState::mismatched && !probe.stranger &&
         static_cast<std::size_t>(ours) > all.size() / 2;
}

std::string mismatch_text(const NodeProbe& probe, const core::DeploymentSettings& ours) {
  const core::Reading& reading = probe.found.reading;
  if (reading.mark_state == core::MarkState::garbled)
    return "the node's stored state is corrupt: the " + probe.mark_name + " contains an invalid value";
  return "the node was initialized with " + text_of(reading.mark.settings) + ", but this client uses " +
         text_of(ours) +
         (probe.repairable ? "; any client configured like this one will correct the node's settings if it "
                             "connects before the node's quarantine ends"
                           : "") +
         (probe.stranger ? "; this node is missing from the deployment's stored node list" : "");
}

core::Millis settling_of(const NodeProbe& probe, const ClientOptions& options) {
  const core::Reading& reading = probe.found.reading;
  const bool replicated = reading.needs_grace();
  const core::Millis max_ttl = reading.mark_state == core::MarkState::present
                                   ? std::max(reading.mark.settings.max_ttl, options.max_ttl)
                                   : options.max_ttl;
  const core::Millis anew = core::settle_time(max_ttl, replicated ? options.guard.grace : core::Millis{0});
  return reading.settling ? std::max(anew, reading.settling_left) : anew;
}

MarkOrder mark_order(const NodeProbe& probe, const ClientOptions& options) {
  const core::Reading& reading = probe.found.reading;
  MarkOrder order;
  order.mark = {probe.found.server, reading.history, reading.lost, settings_of(options)};
  order.expected = probe.mark;
  order.receipt = probe.found.needed_receipt();
  order.grace = reading.needs_grace() ? options.guard.grace : core::Millis{0};
  order.settling = settling_of(probe, options);
  return order;
}

std::string message_of(Cause cause, std::string_view text) {
  // Do not add the server's own message: it says the same.
  if (cause == Cause::loading) return "the node is still loading its data";
  if (cause == Cause::other && !text.empty()) return std::string(text);
  std::string words(to_string(cause));
  std::replace(words.begin(), words.end(), '_', ' ');
  return text.empty() ? words : words.append(": ").append(text);
}

std::string_view to_string(GuardState state) {
  switch (state) {
    case GuardState::ready:
      return "ready";
    case GuardState::settling:
      return "settling";
    case GuardState::unmarked:
      return "unmarked";
    case GuardState::changed:
      return "changed";
    case GuardState::mismatched:
      return "mismatched";
    case GuardState::evicting:
      return "evicting";
    case GuardState::replica:
      return "replica";
    case GuardState::same_server:
      return "same server";
    case GuardState::off:
      return "off";
    case GuardState::refused:
      return "refused";
    case GuardState::unreachable:
      return "unreachable";
    case GuardState::not_listed:
      return "not listed";
  }
  return "?";
}

}  // namespace redlock::admin
