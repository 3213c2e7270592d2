#include "databases/admin/table_index.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "databases/sql/access/facts.h"

namespace redlock::admin {
namespace {

// Agents grant at most 200,000 long locks, and a page has only a small part of them.
constexpr std::int64_t kMaxIndexRows = 100'000;

}  // namespace

sql::Parameters index_parameters(core::IndexRange range) {
  return {core::index_note_prefix(range.first), core::index_note_prefix(range.first + range.count),
          kMaxIndexRows};
}

IndexPage page_of_rows(const std::vector<sql::Row>& rows) {
  IndexPage page;
  for (const sql::Row& row : rows) {
    auto entry = core::read_index_note(row.at(0).value_or(""));
    if (!entry) return {{}, Cause::wrong_type, "the index contains data that redlock did not write"};
    if (row.at(1) == entry->token.to_string())
      entry->ttl = core::Millis{std::max<std::int64_t>(sql::number(row.at(2)).value_or(0), 0)};
    page.entries.push_back(std::move(*entry));
  }
  if (std::ssize(rows) < kMaxIndexRows) return page;
  return {std::move(page.entries), Cause::other, "the index has too many entries"};
}

}  // namespace redlock::admin
