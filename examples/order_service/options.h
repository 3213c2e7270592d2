// The command line.
#pragma once

#include <chrono>
#include <string>

#include "safeguards.h"

namespace shop {

inline constexpr auto kUsage = R"(Sells from a stock over HTTP, in any number of instances.

usage: order_service --database URL [OPTION]...
       order_service --database URL --stock PRODUCT=QUANTITY,... init

  --database URL      sqlite:PATH, postgresql://USER@HOST:PORT/NAME or the same with mariadb, mysql
  --listen HOST:PORT  where to serve HTTP, and a page for the browser; default: 127.0.0.1:8081
  --demo              lets everybody who opens the page switch the safeguards, and refill the stock
  --without NAME,...  takes safeguards away, to show what they are for: lock, condition, fencing,
                      unique-key, transaction, commit-before-release, requestNo
  --pause MS          waits between reading the stock and selling, as a slow service does
  --wait MS           how long an order may wait for the locks of its products; default: 2000
  --strict-order      serves all instances in the order of arrival, which is slower
  init                deletes all orders, fills the stock and ends

REDLOCK_NODES in the environment has the URLs of the lock's nodes, with commas between them. One
database is enough, for instance the service's own.
ORDER_DATABASE_PASSWORD has the password of the database.
)";

struct Options {
  std::string host = "127.0.0.1";
  int port = 8081;
  std::string database;
  Safeguards with;
  bool demo = false;
  std::chrono::milliseconds pause{0};
  std::chrono::milliseconds wait{2000};
  bool strict_order = false;
  bool init = false;
  bool help = false;
  std::string stock;
};

// Throws std::invalid_argument if the command line is wrong.
Options options(int argc, char** argv);

}  // namespace shop
