// Histories about the limit on TTLs, and about long locks that are already stored.
#include "tests/model/agents/histories.h"
#include "tests/model/agents/script.h"

namespace redlock::agents {
namespace {

using namespace std::chrono_literals;
using Memory = sim::Server::Memory;

// ---- no lock outlasts the quarantine

// Rule A1 alone: the agent may refuse any of these locks, but one that it grants must last.
void all_nodes_emptied(Script& s) {
  const int rival = s.start_agent();
  int grants = 0;
  for (const core::Millis ttl : {30s, 31s, 50s}) {
    const int agent = s.start_agent();
    const core::Micros asked = s.now();
    if (s.ask(agent, set_nx("a", ttl)) != "OK") continue;
    ++grants;
    for (const int node : {0, 1, 2}) s.server(node).crash(1ms, Memory::none);
    s.stop_agent(agent);
    while (s.ask(rival, set_nx("b", 1s)) != "OK" && s.now() < asked + 1min) s.wait(10ms);
    s.expect(s.now() >= asked + ttl && s.now() < asked + 1min);
    s.wait(2s);
  }
  s.expect(grants > 0);
}

void refused_ttls(Script& s) {
  const int agent = s.start_agent();
  s.expect(s.ask(agent, set_nx("a", 30'001ms)) == "MAXTTL");
  s.expect(s.ask(agent, {"SET", "n", "a", "NX"}) == "MAXTTL");
  for (const int node : {0, 1, 2}) s.expect(s.ttl(node) == 0ms);
  s.expect(s.ask(agent, set_nx("a", 30s)) == "OK");
  s.wait(10s);
  s.expect(s.ask(agent, {"PEXPIRE", "n", "30001"}) == "MAXTTL");
  s.expect(s.ask(agent, {"SET", "n", "b", "XX"}) == "MAXTTL");
  s.expect(s.ask(agent, {"GET", "n"}) == "a" && s.ask(agent, {"TTL", "n"}) == "20");
}

// ---- stored long locks

void stored_lock_expires(Script& s) {
  s.store_long_lock(10min);
  s.wait(9min);
  const int agent = s.start_agent();
  s.expect(s.ask(agent, set_nx("b", 1s)) == "nil");
  s.expect(s.ask(agent, {"GET", "n"}) == "a" && s.ask(agent, {"TTL", "n"}) == "60");
  s.expect(s.ask(agent, {"EXPIRE", "n", "600"}) == "MAXTTL");
  s.wait(59s);
  s.expect(s.ask(agent, set_nx("b", 1s)) == "nil");
  s.wait(10s);
  s.expect(s.ask(agent, set_nx("b", 1s)) == "OK");
}

void stored_lock_is_released(Script& s) {
  s.store_long_lock(1h);
  s.wait(2min);
  s.expect(s.ask(s.start_agent(), {"DEL", "n"}) == "1");
  s.expect(s.ask(s.start_agent(), set_nx("b", 1s)) == "OK");
}

void stored_lock_keeps_its_ttl(Script& s) {
  s.store_long_lock(10min);
  s.wait(2min);
  s.expect(s.ask(s.start_agent(), {"SET", "n", "b", "XX", "KEEPTTL"}) == "OK");
  s.stop_agents();
  s.wait(7min);
  const int agent = s.start_agent();
  s.expect(s.ask(agent, {"GET", "n"}) == "b" && s.ask(agent, set_nx("c", 1s)) == "nil");
}

// As after a failover that loses no key. A waiter of the library trims keys that last too long.
void stored_lock_outlasts_settling(Script& s) {
  s.store_long_lock(10min);
  const int agent = s.start_agent();
  const auto waiter = s.acquire(agent);
  s.wait(1s);
  for (const int node : {0, 1, 2}) s.server(node).crash(1s, Memory::kept);
  s.wait(1min);
  s.expect(s.ask(agent, {"GET", "n"}) == "a" && waiter->empty());
}

// Node 2 misses the first extension, and learns of it through a read.
void stored_lock_becomes_ordinary(Script& s) {
  s.store_long_lock(1h);
  const int agent = s.start_agent();
  s.server(2).rejects = [](int /*process*/, const auto& /*request*/) { return true; };
  s.expect(s.ask(agent, {"EXPIRE", "n", "10"}) == "1");
  s.wait(10ms);
  s.expect(s.ttl(0) < 11s && s.ttl(1) < 11s && s.ttl(2) > 59min);
  s.stop_agents();
  s.server(2).rejects = nullptr;
  const int other = s.start_agent();
  s.delay_replies(other, 0, 20ms);
  s.expect(s.ask(other, {"GET", "n"}) == "a" && s.ttl(2) < 31s);
  s.expect(s.ask(other, {"EXPIRE", "n", "20"}) == "1");
  s.wait(19s);
  s.expect(s.ask(other, set_nx("b", 1s)) == "nil");
  s.wait(12s);
  for (const int node : {0, 1, 2}) s.expect(s.ttl(node) == 0ms);
}

void cut_keys_to_max_ttl(Script& s, const std::vector<int>& nodes) {
  for (const int node : nodes) s.server(node).redis().data.keys.at(Script::kKey).expires -= s.ttl(node) - 30s;
}

// Once a read has reported the lock, it must last for its full TTL.
void expect_read_to_last(Script& s) {
  s.expect(s.ask(s.start_agent(), {"GET", "n"}) == "a");
  s.stop_agents();
  s.wait(2min);
  s.expect(s.ask(s.start_agent(), {"GET", "n"}) == "a");
}

void read_of_trimmed_keys(Script& s) {
  s.store_long_lock(1h);
  cut_keys_to_max_ttl(s, {1, 2});
  expect_read_to_last(s);
}

// An agent of version 0.8 has died before its second write, which applies the full TTL. Its client finds out
// with GET that it has the lock.
void read_of_unfinished_take(Script& s) {
  s.store_long_lock(1h);
  cut_keys_to_max_ttl(s, {0, 1, 2});
  for (const int node : {0, 1, 2})
    s.server(node).redis().data.values.at(s.owner(node)).record.version = core::kFirstVersion;
  expect_read_to_last(s);
}

}  // namespace

std::vector<History> ttl_histories() {
  return {
      {"all-nodes-emptied", all_nodes_emptied},
      {"refused-ttls", refused_ttls},
      {"stored-lock-expires", stored_lock_expires},
      {"stored-lock-is-released", stored_lock_is_released},
      {"stored-lock-keeps-its-ttl", stored_lock_keeps_its_ttl},
      {"stored-lock-outlasts-settling", stored_lock_outlasts_settling},
      {"stored-lock-becomes-ordinary", stored_lock_becomes_ordinary},
      {"read-of-trimmed-keys", read_of_trimmed_keys},
      {"read-of-unfinished-take", read_of_unfinished_take},
  };
}

}  // namespace redlock::agents
