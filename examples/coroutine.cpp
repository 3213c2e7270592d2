// Three coroutines on one loop and one thread take the same lock, one after the other.
//   usage: coroutine URL...
#include <redlock/async_client.h>
#include <uv.h>

#include <chrono>
#include <coroutine>
#include <exception>
#include <iostream>
#include <optional>
#include <utility>

namespace {

// The smallest possible coroutine type: it starts at once and frees itself when it ends. A program with a
// coroutine library uses the type of that library instead.
struct Detached {
  struct promise_type {
    Detached get_return_object() { return {}; }
    std::suspend_never initial_suspend() noexcept { return {}; }
    std::suspend_never final_suspend() noexcept { return {}; }
    void return_void() {}
    void unhandled_exception() { std::terminate(); }
  };
};

struct Sellers {
  int running = 3;
  int failed = 0;
};

// The pointers must stay valid until the coroutine ends. Here they point to variables of main().
Detached sell(std::optional<redlock::AsyncClient>* client, int seller, Sellers* sellers) {
  auto lease = co_await (*client)->acquire("stock:42", {.wait = std::chrono::seconds(30)});
  if (lease) {
    std::cout << "seller " << seller << " has the lock for " << lease->valid_for().count() << " ms\n";
    const auto extended = co_await lease->extend();
    if (!extended) {
      std::cerr << extended.error().message() << '\n';
      ++sellers->failed;
    }
    if (const auto released = co_await lease->release()) std::cout << to_string(*released) << '\n';
  } else {
    std::cerr << lease.error().message() << '\n';
    ++sellers->failed;
  }
  if (--sellers->running == 0) client->reset();  // closes the client's handles, so that the loop ends
}

}  // namespace

int main(int argc, char** argv) {
  redlock::ClientOptions options;
  options.nodes.assign(argv + 1, argv + argc);  // redis://10.0.0.1, redis://10.0.0.2, ...
  uv_loop_t* const loop = uv_default_loop();
  auto created = redlock::AsyncClient::create(loop, options);
  if (!created) {
    std::cerr << created.error().message() << '\n';
    return 64;
  }
  std::optional<redlock::AsyncClient> client(std::move(*created));

  Sellers sellers;
  for (int seller = 1; seller <= 3; ++seller) sell(&client, seller, &sellers);
  uv_run(loop, UV_RUN_DEFAULT);
  if (uv_loop_close(loop) != 0) return 70;
  return sellers.failed == 0 ? 0 : 75;
}
