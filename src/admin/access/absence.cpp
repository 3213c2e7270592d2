#include "admin/access/absence.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>

#include "admin/access/key_probe.h"
#include "admin/access/node_admin.h"
#include "admin/base/unanswered.h"
#include "admin/base/verdict.h"

namespace redlock::admin {
namespace {

NodeKey doubtful(Cause cause, const std::string& why) {
  return failed_key(cause, std::string(kDoubtPrefix) + why);
}

std::optional<NodeKey> doubt_of(const NodeProbe& probe, const ClientOptions& options) {
  if (probe.cause == Cause::permission && !probe.database)
    return doubtful(
        probe.cause,
        "the user cannot check whether the node has lost data; add +mget +time +info ~redlock:* to "
        "its ACL");
  if (!probe.known()) return doubtful(probe.cause, message_of(probe.cause, probe.text));
  switch (probe.state) {
    case GuardState::ready:
    case GuardState::off:
      return std::nullopt;
    case GuardState::settling:
      return doubtful(Cause::settling, "the node is settling (quarantined), since it may have lost data");
    case GuardState::unmarked:
      return doubtful(Cause::settling, "the node is new or has lost its data");
    case GuardState::changed:
      return doubtful(Cause::settling,
                      "the node was restarted, promoted or left by its replicas, or may have evicted keys");
    case GuardState::evicting:
      return doubtful(Cause::evicting, "the node may evict locks");
    case GuardState::mismatched:
      return doubtful(Cause::mismatch, mismatch_text(probe, settings_of(options)));
    case GuardState::replica:
      return doubtful(Cause::read_only, "the node is a replica");
    case GuardState::same_server:
      return doubtful(Cause::same_server, probe.text);
    case GuardState::not_listed:
      return doubtful(Cause::not_listed, "the node is not listed; " + probe.list_text);
    case GuardState::refused:
    case GuardState::unreachable:
      break;
  }
  return doubtful(probe.write_error.cause, probe.write_error.text);
}

}  // namespace

Doubts doubts_of(std::vector<NodeProbe> probes, const ClientOptions& options, const net::Engine& engine) {
  Doubts doubts(probes.size());
  if (!options.guard.enabled) return doubts;
  // A reader need not know the clients' max_ttl, and a node that is out of memory still has its keys.
  ClientOptions as_clients = options;
  std::vector<core::Millis> max_ttls;
  for (NodeProbe& probe : probes) {
    probe.write_error = {};
    if (probe.found.reading.mark_state == core::MarkState::present)
      max_ttls.push_back(probe.found.reading.mark.settings.max_ttl);
  }
  std::ranges::sort(max_ttls);
  if (!max_ttls.empty()) as_clients.max_ttl = max_ttls[max_ttls.size() / 2];
  set_states(probes, as_clients, engine);
  for (std::size_t n = 0; n < probes.size(); ++n) doubts[n] = doubt_of(probes[n], as_clients);
  return doubts;
}

Doubts ask_for_doubts(OneShot& shot, const ClientOptions& options, core::NodeSet nodes) {
  auto probes = shot.ask_all<NodeProbe>([&](std::size_t n, auto done) {
    if (options.guard.enabled && nodes.has(core::node_at(static_cast<int>(n))))
      return shot.node(n).verify(std::move(done));
    NodeProbe silent;
    silent.fail(Cause::timed_out, {});
    done(std::move(silent));
  });
  return doubts_of(std::move(probes), options, shot.engine());
}

std::optional<Error> doubt_absence(OneShot& shot, const ClientOptions& options) {
  const Doubts doubts = ask_for_doubts(shot, options, core::NodeSet::first(static_cast<int>(shot.size())));
  std::vector<NodeReport> reports;
  for (const std::string& label : shot.engine().labels()) {
    const auto& doubt = doubts[reports.size()];
    reports.push_back(
        {label, Vote::refused, doubt ? doubt->cause : Cause::missing, doubt ? doubt->text : "", {}, {}});
  }
  if (std::ranges::count(reports, Cause::missing, &NodeReport::cause) > std::ssize(reports) / 2)
    return std::nullopt;
  if (std::ranges::count(reports, Cause::settling, &NodeReport::cause) == 0)
    return unanswered(std::move(reports));
  return Error{ErrorCode::settling,
               "no key was found, but the lock may still be held, because a holder does not restore lost "
               "keys until it next extends its lease",
               {},
               {}};
}

void apply_doubts(const Doubts& doubts, Inspection& lock) {
  for (std::size_t n = 0; n < doubts.size(); ++n) {
    NodeKey& key = lock.nodes[n];
    if (key.state != KeyState::free || !doubts[n]) continue;
    key.state = doubts[n]->state;
    key.cause = doubts[n]->cause;
    key.text = doubts[n]->text;
  }
  lock.faults.clear();
  lock.holders.clear();
  set_verdict(lock);
}

}  // namespace redlock::admin
