// If a handle is still open when finish() closes the loop, the library has a bug. The process then ends,
// since the leak would otherwise go unnoticed.
#include "lock/net/engine.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "lock/core/base/assert.h"
#include "lock/core/base/failure.h"
#include "lock/net/configure.h"
#include "lock/os/descriptors.h"

#ifdef __SANITIZE_THREAD__
extern "C" void __sanitizer_syscall_pre_impl_close(long descriptor);
#endif

namespace redlock::net {
namespace {

Error cannot_start(const char* what, int status) {
  return core::error(ErrorCode::overloaded, std::string(what) + ": " + uv_strerror(status));
}

}  // namespace

expected<std::unique_ptr<Engine>, Error> Engine::create(const ClientOptions& options, Purpose purpose) {
  auto configuration = configure(options, purpose != Purpose::locks);
  if (!configuration) return unexpected<Error>(std::move(configuration.error()));
  configuration->host.read_only = purpose == Purpose::reading;
  std::unique_ptr<Engine> engine(new Engine);
  engine->labels_ = configuration->client.node_labels;
  engine->machine_ = configuration->client.machine;

  os::occupy_standard_descriptors();
  if (const int status = uv_loop_init(&engine->loop_); status != 0)
    return unexpected<Error>(cannot_start("cannot create the event loop", status));
  engine->open_ = true;
  uv_timer_init(&engine->loop_, &engine->limit_);
  engine->limit_.data = engine.get();
  engine->host_.emplace(&engine->loop_, std::move(*configuration));
  return engine;
}

Engine::~Engine() {
  if (!open_) return;
  host_->close();
  finish();
}

bool Engine::run_until(const std::function<bool()>& over, std::optional<core::Millis> limit) {
  limit_passed_ = false;
  // libuv counts the time until a timer is due from the time that the loop has cached. If the loop has not
  // run for a while, that time is old. New timers would then fire too early, and others too late.
  uv_update_time(&loop_);
  if (limit) {
    const auto on_limit = [](uv_timer_t* timer) noexcept {
      static_cast<Engine*>(timer->data)->limit_passed_ = true;
    };
    uv_timer_start(&limit_, on_limit, static_cast<std::uint64_t>(limit->count()), 0);
  }
  bool is_over = over();
  while (!is_over && !limit_passed_) {
    const bool alive = uv_run(&loop_, UV_RUN_ONCE) != 0;
    is_over = over();
    if (!alive) break;  // no handle is open, so the result of `over` cannot change
  }
  uv_timer_stop(&limit_);
  return is_over;
}

void Engine::run_now() {
  uv_update_time(&loop_);
  uv_run(&loop_, UV_RUN_NOWAIT);
}

core::Millis Engine::rests_for() {
  uv_update_time(&loop_);
  const int left = uv_backend_timeout(&loop_);
  return left < 0 ? core::Millis::max() : core::Millis{left};
}

void Engine::finish() {
  while (!host_->is_closed()) {
    host_->check_drained();
    uv_run(&loop_, UV_RUN_ONCE);
  }
  uv_close(reinterpret_cast<uv_handle_t*>(&limit_), nullptr);
  uv_run(&loop_, UV_RUN_DEFAULT);
  open_ = false;
#ifdef __SANITIZE_THREAD__
  // libuv closes these by a system call that ThreadSanitizer does not see. It would report a race as soon as
  // another thread gets one of their numbers.
  for (const int descriptor :
       {loop_.backend_fd, loop_.signal_pipefd[0], loop_.signal_pipefd[1], loop_.async_io_watcher.fd})
    __sanitizer_syscall_pre_impl_close(descriptor);
#endif
  REDLOCK_ASSERT(uv_loop_close(&loop_) == 0);
}

}  // namespace redlock::net
