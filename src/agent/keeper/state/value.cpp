#include "agent/keeper/state/value.h"

#include <algorithm>

#include "agent/keeper/state/drift.h"
#include "lock/core/base/assert.h"
#include "lock/core/base/fields.h"

namespace redlock::keeper {

bool Value::has(std::uint64_t change) const {
  return std::find(ids.begin(), ids.end(), change) != ids.end();
}

void Value::add(std::uint64_t change) {
  std::erase_if(ids, [change](std::uint64_t id) { return id >> 32U == change >> 32U; });
  ids.insert(ids.begin(), change);
  if (ids.size() > kMaxIds) ids.pop_back();
  ++changes;
}

Millis Value::left(Millis key_ttl) const {
  return rest == kEndless ? kEndless : std::max(key_ttl + rest - slack, Millis{1});
}

Millis Value::full_ttl(Millis key_ttl) const {
  constexpr Millis kCentury = std::chrono::years(100);
  return rest >= kCentury ? kCentury : std::max(key_ttl + rest, Millis{1});
}

// The slack allows for a node's clock that runs faster than the client's (rule A1 in
// docs/internals/agent-protocol.md).
Millis Value::plan(Millis ttl, Millis margin, Millis max_ttl) {
  REDLOCK_ASSERT(ttl <= max_ttl);
  slack = drift_allowance(ttl) + margin;
  rest = ttl + slack;
  return rebase(Millis{0}, max_ttl);
}

Millis Value::rebase(Millis key_ttl, Millis max_ttl) {
  if (rest == kEndless) return max_ttl;
  const Millis whole = key_ttl + rest;
  rest = std::max(whole - max_ttl, Millis{0});
  return whole - rest;
}

std::string body_of(const Value& value) {
  std::string body(1, static_cast<char>(value.kind));
  for (const Millis time : {value.rest, value.slack, std::max(value.since, Millis{0})})
    (body += ' ') += std::to_string(time.count());
  (body += ' ') += std::to_string(value.changes);
  for (const std::uint64_t id : value.ids) (body += ' ') += std::to_string(id);
  return (body += '\n') += value.text;
}

std::optional<Value> read_body(std::string_view body) {
  constexpr std::size_t kFixed = 4;
  constexpr std::uint64_t kMaxTime = std::uint64_t{1} << 54U;  // so that sums of times cannot overflow
  const std::size_t end = body.find('\n');
  if (end == std::string_view::npos || std::string_view("snlr").find(body.front()) == std::string_view::npos)
    return std::nullopt;
  std::vector<std::uint64_t> numbers;
  for (std::size_t at = 1; at < end;) {
    const std::size_t next = std::min(body.find(' ', at + 1), end);
    const auto number = core::parse_number<std::uint64_t>(body.substr(at + 1, next - at - 1));
    if (!number || body[at] != ' ') return std::nullopt;
    numbers.push_back(*number);
    at = next;
  }
  if (numbers.size() < kFixed || numbers.size() > kFixed + Value::kMaxIds) return std::nullopt;
  const auto time = [&](std::size_t at) { return Millis{static_cast<std::int64_t>(numbers[at])}; };
  if ((numbers[0] > kMaxTime && time(0) != kEndless) || numbers[1] > kMaxTime || numbers[2] > kMaxTime / 1000)
    return std::nullopt;
  return Value{static_cast<Value::Kind>(body.front()),
               time(0),
               time(1),
               time(2),
               numbers[3],
               {numbers.begin() + kFixed, numbers.end()},
               std::string(body.substr(end + 1))};
}

}  // namespace redlock::keeper
