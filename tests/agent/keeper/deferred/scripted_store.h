// A Store that shows what the test has set, and lists the changes that it is asked to make.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "agent/keeper/nodes/nodes.h"

namespace redlock::keeper {

struct ScriptedStore final : Store {
  static constexpr Token kToken{1, 1};

  explicit ScriptedStore(Nodes& of) : nodes(of) {}

  // A lock on which all nodes agree.
  static Peek held(const std::string& value, Millis left, std::uint64_t change = 1, Token token = kToken) {
    return {.state = {KeyState::Kind::held, token, value, left, change},
            .is_decided = true,
            .votes = true,
            .is_on_voters = true,
            .is_complete = true,
            .has_first_value = true,
            .sightings = {{token, change, value}},
            .shortest_ttl = left};
  }

  KeyState known(const std::string& /*name*/) override { return {}; }
  std::optional<Sighting> last_write(const std::string& /*name*/) override { return written; }
  void look(const std::string& /*name*/, Looked done) override { done(KeyState{}); }
  void peek(const std::string& name, Token expected, Peeked done) override {
    peeks.push_back(expected);
    reply(name, [=, this] { done(shown[name]); });
  }
  void make(const Change& change, Made done) override {
    const std::string ttl = change.ttl == kEndless ? "endless" : std::to_string(change.ttl.count());
    const std::string base = " v" + std::to_string(change.change.value());
    if (change.kind == Change::Kind::release) {
      made += (change.is_tentative ? "release" : "ordinary release") + base + "; ";
    } else {
      made += (change.is_tentative ? "lengthen " + ttl : "write " + ttl + base) + "; ";
    }
    reply("changes", [=, this] { done(outcome); });
  }

  void reply(const std::string& about, std::function<void()> deliver) {
    about == hangs ? delayed.push_back(std::move(deliver)) : nodes.later(std::move(deliver));
  }
  void resume() {
    hangs.clear();
    for (auto& deliver : std::exchange(delayed, {})) nodes.later(std::move(deliver));
  }

  Nodes& nodes;
  std::map<std::string, Peek> shown;
  std::optional<Sighting> written;
  expected<Outcome, std::string> outcome = Outcome{true};
  std::string hangs;  // "changes", or the lock whose peeks get no reply before resume()
  std::vector<std::function<void()>> delayed;
  std::vector<Token> peeks;
  std::string made;
};

}  // namespace redlock::keeper
