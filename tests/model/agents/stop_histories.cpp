// Histories of a rolling restart in which a host's agent stops just after it has written a long lock, and the
// host's node then loses its data.
#include "tests/model/agents/histories.h"
#include "tests/model/agents/script.h"

namespace redlock::agents {
namespace {

using namespace std::chrono_literals;

// A rival's failed take occupies node 2 for this long.
void occupy_node_2(Script& s, core::Millis time) {
  s.execute(2, core::AcquireRequest{kStranger, time});
}

void empty_node_0(Script& s) {
  s.server(0).crash(1s, sim::Server::Memory::none);
}

void expect_held_after_settling(Script& s) {
  const int rival = s.start_agent();
  s.wait(2min);
  s.expect(s.server(0).may_vote());
  s.expect(s.ask(rival, set_nx("b", 1h)) == "nil");
}

void restart_host(Script& s, int agent) {
  s.expect(s.terminate(agent) < 1s);
  empty_node_0(s);
  expect_held_after_settling(s);
}

void stop_after_contended_take(Script& s) {
  occupy_node_2(s, 400ms);
  restart_host(s, holder(s, 1h));
}

void stop_outwaits_rival(Script& s) {
  const int agent = s.start_agent();
  occupy_node_2(s, 1900ms);
  s.expect(s.ask(agent, set_nx("a", 1h)) == "OK");
  s.terminate(agent);
  empty_node_0(s);
  expect_held_after_settling(s);
}

// Node 2 times out, and only its late answer shows that it lacks the key.
void stop_before_last_answer(Script& s) {
  const int agent = s.start_agent();
  occupy_node_2(s, 50ms);
  s.delay_replies(agent, 2, 500ms);
  s.expect(s.ask(agent, set_nx("a", 1h)) == "OK");
  restart_host(s, agent);
}

// The pause between two repairs has grown to a second when node 2 works again.
void stop_after_node_has_recovered(Script& s) {
  s.reject_new_keys(2);
  const int agent = holder(s, 1h);
  s.server(2).rejects = [](int /*process*/, const auto& /*request*/) { return true; };
  s.wait(3s);
  s.server(2).rejects = nullptr;
  restart_host(s, agent);
}

// The host's shutdown ends the node first, so that only node 1 has the lock.
void node_stops_before_agent(Script& s) {
  occupy_node_2(s, 400ms);
  const int agent = holder(s, 1h);
  empty_node_0(s);
  s.terminate(agent);
  expect_held_after_settling(s);
}

// The stopping agent becomes the last writer, so the first agent no longer repairs the lock.
void stop_during_extension(Script& s) {
  const int agent = s.start_agent();
  occupy_node_2(s, 400ms);
  holder(s, 1h);
  s.send(agent, {"EXPIRE", "n", "7200"});
  s.wait_until([&] { return s.ttl(1) > 90min; });
  restart_host(s, agent);
}

// The key of the failed take would keep the winner from making its third copy.
void stop_during_failed_take(Script& s) {
  const int loser = s.start_agent();
  const int winner = s.start_agent();
  for (const int node : {0, 1}) s.delay_requests(loser, node, 20ms);
  s.send(loser, set_nx("b", 1h));
  s.wait(1500us);
  s.expect(s.ask(winner, set_nx("a", 1h)) == "OK");
  s.expect(s.owner(2) != s.owner(1));
  s.terminate(loser);
  s.wait(100ms);
  s.expect(s.owner(2) == s.owner(1));
}

// No client would learn of the lock, or release it.
void stop_during_take(Script& s) {
  const int agent = s.start_agent();
  s.send(agent, set_nx("a", 1h));
  s.wait_until([&] { return s.ttl(0) > 0ms; });
  s.terminate(agent);
  s.wait(31s);
  s.expect(s.ask(s.start_agent(), set_nx("b", 1h)) == "OK");
}

// The client loses its connection while the agent reads the lock, and repeats its release at another agent.
void stop_before_release(Script& s) {
  const int agent = s.start_agent();
  const int other = holder(s, 1h);
  for (const int node : {0, 1, 2}) s.delay_requests(agent, node, 30ms);
  s.send(agent, {"DEL", "n"});
  s.wait(1ms);
  s.begin_to_stop(agent);
  s.expect(s.ask(other, {"DEL", "n"}) == "1");
  s.expect(s.ask(other, set_nx("b", 1h)) == "OK");
  s.wait(1s);
  s.expect(s.ask(other, {"GET", "n"}) == "b");
}

// The agent is still asking for its epoch, so it has not sent the shorter TTL yet.
void stop_before_shortening(Script& s) {
  const int agent = s.start_agent();
  const int other = holder(s, 1h);
  s.send(agent, {"PEXPIRE", "n", "100"});
  s.wait(2500us);
  s.begin_to_stop(agent);
  s.wait(1s);
  s.expect(s.ask(other, {"GET", "n"}) == "a");
}

// With so many long locks, the agent refreshes none, and leaves nodes that are down to the audit.
void contended_take_among_many(Script& s) {
  for (const int node : {0, 1, 2}) {
    auto& data = s.server(node).redis().data;
    for (std::uint64_t i = 0; i < 5000; ++i) {
      const std::string key = "lock:done:" + std::to_string(i);
      data.keys[key] = {{i << 50U, i + 1}, 48h};
      data.index[{i << 50U, i + 1}] = {key, {}, 48h};
    }
  }
  const int agent = s.start_agent();
  s.wait(7s);
  occupy_node_2(s, 200ms);
  s.expect(s.ask(agent, set_nx("a", 1h)) == "OK");
  s.wait(500ms);
  s.expect(s.ttl(2) > 30min);
}

}  // namespace

std::vector<History> stop_histories() {
  return {
      {"stop-after-contended-take", stop_after_contended_take},
      {"stop-outwaits-rival", stop_outwaits_rival},
      {"stop-before-last-answer", stop_before_last_answer},
      {"stop-after-node-has-recovered", stop_after_node_has_recovered},
      {"node-stops-before-agent", node_stops_before_agent},
      {"stop-during-extension", stop_during_extension},
      {"stop-during-failed-take", stop_during_failed_take},
      {"stop-during-take", stop_during_take},
      {"stop-before-release", stop_before_release},
      {"stop-before-shortening", stop_before_shortening},
      {"contended-take-among-many", contended_take_among_many},
  };
}

}  // namespace redlock::agents
