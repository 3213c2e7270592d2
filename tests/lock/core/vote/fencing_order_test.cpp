// Fencing tokens grow from one holder to the next (rule S5 of docs/internals/protocol.md). This holds for all
// majorities, even if nodes forget their counters and the clients' clocks are wrong.
#include <gtest/gtest.h>

#include <numeric>

#include "lock/core/acquire/attempt.h"
#include "lock/core/vote/fencing.h"
#include "tests/lock/core/shorthand.h"

namespace redlock::core {
namespace {

using namespace std::chrono_literals;
using test::at;
using test::counted;

constexpr Round kOrderedRound{4};
// max_ttl is 1000 us. Fencing tokens are times in microseconds, and each client proposes the time of its own
// clock. A node accepts only proposals within 250 us of its own clock, and changes others to the nearest
// limit. It refuses to raise its counter to more than 500 us ahead of its clock.
constexpr Millis kTinyMaxTtl{1};

struct Counter {
  Fencing value = 0;
  Fencing clock_ahead = 0;
};
using Nodes = std::vector<Counter>;

Fencing count(Counter& node, Fencing now, Fencing proposal) {
  const Fencing own = now + node.clock_ahead;
  return node.value = std::max(node.value + 1, std::clamp(proposal, own - 250, own + 250));
}
Fencing raise(Counter& node, Fencing now, Fencing value) {
  if (value <= now + node.clock_ahead + 500) node.value = std::max(node.value, value);
  return node.value;
}

// One client acquires the lock. The nodes in `order` grant it one after the other, and the others never
// answer. Returns the fencing token, or kNoFencing if the client did not get the lock.
Fencing hold(Nodes& nodes, Fencing now, Fencing proposal, const std::vector<int>& order) {
  Actions out;
  Attempt machine({static_cast<int>(nodes.size()), 10s, 0ms, false, proposal, kTinyMaxTtl}, test::token(9),
                  kOrderedRound, at(0us), out);
  out.clear();
  for (const int node : order) {
    const Fencing value = count(nodes[static_cast<std::size_t>(node)], now, proposal);
    machine.on_reply(node_at(node), kOrderedRound, counted(value), at(1ms), out);
  }
  if (machine.verdict() == Verdict::pending && !out.empty()) {
    const Action action = out[0];
    for (const int node : order) {
      if (!action.nodes.has(node_at(node))) continue;
      const Fencing value =
          raise(nodes[static_cast<std::size_t>(node)], now, std::get<RaiseRequest>(action.request).fencing);
      machine.on_reply(node_at(node), action.round, counted(std::max<Fencing>(value, 1)), at(2ms), out);
    }
  }
  return machine.verdict() == Verdict::won ? machine.fencing() : kNoFencing;
}

// Returns every sequence of nodes that may grant a lock: at least a majority of n nodes, and at most `most`.
std::vector<std::vector<int>> arrivals(int n, int most) {
  std::vector<std::vector<int>> all;
  std::vector<int> order(static_cast<std::size_t>(n));
  std::iota(order.begin(), order.end(), 0);
  do {
    for (int k = quorum_of(n); k <= most; ++k) {
      std::vector<int> part(order.begin(), order.begin() + k);
      if (std::find(all.begin(), all.end(), part) == all.end()) all.push_back(std::move(part));
    }
  } while (std::next_permutation(order.begin(), order.end()));
  return all;
}

class EveryHistory {
 public:
  EveryHistory(int n, int most) : orders_(arrivals(n, most)), n_(n) {}

  void walk(const Nodes& nodes, Fencing now, Fencing last, int holders) {
    if (holders == 0 || testing::Test::HasFailure()) return;
    for (int lost = 0; lost <= n_; ++lost) {
      // A node that lost its counter does not vote for max_ttl, which is 1000 us. So the next holder gets the
      // lock that much later.
      Nodes start = nodes;
      for (int i = 0; i < lost; ++i) start[static_cast<std::size_t>(i)].value = 0;
      const Fencing then = now + (lost > 0 ? 1000 : 0);
      for (const Fencing wrong : {-3600000000LL, 3600000000LL}) {
        for (const auto& order : orders_) {
          Nodes after = start;
          const Fencing token = hold(after, then, std::max<Fencing>(then + wrong, 1), order);
          ++histories_;
          if (token == kNoFencing) continue;
          ++tokens_;
          ASSERT_GT(token, last) << "after " << lost << " nodes had lost their counters";
          walk(after, then, token, holders - 1);
        }
      }
      if (last == kNoFencing) return;  // no token was issued yet, so lost counters make no difference
    }
  }
  [[nodiscard]] double granted() const {
    return static_cast<double>(tokens_) / static_cast<double>(histories_);
  }

 private:
  std::vector<std::vector<int>> orders_;
  int n_;
  std::uint64_t histories_ = 0;
  std::uint64_t tokens_ = 0;
};

// The nodes' clocks differ by up to a quarter of max_ttl, and the clients' clocks are wrong by an hour.
TEST(FencingOrder, TokensGrowForAllQuorumsAndLostCounters) {
  EveryHistory three(3, 3);
  three.walk({{0, 0}, {0, 250}, {0, 125}}, 10000000, kNoFencing, 3);
  EXPECT_GT(three.granted(), 0.9);
  EveryHistory five(5, 3);
  five.walk({{0, 250}, {0, 0}, {0, 125}, {0, 250}, {0, 0}}, 10000000, kNoFencing, 2);
  EXPECT_GT(five.granted(), 0.9);
}

// The bounds that docs/concepts/fencing.md states. Without counters, only the settling time makes up for the
// step.
TEST(FencingOrder, ToleranceForClocksSetBackDuringDataLoss) {
  constexpr Fencing kNow = 10000000;
  const auto grows = [](Fencing first_ahead, Fencing second_ahead, Fencing set_back) {
    Nodes before(3);
    Nodes after(3, {0, -set_back});
    const Fencing first = hold(before, kNow, kNow + first_ahead, {0, 1});
    return hold(after, kNow + 1000, kNow + 1000 + second_ahead, {0, 1}) > first;
  };
  EXPECT_TRUE(grows(5000, -5000, 499));
  EXPECT_FALSE(grows(5000, -5000, 500));
  EXPECT_TRUE(grows(0, -5000, 749));
  EXPECT_FALSE(grows(0, -5000, 750));
}

// The counters are 9, 2 and 0, and each grant raises them by one. The first holder asks nodes 0 and 1, which
// return 10 and 3. Only node 0 has stored 10. The second holder asks nodes 1 and 2, and would get only 4. So
// the first one must not get the token 10 before a majority has stored it.
TEST(FencingOrder, TokensGrowIfTheCountersAreFarApart) {
  Nodes nodes{{9, -10000000}, {2, -10000000}, {0, -10000000}};
  const Fencing first = hold(nodes, 10000000, 1, {0, 1});
  const Fencing second = hold(nodes, 10000000, 1, {1, 2});
  EXPECT_GE(first, 10);
  EXPECT_GT(second, first);
}

}  // namespace
}  // namespace redlock::core
