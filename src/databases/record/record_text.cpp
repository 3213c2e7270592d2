// read_more() parses leniently, writes the result as text again, and compares that with its input. So it
// accepts only what more_text() can produce, without checking the form of each field.
#include "databases/record/record_text.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>
#include <vector>

#include "lock/core/base/fields.h"
#include "lock/core/vote/fencing.h"

namespace redlock::record {
namespace {

using namespace std::string_view_literals;
using core::Millis;
using core::Share;
using core::Sharing;

constexpr std::string_view kVersion = "1";

// Appends a field of a line, and a space after it.
void append(std::string& out, std::string_view field) {
  out.append(field).push_back(' ');
}
void append(std::string& out, std::uint64_t number) {
  std::array<char, 20> digits{};
  const auto end = std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr;
  append(out, {digits.data(), static_cast<std::size_t>(end - digits.data())});
}
void append(std::string& out, Token token) {
  std::array<char, 32> digits{};
  token.write_to(digits.data());
  append(out, {digits.data(), digits.size()});
}
void append(std::string& out, Millis time) {
  append(out, static_cast<std::uint64_t>(time.count()));
}
template <class... Fields>
void append_line(std::string& out, const Fields&... fields) {
  (append(out, fields), ...);
  out.back() = '\n';
}

void append_holder(std::string& out, const Holder& holder) {
  if (holder.share == Share::reader) return append_line(out, "reader"sv, holder.token, holder.ends);
  append_line(out, "permit"sv, std::uint64_t{static_cast<std::uint16_t>(holder.share)}, holder.token,
              holder.ends);
}

void append_entry(std::string& out, core::Waiter waiter, const QueueEntry& entry) {
  append_line(out, "waits"sv, entry.token, static_cast<std::uint64_t>(entry.arrival),
              static_cast<std::uint64_t>(waiter), static_cast<std::uint64_t>(entry.heartbeat), entry.ttl,
              entry.expires);
  out.back() = ' ';
  if (core::has_permits(entry.sharing)) {
    append(out, static_cast<std::uint64_t>(entry.sharing));
  } else {
    append(out, entry.sharing == Sharing::readers ? "reader"sv : "lock"sv);
  }
  if (entry.fenced) append(out, "fenced"sv);
  if (entry.with_check) append(out, "check"sv);
  if (entry.polls) append(out, "polls"sv);
  out.back() = '\n';
}

std::string written(const Holders& holders, const std::optional<WaitQueue>& queue) {
  std::string out;
  if (holders.empty() && !queue) return out;
  append_line(out, kVersion);
  for (const Holder& holder : holders) append_holder(out, holder);
  if (!queue) return out;
  append_line(out, "queue"sv, queue->expires);
  if (const auto& last = queue->last)
    append_line(out, "last"sv, last->token, static_cast<std::uint64_t>(last->arrival),
                static_cast<std::uint64_t>(last->waiter));
  for (const auto& [arrival, waiter] : in_order(*queue)) append_entry(out, waiter, queue->entries.at(waiter));
  return out;
}

// The fields of one line. After a field that does not fit, `good` is false.
struct Line {
  std::string_view rest;
  bool good = true;

  std::string_view field() { return core::take_field(rest, ' '); }
  std::uint64_t number(std::uint64_t min, std::uint64_t max) {
    const auto digits = field();
    std::uint64_t value = 0;
    const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), value);
    good = good && read.ec == std::errc{} && min <= value && value <= max;
    return good ? value : min;
  }
  // Times and arrivals have the same limit as fencing tokens. So sums of them cannot overflow.
  std::int64_t time() { return static_cast<std::int64_t>(number(0, core::kMaxFencing)); }
  Millis millis() { return Millis{time()}; }
  core::Waiter waiter() { return core::Waiter{number(0, UINT64_MAX)}; }
  Token token() {
    const auto read = Token::parse(field());
    good = good && read && *read != Token{};
    return good ? *read : Token{};
  }
  std::uint16_t permits() { return static_cast<std::uint16_t>(number(1, core::kMaxPermits)); }
  Sharing sharing() {
    const auto before = rest;
    const auto first = field();
    if (first == "lock") return Sharing::exclusive;
    if (first == "reader") return Sharing::readers;
    rest = before;
    return core::permits(permits());
  }
  bool flag(std::string_view name) {
    if (!rest.starts_with(name)) return false;
    field();
    return true;
  }
};

void read_entry(Line& line, WaitQueue& queue) {
  QueueEntry entry;
  entry.token = line.token();
  entry.arrival = line.time();
  const auto waiter = line.waiter();
  entry.heartbeat = core::Round{static_cast<std::uint32_t>(line.number(0, UINT32_MAX))};
  entry.ttl = line.millis();
  entry.expires = line.millis();
  entry.sharing = line.sharing();
  entry.fenced = line.flag("fenced");
  entry.with_check = line.flag("check");
  entry.polls = line.flag("polls");
  queue.entries.emplace(waiter, entry);
}

bool read_line(Line line, More& more) {
  const auto kind = line.field();
  if (kind == "reader" || kind == "permit") {
    Holder& holder = more.holders.emplace_back();
    if (kind == "permit") holder.share = Share{line.permits()};
    holder.token = line.token();
    holder.ends = line.millis();
  } else if (kind == "queue") {
    more.queue.emplace().expires = line.millis();
  } else if (kind == "last" && more.queue) {
    Successor& last = more.queue->last.emplace();
    last.token = line.token();
    last.arrival = line.time();
    last.waiter = line.waiter();
  } else if (kind == "waits" && more.queue) {
    read_entry(line, *more.queue);
  } else {
    return false;
  }
  return line.good;
}

// Readers hold a lock only alongside readers, and two clients never have the same permit (rule S10 in
// docs/internals/protocol.md).
bool compatible(const Holders& holders) {
  std::vector<Share> shares;
  for (const Holder& holder : holders) shares.push_back(holder.share);
  std::sort(shares.begin(), shares.end());
  if (!shares.empty() && shares.back() == Share::reader) return shares.front() == Share::reader;
  return std::adjacent_find(shares.begin(), shares.end()) == shares.end();
}

}  // namespace

std::string more_text(const LockRecord& record) {
  return written(record.key ? record.key->holders : Holders{}, record.queue);
}

std::optional<More> read_more(std::string_view text) {
  More more;
  std::string_view rest = text;
  if (!text.empty() && core::take_field(rest, '\n') != kVersion) return std::nullopt;
  while (!rest.empty())
    if (!read_line({core::take_field(rest, '\n')}, more)) return std::nullopt;
  if (!compatible(more.holders) || (more.queue && more.queue->entries.size() > kQueueEntries))
    return std::nullopt;
  if (written(more.holders, more.queue) != text) return std::nullopt;
  return more;
}

}  // namespace redlock::record
