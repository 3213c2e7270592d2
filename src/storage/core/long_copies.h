// Finds out from the nodes' indexes (long_index.h) which nodes store each long lock.
#pragma once

#include <string_view>
#include <vector>

#include "storage/core/long_index.h"

namespace redlock::core {

// Each of the sets is a subset of the one before it.
struct LockCopies {
  Token token{};
  std::string_view key{};  // points into the pages
  Millis ttl{0};           // how long its holder may still rely on it, at most
  NodeSet answered{};
  NodeSet listing{};  // their index has an entry for the lock
  NodeSet holders{};  // they have its key
  NodeSet intact{};   // they have its newest version, with the full TTL

  // Whether the lock has a majority of so many nodes if those that did not answer have it.
  [[nodiscard]] bool may_be_held(int nodes) const;
};

// Returns the locks in the order of their tokens. A page that overflows counts as no answer.
std::vector<LockCopies> compare_indexes(const IndexPages& pages, Millis max_ttl);

}  // namespace redlock::core
