// Splits a list of node URLs at the commas between them. A URL that names several Sentinels contains commas,
// too. The text around a comma shows whether a new URL begins there.
//
// People also write lists with semicolons, blanks or line ends between the URLs, with quotes around them, or
// with a comma in a password. If a part of the list is no valid URL, these forms are tried. A form is
// accepted only if it gives valid URLs.
#include <algorithm>
#include <cctype>
#include <iterator>

#include "options/connection_string.h"
#include "options/database_parameters.h"
#include "options/database_url.h"
#include "redlock/node_url.h"

namespace redlock {
namespace {

constexpr auto kBlanks = " \t\r\n";
constexpr std::string_view kQuotes = "\"'";

std::string_view without_blanks(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(kBlanks), text.size()));
  return text.substr(0, text.find_last_not_of(kBlanks) + 1);
}

// Returns the scheme in lower case, without "://". Empty if `text` does not begin with one.
std::string scheme_of(std::string_view text) {
  if (options::lower(text.substr(0, 5)) == "jdbc:") text.remove_prefix(5);
  std::string scheme(text.substr(0, std::min(text.find("://"), text.size())));
  const auto fits = [](unsigned char c) { return std::isalnum(c) != 0 || c == '+' || c == '-' || c == '.'; };
  if (scheme.size() == text.size() || !std::all_of(scheme.begin(), scheme.end(), fits)) return {};
  std::transform(scheme.begin(), scheme.end(), scheme.begin(),
                 [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  return scheme;
}

// Whether this comma stands between two names of a search_path.
bool goes_on_with_schemas(std::string_view list, std::size_t comma) {
  const auto name = list.substr(0, comma).find_last_of("?&");
  if (name == std::string_view::npos || comma + 1 >= list.size()) return false;
  const auto plain = options::plain_name(list.substr(name + 1, list.find('=', name) - name - 1));
  return (plain == "searchpath" || plain == "currentschema") &&
         std::isalpha(static_cast<unsigned char>(list[comma + 1])) != 0;
}

// Returns the position of the comma after the first URL, or the end of the list.
std::size_t end_of_first(std::string_view list) {
  const auto begin = std::min(list.find_first_not_of(kBlanks), list.size());
  const auto scheme = scheme_of(list.substr(begin));
  auto comma = std::min(list.find(','), list.size());
  // The URL of a database goes on at least to the '/' before the database, so a comma before it may be in the
  // password.
  const bool has_path = scheme.ends_with("+sentinel") ||
                        options::database_of(list.substr(begin)).value_or(NodeUrl::Transport::sqlite) !=
                            NodeUrl::Transport::sqlite;
  if (!has_path) return comma;
  const auto hosts_end = std::min(list.find_first_of("/?#", list.find("://") + 3), list.size());
  while ((comma < hosts_end || goes_on_with_schemas(list, comma)) &&
         scheme_of(without_blanks(list.substr(comma + 1))).empty())
    comma = std::min(list.find(',', comma + 1), list.size());
  return comma;
}

std::vector<std::string> split_at_commas(std::string_view list) {
  std::vector<std::string> parts;
  while (true) {
    const auto end = end_of_first(list);
    parts.emplace_back(without_blanks(list.substr(0, end)));
    if (end == list.size()) return parts;
    list.remove_prefix(end + 1);
  }
}

bool is_url(std::string_view text) {
  return parse_node_url(text).has_value();
}

// Removes quotes from either end of a URL. They need not match: if somebody quoted the whole list, only the
// first URL begins with a quote, and only the last one ends with one.
std::string_view without_quotes(std::string_view text) {
  while (!text.empty() && kQuotes.find(text.front()) != std::string_view::npos) text.remove_prefix(1);
  while (!text.empty() && kQuotes.find(text.back()) != std::string_view::npos) text.remove_suffix(1);
  return without_blanks(text);
}

// Whether one pair of quotes encloses the whole text.
bool is_quoted(std::string_view text) {
  text = without_blanks(text);
  return text.find_first_of(kQuotes) == 0 && text.find(text.front(), 1) == text.size() - 1;
}

// Splits a part of the list whose URLs are separated by semicolons, blanks or line ends. Returns nothing if
// any item is not a valid URL.
std::vector<std::string> split_at_others(std::string_view part) {
  constexpr std::string_view kSeparators = "; \t\r\n";
  std::vector<std::string> urls;
  while (!part.empty()) {
    const auto end = std::min(part.find_first_of(kSeparators), part.size());
    const auto url = without_quotes(part.substr(0, end));
    if (!is_url(url)) return {};
    urls.emplace_back(url);
    part.remove_prefix(end);
    const auto next = std::min(part.find_first_not_of(kSeparators), part.size());
    // Refuse an empty item between two semicolons: it may come from a variable that was not set.
    const auto between = part.substr(0, next);
    if (std::count(between.begin(), between.end(), ';') > (next < part.size() ? 1 : 0)) return {};
    part.remove_prefix(next);
  }
  return urls;
}

// Writes commas as %2C if the text before them is a URL, too. So `url` stays one URL without its quotes.
std::string unambiguous(std::string url) {
  const auto end = end_of_first(url);
  if (!is_url(std::string_view(url).substr(0, end))) return url;
  for (auto at = url.find(',', end); at != std::string::npos; at = url.find(',', at))
    url.replace(at, 1, "%2C");
  return url;
}

// If a password or a quoted path contains commas, its URL was split into several parts. Joins the parts from
// parts[first] on into `url`, and returns their number. Returns 0 if they do not form a valid URL.
std::size_t joined(const std::vector<std::string>& parts, std::size_t first, std::string& url) {
  const auto start = without_quotes(parts[first]);
  const bool may_go_on = is_url(start) ? !is_quoted(parts[first]) : !scheme_of(start).empty();
  if (!may_go_on) return 0;
  url = parts[first];
  for (auto i = first + 1; i < parts.size() && scheme_of(without_quotes(parts[i])).empty(); ++i) {
    url += ',' + parts[i];
    const auto read = parse_node_url(without_quotes(url));
    if (!read) continue;
    // An empty entry or another URL must not become part of a path. That would name another file, with other locks.
    const auto last = without_quotes(parts[i]);
    const auto& path = read->path.empty() ? read->database_name : read->path;
    if (path.find(',') != std::string::npos && (last.empty() || is_url(last))) return 0;
    url = unambiguous(std::string(without_quotes(url)));
    return i + 1 - first;
  }
  return 0;
}

}  // namespace

std::vector<std::string> split_node_urls(std::string_view list) {
  const auto bare = without_blanks(list);
  if (const auto whole = is_quoted(bare) && bare.size() > 1 ? bare.substr(1, bare.size() - 2) : bare;
      options::is_connection_string(whole))
    return {is_url(whole) ? *options::url_of_connection_string(whole) : std::string(whole)};
  auto parts = split_at_commas(list);
  // The last URL may be valid with the closing quote, which would then become part of its host or path.
  if (parts.size() > 1 && is_quoted(list)) parts.back() = std::string(without_quotes(parts.back()));
  std::vector<std::string> urls;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    std::string url;
    if (parts[i].empty() || is_url(parts[i])) {
      urls.push_back(parts[i]);
    } else if (const auto number = joined(parts, i, url); number > 0) {
      urls.push_back(std::move(url));
      i += number - 1;
    } else if (auto several = split_at_others(without_quotes(parts[i])); !several.empty()) {
      std::move(several.begin(), several.end(), std::back_inserter(urls));
    } else {
      urls.push_back(parts[i]);
    }
  }
  return urls;
}

}  // namespace redlock
