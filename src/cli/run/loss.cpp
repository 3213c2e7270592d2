#include "cli/run/loss.h"

#include <algorithm>
#include <initializer_list>
#include <vector>

#include "lock/core/api/lock_request.h"
#include "redlock/slots.h"

namespace redlock::cli {
namespace {

// A node does not record why it is settling, but its uptime tells a restart from the other causes.
std::string why_settling(const std::vector<NodeReport>& nodes, ClientOptions client,
                         std::chrono::milliseconds held) {
  constexpr std::chrono::seconds kUptimeResolution{1};
  // After an earlier restart, the node would have finished settling before the lease's last extension.
  const auto recent = std::min(held, 2 * client.max_ttl + client.guard.grace) + kUptimeResolution;
  client.log = nullptr;
  client.observer = nullptr;
  const auto found = admin::status_with_masters(client, {.count_locks = false});
  bool restarted = false, stayed_up = false, is_cluster = false;
  for (std::size_t i = 0; found && i < nodes.size(); ++i) {
    const auto uptime = found->status.nodes.at(i).uptime;
    if (nodes[i].cause != Cause::settling || !uptime) continue;
    (*uptime <= recent ? restarted : stayed_up) = true;
    is_cluster = is_cluster || !found->masters[i].empty();
  }
  if (restarted == stayed_up) return "a failover, a restart or another event that can cause data loss";
  if (restarted) return "a restart";
  return is_cluster ? "a failover, resharding or data loss in the cluster"
                    : "a failover, data loss, a clock jump or 'redlock init --reconfigure'";
}

}  // namespace

Loss explain_loss(const std::optional<Error>& error, const std::vector<LockName>& names,
                  const ClientOptions& client, std::chrono::milliseconds held) {
  const std::vector<NodeReport> nodes = error ? error->nodes : std::vector<NodeReport>();
  const auto count = [&](std::initializer_list<Cause> causes) {
    return static_cast<std::size_t>(std::count_if(nodes.begin(), nodes.end(), [&](const NodeReport& node) {
      return std::find(causes.begin(), causes.end(), node.cause) != causes.end();
    }));
  };
  // Whether so many nodes failed with these causes that the others are no majority.
  const auto decide = [&](std::initializer_list<Cause> causes) {
    return !nodes.empty() && nodes.size() - count(causes) <= nodes.size() / 2;
  };
  const auto lost = [](const std::string& why, const char* remedy) {
    return Loss{"the lease was lost: " + why, remedy};
  };
  constexpr const char* kStatus = "check the nodes with 'redlock status'";

  if (count({Cause::mismatch}) > 0)
    return lost("another client or 'redlock init --reconfigure' changed a node's deployment settings",
                "'redlock status' shows what to do");
  if (decide({Cause::held}))
    return lost("its keys were removed, possibly by 'redlock break'",
                "'redlock inspect' shows the current holder");
  if (count({Cause::own_clock}) > 0)
    return lost(
        "this machine's clock stopped (as happens when a VM is paused) or is running at the wrong rate",
        "check the clock source, and avoid pausing the machine");
  if (count({Cause::settling}) > 0 && decide({Cause::settling, Cause::held}))
    return lost("most nodes are settling (quarantined) after " + why_settling(nodes, client, held), kStatus);
  if (count({Cause::no_owner}) > 0 && decide({Cause::no_owner, Cause::settling, Cause::held}))
    return lost("its cluster slots had no confirmed owner, which can happen during a failover or resharding",
                kStatus);
  if (count({Cause::read_only}) > 0 && decide({Cause::read_only, Cause::settling, Cause::held}))
    return lost("one or more nodes became read-only replicas, possibly because of a failover", kStatus);
  if (decide({Cause::authentication, Cause::permission}))
    return lost("the nodes denied access", "check the password and the user's permissions");
  if (decide({Cause::timed_out, Cause::connecting, Cause::backlog}))
    return lost("the nodes did not respond in time", "if the nodes are up but slow, increase --ttl");
  const std::size_t fine = count({Cause::none});
  if (!nodes.empty() && fine <= nodes.size() / 2)
    return lost("too few nodes were available to extend it", kStatus);
  // With several locks, `detail` may only name the lock that failed, which explains nothing.
  const bool only_names_lock = error && std::ranges::any_of(names, [&](const LockName& name) {
                                 return error->detail == core::detail_for_lock(name.str());
                               });
  if (error && !error->detail.empty() && !only_names_lock) return lost(error->detail, kStatus);
  return lost("it was not extended in time because this process was paused or the nodes were slow",
              "increase --ttl to tolerate longer delays");
}

}  // namespace redlock::cli
