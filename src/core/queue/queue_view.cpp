// What the nodes report about the wait queue of a lock, in their replies to our heartbeats. It is specified in
// docs/internals/waiting.md, "When votes are split", and in docs/internals/protocol.md, rule L5.
#include "core/queue/queue_view.h"

#include <algorithm>

namespace redlock::core {
namespace {

// Redis removes a key only after the last millisecond of its life has passed. So the key is free 1 ms later
// than the node's answer says.
constexpr Micros kExpiryDelay{1000};

}  // namespace

void QueueView::record(Node node, Round heartbeat, const Reply& reply, Instant now) {
  Answer& answer = at(node);
  if (heartbeat < answer.heartbeat) return;  // a later reply arrived first
  answer.heartbeat = heartbeat;
  if (reply.arrival != kNoArrival) answer.arrival = reply.arrival;
  answer.rank = reply.rank;
  answer.earlier_waiter = reply.after && reply.counted;
  answer.holder = reply.kind == ReplyKind::held ? reply.holder : 0;
  answer.free = reply.kind == ReplyKind::missing;
  // If the reply's vote does not count, time_left says how long the node settles. Then it is unknown when the
  // key expires.
  answer.timed = reply.counted && reply.time_left >= Millis{0};
  answer.free_at = now + Micros{std::max(reply.time_left, Millis{0})} + kExpiryDelay;
}

bool QueueView::somebody_has(int quorum, NodeSet others, Round since, Instant now) const {
  bool has = false;
  others.each([&](Node one) {
    if (at(one).holder == 0) return;
    int keys = 0;
    others.each([&](Node node) {
      const Answer& answer = at(node);
      const bool recent = answer.heartbeat != Round{} && answer.heartbeat >= since;
      const bool expired = answer.timed && passed(answer.free_at, now);
      keys += recent && !expired && answer.holder == at(one).holder ? 1 : 0;
    });
    has = has || keys >= quorum;
  });
  return has;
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
  for (const Answer& answer : answers_)
    if (answer.arrival != kNoArrival) named[n++] = answer.arrival;
  if (n < static_cast<std::size_t>(quorum)) return kNoArrival;
  std::sort(named.begin(), named.begin() + static_cast<std::ptrdiff_t>(n));
  return named[(n - 1) / 2];
}

}  // namespace redlock::core
