// What callers of a Client pass and get: ids, results, callbacks and the settings.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "lock/client/interface/key_fate.h"
#include "lock/client/interface/reports.h"
#include "lock/core/api/lock_request.h"
#include "lock/core/base/failure.h"
#include "lock/core/base/time.h"
#include "lock/core/guard/guard.h"
#include "lock/core/lease/cohort.h"
#include "lock/core/messages/request.h"
#include "redlock/lease.h"
#include "redlock/name.h"
#include "redlock/options.h"
#include "redlock/token.h"

namespace redlock::client {

// Identifies a call of acquire or adopt until it is answered, or a lease (Granted::call) until it is
// released, lost or detached. A lease need not have the id of its call.
struct CallId {
  std::uint32_t slot = 0;
  std::uint32_t generation = 0;
  friend bool operator==(const CallId&, const CallId&) = default;
};

// The lease of one lock, or the common lease of several, which ends for all of them together.
struct Granted {
  CallId call;
  Token token;  // of the first lock
  core::Instant valid_until;
  core::Fencing fencing = core::kNoFencing;  // set if the caller wants one, or the adopted lease has one
  Reports nodes;                             // the nodes' answers about the first lock
  std::vector<Token> all{};                  // for several locks, their tokens in the order of the names
  bool was_passed = false;                   // another caller of its cohort had the lease before
  bool is_adopted = false;

  [[nodiscard]] std::span<const Token> tokens() const { return all.empty() ? std::span(&token, 1) : all; }
};

// Converts a fencing token from the form of src/lock/core, where 0 means none, to that of the public API.
inline std::optional<std::uint64_t> from_fencing(core::Fencing value) {
  if (value == core::kNoFencing) return std::nullopt;
  return static_cast<std::uint64_t>(value);
}
// Converts a fencing token from the form of the public API to that of src/lock/core.
inline core::Fencing to_fencing(std::optional<std::uint64_t> value) {
  return static_cast<core::Fencing>(value.value_or(core::kNoFencing));
}

using core::TokenIs;

// What the callback of a release waits for. The keys are removed either way.
enum class ReleaseWait : std::uint8_t {
  result,       // the answers of a majority, for up to a quarter of the ttl
  node_timeout  // the same, but no longer than until a majority is late
};

using AcquireCallback = std::function<void(expected<Granted, Error>)>;
// Called after an extension. Gets the new end of the lease's validity, or an error.
using ExtendCallback = std::function<void(expected<core::Instant, Error>)>;
using ReleaseCallback = std::function<void(Released, const Reports&)>;
using TokenExtendCallback = std::function<void(expected<core::Instant, Error>, std::vector<NodeReport>)>;
// The result of an extension by the watchdog.
struct WatchdogExtension {
  std::string_view key;  // valid only during the call
  core::Instant valid_until;
  core::Micros took{0};
  std::optional<ErrorCode> failure{};
};
struct LeaseEvents {
  std::function<void(core::Instant)> extended;  // called when the watchdog extends; gets the new end
  // Called at most once. Keys that are still valid stay until the lease is released (by_token/lost_keys.h).
  std::function<void(Error)> lost;
  // For the user's observer: called for each extension by the watchdog. It must not call the client.
  std::function<void(const WatchdogExtension&)> watchdog{};
  std::shared_ptr<KeyFate> keys{};  // set if another thread may detach the lease while the client ends it
};

struct ClientConfig {
  std::vector<std::string> node_labels;
  std::string machine;  // this host's name, for the list of voting nodes (lock/core/guard/voter_list.h)
  std::string prefix;
  core::Millis max_ttl{30000};
  core::Guard::Setup guard;               // without `nodes` and `max_ttl`, which the client fills in
  core::NodeSet without_replica_proof{};  // the nodes with replica_proof=off
  bool waiting_line = false;  // use the nodes' wait queues; the host then sets `waiter` to a random value
  core::Waiter waiter = core::kNobody;  // this client's constant id in wait queues; kNobody: do not use them
  bool cohorts = true;                  // a released lease may pass to a caller of this client
  std::size_t max_waiters_per_name = 10000;
  std::size_t max_pending_calls = 100000;
  std::function<void(LogLevel, std::string_view)> log;  // may be empty
  LogLevel log_level = LogLevel::trace;                 // less important lines are not composed
  std::shared_ptr<Observer> observer;                   // may be null
  // Without `log`: gets the line about an outage if a call waits without a time limit. May be empty.
  std::function<void(std::string_view)> report_outage;
  // What core::holder_identity() returns for this process. Empty: store no notes about who holds a lock.
  std::string holder;
  // For the first so many locks of this client, the holder note is stored at the grant, not at the first
  // extension.
  int early_notes = 0;
  std::string guessed_server{};  // the detail of errors about unusable nodes; see options::guessed_server()
  // The only node is a database with ?lock=session. It frees a lock when the client's connection ends, and
  // supports neither shared locks nor min_hold nor adopting a lease.
  bool session_locks = false;
  // dev=true. The guard is off, but the host sends its checks (lock/core/guard/development.h).
  bool development = false;
  // For errors; see lock/config/node_mode.h.
  std::string conversion_advice{};
  std::string first_contact_advice{};
};

}  // namespace redlock::client
