// The scripts that clients have sent, by the SHA-1 of their texts.
#pragma once

#include <cstddef>
#include <list>
#include <memory>
#include <string>
#include <unordered_map>

#include "agent/server/lua/script.h"
#include "redlock/result.h"

namespace redlock::agent {

class Scripts {
 public:
  // The limits of the cache. Beyond them, the least recently used script is dropped. Its clients get NOSCRIPT, and
  // send the text again.
  static constexpr std::size_t kMax = 200;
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
  void clear();

 private:
  std::list<Known> used_;  // the most recently used first
  std::unordered_map<std::string, std::list<Known>::iterator> by_sha_;
  std::size_t bytes_ = 0;
};

}  // namespace redlock::agent
