#include "tests/model/agents/histories.h"

#include <algorithm>
#include <cstdio>
#include <iterator>
#include <map>
#include <set>

#include "tests/model/agents/script.h"

namespace redlock::agents {
namespace {

using namespace std::chrono_literals;
using Memory = sim::Server::Memory;

int holder_without_node_2(Script& s, core::Millis ttl) {
  s.reject_new_keys(2);
  return holder(s, ttl);
}

// ---- races

// An agent that has seen slow nodes, and so does not take 150 ms for a timeout.
int patient_holder_without_node_2(Script& s, core::Millis ttl) {
  const int agent = s.start_agent();
  const core::Micros slow_until = s.now() + 20s;
  for (const int node : {0, 1, 2}) s.server(node).slow_down(20s, 180ms);
  // Unlike commands, the library's calls leave the agent's margin as it is.
  while (s.now() + 1s < slow_until) {
    s.expect(s.await(s.acquire(agent)) == "held");
    s.release(agent);
    s.wait(200ms);
  }
  s.wait(slow_until + 200ms - s.now());
  s.reject_new_keys(2);
  s.expect(s.ask(agent, set_nx("a", ttl)) == "OK");
  return agent;
}

// The release ends the lock on node 0, and reaches the others when the key has expired there.
void release_slowly(Script& s, core::Micros reply_delay) {
  const int other = s.start_agent();
  const int agent = patient_holder_without_node_2(s, 50ms);
  s.delay_replies(agent, 0, reply_delay);
  for (const int node : {1, 2}) s.delay_requests(agent, node, 150ms);
  const auto release = s.send(agent, {"DEL", "n"});
  s.wait(5ms);
  s.expect(s.ask(other, {"GET", "n"}) == "nil");
  s.expect(s.await(release) == "1");
}

void slow_release(Script& s) {
  release_slowly(s, 0ms);
}

void unanswered_release(Script& s) {
  release_slowly(s, 300ms);
}

// Only node 0 accepts the release. That ends the lock, but the other nodes have no record of it.
void partial_release(Script& s) {
  const int other = s.start_agent();
  const int agent = holder(s, 10s);
  s.server(0).rejects = [other](int process, const auto&) { return process == other; };
  s.expect(s.ask(other, {"PEXPIRE", "n", "10000"}) == "1");
  s.execute(2, core::RemoveRequest{s.owner(2)});
  s.expect(s.ask(agent, {"DEL", "n"}) != "0");
}

// Another agent's write makes nodes 1 and 2 refuse the release. The audit of an agent of version 0.8 then
// removes the last key as a leftover.
void release_finished_by_audit(Script& s) {
  const int agent = patient_holder_without_node_2(s, 30s);
  const Token token = s.owner(1);
  for (const int node : {1, 2}) s.promise_to_another(node, token);
  auto& record = s.server(1).redis().data.values.at(token).record;
  record.version = keeper::next_version({record.promised, 0});
  keeper::Value value = keeper::read_body(record.body).value();
  value.kind = keeper::Value::Kind::released;
  value.text = keeper::kLeftoverMark;
  for (const int node : {0, 1, 2}) s.delay_replies(agent, node, 150ms);
  const auto release = s.send(agent, {"DEL", "n"});
  s.wait(100ms);
  const core::ValueTexts texts{keeper::body_of(value)};
  const core::ValueRequest removal{.token = token,
                                   .step = core::ValueRequest::Step::release,
                                   .tombstone = true,
                                   .version = {{2, 0, 0}, 1},
                                   .max_ttl = 30s,
                                   .texts = &texts};
  for (const int node : {0, 1, 2}) s.server(node).redis().execute_value(s.now(), removal, Script::kKey);
  s.expect(s.ttl(1) == 0ms && release->empty());
  s.expect(s.await(release) == "1");
}

// Some of the stalls fall between the last vote and the answer.
void stall_before_grant(Script& s) {
  const int agent = s.start_agent();
  s.preempt_agents(1s);
  std::map<std::string, int> answers;
  for (int attempt = 0; attempt < 1000; ++attempt) {
    ++answers[s.await(s.try_lease(agent, 60ms))];
    s.wait(1s);
  }
  s.expect(answers["held"] > 100 && answers["expired"] == 0);
}

// The step is so small that only the nodes' clocks disagree. For one round trip, the other two look fast.
void small_clock_step(Script& s) {
  const int agent = holder(s, 20s);
  s.wait(1050ms);
  s.expect(s.ask(agent, {"GET", "n"}) == "a");
  s.wait(700ms);
  s.server(0).step_clock(-7ms);
  s.expect(s.ask(agent, {"GET", "n"}) == "a");
  s.wait(100ms);
  s.expect(!s.server(0).may_vote());
}

// A change reaches one node. While its agent asks for an epoch, another agent completes it and releases the
// lock.
void adopted_change(Script& s) {
  const int other = s.start_agent();
  const int agent = patient_holder_without_node_2(s, 10s);
  s.promise_to_another(1, s.owner(1));
  const auto change = s.send(agent, {"SET", "n", "b", "XX", "PX", "10000"});
  s.wait(1500us);
  s.delay_requests(agent, 0, 150ms);
  for (const int node : {1, 2}) s.delay_replies(agent, node, 155ms);
  s.wait(10ms);
  s.expect(s.ask(other, {"GET", "n"}) == "b");
  s.expect(s.ask(other, {"DEL", "n"}) == "1");
  s.expect(s.await(change) != "nil");
}

// The token that waited for a polling client wins without node 2. A hand-over there could bring it back
// later.
void stale_queue_entry(Script& s) {
  const int agent = s.start_agent();
  const int library = s.start_agent();
  s.execute(2, core::AcquireRequest{kStranger, 1s});
  s.expect(s.await(s.acquire(library)) == "held");
  for (int poll = 0; poll < 3; ++poll) {
    s.expect(s.ask(agent, set_nx("a", 10s)) == "nil");
    s.wait(30ms);
  }
  s.release(library);
  s.wait(20ms);
  s.expect(s.ask(agent, set_nx("a", 10s)) == "OK" && core::is_for_poller(s.owner(0)));
  s.wait_until([&] { return s.owner(2) == s.owner(0); });
  s.expect(s.server(2).redis().live_entries({}).empty());
}

// Two nodes come back with data from before the release, and the former holder extends its lock while they
// settle. That looks like a restart without data loss, so the keys are lengthened, but only up to max_ttl.
void forgotten_release(Script& s) {
  const int other = s.start_agent();
  const int agent = holder(s, 20s);
  for (const int node : {0, 1}) s.server(node).save();
  s.expect(s.ask(other, {"DEL", "n"}) == "1");
  for (const int node : {0, 1}) s.server(node).crash(10ms, Memory::old);
  s.wait(15s);
  s.expect(s.ask(agent, {"EXPIRE", "n", "30"}) == "error");
  s.expect(s.ttl(0) > 29s && s.ttl(0) <= 30s && s.ttl(2) == 0ms);
  s.stop_agents();
  s.wait(31s);
  s.expect(s.ask(s.start_agent(), {"GET", "n"}) == "nil");
}

// The agent that got the promises found too few keys to write, so only the last writer can repair the lock.
void promise_before_repair(Script& s) {
  const int other = s.start_agent();
  holder_without_node_2(s, 20s);
  s.server(1).switch_off();
  for (const int node : {0, 2}) s.promise_to_another(node, s.owner(0));
  s.reject_new_keys(2, false);
  s.expect(s.ask(other, {"GET", "n"}) == "a");
}

// The take has nodes 1 and 2, but its agent withdraws it because node 2 answers late. Before the withdrawal
// arrives, another agent extends the lock.
void adopted_take(Script& s) {
  const int agent = s.start_agent();
  const int other = s.start_agent();
  s.execute(0, core::AcquireRequest{kStranger, 10s});
  s.delay_replies(agent, 2, 30ms);
  const auto take = s.send(agent, set_nx("a", 10s));
  s.wait(1500us);
  for (const int node : {0, 1, 2}) s.delay_requests(agent, node, 25ms);
  s.expect(s.ask(other, {"PEXPIRE", "n", "10000"}) == "1");
  s.expect(s.await(take) == "OK");
}

// An overwrite keeps the TTL that a read reports, so node 2 must not lower it.
void missed_extension(Script& s) {
  const int other = s.start_agent();
  const int agent = holder(s, 2s);
  s.server(2).rejects = [](int /*process*/, const auto& /*request*/) { return true; };
  s.expect(s.ask(agent, {"PEXPIRE", "n", "20000"}) == "1");
  s.stop_agent(agent);
  s.server(2).rejects = nullptr;
  s.server(0).switch_off();
  s.expect(s.ask(other, {"TTL", "n"}) == "20");
}

// Further takes would occupy node 2, and keep the holder's next command waiting.
void take_meets_own_lock(Script& s) {
  const int agent = holder_without_node_2(s, 20s);
  s.server(1).switch_off();
  std::set<Token> takes;
  s.server(2).rejects = [&takes](int /*process*/, const core::Request& request) {
    if (const auto value = core::value_request(request); value && value->version == core::kFirstVersion)
      takes.insert(value->token);
    return false;
  };
  s.expect(s.ask(agent, set_nx("b", 1s)) == "nil" && takes.size() == 1);
  s.server(2).rejects = nullptr;
}

// ---- restarts

// The exception of rule A6. Only the agent that wrote the lock can tell it from a later one with that value.
void release_without_proof(Script& s) {
  const int extender = s.start_agent();
  const int stranger = s.start_agent();
  for (const bool has_proof : {true, false}) {
    const int writer = holder(s, 20s);
    s.server(0).crash(8s, Memory::kept);
    s.expect(s.ask(extender, {"EXPIRE", "n", "30"}) == "error");
    s.expect(s.ask(has_proof ? writer : stranger, {"DEL", "n"}) == "error");
    s.wait(20s);
    s.expect(s.ask(extender, {"EXPIRE", "n", "30"}) == "error");
    s.wait(22s);
    s.expect(s.ask(writer, {"GET", "n"}) == (has_proof ? "nil" : "a"));
    s.wait(30s);
    s.expect(s.ask(writer, {"GET", "n"}) == "nil");
  }
}

// The misconfigured agent reaches the emptied nodes before the holder does.
void rejected_agent_after_restart(Script& s) {
  const int correct = s.start_agent();
  const auto lease = s.acquire(correct);
  s.expect(s.await(lease) == "held");
  const int rejected = s.start_agent(2s);
  for (const int node : {0, 1, 2}) {
    s.delay_requests(correct, node, 1500ms);
    s.server(node).crash(100ms, Memory::none);
  }
  s.wait(5s);
  s.expect(s.ask(rejected, set_nx("b", 1s)) == "error");
  s.wait(1min);
  s.expect(*lease == "held");
}

// ---- true answers

// The holder may have reconnected without noticing, and work on.
void connection_ends(Script& s) {
  const int agent = s.start_agent();
  const int rival = s.start_agent();
  s.expect(s.await(s.hold_lease(agent, 10s)) == "held");
  s.wait(15s);
  s.disconnect(agent);
  const core::Micros ended = s.now();
  const auto waiter = s.acquire(rival);
  s.expect(s.await(waiter) == "held");
  s.expect(s.now() > ended + 6s && s.now() < ended + 11s);
}

// Two attempts have each got one node, and failed. A caller that tries once would skip its work after nil.
void obstruct(Script& s, core::Millis time) {
  s.execute(1, core::AcquireRequest{kStranger, time});
  s.execute(2, core::AcquireRequest{{8, 8}, time});
}

void failed_attempts_in_the_way(Script& s) {
  const int agent = s.start_agent();
  obstruct(s, 300ms);
  s.expect(s.ask(agent, set_nx("a", 1s)) == "OK");
  s.wait(2s);
  obstruct(s, 10s);
  s.expect(s.ask(agent, set_nx("a", 1s)) == "error");
}

// The rival's take has a majority, but its agent does not hear of that, and is stopped. So nobody may be told
// that the lock is taken, unless the take stays.
void withdrawn_majority(Script& s) {
  const int rival = s.start_agent();
  const int agent = s.start_agent();
  for (const int node : {0, 1, 2}) s.delay_replies(rival, node, 30ms);
  s.send(rival, set_nx("a", 10s));
  s.wait(5ms);
  s.expect(s.ask(agent, set_nx("b", 10s)) == "nil");
  s.terminate(rival);
  s.wait(100ms);
  s.expect(s.ask(agent, {"GET", "n"}) == "a");
}

}  // namespace

std::vector<History> histories_named(std::string_view name) {
  std::vector<History> all{
      {"slow-release", slow_release},
      {"unanswered-release", unanswered_release},
      {"partial-release", partial_release},
      {"release-finished-by-audit", release_finished_by_audit},
      {"stall-before-grant", stall_before_grant},
      {"small-clock-step", small_clock_step},
      {"adopted-change", adopted_change},
      {"stale-queue-entry", stale_queue_entry},
      {"forgotten-release", forgotten_release},
      {"promise-before-repair", promise_before_repair},
      {"adopted-take", adopted_take},
      {"missed-extension", missed_extension},
      {"take-meets-own-lock", take_meets_own_lock},
      {"release-without-proof", release_without_proof, 1},
      {"rejected-agent-after-restart", rejected_agent_after_restart},
      {"connection-ends", connection_ends},
      {"failed-attempts-in-the-way", failed_attempts_in_the_way},
      {"withdrawn-majority", withdrawn_majority},
  };
  std::ranges::copy(queue_histories(), std::back_inserter(all));
  std::ranges::copy(stop_histories(), std::back_inserter(all));
  std::ranges::copy(ttl_histories(), std::back_inserter(all));
  std::erase_if(all, [&](const History& history) { return name != "histories" && name != history.name; });
  return all;
}

bool run_histories(const std::vector<History>& histories, bool prints_trace) {
  std::size_t passed = 0;
  for (const History& history : histories) {
    Script script(history.nodes, prints_trace);
    history.play(script);
    for (const std::string& line : script.trace()) std::puts(line.c_str());
    for (const int line : script.failed_lines)
      std::printf("%s: the expectation in line %d fails\n", history.name, line);
    if (script.failed_lines.empty()) ++passed;
  }
  std::printf("%zu of %zu histories pass\n", passed, histories.size());
  return passed == histories.size();
}

}  // namespace redlock::agents
