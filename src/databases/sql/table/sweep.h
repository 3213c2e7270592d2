// Deletes the rows that nobody has used for a day, a page at a time. All clients go through the table
// together, in the order of its primary key: a note stores where the next page begins. So no statement reads
// more than a page, and no other index is needed.
#pragma once

#include <cstdint>
#include <functional>

#include "databases/sql/driver/driver.h"

namespace redlock::sql {

// Counts how many rows this client still has to examine. If all clients examine n rows for each row that they
// add, a row is deleted about 1/n of a day after it has become old.
class SweepDebt {
 public:
  // A client that takes a single lock would never reach a whole page. So each client starts with a random
  // part of a page.
  explicit SweepDebt(std::uint64_t random) : rows_(static_cast<std::int64_t>(random % kMinPage)) {}

  void add_row() { rows_ += kRowsForEach; }
  [[nodiscard]] bool is_due() const { return rows_ >= kMinPage; }
  // Returns the size of the next page, and counts it as done.
  std::int64_t take_page();
  // Drops the whole pages that are due, and keeps the remainder.
  void forgive() { rows_ %= kMinPage; }

 private:
  static constexpr std::int64_t kRowsForEach = 16;
  static constexpr std::int64_t kMinPage = 256;
  static constexpr std::int64_t kMaxPage = 1024;

  std::int64_t rows_;
};

enum class Swept : std::uint8_t {
  page,  // there is more
  all,   // the tables are no longer than the page
  failed
};

// Calls `done` once, unless the connection is closed before.
void sweep(Connection& connection, const Dialect& dialect, std::int64_t rows,
           std::function<void(Swept)> done);

}  // namespace redlock::sql
