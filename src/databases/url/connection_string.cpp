#include "databases/url/connection_string.h"

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <initializer_list>
#include <map>
#include <utility>

#include "lock/config/text/url_parts.h"
#include "lock/config/text_file.h"

namespace redlock::options {
namespace {

using Keys = std::map<std::string, std::string>;  // by the key's plain_name()
using Names = std::initializer_list<const char*>;

constexpr const char* kSqlServer =
    "this looks like a connection string for SQL Server, which is not supported; use Redis, PostgreSQL, "
    "MySQL, MariaDB or SQLite. To keep locks in SQL Server, use its sp_getapplock procedure";

constexpr const char* kStateTheType =
    "prefix the connection string with postgresql: or mysql:, or use a redis:// URL";

bool has_any(const Keys& keys, Names names) {
  return std::any_of(names.begin(), names.end(), [&](const char* name) { return keys.contains(name); });
}

// Removes the first of several synonyms, and returns its value. Any other one is later refused as an unknown
// parameter.
std::string take_any(Keys& keys, Names names) {
  for (const char* name : names)
    if (auto found = keys.extract(name)) return std::move(found.mapped());
  return {};
}

bool is_sql_server_url(std::string_view text) {
  const auto end = text.find("://");
  const std::string scheme = lower(text.substr(0, std::min(end, text.find('+'))));
  return end != std::string_view::npos &&
         has_term("sqlserver mssql jdbc:sqlserver jdbc:jtds:sqlserver", scheme);
}

// Only keys and addresses that cannot work with a supported database count as evidence.
// TrustServerCertificate, the user sa and the port 1433 are typical of SQL Server, but work elsewhere too.
bool is_for_sql_server(Keys keys) {
  if (has_any(keys, {"host", "username", "sslmode", "searchpath"})) return false;
  if (keys.contains("port") && keys.at("port") != "1433") return false;
  if (has_any(keys, {"trustedconnection", "integratedsecurity", "multipleactiveresultsets", "encrypt",
                     "applicationintent", "multisubnetfailover", "attachdbfilename", "authentication"}))
    return true;
  const std::string server = lower(take_any(keys, {"server", "datasource", "address"}));
  const auto comma = server.rfind(',');
  const bool has_protocol = server.starts_with("tcp:") && !parse_number(server.substr(4), 65535);
  return server == "." || has_protocol || server.starts_with("(local") ||
         server.find('\\') != std::string::npos || server.ends_with(".database.windows.net") ||
         (comma != std::string::npos &&
          parse_number(trimmed(std::string_view(server).substr(comma + 1)), 65535)) ||
         lower(take_any(keys, {"driver"})).find("sql server") != std::string::npos;
}

bool is_key(std::string_view key) {
  const auto fits = [](unsigned char c) { return std::isalnum(c) != 0 || c == ' ' || c == '-' || c == '_'; };
  return !plain_name(key).empty() && std::all_of(key.begin(), key.end(), fits);
}

// Removes a prefix such as postgresql: and returns it without the colon.
std::string take_scheme(std::string_view& text) {
  std::string scheme = lower(text.substr(0, text.find(':')));
  if (scheme.size() == text.size()) return {};
  if (scheme != "postgresql" && scheme != "postgres" && scheme != "mysql" && scheme != "mariadb") return {};
  text.remove_prefix(scheme.size() + 1);
  return scheme;
}

// A value may be enclosed in quotes. Inside them, that quote character is written twice.
ParseError take_value(std::string_view& text, std::string& value) {
  text = trimmed(text);
  const bool is_quoted = text.starts_with('"') || text.starts_with('\'');
  for (const char quote = is_quoted ? text.front() : ';'; is_quoted && text.starts_with(quote);) {
    const auto end = text.find(quote, 1);
    if (end == std::string_view::npos) return "missing closing quote";
    value += text.substr(1, end - 1);
    text.remove_prefix(end + 1);
    if (text.starts_with(quote)) value += quote;
  }
  const auto end = std::min(text.find(';'), text.size());
  const auto rest = trimmed(text.substr(0, end));
  if (is_quoted && !rest.empty()) return "expected ';' after a quoted value";
  value += rest;
  text.remove_prefix(end);
  return std::nullopt;
}

ParseError read_keys(std::string_view text, Keys& keys) {
  for (text = trimmed(text); !text.empty();
       text = trimmed(text.substr(std::min<std::size_t>(1, text.size())))) {
    if (text.starts_with(';')) continue;
    const auto equals = text.find('=');
    if (equals == std::string_view::npos || !is_key(text.substr(0, equals)))
      return "expected Key=value pairs separated by ';' (quote values that contain ';')";
    const auto [place, is_new] = keys.try_emplace(plain_name(text.substr(0, equals)));
    if (!is_new) return "duplicate key in the connection string";
    text.remove_prefix(equals + 1);
    if (auto error = take_value(text, place->second)) return error;
  }
  return std::nullopt;
}

std::string scheme_by_keys(const Keys& keys) {
  const auto has = [&](Names names) { return has_any(keys, names); };
  const std::string port = keys.contains("port") ? keys.at("port") : "";
  const std::string mode = keys.contains("sslmode") ? plain_name(keys.at("sslmode")) : "";
  const bool postgresql = port == "5432" || mode == "disable" || mode == "prefer" || mode == "require" ||
                          has({"searchpath", "targetsessionattributes", "rootcertificate", "timeout",
                               "includeerrordetail", "channelbinding"});
  const bool mysql = port == "3306" || mode == "none" || mode == "preferred" || mode == "required" ||
                     has({"allowpublickeyretrieval", "allowuservariables", "sslca", "charset", "characterset",
                          "convertzerodatetime", "treattinyasboolean", "guidformat"});
  if (postgresql || mysql) return postgresql == mysql ? "" : postgresql ? "postgresql" : "mysql";
  // Both libraries know all of these keys, but this is how their manuals write them.
  if (has({"host"}) && !has({"userid", "uid", "user"})) return "postgresql";
  return has({"server"}) && !has({"username"}) ? "mysql" : "";
}

// Hosts without a port of their own get `port`.
std::string authority_of(std::string_view hosts, const std::string& port) {
  std::string all;
  for (const auto entry : split_at(hosts, ',')) {
    const std::string_view host = trimmed(entry);
    const auto colon = host.rfind(':');
    const bool has_port =
        colon != std::string_view::npos && (host.find(':') == colon || host[colon - 1] == ']');
    auto name = host.substr(0, has_port ? colon : host.size());
    if (name.starts_with('[') && name.ends_with(']')) name = name.substr(1, name.size() - 2);
    all += name.find(':') == std::string_view::npos ? encoded(name) : '[' + encoded(name) + ']';
    if (has_port || !port.empty()) all += ':' + encoded(has_port ? host.substr(colon + 1) : port);
    all += ',';
  }
  all.pop_back();
  return all;
}

// `keys` has the credentials and the parameters.
std::string url_of_keys(const std::string& scheme, const std::string& authority, const std::string& database,
                        Keys keys) {
  const std::string user = take_any(keys, {"username", "userid", "uid", "user"});
  const std::string password = take_any(keys, {"password", "pwd", "psw"});
  std::string url = scheme + "://" + encoded(user) + (password.empty() ? "" : ':' + encoded(password));
  if (!user.empty() || !password.empty()) url += '@';
  url += authority + '/' + encoded(database);
  char before = '?';
  for (const auto& [name, value] : keys) url += std::exchange(before, '&') + name + '=' + encoded(value);
  return url;
}

// ---- data source names -----------------------------------------------------------------------------------

// golang-migrate puts this before a DSN, whose credentials are then percent-encoded.
constexpr std::string_view kMigratePrefix = "mysql://";

bool is_dsn_space(char c) {
  return kWhitespace.find(c) != std::string_view::npos;
}

// Removes `keyword =` from the text. Returns the keyword, or an empty text if there is none.
std::string take_keyword(std::string_view& text) {
  const auto equals = text.find('=');
  const auto keyword = trimmed(text.substr(0, equals));
  const auto fits = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
  if (equals == std::string_view::npos || !std::all_of(keyword.begin(), keyword.end(), fits)) return {};
  text.remove_prefix(std::min(text.find_first_not_of(kWhitespace, equals + 1), text.size()));
  return lower(keyword);
}

// A value ends at a space unless it is in single quotes. A backslash escapes the next character.
ParseError take_libpq_value(std::string_view& text, std::string& value) {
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
  return has_term("tcp tcp4 tcp6 unix", text.substr(begin, open - begin)) ? begin : std::string_view::npos;
}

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

// Stores the values by their keywords, in lower case.
ParseError read_libpq_dsn(std::string_view text, Keys& values) {
  while (!trimmed(text).empty()) {
    const std::string keyword = take_keyword(text);
    if (keyword.empty())
      return "expected keyword=value pairs separated by spaces (if a value contains a space, enclose it in "
             "single quotes)";
    const auto [place, is_new] = values.try_emplace(keyword);
    if (!is_new) return "duplicate keyword in the connection string";
    if (auto error = take_libpq_value(text, place->second)) return error;
    // In `user= password=x`, libpq takes the second pair for the user, which messages would then show.
    if (has_term("host user dbname", keyword) && place->second.find('=') != std::string::npos)
      return "a keyword has no value; write '' for an empty value";
  }
  return std::nullopt;
}

expected<std::string, std::string> url_of_libpq_dsn(std::string_view text) {
  Keys keys;
  if (auto error = read_libpq_dsn(text, keys)) return unexpected<std::string>(std::move(*error));
  std::erase_if(keys, [](const auto& key) { return key.second.empty(); });
  const std::string database = take_any(keys, {"dbname"});
  if (database.empty()) return unexpected<std::string>("missing database name; use host=db dbname=shop");
  if (database.find_first_of(",;\"") != std::string::npos)
    return unexpected<std::string>(
        "dbname contains a comma, semicolon or double quote; if that character is part of the name, use a "
        "postgresql:// URL");
  const std::string host_list = take_any(keys, {"host", "hostaddr"});
  if (keys.contains("hostaddr")) return unexpected<std::string>("specify either host or hostaddr, not both");
  if (host_list.empty()) return url_of_keys("postgresql", "", database, std::move(keys));
  const std::string port_list = take_any(keys, {"port"});
  const auto hosts = split_at(host_list, ',');
  const auto ports = split_at(port_list, ',');
  if (ports.size() != 1 && ports.size() != hosts.size())
    return unexpected<std::string>("specify either one port for all hosts or one port per host");
  std::string authority;
  for (std::size_t i = 0; i < hosts.size(); ++i)
    authority += (i == 0 ? "" : ",") + authority_of(hosts[i], std::string(ports[i % ports.size()]));
  return url_of_keys("postgresql", authority, database, std::move(keys));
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

}  // namespace

bool is_connection_string(std::string_view text) {
  if (is_libpq_dsn(text) || is_go_dsn(text) || is_sql_server_url(text)) return true;
  take_scheme(text);
  const auto equals = text.find('=');
  return equals != std::string_view::npos && is_key(text.substr(0, equals)) &&
         text.find(';') != std::string_view::npos;
}

std::string guessed_database(std::string_view text) {
  if (!is_connection_string(text) || is_libpq_dsn(text) || is_go_dsn(text)) return {};
  Keys keys;
  if (!take_scheme(text).empty() || read_keys(text, keys)) return {};
  const std::string scheme = scheme_by_keys(keys);
  if (scheme.empty()) return {};
  return std::string("the server was assumed to be ") + (scheme == "mysql" ? "MySQL" : "PostgreSQL") +
         "; to state its type, " + kStateTheType;
}

expected<std::string, std::string> url_of_connection_string(std::string_view text) {
  if (is_libpq_dsn(text)) return url_of_libpq_dsn(text);
  if (is_go_dsn(text)) return url_of_go_dsn(text);
  if (is_sql_server_url(text)) return unexpected<std::string>(kSqlServer);
  const std::string guess = guessed_database(text);
  std::string scheme = take_scheme(text);
  Keys keys;
  if (auto error = read_keys(text, keys)) return unexpected<std::string>(std::move(*error));
  if (scheme.empty() && is_for_sql_server(keys)) return unexpected<std::string>(kSqlServer);
  if (scheme.empty()) scheme = scheme_by_keys(keys);
  if (scheme.empty() && keys.contains("datasource") && keys.contains("initialcatalog"))
    return unexpected<std::string>(kSqlServer);
  if (scheme.empty())
    return unexpected<std::string>(std::string("cannot determine the database type; ") + kStateTheType);
  const std::string hosts = take_any(keys, {"host", "server", "datasource", "address"});
  const std::string port = take_any(keys, {"port"});
  const std::string database = take_any(keys, {"database", "initialcatalog", "db"});
  if (hosts.empty() || database.empty())
    return unexpected<std::string>(
        "a connection string needs a server and a database, as in Host=db;Database=shop" +
        (guess.empty() ? "" : "; " + guess));
  return url_of_keys(scheme, authority_of(hosts, port), database, std::move(keys));
}

}  // namespace redlock::options
