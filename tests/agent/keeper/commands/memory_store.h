// Runs programs on a Store that keeps its locks in memory, and lists the calls that it gets.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "agent/keeper/operations/operations.h"
#include "tests/agent/keeper/bare_nodes.h"
#include "tests/agent/keeper/commands/command_text.h"

namespace redlock::keeper {

class OnMemoryStore : public BareNodes, private Store {
 protected:
  // A command that ends with "=TEXT" ends the script unless that is its reply. The last reply is returned.
  // A key that a command leaves without expiry gets a TTL of 9 s, so that SETNX and MSETNX can be used.
  Program program(const std::string& keys, const std::string& script) {
    return {words_of(keys), 0, [this, commands = commands_of(script)](Transaction& transaction) {
              ++runs;
              Reply reply;
              for (Arguments args : commands) {
                const std::string wanted = args.back().starts_with('=') ? args.back().substr(1) : "";
                if (!wanted.empty()) args.pop_back();
                reply = transaction.execute(args);
                for (const std::string& name : keys_of(args)) {
                  if (!transaction.has_used(name)) continue;
                  if (Key& key = transaction.at(name); key.sets_ttl && key.ttl == kEndless) key.ttl = 9s;
                }
                if (!wanted.empty() && text_of(reply) != wanted) break;
              }
              return reply;
            }};
  }
  void start(Program one) {
    operations.start(std::move(one), [this](const Reply& reply, std::optional<Instant> until) {
      log("-> " + text_of(reply));
      good_for = until ? core::remaining(*until, host.now()) / 1ms : -1;
    });
  }
  void start(const std::string& keys, const std::string& script) { start(program(keys, script)); }
  // These return the calls, and the replies after "->".
  std::string finish() {
    host.finish_iteration();
    return std::exchange(calls_, {});
  }
  std::string ask(const std::string& keys, const std::string& script) {
    start(keys, script);
    return finish();
  }
  void hold(const std::string& name, const std::string& value = "me") {
    ++ids_;
    locks[name] = {KeyState::Kind::held, {1, ids_}, value, 5s, ids_};
  }
  void remember(const std::string& name) { (memory[name] = locks.at(name)).remembered = true; }
  void log(const std::string& call) { (calls_ += calls_.empty() ? "" : ", ") += call; }

  States locks;
  States memory;
  KeyState free{KeyState::Kind::missing};  // what a read reports of any other lock
  Peek peeked;
  // Both are by call, such as "take a". An event happens once, before the call is executed.
  std::multimap<std::string, std::function<void()>> events;
  std::map<std::string, std::string> errors;
  std::string refused;  // this call is always refused
  std::string doubt;    // of that refusal
  int runs = 0;
  std::int64_t good_for = 0;  // of the latest reply, in ms; -1: without a deadline
  Operations operations{nodes, *this};

 private:
  void call(const std::string& text, std::function<void()> execute, std::function<void(std::string)> fail) {
    log(text);
    nodes.later([=, this] {
      if (const auto found = events.lower_bound(text); found != events.end() && found->first == text)
        events.extract(found).mapped()();
      errors.contains(text) ? fail(errors.at(text)) : execute();
    });
  }
  KeyState known(const std::string& name) override { return memory[name]; }
  std::optional<Sighting> last_write(const std::string& /*name*/) override { return std::nullopt; }
  void look(const std::string& name, Looked done) override {
    call(
        "look " + name, [=, this] { done(locks.contains(name) ? locks.at(name) : free); },
        [done](const std::string& error) { done(unexpected<std::string>(error)); });
  }
  void peek(const std::string& name, Token /*expected*/, Peeked done) override {
    call("peek " + name, [=, this] { done(peeked); }, {});
  }
  void make(const Change& change, Made done) override {
    using enum Change::Kind;
    const std::string text = (change.kind == take     ? "take "
                              : change.kind == extend ? "extend "
                                                      : "release ") +
                             change.name;
    call(
        text, [=, this] { done(text == refused ? Outcome{.doubt = doubt} : apply(change)); },
        [done](const std::string& error) { done(unexpected<std::string>(error)); });
  }
  Outcome apply(const Change& change) {
    if (change.is_counter) return {true};
    const auto found = locks.find(change.name);
    if (change.kind == Change::Kind::take ? found != locks.end()
                                          : found == locks.end() || found->second.token != change.token ||
                                                found->second.change != change.change)
      return {};
    if (change.kind == Change::Kind::take) hold(change.name);
    KeyState& state = locks.at(change.name);
    state = {state.kind, state.token, change.value, change.ttl, ++ids_};
    Outcome made{.made = true, .token = state.token, .valid_until = host.now() + change.ttl, .change = ids_};
    if (change.kind == Change::Kind::release) locks.erase(change.name);
    return made;
  }

  std::string calls_;
  std::uint64_t ids_ = 0;
};

}  // namespace redlock::keeper
