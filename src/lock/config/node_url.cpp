// Reads the URLs of Redis servers; database_url.h reads those of databases. No error message quotes the URL: if
// it cannot be read, any part of it may be the password.
#include "redlock/node_url.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "lock/config/cluster_url.h"
#include "lock/config/connection_string.h"
#include "lock/config/database_url.h"
#include "lock/config/redis_parameters.h"
#include "lock/config/redis_string.h"
#include "lock/config/text/url_parts.h"
#include "redlock/name.h"

namespace redlock {
namespace {

constexpr std::string_view kTcp = "redis://";
constexpr std::string_view kTls = "rediss://";
constexpr std::string_view kUnix = "unix://";
constexpr std::string_view kSentinel = "redis+sentinel://";
constexpr std::string_view kSentinelTls = "rediss+sentinel://";
constexpr std::string_view kValkey = "valkey";  // may stand for "redis" in every scheme
constexpr auto kNoScheme =
    "the scheme must be redis://, rediss://, unix://, redis+sentinel://, redis+cluster://, postgresql://, "
    "mariadb:// or sqlite:/";
constexpr std::uint16_t kSentinelPort = 26379;
constexpr std::size_t kMaxSentinels = 15;     // 3 or 5 are usual
constexpr std::size_t kMaxMasterBytes = 253;  // the limit for a DNS name
constexpr std::size_t kMaxPathBytes = 107;  // the limit for a unix socket: sun_path less its terminating zero

using options::after_authority;
using options::decode;
using options::Fault;
using options::lower;
using options::parse_endpoint;
using options::parse_login;
using options::parse_redis_query;
using options::take_login;

Fault parse_tcp(std::string_view text, NodeUrl& url) {
  const auto slash = text.find_first_of("/?#");
  auto authority = text.substr(0, slash);
  const auto rest = slash == std::string_view::npos ? std::string_view{} : text.substr(slash);
  if (rest.find('@') != std::string_view::npos)
    return "unexpected @ after the host; in a path or parameter, encode @ as %40. If this @ follows a "
           "password, encode the special characters in the credentials instead: / as %2F, ? as %3F and # as "
           "%23";
  if (auto fault = take_login(authority, url)) return fault;
  if (authority.find(',') != std::string_view::npos)
    return "unexpected comma in the host; give each node its own URL, or use redis+sentinel:// for Sentinels";
  NodeUrl::Endpoint endpoint{{}, url.port};
  if (auto fault = parse_endpoint(authority, endpoint)) return fault;
  url.host = std::move(endpoint.host);
  url.port = endpoint.port;
  return parse_redis_query(rest, url);
}

Fault parse_unix(std::string_view text, NodeUrl& url) {
  url.transport = NodeUrl::Transport::unix_socket;
  const auto slash = text.find('/');
  if (slash != 0) {
    const auto at = text.substr(0, slash).find('@');
    if (slash == std::string_view::npos || at != slash - 1)
      return "the socket path must be absolute, as in unix:///run/redis.sock; if the URL includes "
             "credentials, encode any / in them as %2F and any @ as %40";
    if (auto fault = parse_login(text.substr(0, at), url)) return fault;
    text.remove_prefix(slash);
  }
  const auto query = text.find('?');
  if (auto fault = decode(text.substr(0, query), "the path", url.path)) return fault;
  if (url.path.find('\0') != std::string::npos) return "the path contains a NUL byte";
  if (url.path.size() > kMaxPathBytes) return "the socket path is longer than 107 bytes";
  if (url.path.back() == '/') return "the path is a directory, not a socket";
  return query == std::string_view::npos ? Fault() : parse_redis_query(text.substr(query), url);
}

Fault parse_sentinel_hosts(std::string_view hosts, NodeUrl& url) {
  for (bool more = true; more;) {
    const auto comma = hosts.find(',');
    more = comma != std::string_view::npos;
    NodeUrl::Endpoint sentinel{{}, kSentinelPort};
    const auto number = std::to_string(url.sentinels.size() + 1);
    if (auto fault = parse_endpoint(hosts.substr(0, comma), sentinel))
      return "Sentinel " + number + ": " + *fault;
    if (std::find(url.sentinels.begin(), url.sentinels.end(), sentinel) != url.sentinels.end())
      return "Sentinel " + number + " is a duplicate";
    if (url.sentinels.size() == kMaxSentinels) return "there are more than 15 Sentinels";
    url.sentinels.push_back(std::move(sentinel));
    if (more) hosts.remove_prefix(comma + 1);
  }
  return std::nullopt;
}

Fault parse_sentinel(std::string_view text, NodeUrl& url) {
  url.transport = NodeUrl::Transport::sentinel;
  auto rest = after_authority(text);
  auto authority = text.substr(0, text.size() - rest.size());
  if (rest.find('@') != std::string_view::npos)
    return "unexpected @ after the hosts; if the credentials or the master name contain special characters, "
           "encode @ as %40, / as %2F, ? as %3F and # as %23";
  if (auto fault = take_login(authority, url)) return fault;
  if (auto fault = parse_sentinel_hosts(authority, url)) return fault;
  if (!rest.starts_with('/'))
    return "missing master name after the Sentinel hosts; use redis+sentinel://host:26379/mymaster";
  rest.remove_prefix(1);
  const auto behind = after_authority(rest);
  if (auto fault = decode(rest.substr(0, rest.size() - behind.size()), "the master name", url.master))
    return fault;
  if (url.master.empty()) return "the master name is empty; use redis+sentinel://host:26379/mymaster";
  if (url.master.size() > kMaxMasterBytes) return "the master name is longer than 253 bytes";
  if (std::any_of(url.master.begin(), url.master.end(),
                  [](char c) { return c <= ' ' || c > '~' || c == ','; }))
    return "invalid character in the master name";
  return parse_redis_query(behind, url);
}

Fault parse(std::string_view text, NodeUrl& url) {
  if (text.empty()) return "it is empty";
  if (options::is_connection_string(text)) {
    const auto same = options::url_of_connection_string(text);
    return same ? options::parse_database_url(*same, url) : same.error();
  }
  if (options::is_redis_string(text)) return options::parse_redis_string(text, url);
  if (std::any_of(text.begin(), text.end(), [](char c) { return c <= ' ' || c > '~'; }))
    return "spaces, control characters and non-ASCII characters must be percent-encoded";
  if (options::database_of(text)) return options::parse_database_url(text, url);
  if (options::is_host_and_port(text)) return parse_tcp(text, url);
  const auto scheme_end = text.find("://");
  if (scheme_end == std::string_view::npos) return kNoScheme;
  std::string scheme = lower(text.substr(0, scheme_end + 3));
  text.remove_prefix(scheme.size());
  if (scheme.starts_with(kValkey)) scheme.replace(0, kValkey.size(), "redis");
  url.tls = scheme == kTls || scheme == kSentinelTls || scheme == "rediss+cluster://";
  if (scheme == "redis+cluster://" || scheme == "rediss+cluster://")
    return options::parse_cluster_url(text, url);
  if (scheme == kTcp || scheme == kTls) return parse_tcp(text, url);
  if (scheme == kUnix) return parse_unix(text, url);
  if (scheme == kSentinel || scheme == kSentinelTls) return parse_sentinel(text, url);
  return kNoScheme;
}

}  // namespace

std::string NodeUrl::Endpoint::label() const {
  const auto name = host.find(':') == std::string::npos ? host : "[" + host + "]";
  return printable(name) + ":" + std::to_string(port);
}

std::string NodeUrl::label() const {
  if (is_database()) return options::database_label(*this);
  if (transport == Transport::cluster && !tag.empty() && !members.empty())
    return printable(tag) + "@" + members[0].label();
  if (transport == Transport::cluster) return Endpoint{host, port}.label();
  const auto number = std::to_string(database);
  if (transport == Transport::unix_socket) return printable(path) + (database == 0 ? "" : "?db=" + number);
  const auto where = transport == Transport::tcp ? Endpoint{host, port}.label()
                     : sentinels.empty()         ? printable(master)
                                                 : printable(master) + "@" + sentinels[0].label();
  return where + (database == 0 ? "" : "/" + number);
}

expected<NodeUrl, std::string> parse_node_url(std::string_view text) {
  NodeUrl url;
  if (auto fault = parse(text, url)) return unexpected<std::string>(std::move(*fault));
  // Messages show the path, and the other URL may have a password.
  if ((url.path + url.database_name).find("://") != std::string::npos)
    return unexpected<std::string>("found another URL inside the path; separate nodes with commas");
  if (!url.is_database() &&
      (options::contains_parameter(url.path) || options::contains_parameter(url.master)))
    return unexpected<std::string>("found a parameter inside the path; put ? before the first parameter");
  return url;
}

}  // namespace redlock
