// The part of an order that happens in the database. shop.h calls it while it holds the locks.
#pragma once

#include <chrono>
#include <optional>

#include "answer.h"
#include "database/database.h"
#include "order.h"
#include "redlock/multi_lease.h"
#include "safeguards.h"

namespace shop {

// Logs that this safeguard prevented a mistake.
void saved_by(std::string_view safeguard, const Order& order);

// The answer to an earlier request with the same number, if that was successful. Throws a Refusal if the
// earlier request asked for something else.
std::optional<Answer> earlier_answer(Database& database, const Order& order);

// Throws a Refusal if a product does not exist, or if there are too few of it.
void check_stock(Database& database, const Order& order);

// Sells the items of the order in one transaction, together with the answer. Otherwise it throws a Refusal,
// and nothing has changed. `lock` is the lock of all products; it is empty if the safeguard is missing.
// `pause` is how long that takes at least, as in a slow service; half of it passes inside the transaction.
Answer sell(Database& database, const Order& order, redlock::MultiLease& lock, const Safeguards& with,
            std::chrono::milliseconds pause);

}  // namespace shop
