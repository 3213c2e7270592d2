#include "databases/postgresql/handles.h"

#include <utility>

namespace redlock::postgresql {

void Handles::closed() {
  if (--open_ != 0 || !none_) return;
  const auto none = std::exchange(none_, nullptr);
  none();
}

Timer::Timer(uv_loop_t* loop, Handles& handles, std::function<void()> fired)
    : handles_(handles), fired_(std::move(fired)) {
  uv_timer_init(loop, &timer_);
  timer_.data = this;
  handles_.opened();
}

void Timer::start(std::uint64_t ms) {
  uv_timer_start(
      &timer_, [](uv_timer_t* timer) { static_cast<Timer*>(timer->data)->fired_(); }, ms, 0);
}

void Timer::close() {
  uv_close(reinterpret_cast<uv_handle_t*>(&timer_),
           [](uv_handle_t* handle) { static_cast<Timer*>(handle->data)->handles_.closed(); });
}

bool Socket::watch(int descriptor, int events) {
  if (poll_ != nullptr && descriptor != descriptor_) close();
  if (poll_ == nullptr) {
    auto* const made = new uv_poll_t{};
    if (uv_poll_init(loop_, made, descriptor) != 0) {
      delete made;
      return false;
    }
    poll_ = made;
    poll_->data = this;
    descriptor_ = descriptor;
    events_ = 0;
    handles_.opened();
  }
  if (events == events_) return true;
  events_ = events;
  return uv_poll_start(poll_, events, [](uv_poll_t* poll, int status, int) {
           auto* const self = static_cast<Socket*>(poll->data);
           if (status < 0) self->events_ = 0;  // libuv has stopped watching
           self->ready_();
         }) == 0;
}

void Socket::pause() {
  if (poll_ != nullptr) uv_poll_stop(poll_);
  events_ = 0;
}

void Socket::close() {
  if (poll_ == nullptr) return;
  auto* const poll = std::exchange(poll_, nullptr);
  poll->data = &handles_;
  uv_close(reinterpret_cast<uv_handle_t*>(poll), [](uv_handle_t* handle) {
    auto* const handles = static_cast<Handles*>(handle->data);
    delete reinterpret_cast<uv_poll_t*>(handle);
    handles->closed();
  });
}

}  // namespace redlock::postgresql
