#include "options/connection_string.h"

#include <algorithm>
#include <cctype>
#include <initializer_list>
#include <map>
#include <utility>

#include "options/database_parameters.h"
#include "options/text_file.h"
#include "options/url_parts.h"

namespace redlock::options {
namespace {

using Keys = std::map<std::string, std::string>;  // by the key's plain_name()
using Names = std::initializer_list<const char*>;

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
Fault take_value(std::string_view& text, std::string& value) {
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

Fault read_keys(std::string_view text, Keys& keys) {
  for (text = trimmed(text); !text.empty();
       text = trimmed(text.substr(std::min<std::size_t>(1, text.size())))) {
    if (text.starts_with(';')) continue;
    const auto equals = text.find('=');
    if (equals == std::string_view::npos || !is_key(text.substr(0, equals)))
      return "expected Key=value pairs separated by ';' (quote values that contain ';')";
    const auto [place, is_new] = keys.try_emplace(plain_name(text.substr(0, equals)));
    if (!is_new) return "duplicate key in the connection string";
    text.remove_prefix(equals + 1);
    if (auto fault = take_value(text, place->second)) return fault;
  }
  return std::nullopt;
}

std::string scheme_by_keys(const Keys& keys) {
  const auto has = [&](Names names) {
    return std::any_of(names.begin(), names.end(), [&](const char* name) { return keys.contains(name); });
  };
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
  for (bool more = true; more;) {
    const auto comma = hosts.find(',');
    const std::string_view host = trimmed(hosts.substr(0, comma));
    const auto colon = host.rfind(':');
    const bool has_port =
        colon != std::string_view::npos && (host.find(':') == colon || host[colon - 1] == ']');
    auto name = host.substr(0, has_port ? colon : host.size());
    if (name.starts_with('[') && name.ends_with(']')) name = name.substr(1, name.size() - 2);
    all += name.find(':') == std::string_view::npos ? encoded(name) : '[' + encoded(name) + ']';
    if (has_port || !port.empty()) all += ':' + encoded(has_port ? host.substr(colon + 1) : port);
    more = comma != std::string_view::npos;
    if (more) all += ',', hosts.remove_prefix(comma + 1);
  }
  return all;
}

}  // namespace

bool is_connection_string(std::string_view text) {
  take_scheme(text);
  const auto equals = text.find('=');
  return equals != std::string_view::npos && is_key(text.substr(0, equals)) &&
         text.find(';') != std::string_view::npos;
}

expected<std::string, std::string> url_of_connection_string(std::string_view text) {
  std::string scheme = take_scheme(text);
  Keys keys;
  if (auto fault = read_keys(text, keys)) return unexpected<std::string>(std::move(*fault));
  if (scheme.empty()) scheme = scheme_by_keys(keys);
  if (scheme.empty())
    return unexpected<std::string>(
        "cannot determine the database type of the connection string; prefix it with postgresql: or mysql:");
  // Takes the first of several synonyms. Any other one stays in `keys`, and is later refused as an unknown parameter.
  const auto take = [&](Names names) {
    for (const char* name : names)
      if (auto found = keys.extract(name)) return std::move(found.mapped());
    return std::string();
  };
  const std::string hosts = take({"host", "server", "datasource", "address"});
  const std::string port = take({"port"});
  const std::string user = take({"username", "userid", "uid", "user"});
  const std::string password = take({"password", "pwd", "psw"});
  const std::string database = take({"database", "initialcatalog", "db"});
  if (hosts.empty() || database.empty())
    return unexpected<std::string>(
        "a connection string needs a server and a database, as in Host=db;Database=shop");
  std::string url = scheme + "://" + encoded(user) + (password.empty() ? "" : ':' + encoded(password));
  if (!user.empty() || !password.empty()) url += '@';
  url += authority_of(hosts, port) + '/' + encoded(database);
  char before = '?';
  for (const auto& [name, value] : keys) url += std::exchange(before, '&') + name + '=' + encoded(value);
  return url;
}

}  // namespace redlock::options
