// Three Asio coroutines on a thread pool take the same lock, and abandon their work if it is lost.
//   usage: asio_service URL...
#include <redlock/asio.h>

#include <exception>
#include <iostream>

namespace {

using namespace std::chrono_literals;

asio::awaitable<void> work(const redlock::Lease& lease) {
  asio::steady_timer timer(co_await asio::this_coro::executor, 50ms);
  co_await timer.async_wait(asio::use_awaitable);
  // On a busy pool, the cancellation may still be queued although the lease has expired.
  if (lease.valid_for() == 0ms) co_return;
  std::cout << "sold one\n";
}

asio::awaitable<void> sell(redlock::LockManager& manager) {
  const redlock::AsioLocks locks(co_await asio::this_coro::executor, manager);
  const auto sold = co_await locks.with_lock("stock:42", {.wait = 30s}, work);
  if (!sold) std::cerr << sold.error().message() << '\n';
}

void report(const std::exception_ptr& thrown) {
  try {
    if (thrown) std::rethrow_exception(thrown);
  } catch (const std::exception& error) {
    std::cerr << "the sale failed: " << error.what() << '\n';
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
  for (int i = 0; i < 3; ++i) asio::co_spawn(pool, sell(*manager), report);
  pool.join();
}
