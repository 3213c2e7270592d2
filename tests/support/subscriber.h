// One connection to a node that is subscribed to hand-over messages, like that of a waiting client. There is
// no client: this class records what the connection and the subscription report.
#pragma once

#include <gtest/gtest.h>

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "lock/net/redis/subscription.h"
#include "tests/support/transport.h"

namespace redlock::test {

inline constexpr core::Waiter kListener{0xabcdef};
inline constexpr auto kChannel = "redlock:line:0000000000abcdef";

// A hand-over message as the nodes' scripts publish it if the client does not use the guard.
inline std::string hand_over_of(const std::string& key, int heartbeat = 1) {
  const std::string number = std::to_string(heartbeat);
  std::string text = "*5\r\n$8\r\nredlock1\r\n$32\r\n00000000000000010000000000000002\r\n";
  for (const std::string& field : {number, std::string("0"), key})
    text += "$" + std::to_string(field.size()) + "\r\n" + field + "\r\n";
  return text;
}

class Subscriber {
 public:
  explicit Subscriber(const NodeUrl& node, TransportOptions options = {})
      : transport(node, std::move(options)), subscription_(node.label(), {}, events()) {
    transport.on_up = [this] { subscription_.on_up(); };
    transport.on_down = [this] { subscription_.on_down(); };
    transport.on_push = [this](const redis::Value& value) { return subscription_.on_push(value); };
    transport.connection->start();
  }

  void want() {
    inside_want_ = true;
    subscription_.want(kListener);
    inside_want_ = false;
  }
  // Returns false if `over` is still false after Transport's time limit.
  bool run_until(const std::function<bool()>& over) {
    return transport.run_until([&] {
      subscription_.end_iteration();
      return over();
    });
  }
  bool run_until_subscribed(bool subscribes = true) {
    return run_until([&] { return subscribed == subscribes; });
  }

  Transport transport;
  bool subscribed = false;
  std::vector<redis::HeardHandOver> heard;

 private:
  net::Subscription::Events events() {
    net::Subscription::Events events;
    events.ask = [this](const std::string& resp, core::Micros timeout,
                        std::function<void(net::RawAnswer)> done) {
      transport.connection->raw(resp, 1, timeout, std::move(done));
    };
    events.hand_over = [this](redis::HeardHandOver hand_over) {
      EXPECT_FALSE(inside_want_) << "a hand_over from inside want()";
      heard.push_back(std::move(hand_over));
    };
    events.changed = [this](bool subscribes) {
      EXPECT_FALSE(inside_want_) << "a word from inside want()";
      EXPECT_NE(subscribed, subscribes) << "nothing new";
      subscribed = subscribes;
    };
    events.log = [this](LogLevel, std::string_view line) { transport.log.emplace_back(line); };
    return events;
  }

  net::Subscription subscription_;
  bool inside_want_ = false;
};

}  // namespace redlock::test
