// The *facts*: what a database reports about itself for the guard. They are the first columns that most
// statements return; databases/sql/driver/driver.h lists them. This file also converts the guard's mark to
// and from text.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "databases/sql/driver/driver.h"
#include "lock/core/base/time.h"
#include "lock/core/guard/guard_facts.h"

namespace redlock::sql {

inline constexpr std::size_t kFacts = 6;  // the number of columns

// Reads the facts at the start of `row`. `sent` and `received` are the client's clocks before and after the
// statement. Returns nothing if the row is not as the dialect promises.
std::optional<core::Verification> read_facts(const Row& row, const core::Instant& sent,
                                             const core::Instant& received);
// The same for the first row of a statement that was executed.
std::optional<core::Verification> facts_of(const Outcome& outcome, const core::Instant& sent = {},
                                           const core::Instant& received = {});

// The guard's mark as one line of text: the version of this format, the server and its history as
// hexadecimal numbers, and the deployment settings. For instance:
//
//   1 8c2f4e0d5a91b673e20d4c5f6a7b8091 0f1e2d3c4b5a69788796a5b4c3d2e1f0 1 30000 default
std::string mark_text(const core::Mark& mark);
// Returns nothing if the text is not in the format of mark_text().
std::optional<core::Mark> read_mark(std::string_view text);

// Reads a column that holds a number.
std::optional<std::int64_t> number(const Cell& cell);

}  // namespace redlock::sql
