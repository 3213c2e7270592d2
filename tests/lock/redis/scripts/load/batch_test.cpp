// Batches, from the pipeline to a real server and back. Each must behave like its requests one by one.
#include "lock/redis/batch.h"

#include <functional>
#include <random>
#include <vector>

#include "lock/redis/cluster/tag.h"
#include "tests/lock/redis/scripts/load/pipeline_fixture.h"

namespace redlock::redis {
namespace {

class ServerBatch : public PipelineFixture {
 protected:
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

  core::AcquireRequest fenced(unsigned lock) const {
    return {.token = token(lock), .ttl = kLongTtl, .proposal = proposal_, .max_ttl = kQueueMaxTtl};
  }
  void connect() {
    give_back(99);
    flush();
    replies_.clear();
  }

  // Sends a request for a lock in each state. Returns each reply with what the server stores afterwards.
  std::vector<std::string> ask_in_each_state(const std::function<core::Request(unsigned)>& request,
                                             bool batched) {
    constexpr unsigned kLocks = 16;
    const auto counter = [&](unsigned lock) { return std::string(kFencePrefix) + key(lock); };
    const Tag& tag = pipeline_.tag();
    wire_.command({"FLUSHALL"});
    connect();
    for (unsigned lock = 0; lock < kLocks; ++lock) {
      const Token owner = lock % 4 == 0 ? token(lock) : kHolder;
      if (lock % 4 < 2) wire_.command({"SET", tag.key(key(lock)), owner.to_string(), "PX", "500000"});
      if (lock % 4 == 2) wire_.command({"RPUSH", tag.key(key(lock)), "item"});
      const std::string values[] = {"text", std::to_string(proposal_ + 100), std::to_string(proposal_ - 5)};
      if (lock / 4 < 3) wire_.command({"SET", tag.key(counter(lock)), values[lock / 4]});
    }
    for (unsigned lock = 0; lock < kLocks; ++lock) {
      push(lock, request(lock));
      if (!batched) flush();
    }
    EXPECT_LE(flush(), 5) << "the batch, and the keys of another type";
    std::vector<std::string> results;
    for (const auto& [lock, kind] : replies_)
      results.push_back(std::to_string(static_cast<int>(kind)) + ' ' + details_[lock] + ' ' +
                        stored(key(lock)) + ' ' + stored(counter(lock)) + ' ' +
                        std::to_string(wire_.command({"TTL", tag.key(key(lock))}).integer / 300));
    return results;
  }

  void expect_only_the_second_to_fail() {
    for (unsigned lock = 0; lock < 3; ++lock) give_back(lock);
    flush();
    EXPECT_EQ(replies_, (Replies{{0, ReplyKind::granted}, {1, ReplyKind::failed}, {2, ReplyKind::granted}}));
    EXPECT_EQ(stored(key(0)) + stored(key(2)), "");
  }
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

TEST_F(ServerBatch, OtherKindsHaveTheEffectOfSingleRequests) {  // S3, S4, S5
  const std::function<core::Request(unsigned)> kinds[] = {
      [&](unsigned lock) { return fenced(lock + 100); },
      [](unsigned lock) {
        return core::ExtendRequest{token(lock), kLongTtl};
      },
      [&](unsigned lock) {
        return core::ExtendRequest{token(lock), kLongTtl, true, proposal_ + lock, kQueueMaxTtl};
      },
      [&](unsigned lock) {
        return core::ExtendRequest{token(lock), kLongTtl, false, proposal_ + lock, kQueueMaxTtl};
      },
      [](unsigned lock) {
        return core::ExtendRequest{token(lock), 100s, true, core::kNoFencing, 200s, true};
      },
      [](unsigned lock) { return give_up(core::HandOver::not_queued, token(lock)); },
      [](unsigned lock) { return give_up(core::HandOver::ours, token(lock), kC); }};
  for (const Tag& tag : {Tag(), Tag("t")}) {
    pipeline_.clear();
    pipeline_.set_tag(tag);
    for (const auto& kind : kinds) EXPECT_EQ(ask_in_each_state(kind, true), ask_in_each_state(kind, false));
  }
}

TEST_F(ServerBatch, RequestsThatDifferAreSentApart) {
  connect();
  core::AcquireRequest later = fenced(1);
  ++later.proposal;
  push(0, fenced(0));
  push(1, later);
  push(2, core::ExtendRequest{token(2), 100s});
  push(3, core::ExtendRequest{token(3), 200s});
  push(4, core::ExtendRequest{token(4), 200s, false, proposal_});
  push(5, give_up(core::HandOver::nobody, token(5), kC));
  give_back(6);
  EXPECT_EQ(flush(), 9);
}

TEST_F(ServerBatch, ARefusedAttemptIsRepeatedUnlessItWasWithdrawn) {  // L3
  connect();
  for (unsigned lock = 0; lock < 2; ++lock) push(lock, fenced(lock));
  flush();
  wire_.command({"SCRIPT", "FLUSH"});
  for (unsigned lock = 2; lock < 4; ++lock) push(lock, fenced(lock));
  push(3, give_up(core::HandOver::not_queued, token(3)));
  flush();
  EXPECT_EQ(stored(key(2)), token(2).to_string());
  EXPECT_TRUE(details_[2].starts_with(std::to_string(proposal_)));
  EXPECT_EQ(stored(key(3)), "");
}

TEST_F(ServerBatch, AfterARefusalVotesAreSentAlone) {
  wire_.command({"ACL", "SETUSER", "narrow", "on", ">secret", "+@all", "~lock:[02]"});
  wire_.command({"AUTH", "narrow", "secret"});
  connect();
  for (const int commands : {4, 3}) {
    for (unsigned lock = 0; lock < 3; ++lock) push(lock, core::ExtendRequest{token(lock), kLongTtl, true});
    EXPECT_EQ(flush(), commands);
    EXPECT_EQ(replies_, (Replies{{0, ReplyKind::granted}, {1, ReplyKind::failed}, {2, ReplyKind::granted}}));
  }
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
  for (const std::string reply :
       {"1", "{1}", "{0, 1}", "{3, 1}", "{1, 2}", "{1, -3}", "{1, 'x'}", "{2, 1, 1, 1}"})
    EXPECT_FALSE(BatchReply::read(wire_.command({"EVAL", "return " + reply, "0"}), release(kHolder), 2))
        << reply;
  for (const std::string reply : {"{}", "{'x'}", "{1, -2, 5}"})
    EXPECT_FALSE(BatchReply::read(wire_.command({"EVAL", "return " + reply, "0"}), fenced(0), 2)) << reply;
}

}  // namespace
}  // namespace redlock::redis
