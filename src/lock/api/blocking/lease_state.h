// The state that a Lease shares with the event loop, which talks to the nodes. The calling thread allocates the state
// before the first request. It is freed when neither the Lease nor the loop uses it.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <utility>
#include <vector>

#include "lock/api/blocking/happens_before.h"
#include "lock/api/blocking/mailbox.h"
#include "lock/client/client.h"
#include "lock/core/base/time.h"
#include "redlock/error.h"
#include "redlock/name.h"
#include "redlock/token.h"

namespace redlock::detail {

class ManagerCore;

struct LeaseState {
  LeaseState(std::shared_ptr<ManagerCore> owner, LockName lock_name)
      : core(std::move(owner)), name(std::move(lock_name)) {
    cancel.kind = Command::Kind::cancel;
  }
  ~LeaseState() { happens_after(&mutex_); }

  // ---- set before the caller gets the lease, then constant
  const std::shared_ptr<ManagerCore> core;
  const LockName name;
  Token token;
  std::optional<std::uint64_t> fencing;
  client::Reports reports;
  std::vector<NodeReport> reports_listed;         // made from `reports` when the holder first asks
  std::stop_source on_give_up{std::nostopstate};  // created when the holder first asks

  // ---- used by any thread
  std::stop_source lost;
  client::KeyFate keys;

  [[nodiscard]] core::Micros left(core::Instant now) const {
    const std::lock_guard lock(mutex_);
    return over_ ? core::Micros{0} : core::remaining(valid_until_, now);
  }
  [[nodiscard]] bool is_over() const {
    const std::lock_guard lock(mutex_);
    return over_;
  }
  void set_valid_until(core::Instant until) {
    const std::lock_guard lock(mutex_);
    valid_until_ = until;
  }
  void end() {
    const std::lock_guard lock(mutex_);
    over_ = true;
  }
  // Call this after end(). It runs the callbacks, which may call any function of the library.
  void tell_holder() {
    if (!given_up_) lost.request_stop();
  }
  // Call this when the holder gives up the lease. From then on, `lost` is not signalled. This function must
  // not lock the mutex: in a child after fork, the copy of the mutex may be locked for ever.
  void give_up() noexcept;

  // ---- commands to the loop for which no caller waits; each is posted once at most
  Command cancel;
  Command ending;  // release or detach
  // Set by release_now(), before it posts the command, to free the lock at once. After a normal release, the
  // nodes keep the lock until `min_hold` is over.
  bool frees_at_once = false;

  // ---- only for the thread that runs the loop
  client::CallId call;
  LeaseState* previous = nullptr;  // links of the list of held leases
  LeaseState* following = nullptr;
  bool held = false;
  std::optional<Error> loss;  // why the lease was lost

 private:
  // Protects valid_until_ and over_. valid_until_ has the times of two clocks, too much for an atomic.
  mutable std::mutex mutex_;
  core::Instant valid_until_;
  bool over_ = false;
  std::atomic<bool> given_up_ = false;
};

}  // namespace redlock::detail
