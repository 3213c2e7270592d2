// Reports what happens to a client's locks and nodes, for metrics, logs and traces. Derive a class from
// Observer, and set ClientOptions::observer. The component redlock::prometheus has an observer that counts
// (prometheus.h).
//
//   struct Slow : redlock::Observer {
//     void on_lock(const redlock::LockEvent& event) override {
//       if (event.kind == redlock::LockEventKind::acquired && event.waited > 1s) report(event.name);
//     }
//   };
//
// Without an observer, a client allocates nothing and measures nothing for it.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "redlock/error.h"
#include "redlock/export.h"
#include "redlock/lease.h"

namespace redlock {

enum class LogLevel : std::uint8_t;

// What happened to a lock.
enum class LockEventKind : std::uint8_t {
  requested,     // a call for the lock began
  acquired,      // the call got the lock, or adopted a detached lease
  refused,       // the call ended without the lock; `error` says why
  extended,      // a majority of the nodes extended the lease
  not_extended,  // an extension failed. The lease is still valid, and the client tries again
  released,      // the holder released the lock; `released` is the result, or is empty if nobody asked for it
  detached,      // the holder gave up the lease, and left the lock to another process
  lost           // the lease ended before the holder released it; `error` says why
};
[[nodiscard]] REDLOCK_API std::string_view to_string(LockEventKind kind);

// One event of one lock. For a call that takes several locks together, each of them gets its own events.
struct LockEvent {
  LockEventKind kind = LockEventKind::requested;
  std::string name;
  std::chrono::system_clock::time_point at;  // when it happened, by this machine's clock
  // The first 8 digits of the token, which `redlock inspect` shows as well. Empty before the lock is granted.
  // Successive leases have the same token if the lock passes directly from caller to caller.
  std::string token;
  std::string request_id;  // AcquireOptions::request_id
  std::string note;        // AcquireOptions::note

  std::chrono::microseconds waited{0};     // from the call until it got the lock or gave up
  std::chrono::microseconds held{0};       // from the grant until this event
  std::chrono::microseconds valid_for{0};  // how long the lease is valid after this event, or was before it
  std::chrono::microseconds took{0};       // for extended and not_extended: how long that took
  std::optional<Released> released{};      // only for released
  std::optional<ErrorCode> error{};        // for refused, not_extended and lost
  std::string message{};                   // for refused and lost: Error::message()

  // The state of the client after this event.
  std::size_t locks_held = 0;
  std::size_t calls_waiting = 0;  // calls that have no result yet
};

// How important the event is in a log: a loss is a warning, for instance. LogLevel is in options.h.
[[nodiscard]] REDLOCK_API LogLevel log_level(const LockEvent& event);
// Returns the event as one line of text, such as
// "lock stock:42: acquired after 12ms, valid for 9s (token 9f86d081)".
[[nodiscard]] REDLOCK_API std::string to_string(const LockEvent& event);

// The state of one node, as the client sees it. The client reports it when it changes, and every second while
// the guard is on.
struct NodeEvent {
  std::string node;  // NodeUrl::label(), never a password
  bool connected = false;
  bool votes = false;          // connected, and the guard counts its votes
  std::uint64_t connects = 0;  // how often the client has connected to it
  // How long the node took to answer the guard. Empty if it was not asked, or did not answer.
  std::optional<std::chrono::microseconds> round_trip{};

  int voting = 0;  // how many nodes vote now
  int quorum = 0;  // how many must vote
};

// The functions must not throw, and must not use the client. The client calls them one after the other, never
// at the same time:
//   - AsyncClient calls them on its loop's thread. They must not block.
//   - LockManager calls them on a thread of their own. So a slow observer delays no lock. If it falls behind
//     by more than 10 000 events, the manager drops events, and reports their number. The manager's
//     destructor waits for the observer to finish, but at most 200 ms.
class REDLOCK_API Observer {
 public:
  Observer() = default;
  Observer(const Observer&) = delete;
  Observer& operator=(const Observer&) = delete;
  virtual ~Observer();

  virtual void on_lock(const LockEvent& event);
  virtual void on_node(const NodeEvent& event);
  virtual void on_dropped(std::uint64_t events);

  // If true, the client writes no lines about lock events to ClientOptions::log, because this observer logs
  // them itself.
  [[nodiscard]] virtual bool logs_locks() const;
};

}  // namespace redlock
