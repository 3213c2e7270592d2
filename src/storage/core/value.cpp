// Converts records and `Found` to and from text. storage/redis/scripts/parts/record.lua writes the same
// formats.
#include "storage/core/value.h"
#include "lock/core/base/fields.h"

#include <algorithm>

namespace redlock::core {
namespace {

constexpr std::size_t kOwnerDigits = 32;
constexpr std::size_t kPartDigits = 10;
constexpr std::size_t kEndDigits = 13;
constexpr std::size_t kCountDigits = 7;
constexpr unsigned kContestedFlag = 1;
constexpr unsigned kCounterFlag = 2;

template <std::size_t kWidth>
void append_padded(std::string& out, std::uint64_t number) {
  out.append(kWidth, '0');
  for (auto digit = out.rbegin(); number != 0 && digit != out.rbegin() + kWidth; ++digit, number /= 10)
    *digit = static_cast<char>('0' + number % 10);
}

void append_epoch(std::string& out, const Epoch& epoch) {
  for (const std::uint32_t part : {epoch.round, epoch.high, epoch.low}) append_padded<kPartDigits>(out, part);
}

// Reads fields of fixed widths. After one that does not fit, `good` is false.
struct Fields {
  std::string_view rest;
  bool good = true;

  std::string_view text(std::size_t width) {
    good = good && rest.size() >= width;
    const std::string_view field = rest.substr(0, width);
    rest.remove_prefix(field.size());
    return field;
  }
  template <class Number>
  Number number(std::size_t width) {
    const auto value = parse_number<Number>(text(width));
    good = good && value.has_value();
    return value.value_or(0);
  }
  std::uint32_t part() { return number<std::uint32_t>(kPartDigits); }
  Epoch epoch() { return {part(), part(), part()}; }
};

// A body begins with a line "KIND REST SLACK ...". Returns 0 for a number that is missing.
Millis time_in_body(std::string_view body, int position) {
  std::string_view line = take_field(body, '\n');
  for (int i = 0; i < position; ++i) take_field(line);
  return Millis{std::max<std::int64_t>(parse_number<std::int64_t>(take_field(line)).value_or(0), 0)};
}

}  // namespace

Millis ValueRecord::rest() const {
  return time_in_body(body, 1);
}

bool ValueRecord::is_long() const {
  return rest() > time_in_body(body, 2);
}

std::string version_text(const Version& version) {
  std::string out;
  append_epoch(out, version.epoch);
  append_padded<kPartDigits>(out, version.write);
  return out;
}

std::string record_text(const ValueRecord& record) {
  std::string out;
  append_epoch(out, record.promised);
  append_padded<kEndDigits>(out, static_cast<std::uint64_t>(std::max(record.key_end, Millis{0}).count()));
  return out + version_text(record.version) + record.body;
}

std::optional<ValueRecord> read_record(std::string_view text) {
  Fields fields{text};
  ValueRecord record;
  record.promised = fields.epoch();
  record.key_end = Millis{static_cast<std::int64_t>(fields.number<std::uint64_t>(kEndDigits))};
  record.version = {fields.epoch(), fields.part()};
  if (!fields.good) return std::nullopt;
  record.body = fields.rest;
  return record;
}

std::string found_text(const Found& found) {
  const std::string record = found.record ? record_text(*found.record) : "";
  std::string out = found.owner.to_string();
  append_padded<1>(out, (found.contested ? kContestedFlag : 0) | (found.is_counter ? kCounterFlag : 0));
  append_padded<kCountDigits>(out, found.waiting);
  append_padded<kCountDigits>(out, record.size());
  return out + record + found.note;
}

std::optional<Found> read_found(std::string_view text) {
  Fields fields{text};
  Found found;
  const std::string_view owner = fields.text(kOwnerDigits);
  if (owner.find_first_not_of('0') != std::string_view::npos)
    found.owner = Token::parse(owner).value_or(kOtherOwner);
  const auto flags = fields.number<unsigned>(1);
  found.contested = (flags & kContestedFlag) != 0;
  found.is_counter = (flags & kCounterFlag) != 0;
  found.waiting = fields.number<std::uint32_t>(kCountDigits);
  const std::string_view record = fields.text(fields.number<std::size_t>(kCountDigits));
  if (!record.empty()) found.record = read_record(record);
  if (!fields.good || found.record.has_value() == record.empty()) return std::nullopt;
  found.note = fields.rest;
  return found;
}

}  // namespace redlock::core
