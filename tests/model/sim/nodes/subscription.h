// A simulated process's subscription to the hand-over messages of one server. Messages arrive in order, but
// may overtake replies or be overtaken by them. They may arrive late or twice. They are lost when the
// subscription ends. The server notices the end late, and may still hand locks to the process until then.
//
// A real process loses fewer messages, because it subscribes on the connection on which it sends requests.
// But clients must not rely on that.
#pragma once

#include <cstdint>
#include <memory>

#include "tests/model/sim/nodes/network.h"
#include "tests/model/sim/nodes/redis_model.h"
#include "tests/model/sim/world/world.h"

namespace redlock::sim {

// A hand-over message. `may_vote` says whether the node was allowed to vote. It is only for the checkers of
// the rules, since a real client cannot know it.
struct Heard {
  RedisModel::Message message;
  bool may_vote = true;
  int server = 0;
};
using HeardPtr = std::shared_ptr<const Heard>;

class Subscriber {
 public:
  virtual ~Subscriber() = default;
  virtual void heard(std::uint64_t subscription, HeardPtr what) = 0;
  virtual void subscription_ended(std::uint64_t subscription) = 0;
};

class Subscription : public std::enable_shared_from_this<Subscription> {
 public:
  Subscription(World& world, Subscriber& subscriber, const Way& way, std::uint64_t id, core::Waiter waiter,
               Dice dice)
      : world_(world), subscriber_(&subscriber), way_(way), id_(id), waiter_(waiter), dice_(dice) {}

  [[nodiscard]] std::uint64_t id() const { return id_; }
  [[nodiscard]] core::Waiter waiter() const { return waiter_; }
  // Whether the process is subscribed as far as the server knows.
  [[nodiscard]] bool counted() const { return world_.queue.now() < counted_until_; }

  // Called by the server. The message is lost if the subscription has ended.
  void publish(HeardPtr what);
  // Breaks the subscription. The process learns of it later. The server learns of it later as well, unless
  // the subscription ends because the server itself has ended.
  void sever(bool server_gone);
  // Called when the process unsubscribes or has ended. It receives nothing more, and the server notices that
  // a moment later.
  void leave();

 private:
  void deliver(core::Micros at, HeardPtr what);

  World& world_;
  Subscriber* subscriber_;
  const Way& way_;
  std::uint64_t id_;
  core::Waiter waiter_;
  Dice dice_;
  bool severed_ = false;
  core::Micros counted_until_ = core::Micros::max();
  core::Micros last_{0};
};

}  // namespace redlock::sim
