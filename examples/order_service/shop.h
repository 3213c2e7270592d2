// Sells. The order of the steps is what keeps the shop right: docs/use/order-service.md explains each of
// them.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "answer.h"
#include "database/connections.h"
#include "order.h"
#include "redlock/lock_manager.h"
#include "switches.h"

namespace shop {

class Shop {
 public:
  // All references must outlive the shop. See sell() in sale.h for `pause`. An order waits at most
  // `stock_wait` for its products; then the customer is asked to try again.
  Shop(redlock::LockManager& locks, Connections& database, Switches& switches,
       std::chrono::milliseconds pause, std::chrono::milliseconds stock_wait)
      : locks_(locks), database_(database), switches_(switches), pause_(pause), stock_wait_(stock_wait) {}

  // Any thread may call this. Throws a Refusal if nothing was sold, and Interrupted if the database is away.
  Answer place(const Order& order);

 private:
  Answer place_under_locks(const Order& order, const Safeguards& with);
  Answer sell_once(const Order& order, redlock::MultiLease& stock, const Safeguards& with);
  redlock::MultiLease lock(const std::vector<std::string>& names, redlock::AcquireOptions options,
                           const Refusal& if_taken);
  std::optional<Answer> earlier(const Order& order);

  redlock::LockManager& locks_;
  Connections& database_;
  Switches& switches_;
  const std::chrono::milliseconds pause_;
  const std::chrono::milliseconds stock_wait_;
};

}  // namespace shop
