// Three Asio coroutines on a thread pool take the same lock, and abandon their work if it is lost.
//   usage: asio_service URL...
#include <redlock/asio.h>

#include <asio/experimental/awaitable_operators.hpp>
#include <iostream>

namespace {

using namespace std::chrono_literals;
using namespace asio::experimental::awaitable_operators;

// Must not throw: after an exception, Asio's || keeps waiting for its other operand, and the lock would stay
// held.
asio::awaitable<void> work() {
  try {
    asio::steady_timer timer(co_await asio::this_coro::executor, 50ms);
    co_await timer.async_wait(asio::use_awaitable);
    std::cout << "sold one\n";
  } catch (const std::exception& error) {
    std::cerr << "the sale was abandoned: " << error.what() << '\n';
  }
}

asio::awaitable<void> sell(redlock::LockManager& manager) {
  const redlock::AsioLocks locks(co_await asio::this_coro::executor, manager);
  auto lease = co_await locks.async_acquire("stock:42", {.wait = 30s}, asio::use_awaitable);
  if (lease) {
    co_await (work() || locks.async_wait_lost(*lease, asio::use_awaitable));
    co_await locks.async_release(std::move(*lease), asio::use_awaitable);
  } else {
    std::cerr << lease.error().message() << '\n';
  }
}

}  // namespace

int main(int argc, char** argv) {
  auto manager = redlock::LockManager::create({.nodes = {argv + 1, argv + argc}});
  if (!manager) {
    std::cerr << manager.error().message() << '\n';
    return 64;
  }
  asio::thread_pool pool(2);
  for (int i = 0; i < 3; ++i) asio::co_spawn(asio::make_strand(pool), sell(*manager), asio::detached);
  pool.join();
}
