// Times the state machines of src/lock/core alone, that is, the cost of a decision without any network.
#include <benchmark/benchmark.h>

#include "counting.h"
#include "lock/core/acquire/attempt.h"
#include "lock/core/session.h"
#include "lock/core/vote/judge.h"
#include "lock/core/vote/votes.h"

namespace redlock::bench {

namespace {

using core::Event;
using core::EventKind;
using core::Micros;
using core::Millis;
using core::Session;

constexpr core::Instant kStart{Micros{18'000'000'000}, Micros{3'600'000'000}};
const core::Reply kGranted = core::judge_vote({core::ReplyKind::granted}, core::Unguarded{});
constexpr Millis kTtl{10'000};

Event reply(core::Round round, int node) {
  Event event;
  event.kind = EventKind::reply;
  event.node = core::node_at(node);
  event.round = round;
  event.reply = kGranted;
  return event;
}

void answer(Session& session, int nodes, core::Instant now, core::Actions& actions) {
  const auto round = session.round();
  for (int i = 0; i < nodes; ++i) session.step(reply(round, i), now, actions);
}

Session held(int nodes, core::Actions& actions) {
  Session session({.nodes = nodes, .ttl = kTtl});
  session.step({.kind = EventKind::begin}, kStart, actions);
  session.step({.kind = EventKind::attempt, .token = Token{1, 2}}, kStart, actions);
  answer(session, nodes, kStart, actions);
  return session;
}

// Times how long core::Votes takes to count the answer of one node.
void vote(benchmark::State& state) {
  const int nodes = static_cast<int>(state.range(0));
  core::Votes votes(nodes, core::Round{1}, kStart);
  int node = 0;
  const CountAllocations counting(state);
  for (auto _ : state) {
    if (node == nodes) {
      votes = core::Votes(nodes, core::Round{1}, kStart);
      node = 0;
    }
    votes.record(core::node_at(node++), kGranted, true, kStart);
    benchmark::DoNotOptimize(votes);
  }
}
BENCHMARK(vote)->Arg(5);

// Times one attempt, from the first request until a quorum has granted the lock.
void attempt(benchmark::State& state) {
  const int nodes = static_cast<int>(state.range(0));
  core::Actions actions;
  actions.reserve(8);
  const CountAllocations counting(state);
  for (auto _ : state) {
    actions.clear();
    core::Attempt machine({nodes, kTtl, Millis{0}, false}, Token{1, 2}, core::Round{1}, kStart, actions);
    for (int i = 0; i < core::quorum_of(nodes); ++i)
      machine.on_reply(core::node_at(i), core::Round{1}, kGranted, kStart, actions);
    benchmark::DoNotOptimize(machine);
  }
}
BENCHMARK(attempt)->Arg(1)->Arg(3)->Arg(5)->Arg(7);

// Times all decisions about one lock: the call, the request to all nodes, their answers, and the release.
void lock_and_release(benchmark::State& state) {
  const int nodes = static_cast<int>(state.range(0));
  core::Actions actions;
  actions.reserve(16);
  const CountAllocations counting(state);
  for (auto _ : state) {
    actions.clear();
    Session session = held(nodes, actions);
    session.step({.kind = EventKind::release}, kStart, actions);
    benchmark::DoNotOptimize(session);
  }
}
BENCHMARK(lock_and_release)->Arg(5);

// Times one extension by the watchdog: it wakes, asks all nodes, and gets their answers.
void extension(benchmark::State& state) {
  const int nodes = static_cast<int>(state.range(0));
  core::Actions actions;
  actions.reserve(16);
  Session session = held(nodes, actions);
  core::Instant now = kStart;
  const CountAllocations counting(state);
  for (auto _ : state) {
    actions.clear();
    now = now + Micros{kTtl} / 3;
    session.step({}, now, actions);
    answer(session, nodes, now, actions);
  }
  if (session.phase() != Session::Phase::held) state.SkipWithError("the lease was lost");
}
BENCHMARK(extension)->Arg(5);

}  // namespace

}  // namespace redlock::bench
