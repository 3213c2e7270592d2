#include "tests/model/agents/histories.h"

#include <algorithm>
#include <cstdio>
#include <iterator>
#include <map>

#include "tests/model/agents/script.h"

namespace redlock::agents {
namespace {

using namespace std::chrono_literals;
using Memory = sim::Server::Memory;

int holder_without_node_2(Script& s, core::Millis ttl) {
  s.reject_new_keys(2);
  return holder(s, ttl);
}

// Afterwards no agent knows of the lock, and only an audit finds it.
int replace_agents(Script& s) {
  s.stop_agents();
  s.wait(2min);
  return s.start_agent();
}

// ---- races

// An agent that has seen slow nodes, and so does not take 150 ms for a timeout.
int patient_holder_without_node_2(Script& s, core::Millis ttl) {
  const int agent = s.start_agent();
  for (const int node : {0, 1, 2}) s.server(node).slow_down(59s, 180ms);
  s.wait(59500ms);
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

// Another agent's repair makes nodes 1 and 2 refuse the release. An audit then removes the last key as a
// leftover.
void release_finished_by_audit(Script& s) {
  const int agent = patient_holder_without_node_2(s, 1h);
  for (const int node : {1, 2}) s.promise_to_another(node, s.owner(1));
  auto& record = s.server(1).redis().data.values.at(s.owner(1)).record;
  record.version = keeper::next_version({record.promised, 0});
  for (const int node : {0, 1, 2}) s.delay_replies(agent, node, 150ms);
  const auto release = s.send(agent, {"DEL", "n"});
  s.start_agent();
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
  s.expect(s.ask(agent, {"EXPIRE", "n", "3600"}) == "error");
  s.expect(s.ttl(0) > 29s && s.ttl(0) < 31s && s.ttl(2) == 0ms);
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

// ---- long locks

void no_agent_runs(Script& s) {
  holder(s, 10min);
  s.stop_agents();
  s.wait(9min);
  const int agent = s.start_agent();
  s.expect(s.ask(agent, set_nx("b", 1s)) == "nil");
  s.expect(s.ask(agent, {"TTL", "n"}) == "60");
  s.wait(70s);
  s.expect(s.ask(agent, set_nx("b", 1s)) == "OK");
}

// As after a failover that loses no key.
void all_nodes_settle(Script& s) {
  const int agent = holder(s, 10min);
  for (const int node : {0, 1, 2}) s.server(node).crash(1s, Memory::kept);
  s.wait(1min);
  s.expect(s.ask(agent, {"GET", "n"}) == "a" && s.reported_losses == 0);
}

// The exception of rule A6. Only the agent that wrote the lock can tell it from a later one with that value.
void release_without_proof(Script& s) {
  const int extender = s.start_agent();
  const int stranger = s.start_agent();
  for (const bool has_proof : {true, false}) {
    const int writer = holder(s, 20s);
    s.server(0).crash(8s, Memory::kept);
    s.expect(s.ask(extender, {"EXPIRE", "n", "55"}) == "error");
    s.expect(s.ask(has_proof ? writer : stranger, {"DEL", "n"}) == "error");
    s.wait(45s);
    s.expect(s.ask(writer, {"GET", "n"}) == (has_proof ? "nil" : "a"));
    s.wait(30s);
    s.expect(s.ask(writer, {"GET", "n"}) == "nil");
  }
}

void all_nodes_forget(Script& s) {
  holder(s, 10min);
  s.expect(s.ask(s.start_agent(), {"EXPIRE", "n", "1"}) == "1");
  s.wait(10s);
  s.expect(s.reported_losses == 0);  // this one has ended as its client asked
  holder(s, 10min);
  for (const int node : {0, 1, 2}) s.server(node).crash(1s, Memory::none);
  s.wait(1min);
  s.expect(s.reported_losses == 1);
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

void rolling_restart(Script& s) {
  holder(s, 1h);
  replace_agents(s);
  for (const int node : {0, 1, 2}) {
    s.stop_agents();
    s.server(node).crash(1s, Memory::none);
    s.wait(1min);
    s.start_agent();
    s.wait_until([&] { return s.ttl(node) > 30min; });
    s.expect(!s.server(node).may_vote());
    s.wait_until([&] { return s.server(node).may_vote(); });
  }
  s.expect(s.ask(s.start_agent(), {"GET", "n"}) == "a");
}

// The agent dies when one node has voted.
void abandoned_take(Script& s) {
  for (const int node : {1, 2}) s.reject_new_keys(node);
  s.send(s.start_agent(), set_nx("a", 1h));
  s.wait_until([&] { return s.ttl(0) > 0ms; });
  s.stop_agents();
  s.wait(31s);
  s.expect(s.ttl(0) == 0ms);
}

// The agent dies before its second write, and the client finds out with GET that it has the lock.
void read_of_unfinished_take(Script& s) {
  s.send(s.start_agent(), set_nx("a", 1h));
  s.wait_until([&] { return s.ttl(2) > 0ms; });
  s.stop_agents();
  s.wait(1s);
  s.expect(s.ask(s.start_agent(), {"GET", "n"}) == "a");
  s.expect(s.ask(replace_agents(s), {"GET", "n"}) == "a");
}

// Node 2 is down during this command, and comes back with its data.
void miss_on_node_2(Script& s, keeper::Arguments command) {
  const int agent = holder(s, 1h);
  s.server(2).crash(1min, Memory::kept);
  s.expect(s.ask(agent, std::move(command)) != "error");
  replace_agents(s);
  s.wait(10s);
}

void missed_release(Script& s) {
  miss_on_node_2(s, {"DEL", "n"});
  s.expect(s.ttl(2) == 0ms && s.server(2).redis().data.index.empty());
}

void missed_change(Script& s) {
  miss_on_node_2(s, {"SET", "n", "b", "XX", "KEEPTTL"});
  s.expect(s.server(2).redis().data.values.at(s.owner(2)).record.body.ends_with("b"));
}

void missed_shortening(Script& s) {
  miss_on_node_2(s, {"EXPIRE", "n", "600"});
  s.expect(s.ttl(2) > 7min && s.ttl(2) < 10min);
}

// The indexes suggest a leftover on node 0. But node 1 has the key too, and gives no promise.
void seeming_leftover(Script& s) {
  holder_without_node_2(s, 1h);
  s.server(1).redis().data.index.clear();
  s.server(1).rejects = [](int /*process*/, const core::Request& request) { return core::is_vote(request); };
  const int agent = replace_agents(s);
  s.wait(1min);
  s.server(1).rejects = nullptr;
  s.expect(s.ask(agent, {"GET", "n"}) == "a");
}

void trim_as_version_0_3(Script& s, const std::vector<int>& nodes = {0, 1, 2}) {
  for (const int node : nodes) s.server(node).redis().data.keys.at(Script::kKey).expires -= s.ttl(node) - 30s;
}

void trimmed_keys(Script& s) {
  holder(s, 1h);
  replace_agents(s);
  trim_as_version_0_3(s);
  s.wait(10s);
  s.expect(s.ask(replace_agents(s), {"TTL", "n"}) == "3350");
}

void read_of_trimmed_keys(Script& s) {
  const int agent = holder(s, 1h);
  trim_as_version_0_3(s, {1, 2});
  s.expect(s.ask(agent, {"GET", "n"}) == "a");
  s.expect(s.ask(replace_agents(s), {"GET", "n"}) == "a");
}

void lock_of_version_0_3(Script& s) {
  holder(s, 1h);
  s.stop_agents();
  trim_as_version_0_3(s);
  for (const int node : {0, 1, 2}) s.server(node).redis().data.index.clear();
  s.start_agent();
  s.wait(12s);
  s.expect(s.ask(replace_agents(s), {"GET", "n"}) == "a");
}

void too_many_long_locks(Script& s) {
  const int agent = holder(s, 1h);
  auto& data = s.server(0).redis().data;
  for (std::uint64_t i = 0; i < 110'000; ++i) {
    const std::string key = "lock:done:" + std::to_string(i);
    data.keys[key] = {{99, i}, 48h};
    data.index[{99, i}] = {key, {}, 48h};
  }
  s.wait(7s);
  s.expect(s.ask(agent, {"SET", "done:a", "b", "NX", "EX", "7200"}) == "error");
  s.expect(s.ask(agent, {"SET", "report", "b", "NX", "EX", "7200"}) == "OK");
  s.expect(s.ask(agent, {"SET", "done:a", "b", "NX", "EX", "31"}) == "OK");
  s.expect(s.ask(agent, {"EXPIRE", "n", "7200"}) == "1");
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
      {"no-agent-runs", no_agent_runs},
      {"all-nodes-settle", all_nodes_settle},
      {"release-without-proof", release_without_proof, 1},
      {"all-nodes-forget", all_nodes_forget},
      {"rejected-agent-after-restart", rejected_agent_after_restart},
      {"rolling-restart", rolling_restart},
      {"abandoned-take", abandoned_take},
      {"read-of-unfinished-take", read_of_unfinished_take},
      {"missed-release", missed_release},
      {"missed-change", missed_change},
      {"missed-shortening", missed_shortening},
      {"seeming-leftover", seeming_leftover},
      {"trimmed-keys", trimmed_keys},
      {"read-of-trimmed-keys", read_of_trimmed_keys},
      {"lock-of-version-0-3", lock_of_version_0_3},
      {"too-many-long-locks", too_many_long_locks, 1},
  };
  std::ranges::copy(queue_histories(), std::back_inserter(all));
  std::ranges::copy(stop_histories(), std::back_inserter(all));
  std::erase_if(all, [&](const History& history) { return name != "histories" && name != history.name; });
  return all;
}

bool run_histories(const std::vector<History>& histories) {
  std::size_t passed = 0;
  for (const History& history : histories) {
    Script script(history.nodes);
    history.play(script);
    for (const int line : script.failed_lines)
      std::printf("%s: the expectation in line %d fails\n", history.name, line);
    if (script.failed_lines.empty()) ++passed;
  }
  std::printf("%zu of %zu histories pass\n", passed, histories.size());
  return passed == histories.size();
}

}  // namespace redlock::agents
