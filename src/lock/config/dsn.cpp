#include "lock/config/dsn.h"

#include <algorithm>
#include <cctype>
#include <cstddef>

#include "lock/config/text_file.h"

namespace redlock::options {
namespace {

// golang-migrate puts this before a DSN, whose credentials are then percent-encoded.
constexpr std::string_view kMigratePrefix = "mysql://";

bool is_dsn_space(char c) {
  return kBlanks.find(c) != std::string_view::npos;
}

// Removes `keyword =` from the text. Returns the keyword, or an empty text if there is none.
std::string take_keyword(std::string_view& text) {
  const auto equals = text.find('=');
  const auto keyword = trimmed(text.substr(0, equals));
  const auto fits = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
  if (equals == std::string_view::npos || !std::all_of(keyword.begin(), keyword.end(), fits)) return {};
  text.remove_prefix(std::min(text.find_first_not_of(kBlanks, equals + 1), text.size()));
  return lower(keyword);
}

// A value ends at a space unless it is in single quotes. A backslash escapes the next character.
Fault take_libpq_value(std::string_view& text, std::string& value) {
  const bool is_quoted = text.starts_with('\'');
  std::size_t at = is_quoted ? 1 : 0;
  for (; at < text.size() && (is_quoted ? text[at] != '\'' : !is_dsn_space(text[at])); ++at) {
    if (text[at] == '\\' && ++at == text.size()) break;
    value += text[at];
  }
  if (is_quoted && at == text.size()) return "missing closing quote";
  text.remove_prefix(std::min(at + 1, text.size()));
  return std::nullopt;
}

// Returns the position of tcp( or unix(, or npos. The password before it may contain any character.
std::size_t find_network(std::string_view text) {
  const auto open = text.substr(0, text.rfind(")/")).rfind('(');
  if (open == std::string_view::npos) return open;
  const auto begin = text.substr(0, open).rfind('@') + 1;  // 0 without credentials
  return has_word("tcp tcp4 tcp6 unix", text.substr(begin, open - begin)) ? begin : std::string_view::npos;
}

}  // namespace

bool is_libpq_dsn(std::string_view text) {
  const std::string first = take_keyword(text);
  if (first.empty()) return false;
  // .NET separates its pairs with semicolons. Here, only a password is likely to contain one.
  const auto semicolon = text.find(';');
  if (semicolon < text.find('=') && first != "password") return false;
  if (first == "dbname" || (first == "host" && semicolon == std::string_view::npos)) return true;
  for (auto at = text.find("dbname", 1); at != std::string_view::npos; at = text.find("dbname", at + 1)) {
    auto rest = text.substr(at);
    if (is_dsn_space(text[at - 1]) && (semicolon == std::string_view::npos || take_keyword(rest) == "dbname"))
      return true;
  }
  return false;
}

Fault read_libpq_dsn(std::string_view text, std::map<std::string, std::string>& values) {
  while (!trimmed(text).empty()) {
    const std::string keyword = take_keyword(text);
    if (keyword.empty())
      return "expected keyword=value pairs separated by spaces (if a value contains a space, enclose it in "
             "single quotes)";
    const auto [place, is_new] = values.try_emplace(keyword);
    if (!is_new) return "duplicate keyword in the connection string";
    if (auto fault = take_libpq_value(text, place->second)) return fault;
    // In `user= password=x`, libpq takes the second pair for the user, which messages would then show.
    if (has_word("host user dbname", keyword) && place->second.find('=') != std::string::npos)
      return "a keyword has no value; write '' for an empty value";
  }
  return std::nullopt;
}

bool is_go_dsn(std::string_view text) {
  text = trimmed(text);
  if (text.starts_with(kMigratePrefix)) text.remove_prefix(kMigratePrefix.size());
  const auto network = find_network(text);
  if (network == std::string_view::npos) return false;
  const auto login = text.substr(0, network);
  // A .NET string with a prefix, whose password happens to contain the network.
  if (login.find('=') != std::string_view::npos && text.find(';') != std::string_view::npos &&
      text.find(")/", network) == std::string_view::npos)
    return false;
  return login.find("://") == std::string_view::npos && !lower(login).starts_with("sqlite:/") &&
         login.find(",password=") == std::string_view::npos &&
         login.substr(0, login.find(':')).find_first_of(",;=\"' \t\r\n") == std::string_view::npos;
}

expected<std::string, std::string> url_of_go_dsn(std::string_view text) {
  text = trimmed(text);
  const bool is_encoded = text.starts_with(kMigratePrefix);
  if (is_encoded) text.remove_prefix(kMigratePrefix.size());
  const auto network = find_network(text);
  const auto open = text.find('(', network);
  const auto close = text.find(")/", open);
  if (close == std::string_view::npos)
    return unexpected<std::string>(
        "a Go DSN must end with the address and the database, as in tcp(db:3306)/shop");
  const auto login = text.substr(0, network == 0 ? 0 : network - 1);
  const auto address = text.substr(open + 1, close - open - 1);
  const auto path = text.substr(close + 1);
  const bool is_list = login.find(")/") != std::string_view::npos ||
                       path.find("://") != std::string_view::npos ||
                       path.find_first_of(",;") < path.find('?');
  if (is_list || std::any_of(path.begin(), path.end(), [](char c) { return c <= ' ' || c > '~'; }))
    return unexpected<std::string>(
        "unexpected text after the Go DSN; to list several nodes, use mysql:// URLs");
  const bool is_socket = text.substr(network).starts_with("unix");
  if (is_socket ? !address.starts_with('/') : address.find_first_of("/?#@") != std::string_view::npos)
    return unexpected<std::string>("the address in a Go DSN must be tcp(host:port) or unix(/path)");
  const auto credential = [&](std::string_view part) {
    return is_encoded ? std::string(part) : encoded(part);
  };
  const auto colon = login.find(':');
  std::string url = "mysql://" + credential(login.substr(0, colon));
  if (colon != std::string_view::npos) url += ':' + credential(login.substr(colon + 1));
  if (!login.empty()) url += '@';
  url += is_socket ? encoded(address) : std::string(address);
  // A comma, as in charset=utf8mb4,utf8, would split a list of nodes.
  for (const char c : path) url += c == ',' ? "%2C" : std::string(1, c);
  return url;
}

}  // namespace redlock::options
