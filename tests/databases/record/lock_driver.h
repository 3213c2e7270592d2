// A lock's record as a node keeps it, the node's clock, and the hand-over messages that the node has
// published. Client n has the token {1, n} and the id n in the wait queue.
#pragma once

#include <cstdint>
#include <set>
#include <utility>
#include <vector>

#include "databases/record/lock_record.h"

namespace redlock::record {

inline constexpr core::Millis kMaxTtl{4000};

inline Token token_of(std::uint64_t client) {
  return {1, client};
}
inline core::EnterRequest enter_by(std::uint64_t client, core::Sharing sharing = core::Sharing::exclusive) {
  return {.token = token_of(client),
          .ttl = core::Millis{100},
          .waiter = core::Waiter{client},
          .heartbeat = core::Round{7},
          .stay = core::Millis{1000},
          .max_ttl = kMaxTtl,
          .sharing = sharing};
}
inline core::JoinRequest join_by(std::uint64_t client, core::Sharing sharing) {
  return {.token = token_of(client), .ttl = core::Millis{100}, .sharing = sharing, .max_ttl = kMaxTtl};
}
inline core::RemoveRequest release_by(std::uint64_t client) {
  return {.token = token_of(client), .waiter = core::Waiter{client}, .max_ttl = kMaxTtl};
}

struct LockDriver {
  struct Message {
    std::uint64_t client;
    core::HandOverMessage hand_over;
    bool with_check;
  };

  core::Reply does(const core::Request& request) {
    return execute(
        record, request, now,
        [this](core::Waiter waiter, const core::HandOverMessage& hand_over, bool with_check) {
          const auto client = static_cast<std::uint64_t>(waiter);
          if (gone.contains(client)) return false;
          messages.push_back({client, hand_over, with_check});
          return true;
        },
        scripts);
  }
  [[nodiscard]] std::vector<std::uint64_t> waiting() const {
    std::vector<std::uint64_t> clients;
    if (record.queue)
      for (const auto& [arrival, waiter] : in_order(*record.queue))
        clients.push_back(static_cast<std::uint64_t>(waiter));
    return clients;
  }

  Scripts scripts;
  LockRecord record;
  core::Micros now{1'700'000'000'000'000};
  std::set<std::uint64_t> gone;  // clients that are not subscribed to their messages
  std::vector<Message> messages;
};

}  // namespace redlock::record
