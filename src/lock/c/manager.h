// A LockManager whose calls and leases have numbers, and whose callbacks become events.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <shared_mutex>
#include <stop_token>
#include <string>
#include <unordered_map>
#include <variant>
#include <vector>

#include "lock/c/credential_requests.h"
#include "lock/c/event_queue.h"
#include "lock/c/settings.h"
#include "lock/os/process.h"
#include "redlock/lock_manager.h"

namespace redlock::c {

constexpr redlock_status status_of(ErrorCode code) {
  return static_cast<redlock_status>(code) + 1;
}

class Manager {
 public:
  static expected<std::shared_ptr<Manager>, Error> open(Settings settings);
  // Call this before the object is destroyed.
  void close();
  // Like close(), but leaves the locks to expire, since their work may still be running.
  void abandon();
  [[nodiscard]] bool has_abandoned_locks() const { return has_abandoned_locks_; }
  [[nodiscard]] bool may_use_openssl() const { return may_use_openssl_; }
  [[nodiscard]] bool in_own_process() const { return process_ == os::process_id(); }

  // Gets the result of a blocking call instead of events(), and must exist until then. It has no shared
  // owner, because an application's ThreadSanitizer cannot see our reference counts.
  using Reply = EventQueue*;

  // `options` must be valid. `lock` must be new to all managers.
  expected<void, Error> acquire(redlock_lock lock, const std::vector<std::string>& names,
                                const redlock_options& options, Reply reply);
  // These fail if the manager has no such lock, or if it must have been granted and is not.
  bool cancel(redlock_lock lock);
  std::optional<std::chrono::milliseconds> valid_for(redlock_lock lock);
  bool release(redlock_lock lock, Reply reply);

  EventQueue& events() { return events_; }
  CredentialRequests& credentials() { return *credentials_; }

  std::unordered_map<std::string, std::string> settings_by_name;  // for redlock_get_setting()

 private:
  struct Lock {
    std::uint64_t tag = 0;
    bool has_events = true;
    std::stop_source cancellation;
    // A single lock is no MultiLease, which would reveal its token and so keep it from passing to the next
    // caller.
    std::optional<std::variant<Lease, MultiLease>> lease;
    std::optional<std::stop_callback<std::function<void()>>> on_loss;
  };
  using Locks = std::unordered_map<redlock_lock, Lock>;

  template <class Held>
  void on_answer(redlock_lock lock, expected<Held, Error> result, EventQueue& receiver);

  const os::ProcessId process_ = os::process_id();
  bool may_use_openssl_ = false;
  std::atomic<bool> has_abandoned_locks_ = false;
  EventQueue events_;
  // Shared with the threads that ask, which may outlive the manager.
  std::shared_ptr<CredentialRequests> credentials_ = std::make_shared<CredentialRequests>(events_);
  std::mutex mutex_;  // protects locks_ and is_abandoning_
  Locks locks_;
  bool is_abandoning_ = false;
  std::shared_mutex closing_;  // protects manager_; the loop thread never takes it
  std::optional<LockManager> manager_;
};

}  // namespace redlock::c
