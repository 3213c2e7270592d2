// Publish and subscribe for the agent's clients. Lock libraries use it to wake those who wait. A message
// reaches the subscribers of this agent at once, and those of other agents as a *notice* through every Redis
// node. No grant depends on a message, and one may be lost.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "agent/keeper/keeper.h"
#include "agent/server/base/names.h"
#include "agent/server/messages/notice_order.h"
#include "agent/server/messages/release_watch.h"
#include "agent/server/messages/signal_waits.h"

namespace redlock::agent {

class Channels {
 public:
  enum class By : std::uint8_t { name, pattern };

  // `announce` sends a notice to all agents.
  Channels(keeper::Keeper& keeper, SignalWaits& signals,
           std::function<void(std::string_view notice)> announce);

  // ---- the commands of a client. They return its answer. `push` sends it a message
  Reply subscribe(std::uint64_t client, By by, const Arguments& args, const OnReply& push);
  Reply unsubscribe(std::uint64_t client, By by, const Arguments& args);
  void end(std::uint64_t client);
  [[nodiscard]] bool has(std::uint64_t client) const { return subscribers_.contains(client); }
  // About the memory of the client's subscriptions.
  [[nodiscard]] std::size_t held(std::uint64_t client) const;

  // Returns how many clients of this agent get the message.
  std::size_t publish(const keeper::Message& message);
  // Like publish(), but other agents get nothing.
  std::size_t deliver(const keeper::Message& message);
  // Tells this agent's subscribers of redlock:lost.
  void report_loss(const std::string& name, const std::string& owner);
  void signal(const std::string& name);
  void wake_when_free(const std::string& name, const KeyState& state) { releases_.start(name, state); }
  void announce_release(const std::string& name, Token token);
  // Call this with each notice from a node.
  void on_notice(std::string_view notice);

 private:
  using Clients = std::map<std::string, std::set<std::uint64_t>>;  // by channel or pattern
  struct Subscriber {
    OnReply push;
    std::set<std::pair<By, std::string>> subscriptions{};
    std::size_t bytes = 0;
  };

  [[nodiscard]] std::optional<std::string> refusal(std::uint64_t client, By by, const Arguments& args) const;
  void leave(std::uint64_t client, By by, const std::string& name);
  void announce(char kind, const std::string& name, const std::string& text);
  void dispatch(const Notice& notice);
  void expire_gaps();
  Clients& clients(By by) { return by == By::name ? by_name_ : by_pattern_; }

  keeper::Keeper& keeper_;
  SignalWaits& signals_;
  const std::uint64_t id_;  // random; tells this agent's notices from those of others
  std::function<void(std::string_view)> announce_;
  std::unordered_map<std::uint64_t, Subscriber> subscribers_;
  Clients by_name_;
  Clients by_pattern_;
  std::uint64_t notices_ = 0;  // how many this agent has sent
  NoticeOrder order_;
  keeper::Nodes::Alarm gap_alarm_;
  ReleaseWatch releases_;
};

}  // namespace redlock::agent
