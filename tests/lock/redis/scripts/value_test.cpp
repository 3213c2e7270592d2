// The scripts value_*.lua on a real server must do what src/databases/record does, which the simulator and
// the databases use.
#include <array>
#include <map>
#include <random>

#include "databases/record/values.h"
#include "storage/core/value_request.h"
#include "storage/redis/value_codec.h"
#include "tests/lock/redis/scripts/queue_fixture.h"

namespace redlock::redis {
namespace {

class ServerValues : public QueueFixture {
 protected:
  using Ask = core::ValueRequest;

  ServerValues() { install_value_codec(); }

  Ask draw() {
    constexpr std::array kSteps{Ask::Step::read,  Ask::Step::promise, Ask::Step::write,
                                Ask::Step::write, Ask::Step::release, Ask::Step::lengthen};
    const auto below = [this](unsigned limit) { return static_cast<unsigned>(dice_() % limit); };
    Ask request{.token = {1 + below(2), 9}, .step = kSteps.at(below(kSteps.size()))};
    if (request.step == Ask::Step::read) request.token = {};
    request.shortens = below(2) == 0;
    request.sets_key = below(3) != 0;
    request.unconfirmed = below(2) == 0;
    request.tombstone = below(2) == 0;
    request.version = {{below(3), 4'000'000'000U, below(2)}, 1 + below(3)};
    request.ttl = kLongTtl * (1 + below(3));
    request.rest = below(3) == 0 ? 2 * kQueueMaxTtl : 0s;
    request.ttl += request.rest;
    request.sets_until = core::Millis{below(6) == 0 ? 1 : 0};
    request.max_ttl = kQueueMaxTtl;
    texts_ = {std::string("body\n\0", 6) + std::to_string(below(100)), "note"};
    request.texts = &texts_;
    return request;
  }

  record::ValueResult in_model(const Ask& request) {
    const Token owner = lock_.key ? lock_.key->owner : Token{};
    record::ValueContext beside{records_[request.token == Token{} ? owner : request.token],
                                records_[owner].has_value(), "note", settling_};
    auto result = record::execute(lock_, beside, request, core::Micros{clock()});
    if (result.stores) records_[request.token] = beside.record;
    return result;
  }

  void take(Token token) {
    ask(Ask{.token = token,
            .step = Ask::Step::write,
            .sets_key = true,
            .version = {{}, 1},
            .ttl = kLongTtl,
            .max_ttl = kQueueMaxTtl,
            .texts = &texts_});
  }

  // Without the times, which differ by the moments between the two.
  static std::optional<core::Found> timeless(const std::string& text) {
    auto found = core::read_found(text);
    if (found && found->record && found->record->key_end != core::Millis{0}) found->record->key_end = 1ms;
    return found;
  }

  std::mt19937 dice_{1};
  bool settling_ = false;
  core::ValueTexts texts_;
  record::LockRecord lock_;
  std::map<Token, std::optional<core::ValueRecord>> records_;
};

TEST_F(ServerValues, AnswerAsTheModelDoes) {
  for (int step = 0; step < 3000; ++step) {
    if (step % 12 == 0) {
      wire_.command({"FLUSHALL"});
      lock_ = {};
      records_.clear();
      settling_ = step % 36 == 0;
      if (settling_) wire_.command({"SET", "redlock:settling", "1"});
    } else if (dice_() % 10 == 0) {  // as a client releases that knows no records
      wire_.command({"DEL", key_});
      lock_ = {};
    }
    Ask request = draw();
    request.ttl += 1s * (step % 12);  // no two ends are so near that the two clocks could decide
    const record::ValueResult expected = in_model(request);
    const Interpreted got = wire_.ask(request, key_);
    ASSERT_EQ(got.reply.kind, expected.reply.kind) << step << ": " << got.text;
    ASSERT_EQ(timeless(got.text), timeless(expected.text)) << step << "\n"
                                                           << got.text << "\n"
                                                           << expected.text;
    ASSERT_EQ(owner(), lock_.key ? lock_.key->owner.to_string() : "") << step;
    if (lock_.key) expect_ttl_near(lock_.key->expires - core::Millis{clock() / 1000} + 50s);
    if (expected.stores && records_[request.token]) {
      const core::Millis kept{wire_.command({"PTTL", "redlock:value1:" + request.token.to_string()}).integer};
      ASSERT_LT(std::chrono::abs(kept - expected.record_ttl), 50s) << step;
    }
  }
}

TEST_F(ServerValues, CounterMarkerRefusesOnlyAcquisitions) {
  const std::string marker = "redlock:value1:counter:" + key_;
  record::ValueContext beside;
  const auto mark = [&](core::Millis ttl, bool shortens) {
    const Ask request{
        .step = Ask::Step::mark_counter, .shortens = shortens, .ttl = ttl, .max_ttl = kQueueMaxTtl};
    EXPECT_EQ(wire_.ask(request, key_).text,
              record::execute(lock_, beside, request, core::Micros{clock()}).text);
    const core::Millis left{wire_.command({"PTTL", marker}).integer};
    EXPECT_LT(std::chrono::abs(left - beside.counter_ttl), 50s);
    return beside.counter_ttl;
  };
  const auto write = [&](core::Version version) {
    const Ask request{.token = kHolder,
                      .step = Ask::Step::write,
                      .sets_key = true,
                      .version = version,
                      .ttl = kLongTtl,
                      .max_ttl = kQueueMaxTtl,
                      .texts = &texts_};
    Interpreted got = wire_.ask(request, key_);
    EXPECT_EQ(timeless(got.text),
              timeless(record::execute(lock_, beside, request, core::Micros{clock()}).text));
    return got;
  };
  EXPECT_EQ(mark(2h, false), 2h);
  EXPECT_EQ(mark(1h, false), 2h);
  EXPECT_EQ(mark(3h, false), 3h);
  EXPECT_EQ(mark(1h, true), 1h);
  EXPECT_TRUE(core::read_found(write(core::kFirstVersion).text).value().is_counter);
  EXPECT_EQ(owner(), "");
  EXPECT_EQ(mark(0h, true), 0h);
  EXPECT_EQ(wire_.command({"DBSIZE"}).integer, 0);
  mark(1h, false);
  EXPECT_EQ(write({{}, 3}).reply.kind,
            core::ReplyKind::granted);  // restores a lock that a majority has granted
}

TEST_F(ServerValues, OnlyWaitersOfTheLibraryContestALock) {
  take(kHolder);
  const auto found = [this] { return core::read_found(wire_.ask(Ask{}, key_).text).value_or(core::Found{}); };
  core::EnterRequest poller = enter(kA);
  poller.token = core::for_poller(poller.token);
  ask(poller);
  EXPECT_FALSE(found().contested);
  ask(enter(kB));
  EXPECT_TRUE(found().contested);
  EXPECT_EQ(found().waiting, 2U);
}

TEST_F(ServerValues, TokenThatWaitedForAPollerLeavesTheQueueWithItsLock) {
  hold();
  core::EnterRequest poller = enter(kA);
  poller.token = core::for_poller(poller.token);
  ask(poller);
  ask(enter(kB));
  wire_.command({"DEL", key_});
  take(poller.token);
  EXPECT_EQ(owner(), poller.token.to_string());
  EXPECT_EQ(queued(), "b");
}

}  // namespace
}  // namespace redlock::redis
