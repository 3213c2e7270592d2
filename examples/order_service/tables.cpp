#include "tables.h"

#include <sstream>

#include "number.h"
#include "order.h"

namespace shop {

void create_tables(Database& database) {
  const std::string id(database.dialect().id);
  const std::string serial_key(database.dialect().serial_key);
  const std::vector<std::string> tables{
      // fence: the largest fencing token of any holder so far
      "stock (product " + id + " PRIMARY KEY, quantity BIGINT NOT NULL, fence BIGINT NOT NULL)",
      // created: milliseconds since 1970
      "orders (id " + serial_key + ", customer " + id + " NOT NULL, created BIGINT NOT NULL)",
      "order_lines (order_id BIGINT NOT NULL, product " + id +
          " NOT NULL, count BIGINT NOT NULL, PRIMARY KEY (order_id, product))",
      // A line for each change of the stock, with what was left after it.
      "ledger (id " + serial_key + ", product " + id +
          " NOT NULL, order_id BIGINT NOT NULL, \"change\" BIGINT NOT NULL, balance BIGINT NOT NULL)",
      // The requests that were successful, and their answers.
      "requests (customer " + id + " NOT NULL, request_no " + id + " NOT NULL, business_type " + id +
          " NOT NULL, digest TEXT NOT NULL, status BIGINT NOT NULL, answer TEXT NOT NULL, "
          "PRIMARY KEY (customer, request_no, business_type))",
      // The safeguards that somebody took away in a demo.
      "switches (missing " + id + " PRIMARY KEY)"};
  for (const std::string& table : tables) database.run("CREATE TABLE IF NOT EXISTS " + table);
}

void open_shop(Database& database, const std::string& stock) {
  Transaction transaction(database, true);
  for (const std::string table : {"stock", "orders", "order_lines", "ledger", "requests", "switches"})
    database.run("DELETE FROM " + table);
  std::istringstream list(stock);
  for (std::string each; std::getline(list, each, ',');) {
    const auto equals = each.find('=');
    const std::string product = each.substr(0, equals);
    const auto quantity =
        number(equals == std::string::npos ? "" : each.substr(equals + 1), 0, 1'000'000'000);
    if (!is_id(product) || !quantity) throw std::invalid_argument("'" + each + "' is not like teapot=100");
    database.run("INSERT INTO stock (product, quantity, fence) VALUES (?, ?, 0)", {product, *quantity});
  }
  transaction.commit();
}

void refill(Database& database) {
  Transaction transaction(database, true);
  // Whoever sells something changes the stock, too. So this waits for the orders that are being written, and
  // new ones wait for us. Only then the next statements see all of them.
  database.run("UPDATE stock SET fence = fence");
  database.run(
      "UPDATE stock SET quantity = quantity +"
      " (SELECT COALESCE(SUM(l.count), 0) FROM order_lines l WHERE l.product = stock.product)");
  // One by one: to delete all orders, MariaDB would also wait for the new ones, which wait for us.
  for (const Row& row : database.run("SELECT DISTINCT order_id FROM order_lines").rows)
    database.run("DELETE FROM orders WHERE id = ?", {std::stoll(row[0])});
  for (const std::string table : {"order_lines", "ledger", "requests"}) database.run("DELETE FROM " + table);
  transaction.commit();
}

}  // namespace shop
