#include "tests/model/tables/virtual_loop.h"

#include <algorithm>
#include <cstring>
#include <utility>

namespace redlock::sim {
namespace {

VirtualLoop* running_loop = nullptr;
constexpr unsigned kActive = 1;
constexpr unsigned kClosing = 2;

}  // namespace

void VirtualLoop::run(const std::function<void()>& work) {
  running_loop = this;
  work();
  while (is_busy && check->flags != kClosing) check->check_cb(check);
  for (const auto& closed : std::exchange(closing, {})) closed();
}

void VirtualLoop::post(core::Micros time, std::function<void()> work) {
  events.at(time, [this, work = std::move(work)]() mutable {
    due.push_back(std::move(work));
    run_due();
  });
}

void VirtualLoop::pause(core::Micros time) {
  paused_until = std::max(paused_until, events.now() + time);
  events.at(paused_until, [this] { run_due(); });
}

void VirtualLoop::run_due() {
  for (; !due.empty() && !is_dead && events.now() >= paused_until; due.pop_front()) run(due.front());
}

// These definitions take precedence over those of the shared library.
extern "C" {

int uv_prepare_init(uv_loop_t* loop, uv_prepare_t* prepare) {
  prepare->loop = loop;
  return 0;
}
int uv_prepare_start(uv_prepare_t* /*prepare*/, uv_prepare_cb /*cb*/) {
  return 0;
}
int uv_check_init(uv_loop_t* loop, uv_check_t* check) {
  check->loop = loop;
  return 0;
}
int uv_check_start(uv_check_t* check, uv_check_cb cb) {
  check->check_cb = cb;
  VirtualLoop::of(check->loop).check = check;
  return 0;
}
int uv_idle_init(uv_loop_t* loop, uv_idle_t* idle) {
  idle->loop = loop;
  return 0;
}
int uv_idle_start(uv_idle_t* idle, uv_idle_cb /*cb*/) {
  VirtualLoop::of(idle->loop).is_busy = true;
  return 0;
}
int uv_idle_stop(uv_idle_t* idle) {
  VirtualLoop::of(idle->loop).is_busy = false;
  return 0;
}
int uv_timer_init(uv_loop_t* loop, uv_timer_t* handle) {
  handle->loop = loop;
  return 0;
}
int uv_timer_start(uv_timer_t* handle, uv_timer_cb cb, std::uint64_t timeout, std::uint64_t /*repeat*/) {
  VirtualLoop& loop = VirtualLoop::of(handle->loop);
  handle->flags = kActive;
  handle->timer_cb = cb;
  loop.post(loop.now() + core::Millis{timeout} + core::Micros{1}, [handle, start = ++handle->start_id] {
    if (handle->flags != kActive || handle->start_id != start) return;
    handle->flags = 0;
    handle->timer_cb(handle);
  });
  return 0;
}
int uv_is_active(const uv_handle_t* handle) {
  return handle->flags == kActive ? 1 : 0;
}
int uv_is_closing(const uv_handle_t* handle) {
  return handle->flags == kClosing ? 1 : 0;
}
void uv_close(uv_handle_t* handle, uv_close_cb close_cb) {
  handle->flags = kClosing;
  VirtualLoop::of(handle->loop).closing.emplace_back([=] { close_cb(handle); });
}

int uv_random(uv_loop_t* /*loop*/, uv_random_t* /*req*/, void* buf, size_t buflen, unsigned /*flags*/,
              uv_random_cb /*cb*/) {
  for (std::size_t at = 0; at < buflen; at += sizeof(std::uint64_t)) {
    const std::uint64_t bits = running_loop->dice.next();
    std::memcpy(static_cast<char*>(buf) + at, &bits, std::min(sizeof bits, buflen - at));
  }
  return 0;
}
std::uint64_t uv_hrtime() {
  return static_cast<std::uint64_t>(running_loop->clock.read(running_loop->now()).count()) * 1000;
}
// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming): needed by the linker's --wrap
int __wrap_clock_gettime(clockid_t clock, timespec* time) {
  const core::Micros now = running_loop->busy_until = running_loop->now() + core::Micros{1};
  const auto micros = (clock == CLOCK_REALTIME ? kEpoch + now : running_loop->clock.read(now)).count();
  *time = {micros / 1'000'000, micros % 1'000'000 * 1000};
  return 0;
}
}

}  // namespace redlock::sim
