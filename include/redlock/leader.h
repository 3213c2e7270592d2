// Finds and watches a leader, which is the client that holds a lock exclusively. A candidate publishes its
// address as AcquireOptions::value; see LockManager::campaign().
//
// The answer is advisory. The leader may have changed by the time you act on it, and a crashed leader is
// reported until its lock expires. Use it to route requests. Only a Lease tells a process that it leads.
//
// These calls only read. Any thread may make them, and each has its own connections.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>

#include "redlock/error.h"
#include "redlock/export.h"
#include "redlock/options.h"
#include "redlock/result.h"

namespace redlock {

// The members after `token` are empty until the leader has stored them. One with a value does that at once,
// and others at their first extension. With lock=session, they stay empty.
struct Leader {
  std::string token;                             // of its lease
  std::string value{};                           // AcquireOptions::value
  std::optional<std::uint64_t> fencing_token{};  // with AcquireOptions::fencing
  std::string host{};                            // HolderIdentity::host

  friend bool operator==(const Leader&, const Leader&) = default;
};

// The leader, or no value if there is none. An error means that the nodes could not tell: no_quorum, denied.
using LeaderResult = expected<std::optional<Leader>, Error>;

// Asks the nodes once. Further errors: invalid, overloaded.
REDLOCK_API LeaderResult find_leader(const ClientOptions& options, std::string_view name);

// Blocks until `stop` is requested. Calls `changed` on this thread with the current state, and then within
// half a second of each change on the nodes. It polls ten times a second, so it may skip a shorter state. An
// outage is reported as a change, and the call reconnects by itself. Errors: invalid, overloaded.
REDLOCK_API expected<void, Error> watch_leader(const ClientOptions& options, std::string_view name,
                                               const std::function<void(const LeaderResult&)>& changed,
                                               const std::stop_token& stop = {});

}  // namespace redlock
