// What the pipeline repeats after a server has lost its scripts, and in which order.
#include <string>
#include <vector>

#include "lock/redis/scripts.h"
#include "tests/lock/redis/scripts/load/pipeline_fixture.h"

namespace redlock::redis {
namespace {

class ServerRepeats : public PipelineFixture {
 protected:
  static constexpr Token kNext{8, 1};
  static constexpr unsigned kTry = 1000;  // the slot of the request under test

  // Makes the pipeline believe that the server has the scripts for one release and for a batch of them.
  void lose_release_scripts() {
    give_back(0);
    flush();
    give_back(0);
    give_back(1);
    flush();
    wire_.command({"SCRIPT", "FLUSH"});
  }
  void ask(const core::Request& request, unsigned lock = 0) {
    pipeline_.push({.slot = kTry}, request, key(lock), 10s);
  }
  // Releases a lock as `break` does.
  void remove_raw(unsigned lock) {
    std::string eval;
    Encoder().append(release(token(lock)), key(lock), true, eval, pipeline_.tag());
    auto call = std::make_unique<net::RawCall>();
    call->script = &kReleaseScript;
    call->done = [this](const net::RawAnswer& answer) {
      raw_results_.push_back(answer.cause == Cause::none ? answer.values.at(0).integer : -1);
    };
    pipeline_.push_raw(eval, 1, 10s, std::move(call));
  }

  std::vector<std::int64_t> raw_results_;
};

TEST_F(ServerRepeats, AnAttemptDoesNotFailOnAKeyThatWasReleasedBefore) {
  core::AcquireRequest fenced{kNext, kLongTtl, true, proposal_, kQueueMaxTtl};
  const core::Request attempts[] = {core::AcquireRequest{kNext, kLongTtl}, fenced,
                                    core::JoinRequest{kNext, kLongTtl}};
  for (const core::Request& attempt : attempts)
    for (const unsigned releases : {1U, 2U}) {
      wire_.command({"FLUSHALL"});
      lose_release_scripts();
      for (unsigned lock = 0; lock < releases; ++lock) take(lock);
      for (unsigned lock = 0; lock < releases; ++lock) give_back(lock);
      ask(attempt);
      flush();
      EXPECT_EQ(replies_[kTry], ReplyKind::granted) << attempt.index() << ' ' << releases;
      EXPECT_NE(stored(key(0)).find(kNext.to_string()), std::string::npos);
      EXPECT_EQ(details_[kTry].starts_with(std::to_string(proposal_)), attempt == core::Request(fenced));
    }
}

TEST_F(ServerRepeats, NorDoesABatchOfAttempts) {
  lose_release_scripts();
  for (unsigned lock = 0; lock < 2; ++lock) take(lock);
  for (unsigned lock = 0; lock < 2; ++lock) give_back(lock);
  for (unsigned lock = 0; lock < 2; ++lock)
    push(lock, core::AcquireRequest{kNext, kLongTtl, false, proposal_, kQueueMaxTtl});
  flush();
  EXPECT_EQ(stored(key(0)) + stored(key(1)), kNext.to_string() + kNext.to_string());
}

TEST_F(ServerRepeats, AnAttemptIsRepeatedOnlyOnceAndOnlyForTheReleasedLock) {
  for (const unsigned lock : {0U, 1U}) {
    lose_release_scripts();
    wire_.command({"SET", key(lock), "other"});
    give_back(0);
    ask(core::AcquireRequest{kNext, kLongTtl}, lock);
    EXPECT_EQ(flush(), lock == 0 ? 4 : 3);
    EXPECT_EQ(replies_[kTry], ReplyKind::held);
  }
}

TEST_F(ServerRepeats, AWithdrawnAttemptIsNotRepeated) {  // L3
  lose_release_scripts();
  take(0);
  give_back(0);
  ask(core::AcquireRequest{kNext, kLongTtl});
  push(0, give_up(core::HandOver::not_queued, kNext));
  flush();
  EXPECT_EQ(replies_[kTry], ReplyKind::held);
  EXPECT_EQ(stored(key(0)), "");
}

TEST_F(ServerRepeats, ALateReleaseDoesNotDeleteAKeyThatCountsAsAVote) {
  lose_release_scripts();
  take(0);
  flush();
  give_back(0);
  ask(core::ExtendRequest{token(0), kLongTtl});
  flush();
  EXPECT_EQ(replies_, (Replies{{0, ReplyKind::failed}, {1, ReplyKind::missing}, {kTry, ReplyKind::granted}}));
  EXPECT_EQ(stored(key(0)), token(0).to_string());
}

TEST_F(ServerRepeats, AVoteForAnotherLockOfTheTokenDoesNotStopARelease) {
  lose_release_scripts();
  take(0);
  give_back(0);
  ask(core::AcquireRequest{token(0), kLongTtl}, 1);
  flush();
  EXPECT_EQ(stored(key(0)), "");
}

TEST_F(ServerRepeats, ManyRefusedRequestsUploadTheirScriptOnce) {
  const auto release_share = [&](unsigned lock) {
    push(lock, core::RemoveRequest{.token = token(lock), .has_share = true});
  };
  release_share(0);
  flush();
  wire_.command({"SCRIPT", "FLUSH"});
  for (unsigned lock = 0; lock < 20; ++lock) take(lock);
  for (unsigned lock = 0; lock < 20; ++lock) release_share(lock);
  bytes_sent_ = 0;
  flush();
  EXPECT_LT(bytes_sent_, 2 * kReleaseShareScript.text().size());
  EXPECT_EQ(wire_.command({"DBSIZE"}).integer, 0);
}

TEST_F(ServerRepeats, ScriptsOfAdministrationAreUploadedOnceToo) {
  for (const Tag& tag : {Tag(), Tag("t")}) {
    pipeline_.clear();
    pipeline_.set_tag(tag);
    for (int flushes = 0; flushes < 2; ++flushes) {
      wire_.command({"SCRIPT", "FLUSH"});
      for (unsigned lock = 0; lock < 20; ++lock) take(lock);
      for (unsigned lock = 0; lock < 20; ++lock) remove_raw(lock);
      bytes_sent_ = 0;
      flush();
      EXPECT_LT(bytes_sent_, 2 * kReleaseScript.text().size());
      EXPECT_EQ(std::exchange(raw_results_, {}), std::vector<std::int64_t>(20, kDone));
    }
  }
}

// Its caller may have sent what must follow it, such as the deletion after a takeover.
TEST_F(ServerRepeats, AScriptOfAdministrationIsNotRepeatedAfterItsTimeout) {
  lose_release_scripts();
  wire_.command({"SET", key(0), token(0).to_string()});
  remove_raw(0);
  pipeline_.sent(1us);
  pipeline_.expire(11s);
  EXPECT_EQ(flush(), 1);
  EXPECT_EQ(raw_results_, std::vector<std::int64_t>{-1});
  EXPECT_EQ(stored(key(0)), token(0).to_string());
}

}  // namespace
}  // namespace redlock::redis
