// The core of a LockManager in a unit test. It executes commands on the calling thread, by passing them to
// simulated nodes (simulation.h).
#include <memory>
#include <stop_token>
#include <utility>

#include "lock/api/blocking/manager_core.h"
#include "lock/api/blocking/simulation.h"

namespace redlock::detail {
namespace {

void note_grant(LeaseState& lease) {
  lease.grant.all = lease.simulated->tokens;
  lease.grant.token = lease.grant.all.front();
  lease.grant.fencing = client::to_fencing(lease.simulated->fencing_token);
}

class SimulatedCore final : public ManagerCore {
 public:
  SimulatedCore(std::shared_ptr<Simulation> simulation, ClientOptions given)
      : ManagerCore(std::move(given)),
        simulation_(std::move(simulation)),
        id_(simulation_->open(options())) {}

  // A child after fork, such as that of a death test, has its own copy of the nodes.
  [[nodiscard]] bool in_own_process() const override { return true; }
  [[nodiscard]] bool on_loop_thread() const override { return simulation_->in_callback(); }
  [[nodiscard]] core::Millis valid_for(const LeaseState& lease) const override {
    return simulation_->valid_for(*lease.simulated);
  }

  std::optional<Error> ask(ThreadCall& call, const std::stop_token& stop) override {
    if (on_loop_thread()) return wrong_thread_error();
    if (call.command.kind == Command::Kind::acquire) {
      SimulatedLease& prepared = prepare(call.command.lease, *call.request);
      const std::stop_callback on_stop(stop, [&] { simulation_->cancel(prepared); });
      call.error = simulation_->acquire(prepared);
      if (!call.error) note_grant(*call.command.lease);
    } else if (call.command.kind == Command::Kind::extend) {
      call.error = simulation_->extend(*call.command.lease->simulated, call.ttl);
    } else {
      const LeaseState& lease = *call.command.lease;
      call.released = release(lease, lease.is_unlocked ? options().min_node_timeout : core::Micros::max());
    }
    return std::nullopt;
  }

  bool submit(std::unique_ptr<QueuedAcquire> owned) override {
    const std::shared_ptr<QueuedAcquire> call = std::move(owned);
    const core::LockRequest request = call->request();
    call->lease = std::make_shared<LeaseState>(shared_from_this(), request.name);
    SimulatedLease& prepared = prepare(call->lease, request);
    call->on_stop([simulation = simulation_, kept = call->lease->simulated] { simulation->cancel(*kept); });
    return simulation_->acquire_async(prepared, [call](std::optional<Error> error) {
      if (!error) note_grant(*call->lease);
      call->finish(std::move(error));
    });
  }

  bool submit_release(const std::shared_ptr<ThreadCall>& call) override {
    call->released = release(*call->command.lease);
    return simulation_->post(id_, [call] { call->on_answer(*call); });
  }

  bool post(Command& command) noexcept override {
    const auto lease = std::move(command.lease);  // the command is a part of it
    if (command.kind == Command::Kind::detach) {
      simulation_->detach(*lease->simulated);
    } else {
      release(*lease);
    }
    return true;
  }

  void shut_down() override { simulation_->close(id_); }

 private:
  SimulatedLease& prepare(const std::shared_ptr<LeaseState>& lease, const core::LockRequest& request) {
    lease->lost = std::stop_source();
    lease->simulated = simulation_->prepare(id_, request, [weak = std::weak_ptr(lease)](Error why) {
      const auto lost = weak.lock();
      if (!lost) return;
      lost->set_loss(std::move(why));
      lost->tell_holder();
    });
    return *lease->simulated;
  }
  Released release(const LeaseState& lease, core::Micros timeout = core::Micros{0}) {
    return simulation_->release(*lease.simulated, lease.frees_at_once, timeout);
  }

  const std::shared_ptr<Simulation> simulation_;
  const Simulation::ManagerId id_;
};

}  // namespace

LockManager Simulation::make_manager(std::shared_ptr<Simulation> simulation, ClientOptions options) {
  return LockManager(std::make_shared<SimulatedCore>(std::move(simulation), std::move(options)));
}

}  // namespace redlock::detail
