// The scripts that clients have sent, by the SHA-1 of their texts, and the commands that load and run them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <string>
#include <unordered_map>
#include <utility>

#include "agent/server/lua/budget.h"
#include "agent/server/lua/script.h"
#include "redlock/result.h"

namespace redlock::agent {

class Scripts {
 public:
  // The limits of the cache. Beyond them, the least recently used script is dropped. Its clients get
  // NOSCRIPT, and send the text again.
  static constexpr std::size_t kMaxScripts = 200;
  static constexpr std::size_t kMaxBytes = 32U << 20U;

  struct Known {
    Known(std::string digest, std::string text) : sha(std::move(digest)), script(std::move(text)) {}

    const std::string sha;
    Script script;
    Budget::History history{};
    std::size_t bytes = 0;  // its share of `bytes_`
  };

  // Returns the script with this text. A new one is compiled now if the budget allows it.
  expected<std::shared_ptr<Known>, std::string> add(const std::string& text);
  // Returns null if nobody has sent it.
  std::shared_ptr<Known> find(const std::string& sha);

  Budget& budget() { return budget_; }

  // A connection's account, which says whether its scripts are paused. Null before its first script.
  using Pause = std::shared_ptr<Budget::Account>;
  // Executes the command SCRIPT.
  Reply manage(const Arguments& args);
  // Returns the program for EVAL or one of its variants, or the error reply.
  expected<Program, Reply> program_of(Arguments args, std::uint32_t database, Pause& pause,
                                      Script::Filter filter);

 private:
  using Clock = Budget::Clock;
  using List = std::list<std::shared_ptr<Known>>;

  // Counts the script's current size, and drops scripts until the cache is within its limits.
  void fit(Known& known);

  List used_;  // the most recently used first
  std::unordered_map<std::string, List::iterator> by_sha_;
  std::size_t bytes_ = 0;
  Budget budget_;
};

}  // namespace redlock::agent
