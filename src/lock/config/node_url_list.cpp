// Splits a list of node URLs at the commas between them. A URL that names several Sentinels contains commas,
// too. The text around a comma shows whether a new URL begins there.
//
// People also write lists with semicolons, spaces or line ends between the URLs, with quotes around them, or
// with a comma in a password. If a part of the list is no valid URL, these forms are tried.
#include "lock/config/node_url_list.h"

#include <algorithm>
#include <cctype>
#include <utility>

#include "lock/config/database_urls.h"
#include "lock/config/list_pieces.h"
#include "lock/config/node_mode.h"
#include "lock/config/redis_parameters.h"
#include "lock/config/redis_string.h"
#include "lock/config/text/url_parts.h"
#include "lock/config/text_file.h"
#include "redlock/node_url.h"

namespace redlock::options {
namespace {

constexpr std::string_view kQuotes = "\"'";
constexpr std::string_view kGaps = ",; \t\r\n";
constexpr std::string_view kSeparators = ",; \t\r\n\"'";
// A URL is parsed anew at each separator within it, which takes quadratic time. It has at most 100 hosts.
constexpr std::size_t kMaxSeparatorsInUrl = 256;
constexpr std::size_t kMaxSchemeBytes = 64;

// Returns the scheme in lower case, without "://". Empty if `text` does not begin with one.
std::string scheme_of(std::string_view text) {
  if (lower(text.substr(0, 5)) == "jdbc:") text.remove_prefix(5);
  text = text.substr(0, kMaxSchemeBytes);
  const auto scheme = text.substr(0, text.find("://"));
  const auto fits = [](unsigned char c) { return std::isalnum(c) != 0 || c == '+' || c == '-' || c == '.'; };
  if (scheme.size() == text.size() || !std::all_of(scheme.begin(), scheme.end(), fits)) return {};
  return lower(scheme);
}

bool names_database_server(std::string_view text) {
  const std::string start = lower(text.substr(0, 11));
  return kDatabaseUrls.has_scheme(text) && !start.starts_with("sqlite") && start != "jdbc:sqlite";
}

// Whether this comma separates two schema names in the value of a search_path parameter.
bool goes_on_with_schemas(std::string_view list, std::size_t comma) {
  const auto name = list.substr(0, comma).find_last_of("?&");
  if (name == std::string_view::npos || comma + 1 >= list.size()) return false;
  const auto plain = plain_name(list.substr(name + 1, list.find('=', name) - name - 1));
  return (plain == "searchpath" || plain == "currentschema") &&
         std::isalpha(static_cast<unsigned char>(list[comma + 1])) != 0;
}

// Whether this comma lies within the value of a parameter such as password. A host without a scheme cannot
// follow such a URL. But a mistake must stay an error, so the text after the comma must look neither like a
// node nor like an option.
bool goes_on_with_password(std::string_view list, std::size_t comma) {
  const auto url = list.substr(0, comma);
  const auto name = url.find_last_of("?&");
  if (comma == list.size() || url.find('?') == std::string_view::npos) return false;
  const auto equals = url.find('=', name);
  if (equals == std::string_view::npos || !names_password(url.substr(name + 1, equals - name - 1)))
    return false;
  const auto next = list.substr(comma + 1, list.find_first_of(",&", comma + 1) - comma - 1);
  return !next.empty() && next.find_first_of(":\"' \t\r\n") == std::string_view::npos &&
         url.find_first_of("\"'", name) == std::string_view::npos &&
         !is_redis_parameter(next.substr(0, next.find('=')));
}

// Returns the position of the comma after the first URL, or the end of the list.
std::size_t end_of_first(std::string_view list) {
  const auto begin = std::min(list.find_first_not_of(kWhitespace), list.size());
  const auto scheme = scheme_of(list.substr(begin));
  auto comma = std::min(list.find(','), list.size());
  // The URL of a database goes on at least to the '/' before the database, so a comma before it may be in the
  // password.
  const bool has_path = scheme.ends_with("+sentinel") || scheme.ends_with("+cluster") ||
                        names_database_server(list.substr(begin));
  const auto hosts_end =
      has_path ? std::min(list.find_first_of("/?#", list.find("://") + 3), list.size()) : 0;
  while ((comma < hosts_end || (has_path && goes_on_with_schemas(list, comma)) ||
          goes_on_with_password(list, comma)) &&
         scheme_of(trimmed(list.substr(comma + 1))).empty())
    comma = std::min(list.find(',', comma + 1), list.size());
  return comma;
}

std::vector<std::string_view> split_at_commas(std::string_view list) {
  std::vector<std::string_view> parts;
  while (true) {
    const auto end = end_of_first(list);
    parts.emplace_back(trimmed(list.substr(0, end)));
    if (end == list.size()) return parts;
    list.remove_prefix(end + 1);
  }
}

// Like parse_node_url(), but refuses a host with a semicolon or a quote: in a list, these are separators.
bool is_url(std::string_view text) {
  if (is_redis_string(text) || with_commas(text) || is_host_and_port(text)) return false;
  const auto url = parse_node_url(text);
  if (text.find(";sqlite:") != std::string_view::npos) return false;
  return url && (url->host.starts_with('/') || url->host.find_first_of(";'") == std::string::npos);
}

// Removes quotes from either end of a URL. They need not match: if somebody quoted the whole list, only the
// first URL begins with a quote, and only the last one ends with one.
std::string_view without_quotes(std::string_view text) {
  while (!text.empty() && kQuotes.find(text.front()) != std::string_view::npos) text.remove_prefix(1);
  while (!text.empty() && kQuotes.find(text.back()) != std::string_view::npos) text.remove_suffix(1);
  return trimmed(text);
}

// Whether one pair of quotes encloses the whole text.
bool is_quoted(std::string_view text) {
  text = trimmed(text);
  return text.find_first_of(kQuotes) == 0 && text.find(text.front(), 1) == text.size() - 1;
}

std::string_view unquoted(std::string_view text) {
  text = trimmed(text);
  return is_quoted(text) && text.size() > 1 ? text.substr(1, text.size() - 2) : text;
}

std::size_t end_of_word(std::string_view text, std::size_t from) {
  return std::min(text.find_first_of(kSeparators, from), text.size());
}

// Returns the length of the first entry of `text`. A password may contain separators, so a URL ends at the
// first separator at which it is valid; quotes within a word are tried as separators last. It never extends
// into the next word with "://", which no password contains. If no length gives a valid URL, the entry
// extends to the last '@', or over a list of hosts, so that the error is about the whole URL.
std::size_t end_of_entry(std::string_view text) {
  const std::size_t word = end_of_word(text, 0);
  const std::size_t scheme = text.substr(0, word).find("://");
  if (scheme == std::string_view::npos && !text.starts_with("sqlite:")) return word;
  const std::size_t space = std::min(text.find_first_of("; \t\r\n"), text.size());
  if (const auto url = without_quotes(text.substr(0, end_of_first(text.substr(0, space)))); is_url(url))
    return url.size();
  if (const std::size_t next = text.find("://", word); next != std::string_view::npos)
    text = text.substr(0, text.find_last_not_of(kSeparators, text.find_last_of(kSeparators, next)) + 1);
  for (std::size_t end = word, tries = 0; tries < kMaxSeparatorsInUrl;
       end = end_of_word(text, end + 1), ++tries) {
    if (is_url(text.substr(0, end))) return end;
    if (end >= text.size()) break;
  }
  if (const std::size_t sign = text.rfind('@'); sign != std::string_view::npos && sign > word)
    return end_of_word(text, sign);
  return text.substr(word).starts_with(',') ? end_of_first(text) : word;
}

// Whether text[from, to) has two quotes that enclose nothing, and belong to no other entry.
bool has_empty_quotes(std::string_view text, std::size_t from, std::size_t to) {
  const auto is_gap = [&](std::size_t at) {
    return at >= text.size() || kGaps.find(text[at]) != std::string_view::npos;
  };
  for (std::size_t at = from; at + 1 < to; ++at)
    if (!is_gap(at) && text[at] == text[at + 1] && (at == 0 || is_gap(at - 1)) && is_gap(at + 2)) return true;
  return false;
}

// Splits `text` at semicolons, spaces and quotes, and appends the parts to `entries`. An empty entry next to
// a semicolon is kept: it may come from a variable that was not set. Returns the position of the first comma
// that is part of no entry, or the end of the text.
std::size_t split_at_others(std::string_view text, std::vector<ListEntry>& entries) {
  std::size_t at = 0;
  for (bool is_last = false; !is_last;) {
    const std::size_t next = std::min(text.find_first_not_of(kSeparators.substr(1), at), text.size());
    is_last = next == text.size() || text[next] == ',';
    const auto gap = text.substr(at, next - at);
    const auto empty = std::count(gap.begin(), gap.end(), ';') - (at > 0 && !is_last ? 1 : 0);
    if (empty > 0 || has_empty_quotes(text, at, next)) entries.emplace_back();
    at = next + (is_last ? 0 : end_of_entry(text.substr(next)));
    if (!is_last) entries.push_back({std::string(text.substr(next, at - next)), false});
  }
  if (entries.empty()) entries.emplace_back();
  entries.back().between_commas = entries.size() == 1;
  return at;
}

// If `url` has a comma before which it is already a valid URL, writes the commas from there on as %2C. So it
// stays one URL if it is split again without its quotes.
std::string unambiguous(std::string url) {
  const auto end = end_of_first(url);
  if (!is_url(std::string_view(url).substr(0, end))) return url;
  for (auto at = url.find(',', end); at != std::string::npos; at = url.find(',', at))
    url.replace(at, 1, "%2C");
  return url;
}

// If a password or a quoted path contains commas, its URL was split into several parts. Joins the parts from
// parts[first] on into `url`, and returns their number. Returns 0 if they do not form a valid URL.
std::size_t joined(const std::vector<std::string_view>& parts, std::size_t first, std::string& url) {
  const auto start = without_quotes(parts[first]);
  const bool may_go_on = is_url(start) ? !is_quoted(parts[first]) : !scheme_of(start).empty();
  if (!may_go_on) return 0;
  url = parts[first];
  const std::size_t end = std::min(parts.size(), first + kMaxSeparatorsInUrl);
  for (auto i = first + 1; i < end && scheme_of(without_quotes(parts[i])).empty(); ++i) {
    (url += ',') += parts[i];
    const auto read = parse_node_url(without_quotes(url));
    if (!read) continue;
    // An empty entry or another URL must not become part of a path. That would name another file, with other
    // locks.
    const auto last = without_quotes(parts[i]);
    const auto& path = read->path.empty() ? read->database_name : read->path;
    if (path.find(',') != std::string::npos && (last.empty() || is_url(last))) return 0;
    url = unambiguous(std::string(without_quotes(url)));
    return i + 1 - first;
  }
  return 0;
}

// Splits a list that has no connection string of StackExchange.Redis.
std::vector<ListEntry> url_entries(std::string_view list, Split split) {
  if (const auto same = with_commas(unquoted(list)))
    return {{url_of_redis_string(*same).value_or(*same), true, true}};
  if (const auto whole = unquoted(list); kDatabaseUrls.is_connection_string(whole))
    return {{is_url(whole) ? *kDatabaseUrls.url_of_connection_string(whole) : std::string(whole)}};
  auto parts = split_at_commas(list);
  // The last URL may be valid with the closing quote, which would then become part of its host or path.
  if (parts.size() > 1 && is_quoted(list)) parts.back() = without_quotes(parts.back());
  std::vector<ListEntry> entries;
  for (std::size_t i = 0; i < parts.size();) {
    std::string url;
    if (parts[i].empty() || is_url(parts[i])) {
      entries.push_back({std::string(parts[i++])});
    } else if (const auto number = joined(parts, i, url); number > 0) {
      entries.push_back({std::move(url)});
      i += number;
    } else {
      const auto rest = list.substr(static_cast<std::size_t>(parts[i].data() - list.data()));
      std::vector<ListEntry> found;
      const char* const end = rest.data() + split_at_others(rest, found);
      const auto is_valid = [](const ListEntry& entry) { return is_url(entry.text); };
      if (split == Split::into_urls && !std::all_of(found.begin(), found.end(), is_valid)) {
        entries.push_back({std::string(parts[i++])});
        continue;
      }
      entries.insert(entries.end(), found.begin(), found.end());
      while (i + 1 < parts.size() && parts[i + 1].data() <= end) ++i;
      // If that comma lies within a part, the text after it is read next. No node may be left out.
      const auto read = static_cast<std::size_t>(end - parts[i].data());
      if (read < parts[i].size()) {
        const auto after = split_at_commas(parts[i].substr(read + 1));
        parts.insert(parts.begin() + static_cast<std::ptrdiff_t>(i) + 1, after.begin(), after.end());
      }
      ++i;
    }
  }
  return entries;
}

}  // namespace

std::vector<ListEntry> list_entries(std::string_view written, Split split) {
  const std::string list = plain_list(written);
  auto urls = url_entries(list, split);
  const auto is_valid = [](const ListEntry& entry) { return is_url(entry.text); };
  if (kDatabaseUrls.is_connection_string(unquoted(list)) || std::all_of(urls.begin(), urls.end(), is_valid))
    return urls;
  const auto pieces = list_pieces(list);
  if (std::none_of(pieces.begin(), pieces.end(), is_redis_string)) return urls;
  std::vector<ListEntry> entries;
  for (const auto piece : pieces) {
    if (is_redis_string(piece))
      entries.push_back({url_of_redis_string(piece).value_or(std::string(piece)), true, true});
    else
      for (auto& entry : url_entries(piece, split)) entries.push_back(std::move(entry));
  }
  return entries;
}

std::string guessed_server(std::string_view node) {
  if (!kDatabaseUrls.are_supported) return {};
  node = unquoted(node);
  if (with_commas(node) || (is_host_and_port(node) && !node.ends_with(":6379")))
    return "the server was assumed to be Redis; to state its type, use a redis://, postgresql:// or mysql:// "
           "URL";
  return kDatabaseUrls.guess(node);
}

ClientOptions with_split_nodes(ClientOptions options) {
  // Any other part may be a piece of a password, which an error must not show.
  const auto is_node = [](const ListEntry& part) {
    return !scheme_of(part.text).empty() || parse_node_url(part.text);
  };
  for (const std::string& written : std::exchange(options.nodes, {})) {
    std::string entry = plain_list(written);
    // A valid entry is one node, whatever separators its password or path contains.
    auto parts = parse_node_url(entry) ? std::vector<ListEntry>{} : list_entries(entry, Split::always);
    if (parts.size() < (entry == written ? 2U : 1U) || !std::ranges::all_of(parts, is_node))
      parts = {{std::move(entry)}};
    for (ListEntry& part : parts) options.nodes.push_back(std::move(part.text));
  }
  if (mode_of(options) != Mode::standard) options.guard.enabled = false;
  return options;
}

}  // namespace redlock::options

std::vector<std::string> redlock::split_node_urls(std::string_view list) {
  std::vector<std::string> urls;
  for (auto& entry : options::list_entries(list, options::Split::into_urls))
    urls.push_back(std::move(entry.text));
  return urls;
}
