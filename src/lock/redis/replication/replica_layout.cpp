#include "lock/redis/replication/replica_layout.h"

#include <algorithm>
#include <array>

#include "lock/redis/info.h"

namespace redlock::redis {
namespace {

// One line such as "slave0:ip=10.0.0.2,port=6379,state=online,offset=42,lag=0".
struct ReplicationLink {
  std::string address;
  bool is_server = false;  // tools such as `redis-cli --rdb` announce no port, and cannot be promoted
  bool is_live = false;    // a replica acknowledges once per second
};

std::string_view link_field(std::string_view line, std::string_view name_and_sign) {
  const auto at = line.find(name_and_sign);
  if (at == std::string_view::npos) return {};
  line.remove_prefix(at + name_and_sign.size());
  return line.substr(0, line.find(','));
}

template <class Fn>
void each_link_line(std::string_view replication, Fn&& fn) {
  for (std::size_t number = 0;; ++number) {
    const auto line = info_field(replication, "slave" + std::to_string(number));
    if (line.empty()) return;
    replication.remove_prefix(static_cast<std::size_t>(line.data() - replication.data()));
    fn(line);
  }
}

std::vector<ReplicationLink> replication_links(std::string_view replication) {
  std::vector<ReplicationLink> links;
  each_link_line(replication, [&links](std::string_view line) {
    const auto port = link_field(line, "port=");
    const auto lag = link_field(line, "lag=");
    links.push_back({std::string(link_field(line, "ip=")) + ':' + std::string(port), port != "0",
                     link_field(line, "state=") == "online" && (lag == "0" || lag == "1")});
  });
  return links;
}

// A replica that reconnects is listed twice until its old link times out. Several live links from one address
// are different replicas behind a proxy.
std::vector<std::string> distinct_replicas(std::vector<ReplicationLink> links) {
  std::stable_partition(links.begin(), links.end(), [](const ReplicationLink& link) { return link.is_live; });
  std::vector<std::string> addresses;
  for (const ReplicationLink& link : links)
    if (link.is_server && (link.is_live || std::ranges::count(addresses, link.address) == 0))
      addresses.push_back(link.address);
  return addresses;
}

}  // namespace

SplitBrain split_brain(const ReplicaLayout& layout) {
  if (layout.min_replicas.value_or(1) >= required_replicas(layout.replicas)) return SplitBrain::prevented;
  return layout.min_replicas ? SplitBrain::possible : SplitBrain::unknown;
}

ReplicaLayout read_replica_layout(std::string_view replication) {
  const auto links = replication_links(replication);
  ReplicaLayout layout;
  layout.replicas = links.empty()  // a managed service may hide the addresses
                        ? parse_number<std::uint16_t>(info_field(replication, "connected_slaves")).value_or(0)
                        : static_cast<int>(distinct_replicas(links).size());
  // The server omits this field if min-replicas-to-write or min-replicas-max-lag is 0, which disables the
  // minimum.
  if (info_field(replication, "min_slaves_good_slaves").empty()) layout.min_replicas = 0;
  return layout;
}

core::Replication read_replication(std::string_view replication) {
  core::Replication shown{.has_minimum = true};
  shown.good = parse_number<std::uint16_t>(info_field(replication, "min_slaves_good_slaves")).value_or(0);
  shown.offset = parse_number<std::int64_t>(info_field(replication, "master_repl_offset"));
  each_link_line(replication, [&shown](std::string_view line) {
    ++shown.listed;
    if (link_field(line, "state=") != "online") return;
    ++shown.online;
    const auto offset = parse_number<std::int64_t>(link_field(line, ",offset="));
    shown.acknowledged = std::max(shown.acknowledged, offset.value_or(0));
    if (const auto lag = parse_number<std::uint32_t>(link_field(line, ",lag=")))
      shown.lag = std::min(shown.lag.value_or(*lag), *lag);
  });
  return shown;
}

std::vector<std::string> replica_addresses(std::string_view replication) {
  return distinct_replicas(replication_links(replication));
}

std::string split_brain_problem(const ReplicaLayout& layout) {
  const std::string replicas =
      std::to_string(layout.replicas) + (layout.replicas == 1 ? " replica" : " replicas");
  const std::string harm = "a failover during a partition can leave two masters granting locks (split brain)";
  if (!layout.min_replicas)
    return "cannot read min-replicas-to-write; with " + replicas + " and a value below " +
           std::to_string(required_replicas(layout.replicas)) + ", " + harm;
  if (*layout.min_replicas == 0)
    return "the node has " + replicas + ", but min-replicas-to-write or min-replicas-max-lag is 0: " + harm;
  return "the node has " + replicas + ", but min-replicas-to-write is only " +
         std::to_string(*layout.min_replicas) + ": " + harm;
}

std::string split_brain_remedy(const ReplicaLayout& layout) {
  const std::string remedy = "set min-replicas-to-write " +
                             std::to_string(required_replicas(layout.replicas)) +
                             " and min-replicas-max-lag 10 on the master and every replica";
  if (!layout.min_replicas)
    return remedy + ", and let this user verify it with CONFIG GET; or keep at most two replicas";
  if (layout.replicas == 1)
    return remedy +
           " (a promoted server then cannot vote until the old master returns), or remove the replica. "
           "To move the node there, run FAILOVER on the master, never REPLICAOF NO ONE on the replica "
           "(see \"Move the only node\" in the runbook)";
  return remedy + ", or remove the replicas";
}

bool scripts_ignore_replicas(std::string_view redis_version) {
  const auto version = version_numbers(redis_version, -1);
  return std::ranges::min(version) >= 0 && version < std::array{6, 2, 7};
}

}  // namespace redlock::redis
