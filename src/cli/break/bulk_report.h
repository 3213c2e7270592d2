// Prints what `break` would do to several locks, or what it has done.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/break/bulk.h"
#include "cli/list/list_locks.h"

namespace redlock::cli {

struct BulkLock {
  enum class Result : std::uint8_t { would_break, broken, nothing, changed, interrupted, skipped, failed };

  HeldLock seen;  // before the break
  Result result = Result::would_break;
  std::optional<Failure> failure{};  // from `changed` on
  std::chrono::milliseconds waited{0};
  std::chrono::milliseconds expires_in{0};
  bool outlasts_wait = false;  // the wait covers at most max_ttl of a long lock
  bool is_partial = false;     // some nodes may still have a key
};

// Returns a row for each lock, formatted for this descriptor.
std::string bulk_table(const std::vector<BulkLock>& locks, int descriptor, const Output& output);

// Prints the results and returns the exit code.
int report_bulk(const std::vector<BulkLock>& locks, const BreakArguments& arguments, Output& output);

// Returns "1 lock" or "2 locks".
std::string counted_locks(std::size_t count);

}  // namespace redlock::cli
