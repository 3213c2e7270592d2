// The threads of chaos_worker take locks through this interface, so they do the same work with every client.
// A client is the library (library_locks.cpp, async_locks.cpp), or another one in a process of its own
// (adapter_locks.cpp).
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "event_log.h"
#include "redlock/detached.h"
#include "redlock/options.h"
#include "redlock/result.h"

namespace redlock::chaos {

using std::chrono::milliseconds;

struct Wanted {
  std::string name;
  milliseconds ttl{0};
  milliseconds wait{0};
  bool watchdog = true;
  bool fencing = false;
  Sharing sharing = Sharing::none;
  std::stop_token stop;
  // Adopt this lease, which was released, instead of acquiring the lock. With `release_again`, release it by
  // its token first, if the client has such a call.
  std::optional<Detached> former{};
  bool release_again = false;
};

// A lease. Its destructor releases the lock without waiting for an answer.
class Held {
 public:
  virtual ~Held() = default;
  // Both reveal the token, so the library will not pass the lease to the next caller. token() returns as much
  // of it as identifies the lease. Only the library has a whole_token().
  [[nodiscard]] virtual std::string token() const { return whole_token().to_string().substr(0, 16); }
  [[nodiscard]] virtual Token whole_token() const { return {}; }
  [[nodiscard]] virtual std::optional<std::uint64_t> fence() const = 0;
  // Returns the time on CLOCK_MONOTONIC at which the lease will end unless it is extended. The result may be
  // up to a millisecond too early, but never too late. Returns nothing once the lease has ended.
  [[nodiscard]] virtual std::optional<Us> until() const = 0;
  // Calls `lost` once, in any thread, when the client reports that the lease is lost. Does not call it after
  // release(). `lost` must not block.
  virtual void watch(std::function<void()> lost) = 0;
  virtual std::optional<Detached> detach() { return std::nullopt; }  // only with LockManager
  virtual bool extend() = 0;
  virtual std::string release() = 0;  // returns released, already_gone or unknown
};

// acquire() fails with this error if another client is used and its process has ended.
inline constexpr std::string_view kAdapterEnded = "adapter_ended";

class Locks {
 public:
  virtual ~Locks() = default;
  // On failure, returns the client's own name for the error, such as contended or no_quorum.
  virtual expected<std::unique_ptr<Held>, std::string> acquire(const Wanted& wanted) = 0;
  // A second client with connections of its own, if this kind of client has one.
  virtual Locks& rival() { return *this; }
  [[nodiscard]] virtual std::string client() const = 0;
  // Returns whether the client extends leases by itself. If not, the caller extends them.
  [[nodiscard]] virtual bool has_watchdog() const = 0;
  [[nodiscard]] virtual bool can_extend() const = 0;
  [[nodiscard]] virtual bool can_fence() const = 0;
};

// library_locks() uses LockManager, async_locks() uses AsyncClient. Errors are one line.
expected<std::unique_ptr<Locks>, std::string> library_locks(ClientOptions options);
expected<std::unique_ptr<Locks>, std::string> async_locks(ClientOptions options);
// Starts `command` in a shell, with the nodes in REDLOCK_NODES, and uses it as a lock client. The command
// must speak the protocol of chaos/adapters/README.md.
expected<std::unique_ptr<Locks>, std::string> adapter_locks(const std::string& command,
                                                            const std::vector<std::string>& nodes);

}  // namespace redlock::chaos
