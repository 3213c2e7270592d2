// Computes the fingerprints of the model's states. These are hashes by which the model checker recognises a
// state that it has visited. See Model::fingerprint in model.h.
#include <algorithm>
#include <type_traits>

#include "tests/model/search/model.h"

namespace redlock::search {

using core::Instant;
using core::Micros;

namespace {

// A hash that is updated with one number at a time. It combines two different hashes, so that millions of
// states are unlikely to share a value.
class Mixer {
 public:
  void mix(std::uint64_t value) {
    a_ = (a_ ^ value) * 0x9FB21C651E98DF25ULL;
    a_ ^= a_ >> 32U;
    b_ = (b_ + value) * 0xD6E8FEB86659FD93ULL;
    b_ ^= b_ >> 29U;
  }
  [[nodiscard]] std::uint64_t value() const { return a_ ^ (b_ << 1U); }

 private:
  std::uint64_t a_ = 0xCBF29CE484222325ULL;
  std::uint64_t b_ = 0x84222325CBF29CE4ULL;
};

// Hashes every field of a state that affects what can happen next. Times are hashed relative to the present,
// so that the same situation at another time has the same hash. All times that are long past count as equal.
// Each node has its own hash, and these hashes are sorted before they are combined. So two states have the
// same hash if they differ only in the numbering of the nodes.
class Hasher {
 public:
  Hasher(Instant now, int nodes) : now_(now), count_(nodes) {}

  void operator()(const Instant& at) {
    const Micros left = std::max(at.boot - now_.boot, -3 * Micros{kTtl});
    here().mix(static_cast<std::uint64_t>(left.count()));
  }
  // Only the causes `held` and `missing` affect how a refused vote is counted, so the others share a hash.
  // Some, such as `timed_out`, do decide whether a round waits or asks again. Of two states that differ only
  // in that, the search follows one; the simulator covers both.
  void operator()(const Cause& cause) {
    here().mix(cause == Cause::held ? 1 : cause == Cause::missing ? 2 : 0);
  }
  void operator()(const Token& token) {
    here().mix(token.high);
    here().mix(token.low);
  }
  void operator()(const core::NodeSet& set) {
    for (int n = 0; n < count_; ++n)
      nodes_[static_cast<std::size_t>(n)].mix(set.has(core::node_at(n)) ? 1 : 0);
  }
  void operator()(const core::Tally& tally) {
    (*this)(tally.granted());
    (*this)(tally.refused());
    (*this)(tally.unknown());
  }
  void operator()(const core::ServerId& id) { here().mix(id.low); }
  void operator()(const Identity& id) { here().mix(id.run * 256U + id.repl); }
  template <class Rep, class Period>
  void operator()(const std::chrono::duration<Rep, Period>& d) {
    here().mix(static_cast<std::uint64_t>(d.count()));
  }
  template <class T>
  requires(std::is_enum_v<T> || std::is_integral_v<T>) void operator()(const T& value) {
    here().mix(static_cast<std::uint64_t>(value));
  }
  template <class Fn>
  void of_node(core::Node node, Fn&& fn) {
    if (core::index(node) >= count_) return;
    node_ = &nodes_[static_cast<std::size_t>(core::index(node))];
    fn();
    node_ = nullptr;
  }
  [[nodiscard]] std::uint64_t value() {
    std::array<std::uint64_t, kMaxNodes> each;
    each.fill(UINT64_MAX);  // sorts unused nodes last
    for (std::size_t n = 0; n < static_cast<std::size_t>(count_); ++n) each[n] = nodes_[n].value();
    std::sort(each.begin(), each.end());
    for (std::size_t n = 0; n < static_cast<std::size_t>(count_); ++n) all_.mix(each[n]);
    return all_.value();
  }

 private:
  Mixer& here() { return node_ != nullptr ? *node_ : all_; }

  Instant now_;
  int count_;
  Mixer all_;
  std::array<Mixer, kMaxNodes> nodes_;
  Mixer* node_ = nullptr;
};

// Hashes what a guard remembers, but leaves out two times that it keeps for each node:
//   - When it last verified the node. A search lasts less than 2 s, so no verification becomes too old. The
//     next one may happen at any time.
//   - When it last read the node's clock. The guard needs this time only to allow for a drift of a few
//     microseconds. In the model, clocks differ by whole ticks of 2 ms, so such a drift changes nothing.
class GuardHasher {
 public:
  explicit GuardHasher(Hasher& to) : to_(to) {}

  void operator()(const Instant& at) {
    if (!in_node_) to_(at);
  }
  void operator()(const Micros& offset) {
    if (offset < kEpoch) to_((offset.count() + kTick.count() * 1001 / 2) / kTick.count());
  }
  template <class T>
  void operator()(const T& value) {
    to_(value);
  }
  template <class Fn>
  void of_node(core::Node node, Fn&& fn) {
    in_node_ = true;
    to_.of_node(node, fn);
    in_node_ = false;
  }

 private:
  Hasher& to_;
  bool in_node_ = false;
};

// Hashes only to which server each connection of a guard leads. That is enough if the guard can learn nothing
// else during a run.
class ConnectionHasher {
 public:
  explicit ConnectionHasher(Hasher& to) : to_(to) {}

  void operator()(const core::ServerId& id) { to_(id); }
  template <class T>
  void operator()(const T&) {}
  template <class Fn>
  void of_node(core::Node node, Fn&& fn) {
    to_.of_node(node, fn);
  }

 private:
  Hasher& to_;
};

void mix(Hasher& h, const Asker& asker) {
  h(asker.machine);
  h(asker.which);
  h(asker.round);
}

void mix(Hasher& h, const Observed& observed) {
  h(observed.read);
  if (!observed.read) return;
  h(observed.settling);
  h(observed.promoted);
  h(observed.ahead);
  h(observed.asked);
  h(observed.at);
  h(observed.self);
  h(observed.mark);
}

void mix(Hasher& h, const QueuePosition& position) {
  h(position.arrival);
  if (position.arrival == 0) return;
  h(position.rank);
  h(position.left);
  h(position.after);
  h(position.holder.client);
  h(position.holder.call);
}

void mix(Hasher& h, const Answer& answer) {
  h(answer.ask);
  mix(h, answer.asker);
  h(answer.kind);
  h(answer.result);
  h(answer.verifies);
  mix(h, answer.position);
  mix(h, answer.observed);
}

template <class Requests>
void mix_requests(Hasher& h, const Requests& requests) {
  h(requests.count);
  requests.each([&](const Request& request) {
    h(request.ask);
    mix(h, request.asker);
    h(request.kind);
    h(request.hand_over);
    h(request.heal);
    h(request.verifies);
    h(request.sent);
    h(request.owner.client);
    h(request.owner.call);
    h(request.heartbeat);
    h(request.arrival);
    if (request.ask != Ask::order) return;
    h(request.order.settle);
    h(request.order.again);
    h(request.order.expected);
    h(request.order.mark);
  });
}

void mix(Hasher& h, const Link& link) {
  mix_requests(h, link.to_node);
  mix_requests(h, link.orphans);
  h(link.to_client.count);
  link.to_client.each([&](const Answer& answer) { mix(h, answer); });
  h(link.unanswered.count);
  link.unanswered.each([&](const Asker& asker) { mix(h, asker); });
  mix(h, link.half);
  h(link.messages.count);
  link.messages.each([&](const HandOverMessage& message) {
    h(message.call);
    h(message.heartbeat);
    mix(h, message.observed);
  });
  h(link.dead);
  h(link.silent);
}

void mix(Hasher& h, const Node& node) {
  h(node.ticks);
  if (node.ticks > 0) {
    h(node.owner.client);
    h(node.owner.call);
    const bool handed = node.successor == node.owner;
    h(handed ? node.successor_arrival : std::uint8_t{0});
  }
  for (const auto& entry : node.queue) {
    h(entry.arrival);
    if (entry.arrival == 0) continue;
    h(entry.call);
    h(entry.heartbeat);
    h(entry.ticks);
  }
  for (const auto& share : node.shares) {
    h(share.ticks);
    if (share.ticks == 0) continue;
    h(share.call);
    const bool handed = node.successor.client != 0 && node.has_share(node.successor);
    h(handed ? node.successor_arrival : std::uint8_t{0});
  }
  h(node.settling);
  h(node.self);
  h(node.mark);
  h(node.promoted);
  h(node.stepped);
  h(node.ahead);
}

}  // namespace

std::uint64_t Model::fingerprint(State& state) const {
  Hasher h(now(state), bounds_.nodes);
  const auto& at = state.at;
  for (const auto spent :
       {at.tick, at.breaks, at.timeouts, at.losses, at.outages, at.alarms, at.jumps, at.verifications,
        at.lost_subscriptions, at.echoes, at.deaths, at.cancels, at.passes})
    h(spent);
  for (std::size_t c = 0; c < kMaxClients; ++c) {
    if (!takes_part(static_cast<int>(c))) continue;
    auto& caller = state.callers[c];
    h(caller.calls);
    if (bounds_.wait_queue) {
      h(caller.tokens);
      h(caller.dead);
    }
    caller.session.visit(h);
    // If no connection can end, each node answers the removal of a key once, and the client never repeats it.
    // Then only the messages that are on their way matter, and these are hashed below.
    for (std::size_t i = 0; connections_end() && i < caller.cleans.size(); ++i) {
      h(caller.cleans[i]);
      if (caller.cleans[i]) caller.cleaning[i].visit(h);
    }
    if (!bounds_.guard) continue;
    if (guards_learn()) {
      GuardHasher guard(h);
      state.guards[c].visit(guard);
    } else if (connections_end()) {
      ConnectionHasher guard(h);
      state.guards[c].visit(guard);
    }
  }
  for (int n = 0; n < bounds_.nodes; ++n) {
    h.of_node(core::node_at(n), [&] {
      mix(h, at.nodes[static_cast<std::size_t>(n)]);
      for (std::size_t c = 0; c < kMaxClients; ++c)
        if (takes_part(static_cast<int>(c))) mix(h, state.callers[c].links[static_cast<std::size_t>(n)]);
    });
  }
  return h.value();
}

}  // namespace redlock::search
