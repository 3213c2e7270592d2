#include "databases/sql/table/row.h"

#include <chrono>
#include <utility>

#include "databases/record/record_text.h"
#include "databases/sql/access/facts.h"
#include "redlock/token.h"

namespace redlock::sql {

std::string source_of(const Row& row) {
  return row.at(1).value_or("") + row.at(2).value_or("");
}

std::optional<LockRow> read_row(const Row& row, core::Millis now) {
  if (row.size() != kFacts + 5) return std::nullopt;
  LockRow found;
  found.source = source_of(row);
  found.version = number(row[kFacts]);
  if (!found.version) return found;
  const Cell& owner = row[kFacts + 1];
  const auto expires = number(row[kFacts + 2]);
  const auto fence = number(row[kFacts + 3]);
  const Cell& text = row[kFacts + 4];
  if (!expires || !fence) return std::nullopt;
  record::LockRecord& record = found.record;
  // The row keeps its counter as long as it exists, so the counter never expires.
  record.counter = {*fence, now + std::chrono::hours(24)};
  if (text) {
    auto more = record::read_more(*text);
    if (!more) return std::nullopt;
    if (!more->holders.empty())
      record.key = record::Entry{{}, core::Millis{*expires}, std::move(more->holders)};
    record.queue = std::move(more->queue);
  }
  if (!owner) return found;
  const auto token = Token::parse(*owner);
  if (!token || record.key) return std::nullopt;
  record.key = record::Entry{*token, core::Millis{*expires}};
  return found;
}

void append_lock_columns(const record::LockRecord& record, Parameters& parameters) {
  const bool owned = record.key && !record.key->shared();
  parameters.emplace_back(owned ? Parameter(record.key->owner.to_string()) : Parameter(nullptr));
  parameters.emplace_back(record.key ? record.key->expires.count() : std::int64_t{0});
  parameters.emplace_back(record.counter.value);
}

void append_columns(const record::LockRecord& record, Parameters& parameters) {
  append_lock_columns(record, parameters);
  std::string more = record::more_text(record);
  parameters.emplace_back(more.empty() ? Parameter(nullptr) : Parameter(std::move(more)));
}

}  // namespace redlock::sql
