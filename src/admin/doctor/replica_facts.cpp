// Finds the replicas that a master does not list, because they are down or follow another replica,
// and reads which of them can be promoted.
//
// Only replicas that a Sentinel can reach are contacted. Clients would send them the password after a
// failover anyway, whereas an address from a master's INFO may belong to a stranger in our own network.
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "admin/access/ask.h"
#include "admin/doctor/doctor_facts.h"
#include "lock/net/discovery/sentinel_query.h"
#include "lock/net/redis/redis_node.h"
#include "lock/os/clocks.h"
#include "lock/redis/replication/replica_wire.h"
#include "redlock/node_url.h"

namespace redlock::admin {
namespace {

net::SentinelAnswer ask_sentinels(OneShot& shot, std::size_t node) {
  constexpr core::Millis kTick{20};
  net::Engine& engine = shot.engine();
  net::HostContext& context =
      dynamic_cast<net::RedisNode&>(engine.host().link(core::node_at(static_cast<int>(node)))).context();
  net::SentinelQuery query(
      context, engine.urls()[node], [] {}, net::SentinelDialogue::Topic::replicas);
  net::SentinelAnswer answer;
  query.ask(os::transport_clock() + context.connect_timeout,
            [&answer](net::SentinelAnswer found) { answer = std::move(found); });
  while (!engine.run_until([&query] { return !query.is_asking(); }, kTick))
    query.expire(os::transport_clock());
  return answer;
}

// Logs in as to the master at `url`.
std::optional<ReplicaFacts> read_replica(const ClientOptions& options, const NodeUrl& url,
                                         const NodeUrl::Endpoint& replica) {
  ClientOptions direct = options;
  direct.nodes = {(url.tls ? "rediss://" : "redis://") + replica.label()};
  direct.log = nullptr;
  if (!url.tls) direct.tls = {};
  direct.user = url.user.empty() ? std::nullopt : std::optional(url.user);
  if (url.has_password) {
    direct.password = url.password;
    direct.password_file.reset();
    direct.credentials = {};
  }
  auto shot = OneShot::open_read_only(direct);
  if (!shot) return std::nullopt;
  const auto answer =
      ask_all(*shot, Question().add({"INFO", "replication"}), options.connect_timeout).front();
  if (!has_reply(answer, redis::Value::Type::bulk)) return std::nullopt;
  return ReplicaFacts{replica.label(), answer.values.front().text};
}

void add_sentinel_replicas(const ClientOptions& options, OneShot& shot, std::size_t index, NodeFacts& node) {
  const net::SentinelAnswer answer = ask_sentinels(shot, index);
  if (answer.cause != Cause::none) {
    node.sentinel_refusal = answer.error;
    return;
  }
  std::set<std::string> known;
  std::set<std::string> run_ids;  // a Sentinel may list one server under several addresses
  for (const auto& [address, is_up, run_id] : answer.replicas) {
    if (is_up && !run_id.empty() && !run_ids.insert(run_id).second) continue;
    known.insert(address.host + ':' + std::to_string(address.port));
    auto facts = is_up ? read_replica(options, shot.engine().urls()[index], address) : std::nullopt;
    if (!facts) {
      node.unread_replicas.push_back(address.label());
      continue;
    }
    for (std::string& chained : redis::replica_addresses(facts->replication))
      known.insert(std::move(chained));
    node.replicas.push_back(std::move(*facts));
  }
  node.known_replicas = static_cast<int>(known.size());
}

}  // namespace

void add_replica_facts(const ClientOptions& options, OneShot& shot, std::vector<NodeFacts>& nodes) {
  for (std::size_t i = 0; i < nodes.size(); ++i)
    if (nodes[i].probe.known() && shot.engine().urls()[i].transport == NodeUrl::Transport::sentinel)
      add_sentinel_replicas(options, shot, i, nodes[i]);
}

}  // namespace redlock::admin
