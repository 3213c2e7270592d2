// libuv calls prepare handles before it polls the sockets, and check handles after it. The poll normally
// waits until data arrives. An active idle handle prevents that, so a requested call is not delayed.
#include "lock/net/loop/iteration_end.h"

#include <utility>

namespace redlock::net {

IterationEnd::IterationEnd(uv_loop_t* loop, Lifetime& lifetime, End end)
    : lifetime_(lifetime), end_(std::move(end)) {
  uv_prepare_init(loop, &prepare_);
  uv_check_init(loop, &check_);
  uv_idle_init(loop, &idle_);
  prepare_.data = check_.data = idle_.data = this;
  uv_prepare_start(
      &prepare_, [](uv_prepare_t* handle) noexcept { static_cast<IterationEnd*>(handle->data)->run(false); });
  uv_check_start(&check_,
                 [](uv_check_t* handle) noexcept { static_cast<IterationEnd*>(handle->data)->run(true); });
  for (int i = 0; i < 3; ++i) lifetime_.add();
}

void IterationEnd::request() {
  requested_ = true;
  keep_running();
}

void IterationEnd::request_after_poll() {
  requested_after_poll_ = true;
  keep_running();
}

void IterationEnd::keep_running() {
  if (kept_running_ || closed_) return;
  kept_running_ = true;
  uv_idle_start(&idle_, [](uv_idle_t*) noexcept {});
}

void IterationEnd::run(bool after_poll) {
  if (closed_ || !(requested_ || (after_poll && requested_after_poll_))) return;
  requested_ = false;
  if (after_poll) requested_after_poll_ = false;
  end_(after_poll);
  // A callback often asks for the next lock. Send that request now, without waiting for another loop
  // iteration.
  if (after_poll && !closed_ && std::exchange(requested_, false)) end_(false);
  if (closed_ || requested_ || requested_after_poll_) return;
  kept_running_ = false;
  uv_idle_stop(&idle_);
}

void IterationEnd::close() {
  closed_ = true;
  const auto on_closed = [](uv_handle_t* handle) noexcept {
    static_cast<IterationEnd*>(handle->data)->lifetime_.drop();
  };
  uv_close(reinterpret_cast<uv_handle_t*>(&prepare_), on_closed);
  uv_close(reinterpret_cast<uv_handle_t*>(&check_), on_closed);
  uv_close(reinterpret_cast<uv_handle_t*>(&idle_), on_closed);
}

}  // namespace redlock::net
