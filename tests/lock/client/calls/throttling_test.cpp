// Calls that wait for the send window (docs/internals/waiting.md; rules L2, L13 and L14).
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "tests/lock/client/calls/throttling.h"

namespace redlock::client::test {
namespace {

TEST_F(Throttling, CallsStartInOrderAsRepliesMakeRoom) {
  fill_window();
  start("a");
  start("b");
  const Caller& last = start("c");
  start("a");
  for (const char* expected : {"", "a", "ab", "abc"}) {
    EXPECT_EQ(asked(), expected);
    each(kGranted);
  }
  serve();
  EXPECT_TRUE(last.lease);
}

TEST_F(Throttling, EveryKindOfCallTimesOutWithoutARequest) {
  int warnings = 0;
  make([&](ClientConfig& config) {
    config.log = [&](LogLevel level, std::string_view) { warnings += level == LogLevel::warning ? 1 : 0; };
  });
  fill_window();
  const std::size_t sent_before = nodes->sent.size();
  const AcquireOptions tries{.ttl = 400ms, .wait = 0s};
  const std::vector<const Caller*> waiting{
      &start("a", {.wait = 300ms}), &start("a", tries), &start("bc", {.wait = 300ms}),
      &start("de", tries),          &read(tries),       &read(tries)};
  nodes->advance(299ms);
  for (const Caller* caller : waiting) EXPECT_EQ(caller->answers, 0);
  nodes->advance(1ms);
  for (const Caller* caller : waiting) EXPECT_EQ(error_of(*caller), ErrorCode::too_slow);
  EXPECT_FALSE(waiting.front()->error.value().detail.empty());
  each(kGranted);
  EXPECT_EQ(nodes->sent.size(), sent_before);
  EXPECT_EQ(warnings, 1);
}

TEST_F(Throttling, CallsPastHalfTheirWaitGoLastAndTheNewestFirst) {
  fill_window();
  start("a", {.wait = 100ms});
  start("b", {.wait = 100ms});
  start("c", {.wait = 100ms});
  nodes->advance(60ms);
  start("d", {.wait = 100ms});
  each(kGranted);
  start("e", {.wait = 100ms});
  start("c", {.wait = 100ms});
  serve();
  EXPECT_EQ(asked(), "dceba");
}

TEST_F(Throttling, ACallThatHasMostlyWaitedForAHolderReportsThat) {
  Caller& holder = get("a");
  const Caller& early = start("a", {.wait = 100ms});
  const Caller& late = start("a", {.wait = 200ms});
  nodes->advance(90ms);
  fill_window();
  release(holder);
  nodes->advance(110ms);
  EXPECT_EQ(error_of(early), ErrorCode::contended);
  EXPECT_EQ(error_of(late), ErrorCode::too_slow);
}

TEST_F(Throttling, CallsWithDifferentWaitsTakeTurns) {
  fill_window();
  for (const char* name : {"a", "b", "c"}) start(name);
  for (const char* name : {"d", "e"}) start(name, {.wait = 500ms});
  start("f", {.wait = 0s});
  serve();
  EXPECT_EQ(asked(), "dfaebc");
}

TEST_F(Throttling, TheLocksOfOneCallStartTogether) {
  fill_window();
  start("abc");
  start("d");
  each(kGranted);
  EXPECT_EQ(asked(), "abc");
}

TEST_F(Throttling, ExtensionsAndReleasesDoNotWait) {
  Caller& extended = get("a");
  Caller& released = get("b");
  fill_window();
  start("c");
  extended.extend();
  release(released);
  EXPECT_EQ(requests_for('a'), "acquire extend");
  EXPECT_EQ(requests_for('b'), "acquire remove");
  EXPECT_EQ(requests_for('c'), "");
}

TEST_F(Throttling, CallsThatGiveUpMakeNoRoom) {
  fill_window();
  for (const auto& caller : callers) nodes->client->cancel(caller->call);
  const Caller& later = start("a");
  EXPECT_EQ(asked(), "");
  serve();
  EXPECT_TRUE(later.lease);
}

TEST_F(Throttling, ThrottledCallsCanBeCancelledOrClosed) {
  fill_window();
  const Caller& cancelled = start("a");
  const Caller& closed = start("b");
  cancel(cancelled);
  nodes->client->close();
  serve();
  EXPECT_EQ(error_of(cancelled), ErrorCode::cancelled);
  EXPECT_EQ(error_of(closed), ErrorCode::closed);
  EXPECT_EQ(asked(), "");
  EXPECT_TRUE(is_idle());
}

TEST_F(Throttling, ADeadlineCountsFromTheCall) {
  for (core::LockRequest request : {request_for("a", {.wait = 100ms}), request_for("bc", {.wait = 100ms}),
                                    request_for("d", {.wait = 0s, .try_timeout = 100ms})}) {
    request.called_at = nodes->time;
    nodes->advance(100ms);
    EXPECT_EQ(error_of(call(request)), ErrorCode::too_slow);
  }
  EXPECT_TRUE(nodes->sent.empty());
}

TEST_F(Throttling, ATtlThatIsTooShortForTheNetworkFailsNoOtherCall) {
  std::vector<const Caller*> others;
  for (int round = 0; round < 40; ++round) {
    // The longer TTL has room for the shortest round trip, but not for the usual variation.
    if (round % 5 == 1) burst(1, {.ttl = round < 20 ? 100ms : 170ms, .wait = 0s, .watchdog = false});
    burst(20, {.wait = 100ms});
    for (auto one = callers.end() - 20; one != callers.end(); ++one) others.push_back(one->get());
    nodes->advance(round % 10 == 0 ? 40ms : 46ms);
    answer_round();
  }
  EXPECT_EQ(std::ranges::count_if(others, [](const Caller* one) { return !one->lease; }), 0);
}

TEST_F(Throttling, OnlyAcquisitionsTakeAndMakeRoom) {
  get("a").extend();
  fill_window();
  EXPECT_EQ(in_flight(), 33U);
  start("b");
  each(kGranted);
  EXPECT_EQ(requests_for('b'), "");
}

TEST_F(Throttling, AnAdoptionPassesAFullWindow) {
  fill_window();
  core::LockRequest request = request_for("a");
  request.adopted = {kForeignToken, {}};
  call(request);
  EXPECT_EQ(in_flight(), 33U);
}

TEST_F(Throttling, ACallFromTheLobbyKeepsNoLockIdleWhileItsOthersAreThrottled) {
  Caller& first = get("ab");
  const Caller& second = start("bc", {.wait = 100ms});
  fill_window();
  release(first);
  nodes->advance(60ms);
  each(kGranted);
  for (int i = 0; i < 100; ++i) burst(1, {.wait = 100ms});
  answer_round();
  answer_round();
  EXPECT_TRUE(second.lease);
}

TEST_F(Throttling, ALargeWindowFillsOverSeveralIterations) {
  burst(400);
  for (int i = 0; i < 3 * 250; ++i) nodes->answer(core::node_at(i % 3), kGranted);
  nodes->one_iteration_end();
  EXPECT_EQ(in_flight(), 64U);
  nodes->finish_iteration();
  EXPECT_EQ(in_flight(), 150U);
}

TEST_F(Throttling, CallsWithAnyWaitShareTheLimit) {
  fill_window();
  start("a", {.wait = 10ms});
  nodes->advance(9ms);
  each(kGranted);
  EXPECT_EQ(asked(), "a");
}

TEST_F(Throttling, ANodeThatReturnsMakesRoom) {
  fill_window();
  start("a");
  nodes->break_connection(core::node_at(0));
  nodes->answer(core::node_at(1), kGranted);
  nodes->finish_iteration();
  EXPECT_EQ(requests_for('a'), "");
  nodes->node_up(core::node_at(0));
  nodes->finish_iteration();
  EXPECT_EQ(requests_for('a'), "acquire");
}

TEST_F(Throttling, ACallThatIsOverdueAtItsTurnSendsNothing) {
  fill_window();
  const Caller& late = start("a", {.wait = 100ms});
  for (int i = 0; i < 3 * 32; ++i) nodes->answer(core::node_at(i % 3), kGranted);
  nodes->stop(100ms, 100ms);
  nodes->finish_iteration();
  EXPECT_EQ(error_of(late), ErrorCode::too_slow);
  start("b");
  start("c");
  EXPECT_EQ(asked(), "bc");
}

TEST_F(Throttling, RetriesAfterAnOutageWaitForRoom) {
  alter = [](const Sent& /*one*/, core::Reply& reply) { reply = kNotConnected; };
  burst(100, {.ttl = 1280ms});
  serve();
  alter = nullptr;
  nodes->advance(1s);
  EXPECT_EQ(in_flight(), 32U);
  serve();
  for (const auto& caller : callers) EXPECT_TRUE(caller->lease);
}

TEST_F(Throttling, HeartbeatsWaitForRoom) {
  taken = {'-'};
  burst(100, {.ttl = 1280ms});
  serve();
  nodes->sent.clear();
  nodes->advance(1s);
  EXPECT_EQ(in_flight(), 32U);
  serve();
  EXPECT_EQ(sent<core::EnterRequest>().size(), 100U);
}

TEST_F(Throttling, CallsThatGetTheirFirstLockTogetherCollectWithinTwiceTheLimit) {
  taken = {'-'};
  for (int i = 0; i < 100; ++i) {
    const std::vector names{*LockName::make(std::to_string(i) + "-"),
                            *LockName::make(std::to_string(i) + "x")};
    call({.name = names.front(), .options = {.ttl = 1280ms}, .all = names});
    serve();  // one at a time, so that the limit stays at 32
  }
  std::map<std::string, core::EnterRequest> entries;
  for (const Sent& one : std::exchange(nodes->sent, {}))
    if (one.is<core::EnterRequest>()) entries.insert_or_assign(one.key, one.as<core::EnterRequest>());
  ASSERT_EQ(entries.size(), 100U);
  taken.clear();
  for (const auto& entry : entries)
    for (int i = 0; i < 3; ++i)
      nodes->event([&](Client& client) {
        const core::HandOverMessage message{entry.second.token, entry.second.heartbeat, core::kNoFencing};
        client.on_hand_over(core::node_at(i), entry.first, message, nullptr);
      });
  nodes->finish_iteration();
  EXPECT_EQ(sent<core::AcquireRequest>().size() + sent<core::EnterRequest>().size(), 64U);
  nodes->advance(60ms);  // beyond the idle timeout
  EXPECT_EQ(std::ranges::count(locks_in<core::RemoveRequest>(), '-'), 64)
      << "throttled calls release nothing";
  serve();
  pass(1ms);
  EXPECT_TRUE(std::ranges::all_of(callers, [](const auto& caller) { return caller->lease.has_value(); }));
}

TEST_F(Throttling, AThrottledCallKeepsAllOfItsOptions) {
  core::LockRequest request =
      request_for("ab", {1s, 2s, 3ms, 4s, false, true, true, {}, 5ms, "n", "va", "req", 6ms});
  request.sharing = core::permits(3);
  request.patient = request.is_excess = true;
  request.adopted = {kForeignToken, 7};
  request.called_at = nodes->time;
  request.token_prefix = 8;
  struct Bare : Ticket {
    using Ticket::Ticket;
    LeaseEvents start(const core::LockRequest& /*request*/) override { return {}; }
    void answer(std::unique_ptr<Ticket> /*self*/, expected<Granted, Error>&& /*result*/) override {}
  };
  const auto fields = [](const core::LockRequest& one) {
    const auto& [name, options, sharing, patient, adopted, all, called_at, reentrant, excess, retries,
                 prefix] = one;
    const auto& [ttl, wait, least, most, watchdog, time_left, fencing, stop, hold, note, value, id, tries] =
        options;
    return std::tuple(name, sharing, patient, adopted->token, adopted->fencing, all, called_at, excess,
                      prefix, ttl, wait, least, most, watchdog, time_left, fencing, hold, note, value, id,
                      tries);
  };
  EXPECT_TRUE(fields(Bare(core::LockRequest(request)).request()) == fields(request));
}

TEST_F(Throttling, ThrottledCallsCountAsPendingAndAreObservedAtOnce) {
  struct Events : Observer {
    void on_lock(const LockEvent& event) override {
      if (event.name == "a") kinds.push_back(event.kind);
    }
    std::vector<LockEventKind> kinds;
  };
  const auto events = std::make_shared<Events>();
  make([&](ClientConfig& config) {
    config.observer = events;
    config.max_pending_calls = 33;
  });
  fill_window();
  start("a", {.wait = 10ms});
  EXPECT_EQ(events->kinds, std::vector{LockEventKind::requested});
  EXPECT_EQ(start("b").refused.value().code, ErrorCode::overloaded);
  nodes->advance(10ms);
  EXPECT_EQ(events->kinds, (std::vector{LockEventKind::requested, LockEventKind::refused}));
}

TEST_F(Throttling, EachNameCountsAsPendingAndAnAcceptedCallIsNeverRefusedLater) {
  make([](ClientConfig& config) { config.max_pending_calls = 34; });
  fill_window();
  const Caller& several = call(request_for("bcde"));
  EXPECT_TRUE(start("x").refused);
  serve();
  EXPECT_TRUE(several.lease);

  make([](ClientConfig& config) { config.max_pending_calls = 34; });
  fill_window();
  const Caller& single = start("a");
  call(request_for("bcdefghijklmnopqrstuvwxyz"));
  serve();
  EXPECT_TRUE(single.lease);
}

TEST_F(Throttling, ACallCanBeCancelledAfterItHasLeftTheBacklog) {
  fill_window();
  taken = {'a'};
  const Caller& waiter = get("a");
  cancel(waiter);
  EXPECT_EQ(error_of(waiter), ErrorCode::cancelled);
}

TEST_F(Throttling, APatientCallGivesUpAtItsSecondDeadline) {
  fill_window();
  core::LockRequest request = request_for("a", {.wait = 100ms});
  request.patient = true;
  const Caller& patient = call(request);
  nodes->advance(199ms);
  EXPECT_EQ(patient.answers, 0);
  nodes->advance(1ms);
  EXPECT_EQ(error_of(patient), ErrorCode::too_slow);
}

TEST_F(Throttling, ACallForSeveralLocksWithoutADeadlineKeepsItsPlace) {
  fill_window();
  start("ab", {.ttl = 400ms});
  nodes->advance(300ms);
  each(kGranted);
  EXPECT_EQ(asked(), "ab");
}

}  // namespace
}  // namespace redlock::client::test
