// Leader election: a loop around an acquisition and the work under its lease.
#include <condition_variable>
#include <mutex>
#include <utility>

#include "lock/api/blocking/manager_core.h"
#include "lock/os/descriptors.h"
#include "redlock/lock_manager.h"

namespace redlock {
namespace {

void pause_campaign(const std::stop_token& stop) {
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable_any().wait_for(lock, stop, std::chrono::seconds{1}, [] { return false; });
}

}  // namespace

expected<void, Error> LockManager::campaign(std::string_view name, AcquireOptions options,
                                            const std::function<void(const Lease&, std::stop_token)>& work) {
  if (!work) return core::failure(ErrorCode::invalid, "the leader's function is empty");
  const std::shared_ptr<detail::ManagerCore> manager = core_;  // another thread may destroy this object
  const auto serve_term = [&](const Lease& lease) {
    std::stop_source term;
    const auto end_term = [&term] { term.request_stop(); };
    const std::stop_callback on_loss(lease.lost(), end_term);
    const std::stop_callback on_stop(options.stop, end_term);
    if (!term.stop_requested()) work(lease, term.get_token());
  };
  std::optional<ErrorCode> previous;
  for (bool is_first = true;; is_first = false) {
    // The first attempt does not wait, or a standby could take an `invalid` days later for a mistake in its
    // own configuration. By then, a single node may be the cause.
    options.wait = is_first ? std::optional(core::Millis{0}) : std::nullopt;
    auto served =
        run_under(acquire_from(manager, name, AcquireOptions(options), {.retries = true}), serve_term);
    if (served || options.stop.stop_requested()) return {};
    const ErrorCode code = served.error().code;
    // Without a stop, only testing::World cancels a call: one that could never end.
    if (code == ErrorCode::closed || code == ErrorCode::wrong_thread || code == ErrorCode::cancelled ||
        (code == ErrorCode::invalid && is_first))
      return served;
    if (is_first) continue;
    const bool is_new = std::exchange(previous, code) != code;
    if (code == ErrorCode::lost) continue;
    if (is_new && !manager->options().log)
      os::print_in_background("redlock: " + served.error().message() + "; the campaign continues\n");
    pause_campaign(options.stop);
  }
}

}  // namespace redlock
