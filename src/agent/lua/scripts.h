// The scripts that clients have sent, by the SHA-1 of their texts.
#pragma once

#include <cstddef>
#include <list>
#include <memory>
#include <string>
#include <unordered_map>

#include "agent/lua/script.h"
#include "redlock/result.h"

namespace redlock::agent {

class Scripts {
 public:
  // More than this many are forgotten, the one first that nobody has used for the longest time. Clients then send the text
  // again.
  static constexpr std::size_t kMost = 200;
  static constexpr std::size_t kMostBytes = 32U << 20U;

  struct Known {
    std::string sha;
    std::shared_ptr<Script> script;
    std::size_t bytes = 0;  // that it needs; 0 if it was known before
  };

  // Returns the script with this text, and compiles it if it is new.
  expected<Known, std::string> add(const std::string& text);
  // Returns null if nobody has sent it.
  std::shared_ptr<Script> find(const std::string& sha);
  void clear();

 private:
  std::list<Known> used_;  // the latest first
  std::unordered_map<std::string, std::list<Known>::iterator> by_sha_;
  std::size_t bytes_ = 0;
};

}  // namespace redlock::agent
