#include "shop.h"

#include <optional>
#include <utility>

#include "sale.h"

namespace shop {
namespace {

using namespace std::chrono_literals;

constexpr auto kTtl = 5s;          // after a crash, a product is locked for this long
constexpr auto kRequestWait = 1s;  // for the answer to the first click
constexpr int kAttempts = 3;       // if the connection to the database breaks

}  // namespace

Answer Shop::place(const Order& order) {
  try {
    return place_under_locks(order, switches_.now());
  } catch (const Refusal&) {
    // Do not refuse what was sold. The first click may have bought the last item.
    if (auto first = earlier(order)) return *first;
    throw;
  }
}

Answer Shop::place_under_locks(const Order& order, const Safeguards& with) {
  // A second click waits here for the answer to the first one.
  redlock::MultiLease request;
  if (with.lock)
    request = lock({"order:request:" + order.type + ':' + order.customer + ':' + order.request_no},
                   {.wait = kRequestWait, .request_id = order.request_no},
                   Refusal(409, "a request with this requestNo is in progress"));
  if (with.request_no) {
    if (auto first = earlier(order)) {
      saved_by("requestNo", order);
      return *first;
    }
  }
  // If something is sold out, there is no reason to wait for its lock.
  database_.read([&](Database& database) { return check_stock(database, order); });

  redlock::MultiLease stock;
  std::vector<std::string> products;
  for (const Item& item : order.items) products.push_back("order:stock:" + item.product);
  if (with.lock)
    stock = lock(products, {.wait = stock_wait_, .fencing = true, .request_id = order.request_no},
                 Refusal(429, "many customers want this; try again"));
  return sell_once(order, stock, with);
}  // The locks are released here, after the commit.

// Tries again if the connection to the database breaks, but never sells twice.
Answer Shop::sell_once(const Order& order, redlock::MultiLease& stock, const Safeguards& with) {
  for (int attempt = 1;; ++attempt) {
    try {
      return database_.use([&](Database& database) { return sell(database, order, stock, with, pause_); });
    } catch (const Interrupted&) {
      // Perhaps the commit took effect, and only the confirmation was lost.
      if (auto first = earlier(order)) return *first;
      if (attempt == kAttempts) throw;
    }
  }
}

// Takes all locks or none.
redlock::MultiLease Shop::lock(const std::vector<std::string>& names, redlock::AcquireOptions options,
                               const Refusal& if_taken) {
  options.ttl = kTtl;
  auto lease = locks_.acquire_all(names, std::move(options));
  if (lease) return std::move(*lease);
  const auto why = lease.error().code;
  if (why == redlock::ErrorCode::contended || why == redlock::ErrorCode::overloaded) throw if_taken;
  throw Refusal(503, "no locks at the moment");
}

std::optional<Answer> Shop::earlier(const Order& order) {
  return database_.read([&](Database& database) { return earlier_answer(database, order); });
}

}  // namespace shop
