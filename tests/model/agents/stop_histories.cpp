// Histories in which an agent gets SIGTERM while it works on a command.
#include "tests/model/agents/histories.h"
#include "tests/model/agents/script.h"

namespace redlock::agents {
namespace {

using namespace std::chrono_literals;

// The key of the failed take would keep the winner from making its third copy.
void stop_during_failed_take(Script& s) {
  const int loser = s.start_agent();
  const int winner = s.start_agent();
  for (const int node : {0, 1}) s.delay_requests(loser, node, 20ms);
  s.send(loser, set_nx("b", 30s));
  s.wait(1500us);
  s.expect(s.ask(winner, set_nx("a", 30s)) == "OK");
  s.expect(s.owner(2) != s.owner(1));
  s.terminate(loser);
  s.wait(100ms);
  s.expect(s.owner(2) == s.owner(1));
}

// No client would learn of the lock, or release it.
void stop_during_take(Script& s) {
  const int agent = s.start_agent();
  s.send(agent, set_nx("a", 30s));
  s.wait_until([&] { return s.ttl(0) > 0ms; });
  s.terminate(agent);
  s.expect(s.ask(s.start_agent(), set_nx("b", 30s)) == "OK");
}

// The client loses its connection while the agent reads the lock, and repeats its release at another agent.
void stop_before_release(Script& s) {
  const int agent = s.start_agent();
  const int other = holder(s, 30s);
  for (const int node : {0, 1, 2}) s.delay_requests(agent, node, 30ms);
  s.send(agent, {"DEL", "n"});
  s.wait(1ms);
  s.begin_to_stop(agent);
  s.expect(s.ask(other, {"DEL", "n"}) == "1");
  s.expect(s.ask(other, set_nx("b", 30s)) == "OK");
  s.wait(1s);
  s.expect(s.ask(other, {"GET", "n"}) == "b");
}

// The agent is still asking for its epoch, so it has not sent the shorter TTL yet.
void stop_before_shortening(Script& s) {
  const int agent = s.start_agent();
  const int other = holder(s, 30s);
  s.expect(s.ask(agent, {"GET", "n"}) == "a");  // the first read takes a second round
  s.send(agent, {"PEXPIRE", "n", "100"});
  s.wait(2500us);
  s.begin_to_stop(agent);
  s.wait(1s);
  s.expect(s.ask(other, {"GET", "n"}) == "a");
}

}  // namespace

std::vector<History> stop_histories() {
  return {
      {"stop-during-failed-take", stop_during_failed_take},
      {"stop-during-take", stop_during_take},
      {"stop-before-release", stop_before_release},
      {"stop-before-shortening", stop_before_shortening},
  };
}

}  // namespace redlock::agents
