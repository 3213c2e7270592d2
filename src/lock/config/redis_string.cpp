// The grammar is that of ConfigurationOptions.Parse(): commas separate the parts, a key ends at the first '='
// and has any case, spaces around keys and values do not count, and nothing can be escaped. This file is
// stricter where the rest of a password, or another node, could be taken for a host or a value.
#include "lock/config/redis_string.h"

#include <algorithm>
#include <cctype>
#include <optional>
#include <utility>
#include <vector>

#include "lock/config/node_mode.h"
#include "lock/config/redis_parameters.h"
#include "lock/config/text_file.h"

namespace redlock::options {
namespace {

constexpr std::uint16_t kPortWithTls = 6380;

// For Azure's hosts, StackExchange.Redis uses TLS unless the string has the key ssl: for Azure Managed Redis
// always, and for Azure Cache for Redis on port 6380. The key defaults names the service for other hosts.
constexpr std::string_view kAzureManaged[] = {".redis.azure.net",         ".redis.chinacloudapi.cn",
                                              ".redis.usgovcloudapi.net", ".redis.sovcloud-api.de",
                                              ".redis.sovcloud-api.fr",   ".redisenterprise.cache.azure.net"};
constexpr std::string_view kAzureCache[] = {".redis.cache.windows.net", ".redis.cache.chinacloudapi.cn",
                                            ".redis.cache.usgovcloudapi.net", ".redis.cache.sovcloud-api.de",
                                            ".redis.cache.sovcloud-api.fr"};

bool has_tls_by_default(const NodeUrl& url, std::string_view provider) {
  const auto is_in = [host = lower(url.host)](const auto& domains) {
    return std::any_of(std::begin(domains), std::end(domains),
                       [&](std::string_view domain) { return host.ends_with(domain); });
  };
  return provider == "amr" || is_in(kAzureManaged) ||
         (url.port == kPortWithTls && (provider == "azure" || is_in(kAzureCache)));
}

struct StringParts {
  std::vector<std::string_view> hosts;
  std::vector<Parameter> parameters;

  [[nodiscard]] auto find(std::string_view plain) const {
    return std::find_if(parameters.begin(), parameters.end(),
                        [&](const Parameter& each) { return plain_name(each.name) == plain; });
  }

  // Removes the parameter, and returns its value.
  std::optional<std::string_view> take(std::string_view plain) {
    const auto found = find(plain);
    if (found == parameters.end()) return std::nullopt;
    const auto value = found->value;
    parameters.erase(found);
    return value;
  }
};

ParseError read_parts(std::string_view text, StringParts& parts) {
  // The host may come from a variable that was not set.
  if (trimmed(text).starts_with(',')) return "a connection string must start with a host";
  for (auto part : split_at(text, ',')) {
    part = trimmed(part);
    if (part.empty()) continue;
    const auto equals = part.find('=');
    if (equals == std::string_view::npos && parts.parameters.empty()) {
      parts.hosts.push_back(part);
      continue;
    }
    if (equals == std::string_view::npos)
      return "a connection string must be a host followed by key=value pairs (if the password contains a "
             "comma, use a URL and encode the comma as %2C); " +
             std::string(kSeveralStrings);
    const Parameter parameter{trimmed(part.substr(0, equals)), trimmed(part.substr(equals + 1))};
    if (names_password(parameter.name) && parts.find(plain_name(parameter.name)) != parts.parameters.end())
      return "the connection string has more than one password, so it may describe more than one node; " +
             std::string(kSeveralStrings);
    const auto earlier = parts.find(plain_name(parameter.name));
    if (earlier != parts.parameters.end() && earlier->value.find(' ') != std::string_view::npos)
      return "a parameter is repeated and its first value contains a space, so the connection string may "
             "describe "
             "more than one node; " +
             std::string(kSeveralStrings);
    parts.parameters.push_back(parameter);
  }
  return std::nullopt;
}

// Reads host and port with the rules of URLs. A port that is left out stays as it is in `out`.
ParseError read_host(std::string_view host, NodeUrl::Endpoint& out) {
  if (host.find_first_of("; \t\r\n\"'%@") != std::string_view::npos)
    return "invalid character in the host part of the connection string; " + std::string(kSeveralStrings);
  return parse_endpoint(host, out);
}

// Sentinels and sockets are written as a URL, so that its parser checks them. A single host without a port
// gets port 0.
ParseError read_address(const StringParts& parts, std::string_view master, NodeUrl& url) {
  std::string text;
  if (!master.empty()) {
    // Messages show the name, so it must not include the next key and its value.
    if (master.find_first_of("=;\"'") != std::string_view::npos)
      return "the parameter 'serviceName' contains '=', ';' or a quote; separate parameters with commas";
    for (const auto host : parts.hosts) {
      NodeUrl::Endpoint ignored;
      if (auto error = read_host(host, ignored)) return error;
      (text += text.empty() ? "redis+sentinel://" : ",") += host;
    }
    text += '/' + encoded(master);
  } else if (parts.hosts.size() > 1) {
    return "a connection string with multiple hosts is ambiguous. For a cluster, use "
           "redis+cluster://host1,host2/TAG; for Sentinel, add serviceName; for independent masters, use one "
           "quoted string per node; for a master with replicas, list only the master";
  } else if (parts.hosts.front().starts_with('!')) {
    if (!parts.hosts.front().starts_with("!/"))
      return "the socket path must be absolute, as in !/run/redis.sock";
    text = "unix:///" + encoded(parts.hosts.front().substr(2));
  } else {
    NodeUrl::Endpoint endpoint;
    if (auto error = read_host(parts.hosts.front(), endpoint)) return error;
    url.host = std::move(endpoint.host);
    url.port = endpoint.port;
    return std::nullopt;
  }
  auto read = parse_node_url(text);
  if (!read) return read.error();
  url = std::move(*read);
  return std::nullopt;
}

// The Sentinels get the master's login, unless they have their own. With the user "default", a Sentinel
// without a password accepts any.
void set_sentinel_login(std::optional<std::string_view> user, std::string_view password, NodeUrl& url) {
  url.sentinel_password = password;
  url.has_sentinel_password = !url.sentinel_password.empty();
  if (!url.has_sentinel_password) return;
  url.sentinel_user = user.value_or(url.user);
  if (url.sentinel_user.empty()) url.sentinel_user = "default";
}

std::string written_endpoint(const NodeUrl::Endpoint& endpoint) {
  const std::string host = encoded(endpoint.host);
  return (endpoint.host.find(':') == std::string::npos ? host : '[' + host + ']') + ':' +
         std::to_string(endpoint.port);
}

std::string written_url(const NodeUrl& url) {
  const bool is_socket = url.transport == NodeUrl::Transport::unix_socket;
  std::string text = is_socket ? "unix" : url.tls ? "rediss" : "redis";
  text += url.sentinels.empty() ? "://" : "+sentinel://";
  text += encoded(url.user) + (url.has_password ? ':' + encoded(url.password) : "");
  if (!url.user.empty() || url.has_password) text += '@';
  if (is_socket) text += '/' + encoded(url.path.substr(1));
  if (url.transport == NodeUrl::Transport::tcp) text += written_endpoint({url.host, url.port});
  for (const auto& sentinel : url.sentinels)
    text += written_endpoint(sentinel) + (sentinel == url.sentinels.back() ? '/' + encoded(url.master) : ",");
  auto parameters = url.parameters;
  if (url.database != 0) parameters.emplace_back("db", std::to_string(url.database));
  if (url.has_sentinel_password) {
    parameters.emplace_back("sentinel_user", url.sentinel_user);
    parameters.emplace_back("sentinel_password", url.sentinel_password);
  }
  char before = '?';
  for (const auto& [name, value] : parameters)
    text += std::exchange(before, '&') + name + '=' + encoded(value);
  return text;
}

}  // namespace

bool begins_with_key(std::string_view text) {
  const auto fits = [](unsigned char c) { return std::isalnum(c) != 0 || c == '$' || c == '_'; };
  text = trimmed(text);
  const auto key = static_cast<std::size_t>(std::find_if_not(text.begin(), text.end(), fits) - text.begin());
  return key > 0 && trimmed(text.substr(key)).starts_with('=');
}

bool is_redis_string(std::string_view text) {
  const auto first = trimmed(text.substr(0, text.find(',')));
  if (first.find_first_of(first.starts_with('!') ? "=" : "=/") != std::string_view::npos) return false;
  const auto equals = text.find('=');
  const auto comma = equals == std::string_view::npos ? equals : text.rfind(',', equals);
  return comma != std::string_view::npos && text.substr(0, comma).find("://") == std::string_view::npos &&
         begins_with_key(text.substr(comma + 1));
}

std::optional<std::string> with_commas(std::string_view text) {
  text = trimmed(text);
  // Quotes and line ends may delimit a value or another node.
  if (text.find_first_of("\"'\n") != std::string_view::npos) return std::nullopt;
  const bool starts_with_host = !begins_with_key(text);
  std::string_view host;
  std::string parameters;
  bool has_number = false;
  for (const auto part : split_at(text, ';')) {
    if (starts_with_host && host.empty()) {
      host = trimmed(part);
      if (!is_host_and_port(host)) return std::nullopt;
      continue;
    }
    if (trimmed(part).empty()) continue;
    if (!begins_with_key(part)) return std::nullopt;
    const std::string key = plain_name(part.substr(0, part.find('=')));
    const auto value = trimmed(part.substr(part.find('=') + 1));
    if (key == "server" && host.empty()) {
      host = value;
      continue;
    }
    if (key == "db" && parse_number(value, 65535))
      has_number = true;
    else if (!starts_with_host && !has_term("password username timeout", key) && !is_mode_parameter(key))
      return std::nullopt;
    (parameters += ',') += part;
  }
  const bool has_sql_port = host.ends_with(":3306") || host.ends_with(":5432") || host.ends_with(":1433");
  if (host.empty() || has_sql_port || !(has_number || is_host_and_port(host))) return std::nullopt;
  std::string same = std::string(host) + (parameters.empty() && !starts_with_host ? ",db=0" : parameters);
  return is_redis_string(same) ? std::optional(std::move(same)) : std::nullopt;
}

ParseError parse_redis_string(std::string_view text, NodeUrl& url) {
  StringParts parts;
  if (auto error = read_parts(text, parts)) return error;
  const auto master = parts.take("servicename").value_or("");
  if (auto error = read_address(parts, master, url)) return error;
  const auto sentinel_user = master.empty() ? std::nullopt : parts.take("sentineluser");
  // It stays among the parameters, so that no error names what follows it.
  const auto own = parts.find("sentinelpassword");
  const bool has_own = own != parts.parameters.end();
  const std::string_view own_password = has_own ? own->value : "";
  const auto defaults = parts.find("defaults");
  const std::string provider = defaults == parts.parameters.end() ? "" : lower(defaults->value);
  url.tls = parts.find("ssl") == parts.parameters.end() && has_tls_by_default(url, provider);
  if (auto error = take_redis_parameters(parts.parameters, Values::plain, false, url)) return error;
  if (!master.empty()) set_sentinel_login(sentinel_user, has_own ? own_password : url.password, url);
  if (url.port == 0) url.port = url.tls ? kPortWithTls : NodeUrl().port;
  return std::nullopt;
}

expected<std::string, std::string> url_of_redis_string(std::string_view text) {
  NodeUrl url;
  if (auto error = parse_redis_string(text, url)) return unexpected<std::string>(std::move(*error));
  return written_url(url);
}

}  // namespace redlock::options
