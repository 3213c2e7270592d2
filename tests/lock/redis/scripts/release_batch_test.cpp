// Batched releases, from the pipeline to a real server and back. A batch must behave like its releases one by
// one.
#include "lock/redis/release_batch.h"

#include <map>
#include <random>
#include <vector>

#include "lock/net/redis/pipeline.h"
#include "lock/redis/cluster/tag.h"
#include "tests/lock/redis/scripts/queue_fixture.h"

namespace redlock::redis {
namespace {

using core::ReplyKind;

class ServerBatch : public QueueFixture {
 protected:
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
      wire_.exchange(std::exchange(pipeline_.out(), {}), 0);
      while (pipeline_.awaits_answers()) {
        pipeline_.slot() = wire_.read();
        if (!read_time(pipeline_.slot())) ++commands;
        EXPECT_TRUE(pipeline_.accept(2us)) << pipeline_.problem();
      }
    }
    return commands;
  }

  // Releases locks in random states, and returns each reply with what the server stores afterwards.
  std::vector<std::string> release_random_locks(unsigned seed, bool batched) {
    constexpr unsigned kLocks = 40;
    std::mt19937 random(seed);
    wire_.command({"FLUSHALL"});
    for (unsigned lock = 0; lock < kLocks; ++lock) {
      if (random() % 4 == 0) push(lock, core::AcquireRequest{.token = kHolder, .ttl = kLongTtl});
      if (random() % 4 != 0) take(lock);
      for (const core::Waiter waiter : {kA, kB, kC}) {
        core::EnterRequest entry = enter(waiter);
        entry.polls = true;
        entry.take_free = false;
        if (random() % 4 == 0) push(lock, entry);
      }
    }
    flush();
    for (unsigned lock = 0; lock < kLocks; ++lock) {
      give_back(lock);
      if (!batched) flush();
    }
    EXPECT_EQ(flush(), batched ? 1 : 0);
    std::vector<std::string> results;
    for (const auto& [lock, kind] : replies_)
      results.push_back(std::to_string(static_cast<int>(kind)) + ' ' + stored(key(lock)) + ' ' +
                        std::to_string(stored(std::string(kQueuePrefix) + key(lock)).size()));
    return results;
  }

  void expect_only_the_second_to_fail() {
    for (unsigned lock = 0; lock < 3; ++lock) give_back(lock);
    flush();
    EXPECT_EQ(replies_, (Replies{{0, ReplyKind::granted}, {1, ReplyKind::failed}, {2, ReplyKind::granted}}));
    EXPECT_EQ(stored(key(0)) + stored(key(2)), "");
  }

  using Replies = std::map<unsigned, ReplyKind>;
  Replies replies_;  // the latest for each lock
  Encoder encoder_;
  net::Pipeline pipeline_{encoder_, 10s,
                          [this](const client::RequestTag& tag, const core::Reply& reply, std::string_view) {
                            replies_[tag.slot] = reply.kind;
                          }};
};

TEST_F(ServerBatch, HasTheEffectOfSingleReleases) {  // S4, L5
  for (unsigned seed = 1; seed <= 10; ++seed)
    EXPECT_EQ(release_random_locks(seed, true), release_random_locks(seed, false)) << seed;
}

TEST_F(ServerBatch, HasTheSameEffectInAClusterSlot) {
  const auto expected = release_random_locks(1, false);
  pipeline_.clear();
  pipeline_.set_tag(Tag("t"));
  EXPECT_EQ(release_random_locks(1, true), expected);
}

TEST_F(ServerBatch, IsBounded) {
  for (unsigned lock = 0; lock <= 2 * core::kMaxBatch; ++lock) take(lock);
  flush();
  for (unsigned lock = 0; lock <= 2 * core::kMaxBatch; ++lock) give_back(lock);
  EXPECT_EQ(flush(), 3);
  EXPECT_EQ(wire_.command({"DBSIZE"}).integer, 0);
}

TEST_F(ServerBatch, KeepsItsPlaceAmongOtherRequests) {
  take(0);
  give_back(0);
  give_back(1);
  take(0);
  take(2);
  give_back(2);
  EXPECT_EQ(flush(), 5);
  EXPECT_EQ(stored(key(0)), token(0).to_string());
  EXPECT_EQ(stored(key(2)), "");
}

TEST_F(ServerBatch, AKeyOfAnotherTypeFailsAlone) {
  wire_.command({"RPUSH", key(1), "item"});
  take(0);
  take(2);
  expect_only_the_second_to_fail();
}

TEST_F(ServerBatch, AForbiddenKeyFailsAlone) {
  if (wire_.command({"ACL", "SETUSER", "narrow", "on", ">secret", "+@all", "~lock:[02]"}).text != "OK")
    GTEST_SKIP() << "this server has no ACLs";
  wire_.command({"AUTH", "narrow", "secret"});
  take(0);
  take(2);
  expect_only_the_second_to_fail();
}

TEST_F(ServerBatch, RecoversFromScriptFlush) {
  for (const int commands : {3, 5, 3}) {
    take(0);
    take(1);
    give_back(0);
    give_back(1);
    EXPECT_EQ(flush(), commands);
    EXPECT_EQ(wire_.command({"DBSIZE"}).integer, 0);
    wire_.command({"SCRIPT", "FLUSH"});
  }
}

TEST_F(ServerBatch, RepliesThatDoNotFitAreRejected) {
  for (const std::string reply : {"1", "{1}", "{0, 1}", "{3, 1}", "{1, 2}", "{1, -3}", "{1, 'x'}"})
    EXPECT_FALSE(read_release_batch(wire_.command({"EVAL", "return " + reply, "0"}), 2)) << reply;
}

}  // namespace
}  // namespace redlock::redis
