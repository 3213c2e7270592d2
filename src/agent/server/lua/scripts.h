// The scripts that clients have sent, by the SHA-1 of their texts, and the commands that load and run them.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <string>
#include <unordered_map>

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
    std::string sha;
    std::shared_ptr<Script> script;
    std::size_t bytes = 0;  // the script's memory; add() returns 0 if the script was cached already
  };

  // Returns the script with this text, and compiles it if it is new.
  expected<Known, std::string> add(const std::string& text);
  // Returns null if nobody has sent it.
  std::shared_ptr<Script> find(const std::string& sha);

  using Clock = std::chrono::steady_clock;
  // Until when a client's scripts are refused, after one has run for too long. Null before its first script.
  using Pause = std::shared_ptr<Clock::time_point>;
  // Executes the command SCRIPT.
  Reply manage(const Arguments& args);
  // Returns the program for EVAL or one of its variants, or the error reply.
  expected<Program, Reply> program_of(Arguments args, std::uint32_t database, Pause& pause,
                                      Script::Filter filter);

 private:
  std::int64_t& spare_steps();

  std::list<Known> used_;  // the most recently used first
  std::unordered_map<std::string, std::list<Known>::iterator> by_sha_;
  std::size_t bytes_ = 0;
  // A token bucket of Lua steps that all clients share. A script draws on it when it exceeds its own
  // allowance.
  std::int64_t spare_steps_ = 0;
  Clock::time_point refilled_at_{};
};

}  // namespace redlock::agent
