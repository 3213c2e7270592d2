// One of several processes that sell from the same stock. The stock is a plain file without any protection of
// its own. To sell an item, a process reads how many are left, waits a moment, and writes one less. If
// several processes do that at once, they sell the same item twice. The lock allows only one of them between
// the read and the write.
//
// A file cannot refuse a late write. If this process is paused between its last check of the lease and the
// write, an item can still be sold twice. Real stock belongs in a database that checks fencing tokens
// (docs/concepts/fencing.md).
//
//   sell STOCK_FILE REQUESTS [--without-lock]      reads the nodes from REDLOCK_NODES
//
// Prints four numbers on one line: items sold, items requested, failures (no lock, or the lock was lost
// before the sale), and the longest wait for the lock in milliseconds. Stops when the stock is empty.
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <iostream>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>

#include "redlock/redlock.h"

namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

constexpr auto kWorkTime = 20ms;
constexpr auto kMaxWriteTime = 100ms;

class Stock {
 public:
  explicit Stock(std::string path) : path_(std::move(path)) {}
  [[nodiscard]] int left() const {
    int n = 0;
    if (!(std::ifstream(path_) >> n)) fail("read");
    return n;
  }
  // Writes a new file and renames it over the old one, so that a reader never sees an incomplete number.
  void set(int n) const {
    const std::string temporary = path_ + "." + std::to_string(getpid());
    const bool is_written = !(std::ofstream(temporary) << n << '\n' << std::flush).fail();
    if (!is_written || std::rename(temporary.c_str(), path_.c_str()) != 0) fail("write");
  }

 private:
  [[noreturn]] void fail(const std::string& action) const {
    throw std::runtime_error("cannot " + action + " the stock in " + path_);
  }

  std::string path_;
};

enum class Sale { sold, sold_out, lease_too_short };

// `lease` is null without the lock.
Sale sell_one(const Stock& stock, const redlock::Lease* lease) {
  const int left = stock.left();
  if (left <= 0) return Sale::sold_out;
  std::this_thread::sleep_for(kWorkTime);
  // valid_for() reads the clock, so it notices if this process was paused.
  if (lease != nullptr && lease->valid_for() < kMaxWriteTime) return Sale::lease_too_short;
  stock.set(left - 1);
  return Sale::sold;
}

struct Totals {
  int sold = 0;
  int requested = 0;
  int failed = 0;
  Clock::duration longest_wait{0};
};

Totals sell_without_lock(const Stock& stock, int requests) {
  Totals totals;
  while (totals.requested < requests) {
    ++totals.requested;
    if (sell_one(stock, nullptr) == Sale::sold_out) break;
    ++totals.sold;
  }
  return totals;
}

Totals sell_under_lock(redlock::LockManager& manager, const Stock& stock, int requests) {
  Totals totals;
  while (totals.requested < requests) {
    ++totals.requested;
    const auto requested_at = Clock::now();
    const auto sale = manager.with_lock("stock", {.ttl = 5s, .wait = 30s}, [&](const redlock::Lease& lease) {
      totals.longest_wait = std::max(totals.longest_wait, Clock::now() - requested_at);
      return sell_one(stock, &lease);
    });
    if (sale == Sale::sold_out) break;
    if (sale == Sale::sold) {
      ++totals.sold;
    } else {
      ++totals.failed;
      std::cerr << "sell: " << (sale ? "the lease was about to expire" : sale.error().message()) << '\n';
    }
  }
  return totals;
}

}  // namespace

int main(int argc, char** argv) try {
  if (argc < 3) {
    std::cerr << "usage: sell STOCK_FILE REQUESTS [--without-lock]\n";
    return 64;
  }
  const Stock stock(argv[1]);
  const int requests = std::atoi(argv[2]);
  Totals totals;
  if (argc > 3 && std::string(argv[3]) == "--without-lock") {
    totals = sell_without_lock(stock, requests);
  } else {
    const char* const nodes = std::getenv("REDLOCK_NODES");
    auto manager = redlock::LockManager::create({.nodes = {nodes == nullptr ? "" : nodes}});
    if (!manager) {
      std::cerr << "sell: " << manager.error().message() << '\n';
      return 64;
    }
    totals = sell_under_lock(*manager, stock, requests);
  }
  const auto wait = std::chrono::duration_cast<std::chrono::milliseconds>(totals.longest_wait);
  std::cout << totals.sold << ' ' << totals.requested << ' ' << totals.failed << ' ' << wait.count() << '\n';
  return 0;
} catch (const std::runtime_error& error) {
  std::cerr << "sell: " << error.what() << '\n';
  return 74;
}
