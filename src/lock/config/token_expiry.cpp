#include "lock/config/token_expiry.h"

#include <algorithm>
#include <charconv>
#include <string>

#include "lock/config/text_file.h"

namespace redlock::options {
namespace {

constexpr std::int64_t kYear2200 = 7258118400;  // the clock's nanoseconds overflow in 2262

std::optional<std::int64_t> leading_number(std::string_view text) {
  std::int64_t number = 0;
  const bool valid = std::from_chars(text.data(), text.data() + text.size(), number).ec == std::errc{};
  return valid && number >= 0 && number < kYear2200 ? std::optional(number) : std::nullopt;
}

// Stops at the first byte that is not of the alphabet, such as padding.
std::string from_base64url(std::string_view text) {
  constexpr std::string_view kAlphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
  std::string bytes;
  std::size_t bits = 0;
  std::size_t count = 0;
  for (const char c : text) {
    const std::size_t digit = kAlphabet.find(c);
    if (digit == std::string_view::npos) break;
    bits = (bits & 0xff) << 6 | digit;
    if ((count += 6) >= 8) bytes += static_cast<char>(bits >> (count -= 8) & 0xff);
  }
  return bytes;
}

// Finds "exp" in the outermost object. The library has no JSON parser, and needs none for one number.
std::optional<std::int64_t> expiry_claim(std::string_view json) {
  int depth = 0;
  for (std::size_t at = 0; at < json.size(); ++at) {
    if (json[at] == '{') ++depth;
    if (json[at] == '}') --depth;
    if (json[at] != '"') continue;
    if (depth == 1 && json.substr(at).starts_with("\"exp\""))
      if (const auto rest = trimmed(json.substr(at + 5)); rest.starts_with(':'))
        return leading_number(trimmed(rest.substr(1)));
    for (++at; at < json.size() && json[at] != '"'; ++at)
      if (json[at] == '\\') ++at;
  }
  return std::nullopt;
}

std::string_view query_value(std::string_view url, const std::string& name) {
  const std::size_t at = std::min(url.find("?" + name + "="), url.find("&" + name + "="));
  if (at == std::string_view::npos) return {};
  url.remove_prefix(at + name.size() + 2);
  return url.substr(0, url.find('&'));
}

// Takes the parts of a timestamp from the front of a text.
struct TimestampReader {
  std::string_view rest;
  bool valid = true;

  bool skip(std::string_view one_of) {
    const bool found = !rest.empty() && one_of.find(rest.front()) != std::string_view::npos;
    if (found) rest.remove_prefix(1);
    return found;
  }
  int number(std::string_view separator, int digits, int max) {
    skip(separator);
    int value = 0;
    for (int i = 0; i < digits; ++i) {
      const char digit = rest.empty() ? '0' : rest.front();
      valid = skip("0123456789") && valid;
      value = value * 10 + (digit - '0');
    }
    valid = valid && value <= max;
    return value;
  }
};

}  // namespace

std::optional<WallTime> unix_time(std::int64_t seconds) {
  if (seconds < 0 || seconds >= kYear2200) return std::nullopt;
  return WallTime(std::chrono::seconds(seconds));
}

std::optional<WallTime> read_timestamp(std::string_view text) {
  TimestampReader reader{text};
  const std::chrono::year_month_day date{std::chrono::year(reader.number("", 4, 9999)),
                                         std::chrono::month(static_cast<unsigned>(reader.number("-", 2, 12))),
                                         std::chrono::day(static_cast<unsigned>(reader.number("-", 2, 31)))};
  std::chrono::seconds time = std::chrono::hours(reader.number("Tt ", 2, 23));
  time += std::chrono::minutes(reader.number(":", 2, 59));
  time += std::chrono::seconds(reader.number(":", 2, 60));
  if (reader.skip("."))
    while (reader.skip("0123456789")) {
    }
  const int sign = reader.rest.starts_with('-') ? -1 : 1;
  if (reader.skip("+-")) {
    time -= sign * std::chrono::hours(reader.number("", 2, 23));
    time -= sign * std::chrono::minutes(reader.number(":", 2, 59));
  } else if (!reader.skip("Zz")) {
    return std::nullopt;
  }
  if (!reader.valid || !reader.rest.empty() || !date.ok()) return std::nullopt;
  return unix_time((std::chrono::sys_days(date).time_since_epoch() + time).count());
}

std::optional<WallTime> token_expiry(std::string_view token) {
  const auto signed_at = read_timestamp(query_value(token, "X-Amz-Date"));
  if (const auto lifetime = leading_number(query_value(token, "X-Amz-Expires")); signed_at && lifetime)
    return unix_time(std::chrono::system_clock::to_time_t(*signed_at) + *lifetime);
  if (std::count(token.begin(), token.end(), '.') != 2) return std::nullopt;
  const auto seconds = expiry_claim(from_base64url(token.substr(token.find('.') + 1)));
  return seconds ? unix_time(*seconds) : std::nullopt;
}

}  // namespace redlock::options
