// Histories in which clients in the wait queue get a minority of the votes, or the library holds the lock.
#include "lock/core/messages/holder_note.h"
#include "tests/model/agents/histories.h"
#include "tests/model/agents/script.h"

namespace redlock::agents {
namespace {

using namespace std::chrono_literals;

// ---- a lock that is won 3:2, and then loses a node

void occupy_minority(Script& s) {
  for (const int node : {3, 4}) s.execute(node, core::AcquireRequest{kStranger, 30s});
}

// Two clients wait, and one of them gets nodes 3 and 4.
void split_and_fail(Script& s) {
  for (int waiter = 0; waiter < 2; ++waiter) s.acquire(s.start_agent());
  s.wait(100ms);
  for (const int node : {3, 4}) {
    auto& data = s.server(node).redis().data;
    auto& queue = data.queues.at(Script::kKey);
    data.keys.at(Script::kKey).owner =
        queue.entries.extract(record::in_order(queue).back().second).mapped().token;
  }
  s.server(0).switch_off();
}

void waiters_yield_to_agent(Script& s) {
  occupy_minority(s);
  const int agent = holder(s, 10s);
  split_and_fail(s);
  for (int extension = 0; extension < 5; ++extension) {
    s.wait(2s);
    s.expect(s.ask(agent, {"PEXPIRE", "n", "10000"}) == "1");
  }
}

void waiters_yield_to_lease(Script& s) {
  occupy_minority(s);
  const auto lease = s.acquire(s.start_agent());
  split_and_fail(s);
  s.wait(30s);
  s.expect(*lease == "held");
}

// The holder came through the queue, so the others take it for an earlier waiter.
void waiters_yield_to_former_waiter(Script& s) {
  occupy_minority(s);
  const int agent = holder(s, 10s);
  const auto lease = s.acquire(s.start_agent());
  s.wait(100ms);
  s.expect(s.ask(agent, {"DEL", "n"}) == "1");
  s.wait(5s);
  split_and_fail(s);
  s.wait(30s);
  s.expect(*lease == "held");
}

// ---- split votes in the wait queue

// Nobody has a majority. If the first waiter gave its vote back too, the votes could circulate for ever.
void first_waiter_keeps_its_vote(Script& s) {
  s.execute(1, core::AcquireRequest{kStranger, 30s});
  s.execute(2, core::AcquireRequest{{8, 8}, 30s});
  s.acquire(s.start_agent());
  s.wait(300ms);
  const Token waiter = s.owner(0);
  s.wait(1s);
  s.expect(waiter != Token{} && s.owner(0) == waiter);
}

// The holder will want node 2. The second client's failed attempt must not pass it to the first one.
void failed_attempt_frees_its_node(Script& s) {
  for (const int node : {0, 1}) s.execute(node, core::AcquireRequest{kStranger, 30s});
  for (int client = 0; client < 2; ++client) s.acquire(s.start_agent());
  s.wait(100ms);
  s.expect(s.owner(2) == Token{});
}

// ---- a lock that the library holds

// The library stores a leader's value only in the holder's note.
void lock_of_a_leader(Script& s) {
  const auto leader = s.acquire(s.start_agent());
  s.wait_until([&] { return *leader == "held"; });
  s.wait(10ms);
  for (const int node : {0, 1, 2})
    s.server(node).redis().data.notes[s.owner(node)] = core::holder_text("1\nhost\nprogram", 1s, "", "a");
  const int agent = s.start_agent();
  for (const keeper::Arguments& command : {keeper::Arguments{"PEXPIRE", "n", "50"}, {"DEL", "n"}}) {
    s.expect(s.ask(agent, command) == "0");
    s.wait(200ms);
    s.expect(s.ask(agent, set_nx("b", 1s)) == "nil");
  }
  s.expect(*leader == "held");
}

}  // namespace

std::vector<History> queue_histories() {
  return {
      {"waiters-yield-to-agent", waiters_yield_to_agent, 5},
      {"waiters-yield-to-lease", waiters_yield_to_lease, 5},
      {"waiters-yield-to-former-waiter", waiters_yield_to_former_waiter, 5},
      {"first-waiter-keeps-its-vote", first_waiter_keeps_its_vote},
      {"failed-attempt-frees-its-node", failed_attempt_frees_its_node},
      {"lock-of-a-leader", lock_of_a_leader},
  };
}

}  // namespace redlock::agents
