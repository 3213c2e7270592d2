#include "lock/client/loop/scheduler.h"

namespace redlock::client {

void Scheduler::arm() {
  if (timers_.empty()) return;  // no timer is left; a wake-up that was asked for earlier does no harm
  const core::Instant first = timers_.first_at();
  if (armed_ && armed_->boot <= first.boot && armed_->raw <= first.raw) return;
  armed_ = first;
  host_.wake_at(first);
}

void Scheduler::run_callbacks() {
  if (std::exchange(running_callbacks_, true)) return;
  while (!callbacks_.empty()) callbacks_.work_off([](CallbackTask& callback) { callback(); });
  running_callbacks_ = false;
}

}  // namespace redlock::client
