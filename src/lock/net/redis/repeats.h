// Keeps the order of requests where it matters, although a repeated request goes to the end of the pipeline.
// A request is repeated if the server lacked its script or refused its batch, and so has not executed it. The
// requests that were sent in between have overtaken it. That matters in two cases:
//
// - One of them is for the same token and lock, and has the opposite effect. A late extension would set a
//   released key again, and a late release would delete a key that counts as a vote. The later request
//   stands, and the earlier one is not repeated.
// - An attempt has overtaken a release of its lock, and was refused. It has changed nothing, so it is
// repeated
//   too, after the release.
#pragma once

#include <cstdint>
#include <string>
#include <unordered_map>

#include "lock/net/redis/pending.h"

namespace redlock::net {

// All questions are about the oldest request. They take amortized constant time, since a server that has lost
// its scripts refuses thousands of requests in a row.
class Repeats {
 public:
  [[nodiscard]] bool would_undo_later_request(PendingRing& pending);
  [[nodiscard]] bool has_overtaken_release(PendingRing& pending) {
    return last_release_ > pending.popped() && finds_repeated_release(pending);
  }

  // Call this after a repeated request has become the newest one.
  void on_repeated(PendingRing& pending);
  void on_popped(const PendingRing& pending) {
    if (pending.popped() == indexed_) clear();
  }
  void clear() { last_ = decltype(last_)(); }

 private:
  enum class Effect : char { claims = 'c', gives_up = 'g', repeats_release = 'r' };
  // The number of requests that were in the pipeline before.
  using Position = std::uint64_t;

  static std::string index_key(Effect effect, const Pending& request);
  bool finds_repeated_release(PendingRing& pending);
  bool follows(Effect effect, PendingRing& pending);

  std::unordered_map<std::string, Position> last_;  // by index_key(); filled only when a question needs it
  Position indexed_ = 0;                            // the first request that last_ does not cover
  Position last_release_ = 0;                       // the newest repeated one
};

}  // namespace redlock::net
