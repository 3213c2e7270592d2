// Logs what observe/observed_calls.h does not report. At the level `trace`, it logs failed attempts that will
// be repeated. For operators there are three kinds of lines, each at most once a minute, however many calls
// and leases are affected:
//   - outage: calls wait, and nobody can get a lock because no majority of the nodes votes;
//   - overload: calls time out while they wait for the send window;
//   - danger: a lease cannot be extended, and will be lost unless the nodes recover.
//
// Tokens are secret, so they are never logged as a whole.
#pragma once

#include <optional>
#include <string>

#include "lock/client/calls/session_slot.h"
#include "lock/client/context/reporter.h"
#include "lock/client/interface/types.h"
#include "lock/core/base/time.h"
#include "lock/core/messages/action.h"

namespace redlock::client {

class LockLog {
 public:
  // `config` and `reporter` must outlive this object.
  LockLog(const ClientConfig& config, const Reporter& reporter) : config_(config), reporter_(reporter) {}

  // If this returns false, nobody reads the log. Then do not call trace(): composing a line takes more CPU
  // time than getting a lock.
  [[nodiscard]] bool enabled() const { return static_cast<bool>(config_.log); }

  // Logs an attempt that failed and will be repeated.
  void trace(const SessionSlot& slot, const core::Action& action) const;
  // Call this after each step of a session. Logs an outage or a danger if there is one, unless one of the
  // same kind was logged within the last minute.
  void check(const SessionSlot& slot, core::Instant now) {
    if (enabled() || (config_.report_outage && slot.call != nullptr && !slot.call->deadline.at()))
      check_outage(slot, now);
    if (enabled()) check_danger(slot, now);
  }
  // Call this when a call times out without having been sent.
  void overload(core::Instant now);
  // Call this when a thread waits without limit for a lock that it seems to hold itself. Logs only once.
  void self_deadlock(std::string_view name);
  // Call this when any lock is granted. It ends the current outage, if there is one.
  void granted() { outage_.reset(); }

 private:
  struct Outage {
    core::Instant seen;    // when a call last failed because of the outage
    core::Instant log_at;  // do not log the outage before this time
  };

  void check_outage(const SessionSlot& slot, core::Instant now);
  void check_danger(const SessionSlot& slot, core::Instant now);
  [[nodiscard]] std::string name_of(const SessionSlot& slot) const;

  const ClientConfig& config_;
  const Reporter& reporter_;
  std::optional<Outage> outage_;
  std::optional<core::Instant> silent_until_;  // do not log another danger before this time
  core::Instant next_overload_;                // the same for an overload
  bool has_reported_deadlock_ = false;
};

}  // namespace redlock::client
