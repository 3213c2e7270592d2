// One value for each node, for the state that every lease keeps. A PerNode has room for 15 nodes, but nearly
// all deployments have three or five. So the values of further nodes are allocated when one is first written.
#pragma once

#include <array>
#include <cstddef>

#include "lock/core/base/indirect.h"
#include "lock/core/base/node.h"

namespace redlock::core {

template <class T>
class CompactPerNode {
 public:
  T& operator[](Node node) {
    return position(node) < kInline ? first_[position(node)] : allocated_rest()[position(node) - kInline];
  }
  const T& operator[](Node node) const {
    return position(node) < kInline ? first_[position(node)] : rest()[position(node) - kInline];
  }

  friend bool operator==(const CompactPerNode& a, const CompactPerNode& b) {
    return a.first_ == b.first_ && a.rest() == b.rest();
  }

 private:
  static constexpr std::size_t kInline = 5;
  using Rest = std::array<T, kMaxNodes - kInline>;

  [[nodiscard]] const Rest& rest() const {
    static const Rest kUnwritten{};
    return rest_ ? *rest_ : kUnwritten;
  }
  Rest& allocated_rest() {
    if (!rest_) rest_ = Rest{};
    return *rest_;
  }

  std::array<T, kInline> first_{};
  Indirect<Rest> rest_;
};

}  // namespace redlock::core
