// Identifies nodes by their position in the configured list. Also defines sets of nodes.
#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>

namespace redlock::core {

// The limit allows fixed-size arrays, which keep the state machines small. Deployments hardly ever have more
// than nine masters.
inline constexpr int kMaxNodes = 15;

enum class Node : std::uint8_t {};
constexpr int index(Node node) {
  return static_cast<int>(node);
}
constexpr Node node_at(int i) {
  return static_cast<Node>(i);
}

// For containers that have one element for each configured node.
constexpr std::size_t position(Node node) {
  return static_cast<std::size_t>(node);
}

// One value for each node.
template <class T>
struct PerNode : std::array<T, kMaxNodes> {
  using std::array<T, kMaxNodes>::operator[];
  constexpr T& operator[](Node node) { return (*this)[position(node)]; }
  constexpr const T& operator[](Node node) const { return (*this)[position(node)]; }
};

// A set of nodes. Iterates in the order of the configured list.
class NodeSet {
 public:
  constexpr NodeSet() = default;
  static constexpr NodeSet first(int n) { return NodeSet(static_cast<std::uint16_t>((1U << n) - 1U)); }
  static constexpr NodeSet of(Node node) { return NodeSet(static_cast<std::uint16_t>(1U << index(node))); }
  [[nodiscard]] constexpr bool has(Node node) const { return ((bits_ >> index(node)) & 1U) != 0; }
  constexpr void add(Node node) { bits_ = static_cast<std::uint16_t>(bits_ | (1U << index(node))); }
  constexpr void remove(Node node) { bits_ = static_cast<std::uint16_t>(bits_ & ~(1U << index(node))); }
  constexpr void set(Node node, bool member) {
    remove(node);
    if (member) add(node);
  }
  [[nodiscard]] constexpr int count() const { return kBitCounts[bits_ & 0xffU] + kBitCounts[bits_ >> 8U]; }
  [[nodiscard]] constexpr bool empty() const { return bits_ == 0; }
  [[nodiscard]] constexpr std::uint16_t bits() const { return bits_; }
  friend constexpr bool operator==(NodeSet, NodeSet) = default;
  friend constexpr NodeSet operator|(NodeSet a, NodeSet b) {
    return NodeSet(static_cast<std::uint16_t>(a.bits_ | b.bits_));
  }
  friend constexpr NodeSet operator&(NodeSet a, NodeSet b) {
    return NodeSet(static_cast<std::uint16_t>(a.bits_ & b.bits_));
  }
  friend constexpr NodeSet operator-(NodeSet a, NodeSet b) {
    return NodeSet(static_cast<std::uint16_t>(a.bits_ & ~b.bits_));
  }

  template <class Fn>
  constexpr void each(Fn&& fn) const {
    for (auto rest = bits_; rest != 0; rest = static_cast<std::uint16_t>(rest & (rest - 1U)))
      fn(node_at(std::countr_zero(rest)));
  }
  // The nodes of this set for which `predicate` is true.
  template <class Predicate>
  [[nodiscard]] constexpr NodeSet where(Predicate&& predicate) const {
    NodeSet found;
    each([&](Node node) {
      if (predicate(node)) found.add(node);
    });
    return found;
  }

 private:
  // On baseline x86-64, std::popcount is a call into the compiler's library, and counting votes needs it
  // often.
  static constexpr std::array<std::uint8_t, 256> kBitCounts = [] {
    std::array<std::uint8_t, 256> counts{};
    for (unsigned byte = 0; byte < counts.size(); ++byte)
      counts[byte] = static_cast<std::uint8_t>(std::popcount(byte));
    return counts;
  }();

  constexpr explicit NodeSet(std::uint16_t bits) : bits_(bits) {}
  std::uint16_t bits_ = 0;
};

// For the visit() functions, by which the state search of the tests (docs/internals/simulation.md) reads the
// fields of a state machine. Calls `fn`, which visits the fields of one node. If the visitor has a member
// `of_node`, calls that instead, and passes it the node and `fn`. The search needs to know the node, because
// it treats states as equal that differ only in the order of the nodes.
template <class V, class Fn>
constexpr void visit_node(V& v, Node node, Fn&& fn) {
  if constexpr (requires { v.of_node(node, fn); }) {
    v.of_node(node, fn);
  } else {
    fn();
  }
}

}  // namespace redlock::core
