#include "sale.h"

#include <limits>
#include <thread>

#include "log.h"

namespace shop {
namespace {

// The last safeguard: the row keeps the largest fencing token, so it rejects a process whose lock has passed
// to another one, whatever that process believes about the stock.
constexpr auto kDeduct =
    "UPDATE stock SET quantity = quantity - ?, fence = ? WHERE product = ? AND quantity >= ? AND fence <= ?";

// Runs before the stock is read. From then on, an earlier holder's write is either visible or refused.
constexpr auto kStoreToken = "UPDATE stock SET fence = ? WHERE product = ? AND fence < ?";

struct Stock {
  std::int64_t quantity = 0;
  std::int64_t fence = 0;
};

Stock stock_of(Database& database, const std::string& product) {
  const auto found = database.run("SELECT quantity, fence FROM stock WHERE product = ?", {product});
  if (found.rows.empty()) throw Refusal(404, "no such product", {{"product", product}});
  return {std::stoll(found.rows[0][0]), std::stoll(found.rows[0][1])};
}

Refusal sold_out(const std::string& product, std::int64_t left) {
  return {409, "sold out", {{"product", product}, {"left", left}}};
}

// Takes an item from the stock, and returns how many are left.
std::int64_t deduct(Database& database, const Order& order, const Item& item, std::int64_t token,
                    const Safeguards& with) {
  using Limits = std::numeric_limits<std::int64_t>;
  const auto at_least = with.condition ? item.count : Limits::min();
  const auto newest = with.fencing && token != 0 ? token : Limits::max();
  const auto result = database.run(kDeduct, {item.count, token, item.product, at_least, newest});
  const Stock now = stock_of(database, item.product);
  if (result.changed == 1) return now.quantity;
  if (now.fence > newest) {
    saved_by("fencing", order);
    throw Refusal(503, "the lock was lost");
  }
  saved_by("condition", order);
  throw sold_out(item.product, now.quantity);
}

std::int64_t new_order(Database& database, const Order& order) {
  using namespace std::chrono;
  const std::int64_t now = duration_cast<milliseconds>(system_clock::now().time_since_epoch()).count();
  const auto inserted = database.run(
      "INSERT INTO orders (customer, created) VALUES (?, ?)" + std::string(database.dialect().returning_id),
      {order.customer, now});
  return inserted.rows.empty() ? inserted.new_key : std::stoll(inserted.rows.at(0).at(0));
}

// Returns false if there is a record of this request already. If another request with the same number is in
// its transaction, this waits for the end of it.
bool record(Database& database, const Order& order, const Answer& answer) {
  const Dialect& dialect = database.dialect();
  const std::string sql = std::string(dialect.insert) +
                          " INTO requests (customer, request_no, business_type, digest, status, answer)"
                          " VALUES (?, ?, ?, ?, ?, ?) " +
                          std::string(dialect.unless_there);
  const auto result = database.run(
      sql, {order.customer, order.request_no, order.type, order.digest(), answer.status, answer.body});
  return result.changed == 1;
}

}  // namespace

void saved_by(std::string_view safeguard, const Order& order) {
  log("safeguard " + std::string(safeguard) + " stopped request " + order.request_no + " of " +
      order.customer);
}

std::optional<Answer> earlier_answer(Database& database, const Order& order) {
  const auto found = database.run(
      "SELECT digest, status, answer FROM requests"
      " WHERE customer = ? AND request_no = ? AND business_type = ?",
      {order.customer, order.request_no, order.type});
  if (found.rows.empty()) return {};
  const Row& first = found.rows[0];
  if (first[0] != order.digest()) throw Refusal(422, "this requestNo was used for another request");
  return Answer{std::stoi(first[1]), first[2]};
}

void check_stock(Database& database, const Order& order) {
  for (const Item& item : order.items) {
    const Stock stock = stock_of(database, item.product);
    if (stock.quantity < item.count) throw sold_out(item.product, stock.quantity);
  }
}

Answer sell(Database& database, const Order& order, redlock::MultiLease& lock, const Safeguards& with,
            std::chrono::milliseconds pause) {
  const auto token = static_cast<std::int64_t>(lock.fencing_token().value_or(0));
  if (with.fencing && token != 0)
    for (const Item& item : order.items) database.run(kStoreToken, {token, item.product, token});
  check_stock(database, order);  // nobody else can change the stock now, as long as we hold the lock
  // After a crash, this tells which orders were in progress.
  log("selling to " + order.customer + " (request " + order.request_no + ')');
  std::this_thread::sleep_for(pause / 2);

  Transaction transaction(database, with.transaction);
  const std::int64_t id = new_order(database, order);
  Json items = Json::array();
  Json left = Json::object();
  for (const Item& item : order.items) left[item.product] = deduct(database, order, item, token, with);
  // Releasing here is a common mistake: other transactions see the old stock until the commit.
  if (!with.commit_before_release) lock.release();
  std::this_thread::sleep_for(pause / 2);
  for (const Item& item : order.items) {
    const auto balance = left[item.product].get<std::int64_t>();
    database.run("INSERT INTO order_lines (order_id, product, count) VALUES (?, ?, ?)",
                 {id, item.product, item.count});
    database.run("INSERT INTO ledger (product, order_id, \"change\", balance) VALUES (?, ?, ?, ?)",
                 {item.product, id, -item.count, balance});
    items.push_back({{"product", item.product}, {"count", item.count}});
  }
  Answer answer{200, Json{{"order", id}, {"items", items}, {"left", left}}.dump()};

  // The answer is written with the order, so there is never one without the other.
  if (!record(database, order, answer) && with.unique_key) {
    saved_by("unique-key", order);
    throw Refusal(409, "a request with this requestNo is in progress");
  }
  // If this process was paused, its lease may have expired.
  if (with.fencing && lock && lock.valid_for().count() == 0) {
    saved_by("fencing", order);
    throw Refusal(503, "the lock was lost");
  }
  transaction.commit();
  return answer;
}

}  // namespace shop
