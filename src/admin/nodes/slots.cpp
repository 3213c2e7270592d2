// Chooses masters for `redlock slots`, and finds a tag for each.
#include "redlock/slots.h"

#include <algorithm>
#include <utility>

#include "admin/access/ask.h"
#include "admin/access/node_probe.h"
#include "lock/config/node_url_list.h"
#include "lock/redis/cluster/cluster_view.h"

namespace redlock::admin {
namespace {

using ClusterMaster = redis::ClusterView::Master;

// With so many tags, even a master with a single slot gets one.
constexpr int kMaxTags = 200'000;
constexpr std::size_t kMaxStem = 25;

// The first master of each host comes before all others.
std::vector<const ClusterMaster*> choose_masters(const redis::ClusterView& view) {
  std::vector<const ClusterMaster*> all, chosen, later;
  for (const ClusterMaster& master : view.masters) all.push_back(&master);
  std::ranges::sort(all, {}, [](const ClusterMaster* master) { return master->slots.front(); });
  for (const ClusterMaster* master : all) {
    const auto is_colocated = [&](const ClusterMaster* one) {
      return one->address.host == master->address.host;
    };
    (std::ranges::any_of(chosen, is_colocated) ? later : chosen).push_back(master);
  }
  chosen.insert(chosen.end(), later.begin(), later.end());
  const std::size_t wanted = chosen.size() >= 5 ? 5 : chosen.size() >= 3 ? 3 : 1;
  while (chosen.size() > wanted) chosen.pop_back();  // g++ 12 warns about resize()
  return chosen;
}

std::vector<ProposedSlot> slots_on(const redis::ClusterView& view, const NodeUrl& url) {
  std::string front = url.tls ? "rediss+cluster://" : "redis+cluster://";
  for (const NodeUrl::Endpoint& member : url.members) front += member.label() + ",";
  front.back() = '/';
  std::vector<ProposedSlot> slots;
  std::vector<const ClusterMaster*> missing = choose_masters(view);
  for (int number = 1; number <= kMaxTags && !missing.empty(); ++number) {
    const std::string tag = url.tag.substr(0, kMaxStem) + "-" + std::to_string(number);
    const ClusterMaster* const owner = view.owner_of(core::slot_of(tag));
    if (std::erase(missing, owner) > 0)
      slots.push_back({front + tag, tag, core::slot_of(tag), owner->address.label()});
  }
  return slots;
}

}  // namespace

expected<std::vector<ProposedSlot>, Error> propose_slots(const ClientOptions& given) {
  const ClientOptions options = options::with_split_nodes(given);
  ClientOptions first = options;
  first.nodes.resize(std::min<std::size_t>(first.nodes.size(), 1));
  auto shot = OneShot::open_read_only(first);
  if (!shot) return unexpected<Error>(std::move(shot.error()));
  const NodeUrl url = *parse_node_url(first.nodes.front());
  if (url.transport != NodeUrl::Transport::cluster)
    return invalid(url.label() + " is not a cluster URL; use the form redis+cluster://host:6379/locks");
  const net::RawAnswer answer =
      ask_all(*shot, Question().add({"CLUSTER", "NODES"}), first.connect_timeout).front();
  const auto view =
      answer.cause == Cause::none ? redis::read_cluster_view(answer.values.front().text) : std::nullopt;
  if (view) return slots_on(*view, url);
  const Cause cause = answer.cause == Cause::none ? Cause::protocol : answer.cause;
  return failure(ErrorCode::no_quorum, url.label() + ": " + message_of(cause, answer.text));
}

}  // namespace redlock::admin
