// What the nodes report about the wait queue of a lock, in their replies to our heartbeats. It is specified
// in docs/internals/waiting.md, "When votes are split", and in docs/internals/protocol.md, rule L5.
#include "lock/core/queue/queue_view.h"

#include <algorithm>

namespace redlock::core {
namespace {

// Redis removes a key only after the last millisecond of its TTL has passed. So the key is free 1 ms later
// than the node's answer says.
constexpr Micros kExpiryDelay{1000};

}  // namespace

void QueueView::record(Node node, Round heartbeat, const Reply& reply, Instant now) {
  NodeReport& answer = at(node);
  if (heartbeat < answer.heartbeat) return;  // a later reply arrived first
  answer.heartbeat = heartbeat;
  if (reply.arrival != kNoArrival) answer.arrival = reply.arrival;
  answer.rank = reply.rank;
  answer.earlier_waiter = reply.after && reply.counted();
  answer.holder = reply.kind == ReplyKind::held ? reply.holder : 0;
  answer.free = reply.kind == ReplyKind::missing;
  answer.counted = reply.counted();
  // If the reply's vote does not count, time_left says how long the node settles. Then it is unknown when the
  // key expires.
  answer.timed = reply.counted() && reply.time_left >= Millis{0};
  answer.free_at = now + Micros{std::max(reply.time_left, Millis{0})} + kExpiryDelay;
}

NodeSet QueueView::answered_since(NodeSet others, Round since) const {
  return others.where([&](Node node) { return at(node).heartbeat >= since; });
}

NodeSet QueueView::voters(NodeSet others) const {
  return others.where([&](Node node) { return at(node).counted; });
}

std::uint64_t QueueView::majority_owner(int quorum, NodeSet nodes, NodeSet assumed, Instant now) const {
  const NodeSet live = nodes.where(
      [&](Node node) { return at(node).holder != 0 && !(at(node).timed && passed(at(node).free_at, now)); });
  std::uint64_t owner = 0;
  live.each([&](Node one) {
    const NodeSet keys = live.where([&](Node node) { return at(node).holder == at(one).holder; });
    if ((keys | assumed).count() >= quorum) owner = std::max(owner, at(one).holder);
  });
  return owner;
}

bool QueueView::somebody_has(int quorum, NodeSet others, Round since, Instant now) const {
  return majority_owner(quorum, answered_since(others, since), {}, now) != 0;
}

std::uint64_t QueueView::possible_holder(int quorum, NodeSet others, Round since, Instant now) const {
  const NodeSet recent = answered_since(others, since);
  return majority_owner(quorum, recent, others - voters(recent), now);
}

NodeSet QueueView::answered(NodeSet others, Round heartbeat) const {
  NodeSet nodes;
  others.each([&](Node node) {
    if (at(node).heartbeat == heartbeat) nodes.add(node);
  });
  return nodes;
}

bool QueueView::has_free_key(NodeSet others, Round heartbeat) const {
  bool free = false;
  answered(others, heartbeat).each([&](Node node) { free = free || at(node).free; });
  return free;
}

bool QueueView::has_earlier_waiter(NodeSet others, Round heartbeat) const {
  bool earlier = false;
  answered(others, heartbeat).each([&](Node node) { earlier = earlier || at(node).earlier_waiter; });
  return earlier;
}

std::optional<Instant> QueueView::free_at(int wanted, NodeSet others, Round heartbeat, Instant now) const {
  std::array<Instant, kMaxNodes> ends{};
  std::size_t n = 0;
  answered(others, heartbeat).each([&](Node node) {
    if (at(node).timed) ends[n++] = at(node).free_at;
  });
  if (wanted < 1 || n < static_cast<std::size_t>(wanted)) return std::nullopt;
  std::sort(ends.begin(), ends.begin() + static_cast<std::ptrdiff_t>(n),
            [&](Instant a, Instant b) { return remaining(a, now) < remaining(b, now); });
  return ends[static_cast<std::size_t>(wanted - 1)];
}

int QueueView::rank(NodeSet others, Round heartbeat) const {
  int least = UINT16_MAX;
  answered(others, heartbeat).each([&](Node node) { least = std::min<int>(least, at(node).rank); });
  return least;
}

Arrival QueueView::arrival(int quorum) const {
  std::array<Arrival, kMaxNodes> named{};
  std::size_t n = 0;
  for (const NodeReport& answer : answers_)
    if (answer.arrival != kNoArrival) named[n++] = answer.arrival;
  if (n < static_cast<std::size_t>(quorum)) return kNoArrival;
  std::sort(named.begin(), named.begin() + static_cast<std::ptrdiff_t>(n));
  return named[(n - 1) / 2];
}

}  // namespace redlock::core
