// Compares the simulator's model of Redis with a real server. Both execute the same random requests, guard
// checks and guard scripts, in batches. Keys live so briefly that many expire within a batch.
//
// The test reads the server's clock before and after each step. If a new millisecond began in between, the
// server may have executed the step before or after that. Then the test continues with two models, one for
// each case. It drops a model when its replies differ from the server's. At least one model must remain.
//
// A second connection receives the hand-over messages of the server, which tell waiting clients (waiters)
// that they got a lock. A model is also dropped if it publishes a different message, or publishes it to a
// different client.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "lock/redis/guard_wire.h"
#include "lock/redis/hand_over_message.h"
#include "tests/lock/redis/scripts/model_step.h"
#include "tests/lock/redis/scripts/step_drawer.h"
#include "tests/lock/redis/scripts/wire.h"
#include "tests/model/sim/nodes/redis_model.h"
#include "tests/model/sim/world/random.h"
#include "tests/support/redis_server.h"

namespace redlock::sim {
namespace {

using core::Micros;
using core::Millis;

constexpr std::size_t kBatchSize = 500;
constexpr std::size_t kMaxGuesses = 64;
constexpr std::string_view kEnd = "end";  // a channel; its message marks the end of a batch

// One of the states that the server may be in. `published` is the number of hand-over messages that the model
// has published in this batch.
struct Guess {
  RedisModel model;
  std::size_t published = 0;
};

class ModelAndServer : public testing::Test, protected StepDrawer {
 protected:
  ModelAndServer() : StepDrawer(seed()) {
    RecordProperty("seed", std::to_string(seed()));
    const auto values = wire_.exchange(redis::verification_commands({}), redis::kVerificationReplies);
    const auto found = redis::read_verification(values.data());
    identity_.run_id = run_id_ = found->server;
    identity_.history = found->reading.history;
    began_ = found->reading.node_time;
    for (const auto waiter : kSubscribed) subscribe(redis::channel_of(waiter));
    subscribe(kEnd);
  }
  void subscribe(std::string_view channel) { subscriber_.command({"SUBSCRIBE", channel}); }
  static std::uint64_t number(const char* name, std::uint64_t otherwise) {
    const char* text = std::getenv(name);
    return text != nullptr ? std::strtoull(text, nullptr, 10) : otherwise;
  }
  static std::uint64_t seed() { return number("REDLOCK_TRUTH_SEED", 1); }

  void encode(const Step& step, std::string& out) {
    switch (step.kind) {
      case Step::Kind::request:
        // The scripts of the wait queue are long, so their text is sent only once. The server caches it.
        return encoder_.append(
            step.request, step.key,
            !step.reads_clock() || !std::exchange(cached_[redis::script_of(step.request)], true), out, {});
      case Step::Kind::verify:
        out += redis::verification_commands({});
        return;
      case Step::Kind::repair:
        return redis::append_order(out, {}, step.order);
      case Step::Kind::trim:
        return redis::append_trim(out, {}, step.key, step.settings);
      case Step::Kind::flush:
        return redis::append_command(out, {"FLUSHALL"});
    }
  }

  // Replaces PUBLISH in the model: compares the model's message with the next one from the server. Returns
  // whether the waiter is subscribed.
  bool publishes(std::size_t& published, core::Waiter who, const RedisModel::Message& message) {
    if (std::find(std::begin(kSubscribed), std::end(kSubscribed), who) == std::end(kSubscribed)) return false;
    if (published >= messages_.size()) return same_messages_ = false;
    auto [channel, received] = messages_[published++];
    if (received.reading && message.reading) received.reading->node_time = message.reading->node_time;
    same_messages_ = same_messages_ && channel == redis::channel_of(who) && received.key == message.key &&
                     received.hand_over == message.hand_over && received.reading == message.reading;
    return true;
  }

  // Executes the step in the model. Returns whether replies and messages are the same as the server's.
  bool agrees(Guess& guess, const Step& step, const redis::Value* replies, Micros at) {
    auto& model = guess.model;
    switch (step.kind) {
      case Step::Kind::request: {
        same_messages_ = true;
        const auto reply =
            model.execute(at, step.request, step.key, [&](core::Waiter who, const RedisModel::Message& m) {
              return publishes(guess.published, who, m);
            });
        refuted_ = reply;
        if (crowded_) most_waiting_ = std::max(most_waiting_, model.data.queues["k"].later.size());
        return redis::interpret(step.request, replies).reply == reply && same_messages_;
      }
      case Step::Kind::verify: {
        auto found = redis::read_verification(replies);
        auto expected = model.verify(at);
        if (found) found->reading.node_time = expected.reading.node_time;
        return found == expected;
      }
      case Step::Kind::repair:
        return redis::read_order_result(*replies) == model.carry_out(at, step.order);
      case Step::Kind::trim:
        model.trim(at, step.key, step.settings, false);
        return replies->type == redis::Value::Type::integer;
      case Step::Kind::flush:
        model.data = {};
        return true;
    }
    return false;
  }

  static Millis end_of(const RedisModel& model, const std::string& key) {
    const auto found = model.data.keys.find(key);
    return found == model.data.keys.end() ? Millis{0} : found->second.expires;
  }

  void step_all(const Step& step, const redis::Value* replies, Micros before, Micros after) {
    const auto earlier = std::exchange(guesses_, {});
    const auto keep = [&](Guess guess) {
      for (const auto& other : guesses_)
        if (other.published == guess.published && other.model.data == guess.model.data) return;
      guesses_.push_back(std::move(guess));
    };
    const auto go_on = [&](Guess guess, Micros at, bool late) {
      auto& model = guess.model;
      const auto old_end = end_of(model, step.key);
      if (!agrees(guess, step, replies, at)) return;
      model.keys(at);
      // Redis decides at the start of a script which keys have expired. If the script sets how long a key
      // lives, Redis reads the clock again, perhaps in the next millisecond. So continue also with a model in
      // which the key expires 1 ms later.
      if (late && end_of(model, step.key) != old_end && end_of(model, step.key) > Millis{0}) {
        Guess other = guess;
        other.model.data.keys.at(step.key).expires += Millis{1};
        keep(std::move(other));
        // PEXPIRE reads the clock once more, and deletes the key if it has already expired by then. So
        // continue also with a model without the key.
        if (end_of(model, step.key) <= std::chrono::floor<Millis>(after)) {
          Guess gone = guess;
          gone.model.data.keys.erase(step.key);
          keep(std::move(gone));
        }
      }
      keep(std::move(guess));
    };
    const bool crosses_millisecond = before / 1000 != after / 1000;
    // The reply to a client that must wait contains the server's time. The model must use exactly this time,
    // because the server may store it as the time at which the client arrived.
    if (step.reads_clock()) {
      const Micros node_time = redis::interpret(step.request, replies).reply.node_time;
      if (before <= node_time && node_time <= after) {
        for (const auto& guess : earlier) go_on(guess, node_time, crosses_millisecond);
        return;
      }
    }
    for (const auto& guess : earlier) {
      go_on(guess, before, crosses_millisecond);
      if (crosses_millisecond) go_on(guess, after, false);
    }
  }

  // Reads the hand-over messages of this batch.
  void read_messages() {
    messages_.clear();
    for (;;) {
      const auto pushed = subscriber_.read();
      ASSERT_EQ(pushed.items.size(), 3U);
      if (pushed.items[1].text == kEnd) return;
      auto hand_over = redis::read_hand_over(pushed.items[2].text);
      ASSERT_TRUE(hand_over) << pushed.items[2].text;
      messages_.emplace_back(pushed.items[1].text, *std::move(hand_over));
    }
  }

  // Returns how many steps were compared.
  std::uint64_t run_batch() {
    RedisModel fresh(SkewedClock{});
    fresh.identity = identity_;
    guesses_.assign(1, Guess{fresh, 0});
    crowded_ = dice_.chance(100000);
    std::vector<Step> steps;
    std::string out;
    redis::append_command(out, {"FLUSHALL"});
    if (crowded_) crowd(guesses_.front().model, out);
    redis::append_command(out, {"TIME"});
    const std::size_t first = crowded_ ? 2 : 1;
    std::size_t replies = first + 1;
    for (std::size_t i = 0; i < kBatchSize; ++i) {
      steps.push_back(draw());
      encode(steps.back(), out);
      redis::append_command(out, {"TIME"});
      replies += steps.back().replies + 1;
    }
    redis::append_command(out, {"PUBLISH", kEnd, ""});
    const auto values = wire_.exchange(out, replies + 1);
    read_messages();
    handed_ += messages_.size();
    if (HasFatalFailure()) return 0;
    const auto* value = values.data() + first;
    for (std::size_t i = 0; i < kBatchSize; ++i) {
      const Micros before = time_of(*value);
      const Micros after = time_of(value[1 + steps[i].replies]);
      // End the batch before there are too many models to compare. Their number grows when a step takes too
      // long, or when the server reads the clock in two different milliseconds during a step. This can happen
      // in steps of several commands, and in scripts that store an expiry time.
      const bool reads_clock_again =
          steps[i].replies > 1 || steps[i].kind == Step::Kind::repair || steps[i].reads_clock();
      const bool crosses_millisecond = before / 1000 != after / 1000;
      const bool unclear = after - before > Micros{900} || guesses_.size() > kMaxGuesses ||
                           (reads_clock_again && crosses_millisecond);
      if (unclear) return i;
      step_all(steps[i], value + 1, before, after);
      if (guesses_.empty()) {
        ADD_FAILURE() << "seed " << seed() << ": step " << i << " of its batch, kind "
                      << static_cast<int>(steps[i].kind) << ", " << steps[i].request << " of " << steps[i].key
                      << "\nthe server: " << redis::interpret(steps[i].request, value + 1).reply << ' '
                      << value[1].text << "\nthe model:  " << refuted_
                      << (same_messages_ ? "" : ", and another message") << "\nbefore:\n"
                      << steps_before(steps, i, values.data() + first);
        return i;
      }
      value += 1 + steps[i].replies;
    }
    const bool all_published = std::any_of(guesses_.begin(), guesses_.end(), [&](const Guess& guess) {
      return guess.published == messages_.size();
    });
    EXPECT_TRUE(all_published) << "seed " << seed() << ": the server told more than the model";
    return kBatchSize;
  }

  test::RedisServer server_{{.durable = false, .password = {}, .settings = {}}};
  redis::Wire wire_{server_.port()};
  redis::Wire subscriber_{server_.port()};
  redis::Encoder encoder_;
  RedisModel::Identity identity_;
  std::vector<Guess> guesses_;  // the states that the server may be in
  std::vector<std::pair<std::string, redis::HeardHandOver>>
      messages_;  // hand-over messages of the batch, each with its channel
  std::map<const redis::Script*, bool> cached_;
  bool same_messages_ = true;
  core::Reply refuted_;  // the latest reply of a model, shown if no model agrees
  std::uint64_t handed_ = 0;
  std::size_t most_waiting_ = 0;  // behind those for which the queue's own key has room
};

TEST_F(ModelAndServer, ReplyAlike) {
  const auto wanted = number("REDLOCK_TRUTH_STEPS", 8000);
  std::uint64_t compared = 0;
  while (compared < wanted && !HasFailure()) compared += run_batch();
  EXPECT_FALSE(HasFailure()) << "seed " << seed() << ", after " << compared << " steps";
  RecordProperty("compared", std::to_string(compared));
  RecordProperty("handed_over", std::to_string(handed_));
  EXPECT_GT(handed_, 0U);
  EXPECT_GT(most_waiting_, 0U);
}

}  // namespace
}  // namespace redlock::sim
