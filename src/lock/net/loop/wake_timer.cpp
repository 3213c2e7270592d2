// With nearly every call, a busy client asks to be woken later than before. The timer then keeps its earlier
// time, since starting it again would cost work. When it fires too early, it is started again for the
// remaining time.
#include "lock/net/loop/wake_timer.h"

#include <algorithm>
#include <utility>

#include "lock/os/clocks.h"

namespace redlock::net {

WakeTimer::WakeTimer(uv_loop_t* loop, Lifetime& lifetime, std::function<void()> wake)
    : lifetime_(lifetime), wake_(std::move(wake)), precise_(loop, [this] { on_precise_timer(); }) {
  uv_timer_init(loop, &timer_);
  timer_.data = this;
  lifetime_.add();
}

void WakeTimer::set(std::optional<core::Instant> at) {
  at_ = at;
  if (at_) arm();
}

void WakeTimer::arm() {
  auto* handle = reinterpret_cast<uv_handle_t*>(&timer_);
  if (uv_is_closing(handle) != 0) return;
  const core::Micros left = std::clamp<core::Micros>(core::remaining(*at_, os::read_clocks()),
                                                     core::Micros{0}, core::Micros{kMaxBlind});
  const core::Micros target = os::transport_clock() + left;
  if (uv_is_active(handle) != 0 && armed_for_ <= target) return;
  armed_for_ = target;
  uv_timer_start(
      &timer_, [](uv_timer_t* timer) noexcept { static_cast<WakeTimer*>(timer->data)->on_timer(); },
      os::timer_ms(left), 0);
  precise_.start(left);
}

void WakeTimer::on_precise_timer() {
  uv_timer_stop(&timer_);
  on_timer();
}

void WakeTimer::on_timer() {
  if (!at_) return;
  if (!core::passed(*at_, os::read_clocks())) return arm();
  at_.reset();
  wake_();
  // Before 1.45, libuv runs a timer that is due again at once, so passing deadlines would keep it from
  // polling.
  if (uv_is_active(reinterpret_cast<uv_handle_t*>(&timer_)) != 0 && uv_timer_get_due_in(&timer_) == 0)
    uv_timer_start(&timer_, timer_.timer_cb, 1, 0);
}

void WakeTimer::close() {
  at_.reset();
  lifetime_.add();
  precise_.close([this] { lifetime_.drop(); });
  uv_close(reinterpret_cast<uv_handle_t*>(&timer_),
           [](uv_handle_t* handle) noexcept { static_cast<WakeTimer*>(handle->data)->lifetime_.drop(); });
}

}  // namespace redlock::net
