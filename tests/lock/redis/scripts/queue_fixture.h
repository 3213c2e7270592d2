// A real server with a wait queue, for tests of the queue's scripts. Three clients, A, B and C, may wait in
// the queue. Each test decides which of them are subscribed to hand-over messages, which tell a client that
// it got the lock.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>

#include "lock/redis/codec.h"
#include "lock/redis/hand_over_message.h"
#include "lock/redis/scripts.h"
#include "tests/lock/redis/scripts/wire.h"
#include "tests/support/redis_server.h"

namespace redlock::redis {

using namespace std::chrono_literals;

// These times are far longer than any test takes, so that nothing expires during a test. Nodes accept a
// proposed fencing token if it is within a quarter of kQueueMaxTtl, half an hour, of their clock.
inline constexpr core::Millis kLongTtl = 1000s;
inline constexpr core::Millis kLongStay = 2000s;
inline constexpr core::Millis kQueueMaxTtl = 7200s;

inline constexpr Token kHolder{7, 7};
inline constexpr core::Waiter kA{0xa};
inline constexpr core::Waiter kB{0xb};
inline constexpr core::Waiter kC{0xcdef0123456789ab};

// The token of a waiting client, unless a test gives it another one.
inline Token token_of(core::Waiter waiter) {
  return {1, static_cast<std::uint64_t>(waiter)};
}

inline core::EnterRequest enter(core::Waiter waiter, core::Arrival arrival = core::kNoArrival) {
  return {.token = token_of(waiter),
          .ttl = kLongTtl,
          .waiter = waiter,
          .heartbeat = core::Round{3},
          .stay = kLongStay,
          .arrival = arrival,
          .max_ttl = kQueueMaxTtl};
}

inline core::RemoveRequest give_up(core::HandOver hand_over, Token token,
                                   core::Waiter waiter = core::kNobody) {
  return {.token = token, .hand_over = hand_over, .waiter = waiter, .max_ttl = kQueueMaxTtl};
}
inline core::RemoveRequest release(Token token, core::Waiter waiter = core::kNobody) {
  return give_up(core::HandOver::ours_or_free, token, waiter);
}

// A connection that is subscribed to the hand-over messages for one client.
class Subscriber {
 public:
  Subscriber(std::uint16_t port, core::Waiter waiter) : wire_(port) {
    const auto answer = wire_.command({"SUBSCRIBE", channel_of(waiter)});
    EXPECT_EQ(answer.items.at(0).text, "subscribe");
  }
  // Returns the messages that arrived since the last call, oldest first.
  std::vector<HeardHandOver> messages() {
    std::vector<HeardHandOver> hand_overs;
    for (auto value = wire_.command({"PING"}); value.items.at(0).text != "pong"; value = wire_.read()) {
      EXPECT_EQ(value.items.at(0).text, "message");
      const auto hand_over = read_hand_over(value.items.at(2).text);
      EXPECT_TRUE(hand_over) << value.items.at(2).text;
      if (hand_over) hand_overs.push_back(*hand_over);
    }
    return hand_overs;
  }
  std::size_t count() { return messages().size(); }

 private:
  Wire wire_;
};

class QueueFixture : public testing::Test {
 protected:
  static void SetUpTestSuite() {
    server_ = new test::RedisServer({.durable = false, .password = {}, .settings = {}});
  }
  static void TearDownTestSuite() {
    delete server_;
    server_ = nullptr;
  }
  void SetUp() override { wire_.command({"FLUSHALL"}); }

  void hold(Token token = kHolder, core::Millis ttl = kLongTtl) {
    wire_.command({"SET", key_, token.to_string(), "PX", std::to_string(ttl.count())});
  }
  core::Reply ask(const core::Request& request) {
    const auto got = wire_.ask(request, key_);
    EXPECT_FALSE(got.protocol_error) << got.text;
    return got.reply;
  }
  std::string owner() { return wire_.command({"GET", key_}).text; }
  core::Millis time_left() { return core::Millis{wire_.command({"PTTL", key_}).integer}; }
  void expect_ttl_near(core::Millis ttl) {
    EXPECT_LE(time_left(), ttl);
    EXPECT_GT(time_left(), ttl - 100s);
  }
  core::Arrival clock() {
    const Value time = wire_.command({"TIME"});
    return std::stoll(time.items.at(0).text) * 1000000 + std::stoll(time.items.at(1).text);
  }
  // Returns the clients in the queue, in order. Each is shown as the last digit of its id.
  std::string queued() {
    const auto records = wire_.command({"GET", queue_key()}).text;
    EXPECT_EQ(records.size() % kQueueRecord, 0U) << records;
    std::string text;
    for (auto at = kQueueRecord; at < records.size(); at += kQueueRecord)
      text += (text.empty() ? "" : " ") + records.substr(at + 32, 1);
    return text;
  }
  // Returns the token of the client that got the lock in the last hand-over, or a zero token if there was
  // none.
  Token last_handed() {
    const auto records = wire_.command({"GET", queue_key()}).text;
    return records.empty() ? Token{} : Token::parse(records.substr(34, 32)).value_or(Token{});
  }
  std::string later_key() const { return std::string(kLaterPrefix) + key_; }
  std::string queue_key() const { return std::string(kQueuePrefix) + key_; }
  std::string fence_key() const { return std::string(kFencePrefix) + key_; }

  static inline test::RedisServer* server_ = nullptr;
  Wire wire_{server_->port()};
  std::string key_ = "lock:a";
};

}  // namespace redlock::redis
