// Publish and subscribe for the agent's clients. Lock libraries use it to wake those who wait. A message reaches the
// subscribers of this agent at once, and those of other agents as a *notice* through every Redis node. No grant depends
// on a message, and one may be lost.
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

#include "agent/server/base/names.h"
#include "agent/server/messages/notice_order.h"

namespace redlock::agent {

class Channels {
 public:
  static constexpr const char* kLost = "redlock:lost";
  enum class By : std::uint8_t { name, pattern };

  struct Events {
    std::function<void(std::string_view notice)> announce;         // sends a notice to all agents
    std::function<void(const std::string& name)> signalled;        // some agent has set this signal
    std::function<void(const std::string& name, Token)> released;  // another agent has released this lease
    std::function<void(bool)> hears_losses;                        // whether kLost has a subscriber now
  };
  Channels(keeper::Nodes& nodes, Events events);

  // ---- the commands of a client. They return its answer. `push` sends it a message
  Reply subscribe(std::uint64_t client, By by, const Words& words, const std::function<void(Reply)>& push);
  Reply unsubscribe(std::uint64_t client, By by, const Words& words);
  void end(std::uint64_t client);
  [[nodiscard]] bool has(std::uint64_t client) const { return subscribers_.contains(client); }
  // About the memory of the client's subscriptions.
  [[nodiscard]] std::size_t held(std::uint64_t client) const;

  // Both return how many clients of this agent get the message. deliver() does not tell other agents.
  std::size_t publish(const keeper::Message& message);
  std::size_t deliver(const keeper::Message& message);
  void signal(const std::string& name);
  void announce_release(const std::string& name, Token token);
  // Call this with each notice from a node.
  void on_notice(std::string_view notice);

 private:
  using Clients = std::map<std::string, std::set<std::uint64_t>>;  // by channel or pattern
  struct Subscriber {
    std::function<void(Reply)> push;
    std::set<std::pair<By, std::string>> wishes{};
    std::size_t bytes = 0;
  };

  [[nodiscard]] std::optional<std::string> refusal(std::uint64_t client, By by, const Words& words) const;
  void leave(std::uint64_t client, By by, const std::string& name);
  void announce(char kind, const std::string& name, const std::string& text);
  void dispatch(const Notice& notice);
  void expire_gaps();
  Clients& clients(By by) { return by == By::name ? by_name_ : by_pattern_; }

  keeper::Nodes& nodes_;
  const std::uint64_t id_;  // random; tells this agent's notices from those of others
  Events events_;
  std::unordered_map<std::uint64_t, Subscriber> subscribers_;
  Clients by_name_;
  Clients by_pattern_;
  std::uint64_t notices_ = 0;  // how many this agent has sent
  NoticeOrder order_;
  keeper::Nodes::Alarm gap_alarm_;
};

}  // namespace redlock::agent
