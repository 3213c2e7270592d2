// The state that an AsyncClient and its leases share. It contains the client that talks to the nodes on the
// user's event loop. The state may outlive the AsyncClient: it exists until libuv has closed the client's
// handles, since libuv uses their memory until then.
#pragma once

#include <uv.h>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <unordered_set>
#include <utility>
#include <vector>

#include "lock/client/client.h"
#include "lock/net/configure.h"
#include "lock/net/hosted_client.h"
#include "lock/net/loop/process_id.h"
#include "redlock/async_client.h"
#include "redlock/name.h"

namespace redlock::detail {

struct AsyncLeaseState {
  AsyncLeaseState(std::shared_ptr<AsyncCore> owner, LockName lock_name)
      : core(std::move(owner)), name(std::move(lock_name)) {}

  const std::shared_ptr<AsyncCore> core;
  const LockName name;
  Token token;
  std::optional<std::uint64_t> fencing;
  client::Reports reports;
  std::vector<NodeReport> reports_listed;  // made from `reports` when the holder first asks
  core::Instant valid_until;
  client::CallId call;
  std::stop_source lost;
  client::KeyFate keys;
  bool over = false;
  // Set by release_now(), which frees the lock at once. After a normal release, the nodes keep the lock until
  // `min_hold` is over.
  bool frees_at_once = false;

  void end() {
    over = true;
    lost.request_stop();
  }
};

class AsyncCore : public std::enable_shared_from_this<AsyncCore> {
 public:
  static std::shared_ptr<AsyncCore> start(uv_loop_t* loop, ClientOptions options,
                                          net::Configuration configuration);
  AsyncCore(uv_loop_t* loop, ClientOptions options, net::Configuration configuration);

  [[nodiscard]] const ClientOptions& options() const { return options_; }
  // Also true in a child after fork: the child must not use its copy of the parent's client.
  [[nodiscard]] bool closing() const { return closing_ || net::process_id() != process_; }
  // Do not call this if closing() is true.
  client::Client& client() { return hosted_.client(); }

  // What to acquire: by default, a new lease on the whole lock. With `adopted`, take over a detached lease.
  // With `shared`, acquire a reader's share. With `permits`, acquire one permit of a lock that has this many.
  struct Wanted {
    std::optional<Detached> adopted{};
    bool shared = false;
    std::optional<int> permits{};
  };
  expected<AsyncCall, Error> acquire(std::string_view name, const Wanted& wanted, AcquireOptions options,
                                     AsyncClient::AcquireCallback done);
  expected<AsyncCall, Error> acquire_all(const std::vector<std::string>& names, AcquireOptions options,
                                         AsyncClient::AcquireAllCallback done);
  void cancel(AsyncCall call);
  expected<void, Error> extend(const std::shared_ptr<AsyncLeaseState>& lease,
                               std::optional<std::chrono::milliseconds> ttl, AsyncLease::ExtendCallback done);
  void release(AsyncLeaseState& lease, AsyncLease::ReleaseCallback done);
  expected<void, Error> release(std::string_view name, Token token, AsyncLease::ReleaseCallback done);
  void detach(AsyncLeaseState& lease);
  void shut_down();

 private:
  struct Waiting;

  [[nodiscard]] std::optional<Error> refusal(const AcquireOptions& options) const;
  // Returns a callback that passes its result on to `done`, unless the client ends before.
  client::ReleaseCallback until_released(AsyncLease::ReleaseCallback done);
  client::LeaseEvents events_of(const std::shared_ptr<AsyncLeaseState>& lease);
  expected<AsyncCall, Error> begun(const std::shared_ptr<Waiting>& waiting, const std::stop_token& stop,
                                   expected<client::CallId, Error> call);
  void granted(const std::shared_ptr<Waiting>& waiting, expected<client::Granted, Error> result);

  const pid_t process_;
  const ClientOptions options_;
  net::HostedClient hosted_;
  std::unordered_set<AsyncLeaseState*> held_;
  // The callbacks of releases that are not answered yet. If the client ends first, they get `unknown`.
  std::map<std::uint64_t, AsyncLease::ReleaseCallback> releasing_;
  std::uint64_t next_release_ = 0;
  bool closing_ = false;
  std::shared_ptr<AsyncCore> self_;
};

}  // namespace redlock::detail
