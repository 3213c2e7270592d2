// Three Asio coroutines on a thread pool take the same lock, and abandon their work if it is lost.
//   usage: asio_service URL...
#include <redlock/asio.h>

#include <algorithm>
#include <array>
#include <exception>
#include <future>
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

asio::awaitable<bool> sell(redlock::LockManager& manager) {
  const redlock::AsioLocks locks(co_await asio::this_coro::executor, manager);
  const auto sold = co_await locks.with_lock("stock:42", {.wait = 30s}, work);
  if (!sold) std::cerr << sold.error().message() << '\n';
  co_return sold.has_value();
}

bool has_succeeded(std::future<bool>& sale) {
  try {
    return sale.get();
  } catch (const std::exception& error) {
    std::cerr << "the sale failed: " << error.what() << '\n';
    return false;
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
  std::array<std::future<bool>, 3> sales;
  for (auto& sale : sales) sale = asio::co_spawn(pool, sell(*manager), asio::use_future);
  pool.join();
  return std::ranges::all_of(sales, has_succeeded) ? 0 : 75;
}
