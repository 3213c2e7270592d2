// The table of `redlock top`: which locks it has, in which order, and which of them are on the screen. There
// may be a million, so only those near the screen are formatted.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "cli/list/list_locks.h"
#include "cli/top/top_keys.h"

namespace redlock::cli {

class LockRows {
 public:
  explicit LockRows(ListArguments wanted) : wanted_(std::move(wanted)) {}

  // Replaces all locks.
  void replace(HeldLocks all);
  // Shows newer results for the locks in `asked`, until the next call. A lock that has become free keeps its
  // row: the rows that would move up in its place may be just as outdated.
  void update(const std::vector<LockName>& asked, HeldLocks seen);
  // Scrolls, or changes the order.
  void press(Key key);

  // Returns the summary and the table, in at most `height` lines, but with at least one row. `remarks` are
  // whole lines to show above the table.
  std::string text(const std::string& remarks, std::size_t width, std::size_t height, bool colored);
  // The names of the rows that text() has returned.
  [[nodiscard]] std::vector<LockName> shown() const;
  [[nodiscard]] ListOrder order() const { return wanted_.order; }

 private:
  void stay_inside();
  [[nodiscard]] std::vector<HeldLock> rows(std::size_t first, std::size_t count) const;
  [[nodiscard]] std::string table(std::size_t width, bool colored) const;

  ListArguments wanted_;
  HeldLocks seen_;        // its locks are filtered and sorted by arrange()
  HeldLocks latest_;      // from update(): a row for each lock that was asked for
  std::size_t held_ = 0;  // the number of locks, before filtering
  std::size_t top_ = 0;   // the first row that is shown
  std::size_t page_ = 1;  // how many rows fit
};

// Returns how many lines `text` has.
std::size_t count_lines(const std::string& text);

}  // namespace redlock::cli
