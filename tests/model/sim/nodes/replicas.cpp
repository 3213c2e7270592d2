#include "tests/model/sim/nodes/replicas.h"

#include <algorithm>
#include <utility>

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;

void Replicas::attach(const std::vector<Micros>& round_trips) {
  links_.clear();
  for (const Micros round_trip : round_trips)
    links_.push_back(std::make_shared<Link>(Link{round_trip, world_.queue.now(), offset_}));
  count_good();
  if (!std::exchange(has_minimum_, true)) tick();
}

void Replicas::leave(bool cut_off) {
  for (const LinkPtr& link : links_) {
    link->follows = false;
    link->has_ended = !cut_off;
  }
  if (!is_hung_) drop_ended_links();
}

void Replicas::load(Micros how_long) {
  for (const LinkPtr& link : links_) {
    link->loads_until = world_.queue.now() + how_long;
    link->acknowledged = 0;
  }
}

void Replicas::resume() {
  is_hung_ = false;
  for (const LinkPtr& link : links_) read(*link);
}

void Replicas::drop_ended_links() {
  std::erase_if(links_, [](const LinkPtr& link) { return link->has_ended; });
  count_good();
}

// The master pings its replicas every ten seconds, which moves the offset.
void Replicas::tick() {
  world_.queue.after(1s, [this] { tick(); });
  for (const LinkPtr& link : links_) acknowledge(link);
  if (is_hung_) return;
  count_good();
  if (++ticks_ % 10 == 0) write();
}

// The request is part of the stream, but the replica answers with its offset before that.
Micros Replicas::request_acknowledgements() {
  Micros first = Micros::max();
  for (const LinkPtr& link : links_) {
    acknowledge(link);
    if (link->follows && world_.queue.now() >= link->loads_until) first = std::min(first, link->round_trip);
  }
  write();
  return first;
}

// A replica that is loading sends only empty lines.
void Replicas::acknowledge(const LinkPtr& link) {
  world_.queue.after(link->round_trip / 2, [this, link, offset = offset_] {
    if (!link->follows) return;
    world_.queue.after(link->round_trip / 2, [this, link, offset] {
      link->unread = world_.queue.now() < link->loads_until ? 0 : offset;
      if (!is_hung_) read(*link);
    });
  });
}

void Replicas::read(Link& link) {
  if (!link.unread) return;
  link.acknowledged = std::max(link.acknowledged, *std::exchange(link.unread, std::nullopt));
  link.acknowledged_at = world_.queue.now();
}

void Replicas::count_good() {
  const Micros max_lag = world_.swarm.grace - 2s;
  good_ = static_cast<std::uint16_t>(std::ranges::count_if(
      links_, [&](const LinkPtr& link) { return world_.queue.now() - link->acknowledged_at <= max_lag; }));
}

// INFO omits a link whose socket was reset.
core::Replication Replicas::shown() const {
  if (!has_minimum_) return {};
  core::Replication shown{.has_minimum = true, .good = good_, .offset = offset_};
  for (const LinkPtr& link : links_) {
    if (link->has_ended || are_hidden) continue;
    shown.online = ++shown.listed;
    shown.acknowledged = std::max(shown.acknowledged, link->acknowledged);
    const auto lag = static_cast<std::uint32_t>(world_.queue.now() / 1s - link->acknowledged_at / 1s);
    shown.lag = std::min(shown.lag.value_or(lag), lag);
  }
  return shown;
}

}  // namespace redlock::sim
