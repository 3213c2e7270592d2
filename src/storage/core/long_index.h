// Each node has an *index* of the long locks whose keys it stores with their full lifetime. Agents compare
// these indexes to find what needs a repair, and `redlock probe` does so to wait for it. This file has the
// format of a page, the comparison, and the order in which pages are read. docs/internals/agent-protocol.md
// has the rules.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lock/core/base/node.h"
#include "storage/core/value.h"

namespace redlock::core {

struct IndexEntry {
  Token token{};
  std::string key{};
  std::string version{};   // version_text() of the latest write
  Millis expected_ttl{0};  // what is left of the lifetime that this write gave the key
  Millis ttl{0};           // what the key really has left; 0 if it is gone, or has another token
  friend bool operator==(const IndexEntry&, const IndexEntry&) = default;
};

struct IndexPage {
  // A node reports an overflow instead of a page of several buckets that is larger than this.
  static constexpr std::size_t kMaxBytes = 200'000;

  bool has_agent = false;  // an agent has announced itself within agent_timeout()
  bool overflows = false;
  std::vector<IndexEntry> entries{};
  friend bool operator==(const IndexPage&, const IndexPage&) = default;
};
// The same page of each node; none if the node did not answer.
using IndexPages = std::vector<std::optional<IndexPage>>;

// How long an agent counts as running after it has read the index. It covers the restart of a host.
constexpr Millis agent_timeout(Millis max_ttl) {
  return max_ttl * 4;
}

// Percent-encodes the bytes that separate fields and lines.
std::string escape_key(std::string_view key);
// storage/redis/scripts/value_index.lua writes the same format.
std::string index_text(const IndexPage& page);
std::optional<IndexPage> read_index(std::string_view text);

// Whether a long lock's key lacks its full lifetime. The first write of a take leaves such keys, and version
// 0.3 stored no others.
bool is_cut_short(Millis ttl, Millis expected_ttl, Millis max_ttl);

// A long lock about which the nodes differ.
struct Defect {
  enum class Kind : std::uint8_t {
    incomplete,  // a majority has its key
    leftover,    // no majority can have its key
    undecided    // that depends on nodes that did not answer, so no agent can repair it now
  };

  Token token{};
  std::string key{};
  Kind kind = Kind::incomplete;
  NodeSet
      nodes{};  // those that still list a leftover, or else those whose key is missing, outdated or too short
  friend bool operator==(const Defect&, const Defect&) = default;
};
// Returns the defects in the order of their tokens. They are only hints: the pages were read at different
// moments, and may come from nodes that do not vote.
std::vector<Defect> find_defects(const IndexPages& pages, Millis max_ttl);

// Divides the index into pages of a few hundred entries, and visits each of them once in a *pass*.
class IndexCursor {
 public:
  [[nodiscard]] IndexRange range() const;
  [[nodiscard]] unsigned pages() const { return pages_; }
  // Call this with the answers for range(). Returns true if the pass is complete; the next one then begins.
  // After an overflow, the pass starts again with smaller pages.
  bool advance(const IndexPages& answers);
  // Gives the pass that begins now another order, so that several agents share the work instead of competing
  // for it.
  void shuffle(std::uint64_t random) { order_ = random; }

 private:
  unsigned pages_ = 1;  // a power of two
  unsigned visited_ = 0;
  std::size_t bytes_ = 0;  // of the pages visited
  std::uint64_t order_ = 0;
};

}  // namespace redlock::core
