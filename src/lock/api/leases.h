// The bookkeeping of leases, which the blocking and the asynchronous API share. A LeaseRecord is what a
// holder knows about its lease. HeldLeases keeps the records up to date with what the client reports.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "lock/api/linked_list.h"
#include "lock/client/interface/types.h"
#include "lock/core/base/failure.h"
#include "lock/core/vote/validity.h"
#include "lock/os/clocks.h"
#include "lock/os/process.h"
#include "lock/os/system.h"

namespace redlock::detail {

// The lock is held for at least the returned time.
inline std::chrono::milliseconds time_until(core::Instant end) {
  return core::reported_validity(core::remaining(end, os::read_clocks()));
}

inline unexpected<Error> empty_lease() {
  return core::failure(ErrorCode::lost, "the lease is empty");
}

// The caller allocates the record before the first request. It is freed when neither the holder nor the
// client uses it.
class LeaseRecord : public ListItem<LeaseRecord> {
 public:
  explicit LeaseRecord(LockName lock_name) : name(std::move(lock_name)) {}
  ~LeaseRecord() { os::happens_after(&mutex_); }

  // ---- set before the holder gets the lease, then constant
  const LockName name;
  client::Granted grant;
  std::stop_source lost{std::nostopstate};  // a call that fails needs no state

  // ---- for any thread
  client::KeyFate keys;
  // Set by release_now(), to free the lock at once. After a normal release, the nodes keep the lock until
  // `min_hold` is over.
  bool frees_at_once = false;
  // Set when the holder gives up the lease. From then on, `lost` is not signalled. It needs no mutex, because
  // in a child after fork, the copy of the mutex may be locked for ever.
  std::atomic<bool> given_up = false;

  // 0 once the lease is over.
  [[nodiscard]] std::chrono::milliseconds valid_for() const {
    const std::lock_guard lock(mutex_);
    return over_ || seen_expired_ ? std::chrono::milliseconds{0} : time_until(valid_until_);
  }
  // The token for a holder that has just read `valid_for`. After a pause, the loop has yet to signal `lost`.
  // In the last millisecond of the lease, this waits for that millisecond to pass.
  [[nodiscard]] std::stop_token lost_token(std::chrono::milliseconds valid_for, bool has_loop) const;
  // For a lease that is over.
  [[nodiscard]] Error why_lost(bool in_own_process) const;
  // Call this before the holder gets any token. From now on, the lease does not pass to another caller.
  [[nodiscard]] Token reveal_token() const {
    revealed_.store(true, std::memory_order_relaxed);
    return grant.token;
  }
  // A child after fork has a copy of the lease, and may read the token there.
  [[nodiscard]] client::TokenIs token_is() const {
    const bool revealed = revealed_.load(std::memory_order_relaxed) || forks_.happened();
    return revealed ? client::TokenIs::revealed : client::TokenIs::secret;
  }
  // Call this after the lease has ended. It runs the callbacks, which may call any function of the library.
  void tell_holder() {
    if (!given_up) lost.request_stop();
  }

  // ---- for the holder. An empty lease has no record, so `lease` may be null.
  static const std::string& name_of(const LeaseRecord* lease);
  static const std::vector<NodeReport>& nodes_of(LeaseRecord* lease);

  // ---- only for the thread that runs the loop
  client::CallId call;
  std::unique_ptr<const Error> loss;  // as the client reported it; others may read it under the mutex
  void set_loss(Error&& why);

 private:
  friend class HeldLeases;

  [[nodiscard]] bool is_in_last_millisecond() const;

  std::vector<NodeReport> nodes_;  // made from `grant` when the holder first asks
  mutable std::atomic<bool> revealed_ = false;
  mutable std::atomic<bool> seen_expired_ = false;  // final, even if an extension is reported later
  const os::ForkWatch forks_;
  bool held_ = false;  // it is in the list of HeldLeases
  // Protects valid_until_ and over_. valid_until_ has the times of two clocks, too much for an atomic.
  mutable std::mutex mutex_;
  core::Instant valid_until_;
  bool over_ = false;
};

// The granted leases that are not yet released, detached or lost. Only the thread that runs the loop may use
// it.
class HeldLeases {
 public:
  explicit HeldLeases(const ClientOptions& options) : has_log_(static_cast<bool>(options.log)) {}

  // Returns the events to pass to Client::acquire(). After a loss, `on_lost` must see to
  // LeaseRecord::tell_holder().
  template <class Lease, class OnLost>
  client::LeaseEvents events_for(const std::shared_ptr<Lease>& lease, OnLost on_lost) {
    client::LeaseEvents events;
    events.keys = {lease, &lease->keys};
    // `keys` owns the record. Without a copy of that pointer, this function needs no allocation.
    events.extended = [&record = *lease](core::Instant until) { static_cast<void>(extend(record, until)); };
    events.lost = [this, lease, on_lost](Error why) {
      lose(*lease, std::move(why));
      on_lost(lease);
    };
    return events;
  }
  // After close(), the lease is lost at once. The client releases its lock.
  void add(LeaseRecord& lease, client::Granted&& grant);
  // Takes the result of an extension, and returns it. The nodes may have extended a lease that has ended
  // since.
  static expected<core::Instant, Error> extend(LeaseRecord& lease, expected<core::Instant, Error> until);
  // Call this when the holder releases or detaches the lease.
  void remove(LeaseRecord& lease);
  // Ends all leases, and tells their holders. It must come before the client releases their locks.
  void close();

  [[nodiscard]] bool is_closed() const { return closed_; }
  [[nodiscard]] const LinkedList<LeaseRecord>& list() const { return list_; }

 private:
  void end(LeaseRecord& lease);
  void lose(LeaseRecord& lease, Error&& why);

  const bool has_log_;
  core::Instant next_report_;  // of a loss on stderr
  LinkedList<LeaseRecord> list_;
  bool closed_ = false;
};

// ---- for the leases of several locks

std::vector<std::string> names_of(const core::LockRequest& request);
std::vector<Token> tokens_of(const LeaseRecord& lease);
// Returns what another process needs to adopt each lock of the common lease `all`. Empties `names` and
// `tokens`.
std::vector<Detached> detach_each(const Detached& all, std::vector<std::string>& names,
                                  std::vector<Token>& tokens);

}  // namespace redlock::detail
