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
#include <string>
#include <utility>
#include <vector>

#include "lock/api/leases.h"
#include "lock/net/uv_host.h"
#include "lock/os/process.h"
#include "redlock/async_client.h"

namespace redlock::detail {

struct AsyncLeaseState : LeaseRecord {
  AsyncLeaseState(std::shared_ptr<AsyncCore> owner, LockName lock_name)
      : LeaseRecord(std::move(lock_name)), core(std::move(owner)) {}

  const std::shared_ptr<AsyncCore> core;
};

class AsyncCore : public std::enable_shared_from_this<AsyncCore> {
 public:
  static std::shared_ptr<AsyncCore> start(uv_loop_t* loop, ClientOptions options,
                                          net::Configuration configuration);
  AsyncCore(uv_loop_t* loop, ClientOptions options, net::Configuration configuration);

  [[nodiscard]] const ClientOptions& options() const { return options_; }
  // Also true in a child after fork: the child must not use its copy of the parent's client.
  [[nodiscard]] bool closing() const { return leases_.is_closed() || !in_own_process(); }
  [[nodiscard]] bool in_own_process() const { return os::process_id() == process_; }

  expected<AsyncCall, Error> acquire(std::string_view name, AcquireOptions&& options, const LockMode& mode,
                                     AsyncClient::AcquireCallback done);
  expected<AsyncCall, Error> acquire_all(const std::vector<std::string>& names, AcquireOptions&& options,
                                         AsyncClient::AcquireAllCallback done);
  void cancel(AsyncCall call);
  expected<void, Error> extend(const std::shared_ptr<AsyncLeaseState>& lease,
                               std::optional<std::chrono::milliseconds> ttl, AsyncLease::ExtendCallback done);
  expected<void, Error> release(AsyncLeaseState& lease, AsyncLease::ReleaseCallback done);
  expected<void, Error> release(std::string_view name, Token token, AsyncLease::ReleaseCallback done);
  void detach(AsyncLeaseState& lease);
  void shut_down();

 private:
  struct Waiting;

  static AsyncLease make_lease(std::shared_ptr<AsyncLeaseState> state) {
    return AsyncLease(std::move(state));
  }
  expected<AsyncCall, Error> begin(core::LockRequest&& request, AsyncClient::AcquireCallback done);
  // Returns a callback that passes its result on to `done`, unless the client ends before.
  client::ReleaseCallback until_released(AsyncLease::ReleaseCallback done);

  const os::ProcessId process_;
  const ClientOptions options_;
  net::UvHost host_;
  HeldLeases leases_;
  // The callbacks of releases that are not answered yet. If the client ends first, they get `unknown`.
  std::map<std::uint64_t, AsyncLease::ReleaseCallback> releasing_;
  std::uint64_t next_release_ = 0;
  std::shared_ptr<AsyncCore> self_;
};

}  // namespace redlock::detail
