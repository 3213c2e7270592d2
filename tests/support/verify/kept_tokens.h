// Checks that enough nodes have stored the fencing token of each granted lease. Otherwise the next holder may
// get a smaller token, which breaks rule S5 of docs/internals/protocol.md.
//
// A quorum of nodes must have stored this token, or a larger one, while having the lease's key. The next
// holder needs the vote of one of these nodes, which then gives it a larger token. A node that stored the
// token without having the key does not count. It may already have given a smaller token to the next holder.
//
// fencing_order.h reports tokens in the wrong order. But even if too few nodes stored a token, the order is
// seldom wrong: another client must also be delayed for exactly the right time. So this checker counts the
// nodes instead.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "tests/support/verify/promises.h"

namespace redlock::verify {

class KeptTokens {
 public:
  explicit KeptTokens(int nodes) : quorum_(static_cast<std::size_t>(nodes / 2 + 1)) {}

  // Records that `node` voted for the lease, or confirmed its fencing token. `value` is the fencing counter
  // that the node stored. It is 0 if the node had no key of this lease, or stored no counter.
  void kept(TokenId lease, int node, std::uint64_t value);
  // Returns a description of the violation if too few nodes have stored the granted token.
  [[nodiscard]] std::optional<std::string> granted(const std::string& who, TokenId lease,
                                                   std::uint64_t fencing) const;

 private:
  std::size_t quorum_;
  std::map<TokenId, std::map<int, std::uint64_t>> kept_;
};

}  // namespace redlock::verify
