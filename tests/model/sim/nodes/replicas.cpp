#include "tests/model/sim/nodes/replicas.h"

#include <algorithm>
#include <utility>

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;

namespace {

constexpr Micros kReplicationTimeout = 60s;  // the default of repl-timeout

}  // namespace

Replicas::LinkPtr Replicas::accept(Link link, Sync sync) {
  if (sync == Sync::full || !world_.swarm.ignores_partial_syncs) ++syncs_;
  link.heard_at = world_.queue.now();
  LinkPtr added = links_.emplace_back(std::make_shared<Link>(std::move(link)));
  acknowledge(added);
  count_good();
  if (!std::exchange(is_ticking_, true)) world_.queue.after(1s, [this] { tick(); });
  return added;
}

void Replicas::drop_closed_links() {
  if (is_hung_) return;
  std::erase_if(links_, [](const LinkPtr& link) { return link->is_closed; });
  count_good();
}

void Replicas::close_abandoned_links() {
  for (const LinkPtr& link : links_) link->is_closed = link->is_closed || link->is_abandoned;
  drop_closed_links();
}

void Replicas::close_all() {
  for (const LinkPtr& link : std::exchange(links_, {})) link->is_closed = true;
  good_ = 0;
}

void Replicas::resume() {
  is_hung_ = false;
  for (const LinkPtr& link : links_) read(*link);
}

// The master pings its replicas every ten seconds, which moves the offset.
void Replicas::tick() {
  is_ticking_ = !links_.empty();
  if (!is_ticking_) return;
  world_.queue.after(1s, [this] { tick(); });
  for (const LinkPtr& link : links_) acknowledge(link);
  if (is_hung_) return;
  const Micros now = world_.queue.now();
  for (const LinkPtr& link : links_)
    if (now > (link->is_backup ? link->loads_until : link->heard_at + kReplicationTimeout))
      link->is_closed = true;
  drop_closed_links();
  if (++ticks_ % 10 == 0 && !is_relay) write();
}

// The request is part of the stream, but the replica answers with its offset before that.
Micros Replicas::request_acknowledgements(int count) {
  std::vector<Micros> delays;
  for (const LinkPtr& link : links_) {
    acknowledge(link);
    if (link->is_streaming(world_.queue.now())) delays.push_back(link->round_trip);
  }
  write();
  std::ranges::sort(delays);
  return count > 0 && count <= std::ssize(delays) ? delays[static_cast<std::size_t>(count) - 1]
                                                  : Micros::max();
}

// The stream is sent only now, so a replica's data are up to a second old.
void Replicas::acknowledge(const LinkPtr& link) {
  if (link->is_backup || link->is_abandoned || link->is_closed || link->is_cut) return;
  const bool is_loading = world_.queue.now() < link->loads_until;
  const Delivery deliver = link->capture && !is_loading ? link->capture() : Delivery();
  world_.queue.after(link->round_trip / 2, [this, link, deliver, sent = is_loading ? 0 : offset] {
    if (link->is_abandoned || link->is_closed || link->is_cut || (deliver && !deliver())) return;
    world_.queue.after(link->round_trip / 2, [this, link, sent] {
      link->unread = sent;
      if (!is_hung_) read(*link);
    });
  });
}

void Replicas::read(Link& link) {
  if (!link.unread) return;
  link.acknowledged = std::max(link.acknowledged, *std::exchange(link.unread, std::nullopt));
  link.heard_at = world_.queue.now();
}

void Replicas::count_good() {
  const Micros now = world_.queue.now();
  const Micros max_lag = world_.swarm.grace - 2s;
  good_ = static_cast<std::uint16_t>(std::ranges::count_if(links_, [&](const LinkPtr& link) {
    return !link->is_backup && now >= link->online_from && now - link->heard_at <= max_lag;
  }));
}

int Replicas::count_acknowledged(std::int64_t at_least) const {
  return static_cast<int>(
      std::ranges::count_if(links_, [&](const LinkPtr& link) { return link->acknowledged >= at_least; }));
}

// INFO omits the line of a link whose socket was reset, but still counts it.
core::Replication Replicas::shown() const {
  const Micros now = world_.queue.now();
  core::Replication shown;
  shown.offset = offset;
  shown.syncs = syncs_;
  shown.has_minimum = has_minimum;
  shown.good = has_minimum ? good_ : 0;
  for (const LinkPtr& link : links_)
    if (!link->is_closed)
      shown.links.push_back({.acknowledged = link->acknowledged,
                             .is_online = !link->is_backup && now >= link->online_from,
                             .is_recent = now / 1s - link->heard_at / 1s <= 2});
  return shown;
}

std::vector<std::chrono::seconds> Replicas::ages() const {
  std::vector<std::chrono::seconds> ages;
  ages.reserve(links_.size());
  for (const LinkPtr& link : links_) ages.emplace_back(world_.queue.now() / 1s - link->began / 1s);
  return ages;
}

}  // namespace redlock::sim
