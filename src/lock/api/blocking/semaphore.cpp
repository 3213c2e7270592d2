// The public class Semaphore. Each permit is a lease, which any thread may release.
#include "redlock/semaphore.h"

#include <utility>

#include "lock/api/blocking/thread_leases.h"
#include "lock/core/api/lock_request.h"

namespace redlock {

using std::chrono::milliseconds;

Semaphore::Semaphore(const LockManager& manager, std::string name, int permits, MutexOptions options)
    : permits_(std::make_unique<detail::ThreadLeases>(
          manager.acquirer(std::move(name), std::move(options.acquire), {.permits = permits}),
          options.patience)) {}

Semaphore::~Semaphore() = default;

void Semaphore::acquire() {
  permits_->acquire();
}

bool Semaphore::try_acquire() {
  return try_acquire_within(milliseconds{0});
}

bool Semaphore::try_acquire_within(milliseconds wait) {
  return permits_->try_acquire(wait);
}

void Semaphore::release() noexcept {
  permits_->release(true);
}

std::size_t Semaphore::held() const {
  return permits_->size();
}

std::stop_token Semaphore::lost() const {
  return permits_->lost();
}

milliseconds Semaphore::valid_for() const {
  return permits_->valid_for();
}

std::optional<std::uint64_t> Semaphore::fencing_token() const {
  return permits_->fencing_token();
}

}  // namespace redlock
