// Error messages may quote invalid URLs, and passwords in those must be hidden, too. So this file finds
// passwords without the URL parser.
#include "lock/settings/secrets.h"

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <cstring>
#include <vector>

#include "lock/config/password_file.h"
#include "lock/config/redis_parameters.h"
#include "lock/config/text/url_parts.h"
#include "lock/config/text_file.h"

namespace redlock::settings {

namespace {

struct Range {
  std::size_t begin;
  std::size_t end;
};

// Returns where a URL ends: at a space, or at the separators before the next URL. Other separators and quotes
// do not end it, since they may belong to its password.
std::size_t end_of_url(std::string_view text, std::size_t begin) {
  const std::size_t next = text.find("://", begin);
  std::size_t end = std::min(next, text.size());
  if (next != std::string_view::npos) {
    const auto in_scheme = [](unsigned char c) { return std::isalnum(c) != 0 || c == '+'; };
    while (end > begin && in_scheme(static_cast<unsigned char>(text[end - 1]))) --end;
    while (end > begin && std::string_view(",;'\"").find(text[end - 1]) != std::string_view::npos) --end;
  }
  return std::min(end, text.find_first_of(" \t\r\n", begin));
}

// Returns the offset of the first password that is written as key=value, as in Host=db;Password=x,
// host,password=x, host;auth=x or ?pass=x, or else text.size(). Skips those that `found` already covers.
std::size_t password_after_key(std::string_view text, const std::vector<Range>& found) {
  const bool is_libpq = text.find("dbname") != std::string_view::npos || text.find("host") < text.rfind('=');
  if (!is_libpq && text.find_first_of(";?,&") == std::string_view::npos) return text.size();
  for (auto equals = text.find('='); equals != std::string_view::npos; equals = text.find('=', equals + 1)) {
    const auto has_it = [equals](const Range& range) {
      return range.begin <= equals + 1 && equals < range.end;
    };
    const std::string_view before = text.substr(0, equals);
    const std::size_t separator = before.find_last_of(";?&=:,'\"");
    const char opening = separator == std::string_view::npos ? ' ' : before[separator];
    // After a comma, the password is that of a connection string. It may go on where that of a URL would end.
    if (opening != ',' && std::ranges::any_of(found, has_it)) continue;
    const std::string_view name = options::trimmed(before.substr(separator + 1));
    // Messages advise to write ?sentinel_password=..., which is a secret only within a URL.
    const bool is_in_url = (opening == '?' || opening == '&') && before.find("://") != std::string_view::npos;
    // libpq separates its keys with spaces, and people write them in place of commas.
    const std::string last_key = options::lower(name.substr(name.find_last_of(options::kWhitespace) + 1));
    if (last_key == "password" || last_key == "sslpassword") return equals + 1;
    if ((opening == ',' || opening == ';' || is_in_url) && options::names_password(name)) return equals + 1;
    std::string key;
    for (const unsigned char c : name)
      if (std::isalnum(c) != 0) key += static_cast<char>(std::tolower(c));
    if (key == "password" || key == "pwd" || key == "psw" || key == "sslpassword" ||
        key == "certificatepassword")
      return equals + 1;
  }
  return text.size();
}

// Returns the offset of the '=' of the first parameter in `url` that has a password, or npos.
std::size_t password_parameter(std::string_view url) {
  const std::size_t query = std::min(url.find('?'), url.size());
  const std::size_t named = url.find('=', std::min(url.find("passw", query), url.size()));
  for (auto equals = url.find('=', query); equals < named; equals = url.find('=', equals + 1)) {
    const std::size_t name = url.find_last_of("?&=", equals - 1) + 1;
    if (options::names_password(url.substr(name, equals - name))) return equals;
  }
  return named;
}

// Adds the password of a Go DSN, as in app:secret@tcp(db)/shop. It may contain any character.
void add_dsn_password(std::string_view text, std::vector<Range>& found) {
  std::size_t end = 0;
  for (const std::string_view network : {"@tcp(", "@tcp4(", "@tcp6(", "@unix("})
    if (const auto at = text.rfind(network); at != std::string_view::npos) end = std::max(end, at);
  const std::size_t colon = text.find(':');
  const auto is_in_url = [end](const Range& range) { return range.end == end; };
  if (colon >= end || colon + 1 == end ||
      (text.substr(colon).starts_with("://") && std::ranges::any_of(found, is_in_url)))
    return;
  Range password{colon + 1, end};
  for (; !found.empty() && found.front().begin <= end; found.erase(found.begin()))
    password = {std::min(password.begin, found.front().begin), std::max(password.end, found.front().end)};
  found.insert(found.begin(), password);
}

// Finds the passwords in `text`. A '@' or '/' in a password should be encoded. If it is not, everything up
// to the last '@' counts as the password. If the URL has a parameter with a password (password,
// sslpassword, sentinel_password), everything after the parameter's name counts as a password.
std::vector<Range> find_passwords(std::string_view text) {
  std::vector<Range> found;
  for (auto at = text.find("://"); at != std::string_view::npos; at = text.find("://", at + 3)) {
    const std::size_t begin = at + 3;
    const std::size_t end = end_of_url(text, begin);
    const std::string_view url = text.substr(begin, end - begin);
    const std::size_t colon = url.find(':');
    const std::size_t sign = url.rfind('@');
    const bool has_credentials =
        colon != std::string_view::npos && sign != std::string_view::npos && colon + 1 < sign;
    if (has_credentials) found.push_back({begin + colon + 1, begin + sign});
    const std::size_t equals = password_parameter(url);
    if (equals == std::string_view::npos) continue;
    const std::size_t after = begin + equals + 1;
    if (has_credentials && after < found.back().end)
      found.back().end = end;
    else if (after < end)
      found.push_back({after, end});
  }
  // A password written as key=value may contain any character, so treat the whole rest of the text as the
  // password.
  if (const std::size_t begin = password_after_key(text, found); begin < text.size()) {
    std::erase_if(found, [begin](const Range& range) { return range.begin >= begin; });
    if (found.empty() || found.back().end < begin) found.push_back({begin, begin});
    found.back().end = text.size();
  }
  add_dsn_password(text, found);
  return found;
}

}  // namespace

std::string mask_passwords(std::string_view text) {
  std::string masked;
  std::size_t done = 0;
  for (const Range& range : find_passwords(text)) {
    masked.append(text.substr(done, range.begin - done)).append("***");
    done = range.end;
  }
  return masked.append(text.substr(done));
}

bool has_password(std::string_view text) {
  return !find_passwords(text).empty();
}

void scrub_arguments(int argc, char** argv) {
  for (int i = 1; i < argc && std::strcmp(argv[i], "--") != 0; ++i) {
    for (const Range& range : find_passwords(argv[i]))
      std::fill(argv[i] + range.begin, argv[i] + range.end, '*');
  }
}

expected<std::string, std::string> read_password(std::string_view where, const std::string& path) {
  return options::read_password_once(path).map_error(
      [where](const std::string& why) { return std::string(where) + ": " + why; });
}

}  // namespace redlock::settings
