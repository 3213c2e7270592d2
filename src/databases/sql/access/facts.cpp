#include "databases/sql/access/facts.h"

#include <chrono>

#include "databases/sql/access/fields.h"
#include "databases/sql/access/fnv.h"
#include "lock/core/base/fields.h"
#include "redlock/token.h"

namespace redlock::sql {
namespace {

using core::ServerId;

// Maps a text to a number that differs for different texts. These texts are not secret, and nobody gains from
// a collision, so a simple hash (FNV-1a) is enough.
ServerId id_of(std::string_view text) {
  const auto [high, low] = wide_fnv1a(text);
  return {high, low};
}

std::string text_of(const ServerId& id) {
  return Token{id.high, id.low}.to_string();
}

}  // namespace

std::optional<std::int64_t> number(const Cell& cell) {
  return cell ? core::parse_number<std::int64_t>(*cell) : std::nullopt;
}

std::optional<core::Verification> read_facts(const Row& row, const core::Instant& sent,
                                             const core::Instant& received) {
  if (row.size() < kFacts) return std::nullopt;
  const auto clock = number(row[0]);
  const auto writable = number(row[3]);
  if (!clock || !row[1] || !row[2] || !writable) return std::nullopt;
  core::Verification found;
  found.server = id_of(*row[1]);
  core::Reading& reading = found.reading;
  reading.sent = sent;
  reading.received = received;
  reading.node_time = core::Micros{*clock};
  reading.master = *writable != 0;
  reading.history = id_of(*row[2]);
  if (row[4]) {
    const auto mark = read_mark(*row[4]);
    reading.mark_state = mark ? core::MarkState::present : core::MarkState::garbled;
    reading.mark = mark.value_or(core::Mark{});
    // A database's history changes only when a replica is promoted.
    reading.was_replica = mark && mark->history != reading.history;
  }
  const core::Millis now = std::chrono::floor<core::Millis>(reading.node_time);
  if (const auto settles = number(row[5]); settles && core::Millis{*settles} >= now) {
    reading.settling = true;
    reading.settling_left = core::Millis{*settles} - now;
  }
  return found;
}

std::optional<core::Verification> facts_of(const Outcome& outcome, const core::Instant& sent,
                                           const core::Instant& received) {
  if (outcome.end != Outcome::End::done || outcome.rows.empty()) return std::nullopt;
  return read_facts(outcome.rows.front(), sent, received);
}

std::string mark_text(const core::Mark& mark) {
  return "1 " + text_of(mark.server) + ' ' + text_of(mark.history) + ' ' +
         std::to_string(mark.settings.nodes) + ' ' + std::to_string(mark.settings.max_ttl.count()) + ' ' +
         std::string(mark.settings.deployment.view());
}

std::optional<core::Mark> read_mark(std::string_view text) {
  const auto found = split_fields<6>(text);
  if (!found) return std::nullopt;
  const auto& fields = *found;
  const auto server = Token::parse(fields[1]);
  const auto history = Token::parse(fields[2]);
  const auto nodes = core::parse_number<std::uint8_t>(fields[3]);
  const auto max_ttl = core::parse_number<std::int64_t>(fields[4]);
  if (fields[0] != "1" || !server || !history || !nodes || !max_ttl || !core::Deployment::fits(fields[5]))
    return std::nullopt;
  core::Mark mark;
  mark.server = {server->high, server->low};
  mark.history = {history->high, history->low};
  mark.settings = {*nodes, core::Millis{*max_ttl}, core::Deployment(fields[5])};
  return mark;
}

}  // namespace redlock::sql
