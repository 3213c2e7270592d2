// Judges the runs of overload.h by what the callers saw (rules L2, L5, L12 and L13).
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "lock/core/api/lock_request.h"
#include "lock/core/base/time.h"

namespace redlock::sim {

// What happens in a run.
struct Sale {
  enum class Kind : std::uint8_t {
    alike,          // all requests ask the nodes for the same, except for a few tries
    different,      // no two have the same TTL
    like_an_agent,  // a key that was handed over is extended before the grant
    permits,
    readers,  // the first service only reads, and the others mostly write
    // ---- several locks
    pairs,      // the same two locks
    transfers,  // any two of three locks, in any order
    carts,      // the hot lock, and one that no other request wants
    bundles,    // the same two locks, and one that no other request wants
    baskets,    // any three of twenty locks
    mixed       // half of the services want pairs, and the others only the hot lock
  };
  enum class Fault : std::uint8_t { none, slow_holder, hung_node, slow_node, hung_majority };

  static constexpr core::Micros kWork{10000};
  static constexpr core::Micros kSlowWork{300000};
  static constexpr core::Micros kBegins{1000000};
  static constexpr core::Micros kFaultAt{1300000};
  static constexpr core::Micros kOutage{1600000};

  Kind kind = Kind::alike;
  Fault fault = Fault::none;
  bool is_rush = false;  // see Swarm::has_rush; only the failures are judged
  core::Millis wait{200};
  core::Micros work = kWork;
  int services = 1;
  core::Micros round_trip{0};  // at most, to a healthy node
  core::Micros ends{2000000};
  bool is_strict = false;
  bool had_slow_holder = false;
};

struct Purchase {
  int service = 0;
  core::LockRequest request;
  core::Micros began{0};
  std::uint64_t number = 0;
  core::Micros answered{0};
  std::optional<ErrorCode> error{};
  // ---- without an error
  std::vector<Token> tokens{};
  core::Micros released{0};
};

// `purchases` are in the order in which they began.
std::vector<std::string> overload_violations(const Sale& sale, const std::deque<Purchase>& purchases);

}  // namespace redlock::sim
