#include "storage/core/long_copies.h"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "lock/core/vote/quorum.h"

namespace redlock::core {
namespace {

using Copies = std::array<const IndexEntry*, kMaxNodes>;

LockCopies compare_copies(const Copies& copies, NodeSet answered, Millis max_ttl) {
  const auto at = [&](Node node) { return copies.at(position(node)); };
  const NodeSet listing = answered.where([&](Node node) { return at(node) != nullptr; });
  const NodeSet holders = listing.where([&](Node node) { return at(node)->ttl > Millis{0}; });
  const IndexEntry& best = **std::ranges::max_element(copies, {}, [](const IndexEntry* copy) {
    return copy != nullptr ? std::pair(std::string_view(copy->version), copy->ttl)
                           : std::pair(std::string_view(), Millis::min());
  });
  const NodeSet intact = holders.where([&](Node node) {
    const IndexEntry& copy = *at(node);
    // A key ends much earlier than the others if its node's clock was stepped.
    return copy.version == best.version && copy.ttl + max_ttl / 4 >= best.ttl &&
           !is_cut_short(copy.ttl, copy.expected_ttl, max_ttl);
  });
  Millis ttl{0};
  holders.each([&](Node node) { ttl = std::max({ttl, at(node)->ttl, at(node)->expected_ttl}); });
  return {best.token, best.key, ttl, answered, listing, holders, intact};
}

}  // namespace

bool LockCopies::may_be_held(int nodes) const {
  return nodes - (answered - holders).count() >= quorum_of(nodes);
}

std::vector<LockCopies> compare_indexes(const IndexPages& pages, Millis max_ttl) {
  NodeSet answered;
  std::map<Token, Copies> locks;
  for (std::size_t i = 0; i < pages.size(); ++i) {
    const auto& page = pages[i];
    if (!page || page->overflows) continue;
    answered.add(node_at(static_cast<int>(i)));
    for (const IndexEntry& entry : page->entries) locks[entry.token].at(i) = &entry;
  }
  std::vector<LockCopies> found;
  found.reserve(locks.size());
  for (const auto& [token, copies] : locks) found.push_back(compare_copies(copies, answered, max_ttl));
  return found;
}

}  // namespace redlock::core
