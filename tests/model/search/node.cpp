#include "tests/model/search/node.h"

#include <algorithm>

namespace redlock::search {

using core::HandOver;
using core::OrderResult;
using core::ReplyKind;

void Node::tick(const Bounds& bounds) {
  if (ticks > 0) --ticks;
  if (settling > 0) --settling;
  bool ended = false;
  for (auto& share : shares)
    if (share.ticks > 0 && --share.ticks == 0) ended = true;
  if (ended && bounds.first_share_ends_all) shares = {};
  for (auto& entry : queue) {
    if (entry.ticks > 0) --entry.ticks;
    if (entry.ticks == 0) entry = {};
  }
}

bool Node::is_read() const {
  return std::any_of(shares.begin(), shares.end(), [](const Share& share) { return share.ticks > 0; });
}

// The client with the earliest arrival comes first. If several arrived in the same tick, the one with the
// lowest number does.
HandOvers Node::hand_over(Owner leaving, const Bounds& bounds) {
  HandOvers handed;
  for (;;) {
    int first = -1;
    for (int c = 0; c < kMaxClients; ++c) {
      auto& entry = queue[static_cast<std::size_t>(c)];
      const Owner who{static_cast<std::uint8_t>(c + 1), entry.call};
      if (entry.arrival != 0 && has_share(who)) entry = {};
      if (entry.arrival == 0 || who.client == leaving.client) continue;
      if (first < 0 || entry.arrival < queue[static_cast<std::size_t>(first)].arrival) first = c;
    }
    if (first < 0) return handed;
    auto& entry = queue[static_cast<std::size_t>(first)];
    const bool reads = entry.reads;
    if (!reads && is_read()) return handed;
    const std::uint8_t ttl =
        std::min(bounds.promises_more ? static_cast<std::uint8_t>(kTtlTicks - 1) : kTtlTicks, entry.ticks);
    successor = {static_cast<std::uint8_t>(first + 1), entry.call};
    successor_arrival = entry.arrival;
    if (reads) {
      shares[static_cast<std::size_t>(first)] = {entry.call, ttl};
    } else {
      owner = successor;
      ticks = ttl;
    }
    handed.to[handed.count] = successor;
    handed.heartbeats[handed.count++] = entry.heartbeat;
    entry = {};
    if (!reads) return handed;
  }
}

ReplyKind Node::enter(const EnterRequest& request, const Bounds& bounds, HandOvers& handed,
                      QueuePosition& position) {
  const auto self = static_cast<std::size_t>(request.who.client - 1);
  const bool shares_it = has_share(request.who);
  if ((ticks > 0 && owner == request.who) || shares_it) {
    auto& left = shares_it ? shares[self].ticks : ticks;
    left = std::max(kTtlTicks, left);
    if (successor == request.who && request.arrival != 0) successor_arrival = request.arrival;
    queue[self] = {};
    return ReplyKind::granted;
  }
  const auto came = request.arrival != 0       ? request.arrival
                    : queue[self].arrival != 0 ? queue[self].arrival
                                               : static_cast<std::uint8_t>(request.now + ahead + 1);
  queue[self] = {came, request.who.call, request.heartbeat, bounds.stay_ticks, request.reads};
  if (ticks == 0 && (is_read() ? request.reads : request.take)) {
    handed = hand_over({}, bounds);
    for (std::uint8_t i = 0; i < handed.count; ++i) {
      if (handed.to[i] != request.who) continue;
      handed.to[i] = {};  // it learns this from the reply, and needs no message
      return ReplyKind::granted;
    }
  }
  const auto before = [&](std::uint8_t other, std::size_t who) {
    return other < came || (other == came && who < self);
  };
  position.arrival = came;
  position.left = ticks;
  position.holder = owner;
  for (const Share& share : shares) position.left = std::max(position.left, share.ticks);
  if (is_read()) position.holder = kReaders;
  for (std::size_t c = 0; c < queue.size(); ++c)
    if (queue[c].arrival != 0 && before(queue[c].arrival, c)) ++position.rank;
  const bool has_it = successor == owner || (successor.client != 0 && has_share(successor));
  position.after = has_it && before(successor_arrival, static_cast<std::size_t>(successor.client - 1));
  return ReplyKind::held;
}

ReplyKind Node::execute(const KeyRequest& request, const Bounds& bounds, HandOvers& handed) {
  const Owner who = request.who;
  const auto self = static_cast<std::size_t>(who.client - 1);
  const bool there = ticks > 0 || is_read();
  const bool ours = (ticks > 0 && owner == who) || has_share(who);
  const auto otherwise = there ? ReplyKind::held : ReplyKind::missing;
  const auto give = [&] {
    if (request.reads) {
      shares[self] = {who.call, std::max(kTtlTicks, shares[self].ticks)};
    } else {
      owner = who;
      ticks = std::max(kTtlTicks, ticks);
    }
    return ReplyKind::granted;
  };
  const bool compatible = !there || (request.reads && ticks == 0);
  switch (request.kind) {
    case Kind::acquire: {
      const bool writer_waits = std::any_of(queue.begin(), queue.end(), [](const QueueEntry& entry) {
        return entry.arrival != 0 && !entry.reads;
      });
      if (!compatible || (there && writer_waits)) return otherwise;
      shares[self] = {};
      return give();
    }
    case Kind::extend:
      if (!ours && !(request.heal && compatible)) return otherwise;
      if (!ours) shares[self] = {};
      return give();
    case Kind::remove: {
      const bool queued = request.hand_over != HandOver::not_queued;
      auto& entry = queue[self];
      if (queued && entry.call == who.call) entry = {};
      if (ours && has_share(who)) {
        shares[self] = {};
      } else if (ours) {
        ticks = 0;
      }
      const bool hands_over = ours        ? queued && request.hand_over != HandOver::nobody
                              : is_read() ? queued
                                          : !there && request.hand_over == HandOver::ours_or_free;
      if (hands_over) handed = hand_over(request.reads || is_read() ? Owner{} : who, bounds);
      return ours ? ReplyKind::granted : otherwise;
    }
    case Kind::enter:
      break;  // not possible here: enter() handles this request
  }
  return otherwise;
}

Observed Node::observe(std::uint8_t asked, std::uint8_t now) const {
  return {true, settling > 0, promoted, ahead, asked, now, self, mark};
}

OrderResult Node::carry_out(const Order& order, const Bounds& bounds) {
  const bool marked = mark != Identity{};
  if (!order.settle) {
    if (!marked || mark != order.expected) return OrderResult::unneeded;
    mark = order.mark;
    return OrderResult::done;
  }
  if (marked && !order.again && mark == order.mark) return OrderResult::unneeded;
  const bool shorter = bounds.restart_shorter && settling > 0;
  const auto ttl = static_cast<std::uint8_t>(shorter ? bounds.settle_ticks / 2 : bounds.settle_ticks);
  settling = shorter ? ttl : std::max(settling, ttl);
  mark = order.mark;
  stepped = false;
  return OrderResult::done;
}

void Node::lose(LossKind kind) {
  ticks = 0;
  settling = 0;
  queue = {};
  shares = {};
  successor = {};
  switch (kind) {
    case LossKind::restart:
      ++self.run;
      ++self.repl;
      promoted = false;
      break;
    case LossKind::resync:
      ++self.repl;
      promoted = true;
      break;
    case LossKind::flush:
      mark = {};
      break;
  }
}

void Node::step_clock(std::uint8_t by) {
  ticks = static_cast<std::uint8_t>(ticks > by ? ticks - by : 0);
  settling = static_cast<std::uint8_t>(settling > by ? settling - by : 0);
  for (auto& share : shares) share.ticks = static_cast<std::uint8_t>(share.ticks > by ? share.ticks - by : 0);
  for (auto& entry : queue) {
    entry.ticks = static_cast<std::uint8_t>(entry.ticks > by ? entry.ticks - by : 0);
    if (entry.ticks == 0) entry = {};
  }
  ahead = static_cast<std::int8_t>(ahead + by);
  stepped = true;
}

}  // namespace redlock::search
