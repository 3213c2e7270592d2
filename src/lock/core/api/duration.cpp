// Converts durations from and to text. A number without a unit is refused, because some people would read it
// as seconds and others as milliseconds. A lock that lasts a thousandth of the intended time protects
// nothing. Zero is the exception, since it is the same in every unit.
#include "redlock/duration.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <optional>

#include "redlock/name.h"

namespace redlock {
namespace {

struct Unit {
  std::string_view name;
  std::int64_t milliseconds;
};

// From large to small, because format_duration() takes the first unit that fits.
constexpr std::array<Unit, 4> kUnits{{{"h", 3600000}, {"m", 60000}, {"s", 1000}, {"ms", 1}}};

constexpr std::int64_t kMaxHours = 10000;

unexpected<std::string> invalid_duration(std::string_view text, std::string_view what) {
  constexpr std::size_t kShown = 40;
  return unexpected<std::string>("\"" + printable(text.substr(0, kShown)) +
                                 (text.size() > kShown ? "...\" " : "\" ") + std::string(what));
}

unexpected<std::string> syntax_fault(std::string_view text, std::string_view what) {
  return invalid_duration(
      text, std::string(what) + "; use a number followed by ms, s, m or h, such as 250ms, 10s or 1h30m");
}

constexpr std::string_view kDecimals = "0123456789";

std::string_view take_digits(std::string_view& text) {
  const auto digits = text.substr(0, std::min(text.find_first_not_of(kDecimals), text.size()));
  text.remove_prefix(digits.size());
  return digits;
}

bool is_zero(std::string_view digits) {
  return digits.find_first_not_of('0') == std::string_view::npos;
}

// Spaces are allowed between numbers and units. Within a number they may be a typing error, so they are
// refused.
void skip_blanks(std::string_view& text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
}

// Converts the digits after the decimal point to milliseconds. Returns nothing if the result is not a whole
// number.
std::optional<std::int64_t> fraction(std::string_view digits, std::int64_t unit) {
  while (digits.ends_with('0')) digits.remove_suffix(1);
  std::int64_t value = 0;
  for (const char digit : digits) {
    unit *= 10;  // more than 7 digits of an hour never give whole milliseconds
    if (unit > std::int64_t{36000000000000}) return std::nullopt;
    value = value * 10 + (digit - '0');
  }
  std::int64_t scale = 1;
  for (std::size_t i = 0; i < digits.size(); ++i) scale *= 10;
  const std::int64_t whole = value * (unit / scale);
  return whole % scale == 0 ? std::optional(whole / scale) : std::nullopt;
}

}  // namespace

expected<std::chrono::milliseconds, std::string> parse_duration(std::string_view text) {
  std::string_view rest = text;
  skip_blanks(rest);
  if (rest.empty()) return syntax_fault(text, "is not a duration");
  std::int64_t sum = 0;
  const Unit* last = nullptr;  // the previous unit: units must go from large to small, as in 1h30m
  while (!rest.empty()) {
    const auto digits = take_digits(rest);
    if (digits.empty())
      return syntax_fault(text, last == nullptr ? "does not begin with a number" : "has an unknown unit");
    std::string_view after_point;
    if (rest.starts_with('.')) {
      rest.remove_prefix(1);
      after_point = take_digits(rest);
      if (after_point.empty()) return syntax_fault(text, "has no digits after the decimal point");
    }
    if (rest.starts_with(',')) return syntax_fault(text, "has a comma instead of a decimal point");
    skip_blanks(rest);
    if (rest.empty() && last == nullptr && is_zero(digits) && is_zero(after_point)) break;
    if (rest.empty()) return syntax_fault(text, "has no unit");
    const auto name = rest.substr(0, std::min(rest.find_first_of("0123456789 \t"), rest.size()));
    const auto unit =
        std::find_if(kUnits.begin(), kUnits.end(), [&](const Unit& each) { return each.name == name; });
    if (unit == kUnits.end()) return syntax_fault(text, "has an unknown unit");
    if (last != nullptr && &*unit <= last) return syntax_fault(text, "has repeated or out-of-order units");
    std::int64_t count = 0;
    const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), count);
    const std::int64_t most = kMaxHours * kUnits[0].milliseconds;
    if (read.ec != std::errc{} || count > most / unit->milliseconds)
      return invalid_duration(text, "is longer than 10000h");
    const auto part = fraction(after_point, unit->milliseconds);
    if (!part) return invalid_duration(text, "is not a whole number of milliseconds");
    sum += count * unit->milliseconds + *part;
    if (sum > most) return invalid_duration(text, "is longer than 10000h");
    rest.remove_prefix(name.size());
    skip_blanks(rest);
    last = &*unit;
  }
  return std::chrono::milliseconds(sum);
}

std::string format_duration(std::chrono::milliseconds duration) {
  const std::int64_t count = duration.count();
  if (count == 0) return "0s";
  for (const auto& unit : kUnits)
    if (count % unit.milliseconds == 0)
      return std::to_string(count / unit.milliseconds) + std::string(unit.name);
  return {};
}

}  // namespace redlock
