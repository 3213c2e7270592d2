// A pipeline whose writes go to a real server only when the test says so.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "lock/net/redis/pipeline.h"
#include "tests/lock/redis/scripts/queue_fixture.h"

namespace redlock::redis {

class PipelineFixture : public QueueFixture {
 protected:
  using ReplyKind = core::ReplyKind;

  static std::string key(unsigned lock) { return "lock:" + std::to_string(lock); }
  static Token token(unsigned lock) { return {9, lock}; }
  void push(unsigned lock, const core::Request& request) {
    pipeline_.push({.slot = lock}, request, key(lock), 10s);
  }
  void take(unsigned lock) { push(lock, core::AcquireRequest{.token = token(lock), .ttl = kLongTtl}); }
  void give_back(unsigned lock) { push(lock, release(token(lock), kC)); }
  std::string stored(const std::string& name) {
    return wire_.command({"GET", pipeline_.tag().key(name)}).text;
  }

  // Sends everything, repetitions too, and returns the number of commands other than barriers.
  int flush() {
    int commands = 0;
    while (pipeline_.size() > 0) {
      pipeline_.sent(1us);
      bytes_sent_ += pipeline_.out().size();
      wire_.exchange(std::exchange(pipeline_.out(), {}), 0);
      while (pipeline_.awaits_answers()) {
        pipeline_.slot() = wire_.read();
        if (!read_time(pipeline_.slot())) ++commands;
        EXPECT_TRUE(pipeline_.accept(2us)) << pipeline_.problem();
      }
    }
    return commands;
  }

  std::size_t bytes_sent_ = 0;
  using Replies = std::map<unsigned, ReplyKind>;
  Replies replies_;  // the latest for each lock
  std::map<unsigned, std::string> details_;
  const core::Fencing proposal_ = clock();
  Encoder encoder_;
  net::Pipeline pipeline_{
      encoder_, 10s, [this](const client::RequestTag& tag, const core::Reply& reply, std::string_view) {
        replies_[tag.slot] = reply.kind;
        details_[tag.slot] = std::to_string(reply.fencing) + '-' + std::to_string(reply.skipped) + ' ' +
                             std::to_string(static_cast<int>(reply.cause)) + ' ' +
                             std::to_string(reply.time_left / 300s);
      }};
};

}  // namespace redlock::redis
