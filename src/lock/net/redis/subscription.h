// The subscription to a Redis node's hand-over messages. The node sends such a message when it gives a
// released lock to a waiting client.
//
// When a caller first waits for a lock, the connection to each node subscribes to the client's channel.
// Before that, it switches to RESP3, the protocol of Redis 6, which can carry replies and messages on one
// connection. Clients that never wait keep the older RESP2. If a node has no RESP3 or does not permit the
// subscription, locks work as well, but waiting is slower.
//
// Agents use a second object of this class for their *notices*: texts that each of them sends to all others.
//
// A subscription lasts as long as its connection: a client that waited once may wait again, and an idle
// channel costs nothing.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "lock/core/base/time.h"
#include "lock/core/messages/request.h"
#include "lock/net/link/raw_answer.h"
#include "lock/redis/codec.h"
#include "lock/redis/hand_over_message.h"
#include "redlock/options.h"

namespace redlock::net {

class Subscription {
 public:
  struct Events {
    // Sends one command. `done` gets its reply, and is never called before `ask` has returned.
    std::function<void(std::string resp, core::Micros timeout, std::function<void(RawAnswer)> done)> ask;
    // Gets the client's id when SUBSCRIBE is sent, and kNobody when that has failed or ended. May be empty.
    std::function<void(core::Waiter)> subscriber;
    // The functions below are never called from inside want().
    std::function<void(redis::HeardHandOver)> hand_over;
    std::function<void(bool subscribed)> changed;
    std::function<void(LogLevel, std::string_view)> log;  // may be empty
  };

  // `label` is the node's name in log lines.
  Subscription(std::string label, redis::Tag tag, Events events)
      : label_(std::move(label)), tag_(std::move(tag)), events_(std::move(events)) {}

  // Subscribes to the client's channel, now and on later connections. `waiter` is the id by which the nodes'
  // wait queues know the client. It must be the same in every call.
  void want(core::Waiter waiter);
  // Subscribes to notices instead. `heard` gets the text of each.
  void want_notices(std::string channel, std::function<void(std::string_view)> heard);
  // Call these when the node's connection is up, or down.
  void on_up();
  void on_down();
  // Call this when a request to enter the node's wait queue, or to stay in it, was sent. The node may then
  // send one more hand-over message.
  void on_enter() { ++hand_overs_left_; }
  // Call this when the node sent an unsolicited push message. Returns false if the message is invalid, or if
  // the node has sent too many. The connection must then end.
  bool on_push(const redis::Value& value);
  // Call this with a hand-over message that has arrived inside a reply.
  void on_hand_over(std::string_view message) const;
  // Call this at the end of each loop iteration. If the node has refused the subscription, this asks again
  // after a while, since the user's permissions may have changed.
  void end_iteration();

 private:
  void ask();
  void subscribe();
  void on_refusal(const RawAnswer& answer, std::string_view what);
  void set(bool subscribed);
  void name_subscriber(core::Waiter waiter) const;

  std::string label_;
  redis::Tag tag_;
  Events events_;
  std::string channel_;  // empty until a caller waits
  core::Waiter waiter_ = core::kNobody;
  std::function<void(std::string_view)> notice_;
  bool up_ = false;
  bool asked_ = false;
  bool subscribed_ = false;
  std::int64_t hand_overs_left_ = 0;  // how many more messages the node may send
  int disconnects_ = 0;               // how many requests in a row have ended with their connection
  std::string refusal_;               // the last refusal that was logged
  std::optional<core::Micros> ask_again_at_;
};

}  // namespace redlock::net
