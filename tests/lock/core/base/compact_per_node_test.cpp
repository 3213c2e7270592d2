// A CompactPerNode behaves like an array, wherever it stores a node's value.
#include "lock/core/base/compact_per_node.h"

#include <gtest/gtest.h>

#include <utility>

namespace redlock::core {
namespace {

struct SevenByDefault {
  int value = 7;
  friend bool operator==(const SevenByDefault&, const SevenByDefault&) = default;
};

TEST(CompactPerNode, AWriteChangesOneNodeAndNoCopy) {
  for (int written = 0; written < kMaxNodes; ++written) {
    CompactPerNode<SevenByDefault> values;
    values[node_at(written)].value = 1;
    const auto copy = values;
    values[node_at(written)].value = 2;
    for (int i = 0; i < kMaxNodes; ++i) {
      EXPECT_EQ(std::as_const(values)[node_at(i)].value, i == written ? 2 : 7);
      EXPECT_EQ(copy[node_at(i)].value, i == written ? 1 : 7);
    }
  }
}

TEST(CompactPerNode, IsComparedByItsValuesAlone) {
  const CompactPerNode<SevenByDefault> unwritten;
  for (int i = 0; i < kMaxNodes; ++i) {
    CompactPerNode<SevenByDefault> values;
    values[node_at(i)].value = 1;
    EXPECT_FALSE(values == unwritten);
    values[node_at(i)].value = 7;
    EXPECT_TRUE(values == unwritten);
  }
}

}  // namespace
}  // namespace redlock::core
