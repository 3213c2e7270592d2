// What a LockManager needs from simulated nodes and their clock, which src/testing provides in place of the
// event loop. Any thread may call every function.
//
// redlock::testing is a static library that calls into the shared one. So the types of this file, including
// core::LockRequest, may change only with the SONAME.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "lock/core/api/lock_request.h"
#include "redlock/error.h"
#include "redlock/export.h"
#include "redlock/lock_manager.h"
#include "redlock/options.h"
#include "redlock/token.h"

namespace redlock::detail {

// A call that acquires or adopts locks, and later its lease. The members are set when the call succeeds.
struct SimulatedLease {
  std::vector<Token> tokens;  // in the order of the names
  std::optional<std::uint64_t> fencing_token;
};

class Simulation {
 public:
  using ManagerId = std::size_t;
  using AcquireCallback = std::function<void(std::optional<Error>)>;

  // Does not check the options, since most of them describe real nodes.
  REDLOCK_API static LockManager make_manager(std::shared_ptr<Simulation> simulation, ClientOptions options);

  virtual ~Simulation() = default;

  // ---- managers
  virtual ManagerId open(const ClientOptions& options) = 0;
  // Ends the manager's calls with `closed`, and its leases as lost.
  virtual void close(ManagerId manager) = 0;
  // Runs `callback` on the manager's thread. Returns false, without effect, if the manager is closed.
  virtual bool post(ManagerId manager, std::function<void()> callback) = 0;
  // Whether this thread is running a callback, in which calls must not block.
  [[nodiscard]] virtual bool in_callback() const = 0;

  // ---- calls
  // Creates a call without starting it. The caller watches request.options.stop, and calls cancel().
  virtual std::shared_ptr<SimulatedLease> prepare(ManagerId manager, const core::LockRequest& request,
                                                  std::function<void(Error)> on_lost) = 0;
  virtual std::optional<Error> acquire(SimulatedLease& call) = 0;
  // The result and the thread of `done` are as for post().
  virtual bool acquire_async(SimulatedLease& call, AcquireCallback done) = 0;
  // May come before the call starts. Has no effect once the call has its result.
  virtual void cancel(SimulatedLease& call) = 0;

  // ---- leases
  [[nodiscard]] virtual std::chrono::milliseconds valid_for(const SimulatedLease& lease) const = 0;
  virtual std::optional<Error> extend(SimulatedLease& lease,
                                      std::optional<std::chrono::milliseconds> ttl) = 0;
  // If the nodes hang, waits for them for at most `timeout`.
  virtual Released release(SimulatedLease& lease, bool at_once, std::chrono::microseconds timeout) = 0;
  virtual void detach(SimulatedLease& lease) = 0;
};

}  // namespace redlock::detail
