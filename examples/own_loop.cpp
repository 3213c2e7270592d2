// Works under a lock on the program's own event loop, with callbacks: one step every 100 ms. It starts no
// thread, and nothing blocks.
//   usage: own_loop URL...
#include <redlock/async_client.h>
#include <uv.h>

#include <chrono>
#include <iostream>
#include <optional>
#include <utility>

namespace {

// The state that all callbacks share. Only the loop's thread uses it.
struct Work {
  std::optional<redlock::AsyncClient> client;
  redlock::AsyncLease lease;
  uv_timer_t timer{};
  int step = 0;
  int exit_code = 0;

  void on_acquired(redlock::expected<redlock::AsyncLease, redlock::Error> result) {
    if (!result) {
      std::cerr << result.error().message() << '\n';
      return finish(75);
    }
    lease = std::move(*result);
    uv_timer_start(
        &timer, [](uv_timer_t* handle) { static_cast<Work*>(handle->data)->on_timer(); }, 0, 100);
  }

  void on_timer() {
    if (lease.valid_for().count() == 0) return finish(76);
    if (++step <= 10) {
      std::cout << "step " << step << ", the lock is ours for " << lease.valid_for().count() << " ms\n";
      return;
    }
    uv_timer_stop(&timer);
    const auto started = lease.release([this](redlock::Released result) {
      std::cout << to_string(result) << '\n';
      finish(0);
    });
    if (!started) finish(76);
  }

  // Closes the timer and the client. The loop ends when the client has closed its handles, a few iterations
  // later.
  void finish(int code) {
    exit_code = code;
    uv_close(reinterpret_cast<uv_handle_t*>(&timer), nullptr);
    client.reset();
  }
};

}  // namespace

int main(int argc, char** argv) {
  redlock::ClientOptions options;
  options.nodes.assign(argv + 1, argv + argc);  // redis://10.0.0.1, redis://10.0.0.2, ...
  uv_loop_t* const loop = uv_default_loop();
  auto client = redlock::AsyncClient::create(loop, options);
  if (!client) {
    std::cerr << client.error().message() << '\n';
    return 64;
  }

  Work work;
  work.client = std::move(*client);
  uv_timer_init(loop, &work.timer);
  work.timer.data = &work;
  const auto on_acquired = [&work](auto result) { work.on_acquired(std::move(result)); };
  const auto started = work.client->acquire("stock:42", {.wait = std::chrono::seconds(30)}, on_acquired);
  if (!started) {
    std::cerr << started.error().message() << '\n';
    work.finish(64);
  }
  uv_run(loop, UV_RUN_DEFAULT);
  return uv_loop_close(loop) == 0 ? work.exit_code : 70;
}
