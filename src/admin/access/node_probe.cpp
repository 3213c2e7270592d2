#include "admin/access/node_probe.h"

#include <algorithm>
#include <utility>

#include "admin/access/key_probe.h"
#include "admin/access/node_admin.h"
#include "admin/access/replica_view.h"
#include "lock/core/guard/voters.h"
#include "redlock/duration.h"
#include "redlock/name.h"
#include "redlock/node_url.h"

namespace redlock::admin {

std::vector<NodeProbe> probe_nodes(OneShot& shot, const ClientOptions& options) {
  auto probes = shot.ask_all<NodeProbe>(
      [&](std::size_t i, auto done) { shot.node(i).probe(options.guard.enabled, std::move(done)); });
  set_states(probes, options, shot.engine());
  return probes;
}

void check_writes(OneShot& shot, const ClientOptions& options, core::NodeSet nodes,
                  std::vector<NodeProbe>& probes) {
  check_replica_lag(shot, options, nodes, probes);
  auto errors = shot.ask_all<WriteError>([&](std::size_t i, auto done) {
    if (!nodes.has(core::node_at(static_cast<int>(i))) || !will_vote(probes[i].state)) return done({});
    shot.node(i).check_writes(std::move(done));
  });
  for (std::size_t i = 0; i < probes.size(); ++i) {
    WriteError& error = errors[i];
    if (error.cause == Cause::none) continue;
    if (error.cause != Cause::timed_out && state_without_answer(error.cause) == KeyState::unreachable) {
      probes[i].fail(error.cause, std::move(error.text));
    } else {
      probes[i].state = GuardState::refused;
      probes[i].write_error = std::move(error);
    }
  }
}

bool will_vote(GuardState state) {
  return state == GuardState::ready || state == GuardState::off || state == GuardState::settling ||
         state == GuardState::unmarked || state == GuardState::changed;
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

void NodeProbe::refuse_for_replicas(const core::ReplicaGroup& group) {
  state = GuardState::refused;
  write_error = {Cause::misconfigured, group.describe()};
  lacks_replicas = true;
  const core::Replication& shown = found.reading.replication;
  if (shown.has_minimum && shown.good == 0 && group.following() < group.needed())
    write_error.text +=
        ". Until a replica follows, min-replicas-to-write also makes it refuse all writes (NOREPLICAS)";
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
  if (!probe.conversion_advice.empty()) return probe.conversion_advice;
  const core::Reading& reading = probe.found.reading;
  if (reading.mark_state == core::MarkState::garbled)
    return "the node's stored state is corrupt: the " + probe.mark_name + " contains an invalid value";
  return "the node was initialized with " + text_of(reading.mark.settings) + ", but this client uses " +
         text_of(ours) +
         (probe.reclaimable ? "; any client configured like this one will correct the node's settings if it "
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
  order.record = current_record(probe, options);
  order.grace = reading.needs_grace() ? options.guard.grace : core::Millis{0};
  order.settling = settling_of(probe, options);
  return order;
}

std::string message_of(Cause cause, std::string_view text) {
  // Do not add the server's own message: it says the same.
  if (cause == Cause::loading) return "the node is still loading its data";
  if (cause == Cause::other && !text.empty()) return std::string(text);
  std::string name(to_string(cause));
  std::replace(name.begin(), name.end(), '_', ' ');
  return text.empty() ? name : name.append(": ").append(text);
}

std::string_view to_string(InitOutcome outcome) {
  switch (outcome) {
    case InitOutcome::marked:
      return "marked";
    case InitOutcome::untouched:
      return "untouched";
    case InitOutcome::refused:
      return "refused";
    case InitOutcome::failed:
      return "failed";
  }
  return "?";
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
