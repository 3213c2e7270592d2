// Decides when to poll a database for a hand-over to this client, if no message would report it. Such a poll
// is an *inquiry*.
//
// The client sends a heartbeat every second. In between, its latest heartbeat is sent again, which usually
// only reads the lock's row. A hand-over should be noticed soon, but many waiting clients must not load the
// server. So:
//   - The first in the queue asks most often, and each client after it less. While the queue moves, a client
//     asks again when about half of those before it should have had their turn.
//   - The pauses grow with the time since the queue last moved. Locks that are held for a short time are
//     handed over quickly, and one that is held for long costs few requests.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "lock/core/base/time.h"
#include "lock/core/messages/reply.h"
#include "lock/core/messages/request.h"

namespace redlock::sql {

// All times are those of one steady clock.
class Inquiries {
 public:
  // Call this with each request that the client itself sends. A heartbeat starts or continues the wait for
  // the lock; any other request with its token ends the wait.
  void on_request(const std::string& key, const core::Request& request, core::Micros now);
  // Call this when the answer to a heartbeat says that another client has the lock. Plans the next inquiry.
  void on_refusal(const std::string& key, const core::EnterRequest& heartbeat, const core::Reply& reply,
                  core::Micros now);
  // The client no longer waits with this token: it has the lock, or gives up.
  void end(const std::string& key, Token token);
  // The connection has ended.
  void clear() { waiting_.clear(); }

  // When the next inquiry is due.
  [[nodiscard]] std::optional<core::Micros> deadline() const;
  // Returns the keys and heartbeats to send again now.
  std::vector<std::pair<std::string, core::EnterRequest>> take_due(core::Micros now);

 private:
  struct Waiting {
    core::EnterRequest heartbeat;
    core::Micros sent{0};   // when the client sent the heartbeat
    core::Micros asked{0};  // when it was last sent or repeated
    core::Micros pace{0};   // how long the queue last took to advance by one position
    std::uint64_t holder = 0;
    std::uint16_t rank = 0;
    std::optional<core::Micros> moved{};  // when holder or rank last changed
    std::optional<core::Micros> next{};   // empty while a heartbeat is unanswered
  };
  std::unordered_map<std::string, Waiting> waiting_;  // by the lock's key
};

}  // namespace redlock::sql
