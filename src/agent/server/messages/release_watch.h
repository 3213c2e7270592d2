// Wakes the waiters of Redisson and its ports. Their script finds another owner in a hash and returns the
// lock's PTTL, and they then sleep for that long or until the holder publishes its release. But programs that
// use the library publish nothing, databases carry no messages between agents, and any message may be lost.
// So the agent polls such a lock, and publishes the message itself.
//
// Reporting a shorter PTTL, or waking them while the lock is held, would end the timed waits of
// node-redisson early.
#pragma once

#include <functional>
#include <string>
#include <unordered_map>
#include <utility>

#include "agent/keeper/keeper.h"
#include "agent/server/base/names.h"

namespace redlock::agent {

class ReleaseWatch {
 public:
  using HasSubscribers = std::function<bool(const std::string& channel)>;
  using Publish = std::function<void(const keeper::Message&)>;

  ReleaseWatch(keeper::Keeper& keeper, HasSubscribers has_subscribers, Publish publish)
      : keeper_(keeper), has_subscribers_(std::move(has_subscribers)), publish_(std::move(publish)) {}

  // Watches the lock until it is free or `state.left` has passed.
  void start(const std::string& name, const KeyState& state);

 private:
  struct Watch {
    explicit Watch(keeper::Nodes& nodes) : alarm(nodes) {}
    keeper::Nodes::Alarm alarm;
    core::Instant until{};
    Millis interval{0};
  };

  void poll_later(const std::string& name, Watch& watch);
  void poll(const std::string& name);
  void on_read(const std::string& name, const expected<keeper::Seen, std::string>& seen);

  keeper::Keeper& keeper_;
  const HasSubscribers has_subscribers_;
  const Publish publish_;
  std::unordered_map<std::string, Watch> watches_;  // by the name of the lock
};

}  // namespace redlock::agent
