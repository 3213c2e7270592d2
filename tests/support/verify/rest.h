// Checks what must hold once no more faults are injected. Progress: every client can take every lock, and all
// work comes to an end. Leftovers (rule L3): no key stays on a node, unless its client could not remove it.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/support/verify/promises.h"

namespace redlock::verify {

class Progress {
 public:
  // Adds a call that must succeed, because no more faults are injected.
  void expects(const std::string& who, const std::string& what) { ++missing_[{who, what}]; }
  void succeeded(const std::string& who, const std::string& what);
  // Adds a violation: work that did not end in time.
  void stuck(std::string what) { stuck_.push_back(std::move(what)); }

  [[nodiscard]] bool done() const { return missing_.empty(); }
  [[nodiscard]] std::vector<std::string> violations() const;

 private:
  std::map<std::pair<std::string, std::string>, int> missing_;
  std::vector<std::string> stuck_;
};

class Leftovers {
 public:
  // Ignore keys of this owner. They may stay until they expire, because its process died, detached the lease,
  // or could not know of the keys.
  void excuse(TokenId owner) { excused_.insert(owner); }
  void found(const std::string& node, const std::string& key, TokenId owner);

  [[nodiscard]] std::vector<std::string> violations() const;

 private:
  struct Key {
    std::string node;
    std::string key;
    TokenId owner;
  };
  std::set<TokenId> excused_;
  std::vector<Key> keys_;
};

}  // namespace redlock::verify
