// What a simulated process does for a client in a wait queue. It subscribes to the hand-over messages of
// every server, subscribes again when a subscription ends, and delivers the messages.
// lock/client/interface/host.h describes these functions.
#include <algorithm>
#include <utility>

#include "tests/model/sim/clients/process.h"

namespace redlock::sim {

using core::Micros;

void Process::subscribe(core::Waiter waiter) {
  preempt();
  world_.trace(truth(), name_, "subscribes");
  waiter_ = waiter;
  subscribes_ = true;
  for (std::size_t i = 0; i < subscriptions_.size(); ++i) subscribe(static_cast<int>(i), Micros{0});
}

// Reports the beginning or end of a subscription in the next loop iteration. The client must not be called
// back from inside its own call.
void Process::report_subscription(int node, bool subscribed) {
  Readable event;
  event.kind = subscribed ? Readable::Kind::subscribed : Readable::Kind::unsubscribed;
  event.node = node;
  readable_.push_back(std::move(event));
}

void Process::subscribe(int node, Micros delay) {
  const auto epoch = ++subscriptions_[static_cast<std::size_t>(node)].epoch;
  const auto slow =
      world_.calm() ? std::min(world_.swarm.subscribe_max, World::kCalmDelay) : world_.swarm.subscribe_max;
  const auto takes = dice_.skewed(std::max(slow, Micros{100}));
  world_.queue.after(delay + takes, [this, node, epoch] {
    if (alive() && subscriptions_[static_cast<std::size_t>(node)].epoch == epoch) try_subscribe(node);
  });
}

void Process::try_subscribe(int node) {
  const auto n = static_cast<std::size_t>(node);
  auto& state = subscriptions_[n];
  auto& server = this->server(node);
  const auto& way = links_[n].way;
  const auto now = world_.queue.now();
  if (server.state() != Server::State::up || now < way.blocked_out)
    return subscribe(node, until_next_attempt(server));
  state.subscription = std::make_shared<Subscription>(
      world_, *this, way, ++world_.connections, waiter_,
      world_.dice_for(World::Luck::subscription, static_cast<std::uint64_t>(id_),
                      static_cast<std::uint64_t>(node) << 32U | ++connections_));
  server.subscribe(state.subscription);
  world_.queue.at(std::max(now, way.blocked_back) + world_.network_delay(dice_, way.server),
                  [this, node, epoch = state.epoch] {
                    auto& made = subscriptions_[static_cast<std::size_t>(node)];
                    if (!alive() || made.epoch != epoch || made.subscription == nullptr) return;
                    made.reported = true;
                    report_subscription(node, true);
                    run();
                  });
}

void Process::heard(std::uint64_t subscription, HeardPtr what) {
  for (std::size_t i = 0; i < subscriptions_.size(); ++i) {
    if (subscriptions_[i].subscription == nullptr || subscriptions_[i].subscription->id() != subscription)
      continue;
    Readable event;
    event.kind = Readable::Kind::hand_over;
    event.node = static_cast<int>(i);
    event.heard = std::move(what);
    readable_.push_back(std::move(event));
    break;
  }
  run();
}

void Process::subscription_ended(std::uint64_t subscription) {
  for (std::size_t i = 0; i < subscriptions_.size(); ++i) {
    auto& state = subscriptions_[i];
    if (state.subscription == nullptr || state.subscription->id() != subscription) continue;
    state.subscription.reset();
    if (std::exchange(state.reported, false)) report_subscription(static_cast<int>(i), false);
    if (subscribes_) subscribe(static_cast<int>(i), dice_.skewed(world_.swarm.reconnect_max));
    break;
  }
  run();
}

void Process::on_hand_over(int node, const Heard& heard) {
  const auto& message = heard.message;
  auto reading = message.reading;
  if (reading) reading->received = read_clocks();
  if (reading) complete(node, *reading, false);
  if (reading)
    links_[static_cast<std::size_t>(node)].schedule.require_receipt(*reading, message.receipted_spaces);
  world_.trace(truth(), name_, "gets a hand-over message from node", node, message.key, "token",
               message.hand_over.token.high, message.hand_over.token.low, "heartbeat",
               static_cast<std::uint32_t>(message.hand_over.heartbeat));
  const bool checked = reading && reading->failed == Cause::none;
  if (!is_agent_)
    observer_.handed(world_.swarm.trouble == Swarm::Trouble::alias ? heard.server : node, message.hand_over,
                     heard.may_vote && (checked || !world_.swarm.guard));
  client_->on_hand_over(core::node_at(node), message.key, message.hand_over, reading ? &*reading : nullptr);
}

// Returns the subscriptions that have not ended, so that faults.cpp can end some of them.
std::vector<std::shared_ptr<Subscription>> Process::subscriptions() const {
  std::vector<std::shared_ptr<Subscription>> open;
  for (const auto& state : subscriptions_)
    if (state.subscription != nullptr) open.push_back(state.subscription);
  return open;
}

}  // namespace redlock::sim
