// What a visitor can see: the stock, the latest orders, and who holds the locks.
#pragma once

#include "answer.h"
#include "database/database.h"
#include "redlock/options.h"

namespace shop {

// What is left and what was sold: [{"product": "teapot", "quantity": 42, "sold": 58}, ...]
Json stock(Database& database);

// The newest orders first: [{"order": 17, "customer": "c7", "created": 1766480000000, "items": [...]}, ...]
Json orders(Database& database, std::int64_t limit);

// The locks of products that are held now: [{"name": "order:stock:teapot", "holder": "order_service on app7,
// pid 4711", "held_ms": 12, "waiting": 3}, ...]. A member is null if it is unknown.
Json locks(Database& database, const redlock::ClientOptions& nodes);

}  // namespace shop
