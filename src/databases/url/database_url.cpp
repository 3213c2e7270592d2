// Parameters that say where the server is, and who logs in, are read here and not left to the client library.
// Otherwise labels would name another server, and the same server could be listed twice.
#include "databases/url/database_url.h"

#include <algorithm>
#include <cctype>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <system_error>
#include <utility>
#include <vector>

#include "databases/url/database_parameters.h"
#include "lock/config/node_mode.h"
#include "lock/config/text/visible_text.h"

namespace redlock::options {
namespace {

using Transport = NodeUrl::Transport;

constexpr std::uint16_t kMaxConnections = 1000;
constexpr std::size_t kMaxHosts = 16;
constexpr std::size_t kMaxSocketBytes = 107;  // sun_path less its terminating zero
// SQLite allows paths of 512 bytes, including the suffixes of the files that it keeps next to the database.
constexpr std::size_t kMaxFileBytes = 500;
constexpr std::size_t kMaxNameBytes = 256;  // PostgreSQL takes 63 bytes, MariaDB 64 characters
constexpr std::string_view kFileForm = "sqlite:/var/lib/app/locks.db";

ParseError take_socket(std::string path, NodeUrl& url) {
  if (!path.starts_with('/')) return "the Unix socket path must be absolute";
  if (path.find('\0') != std::string::npos) return "the Unix socket path contains a NUL byte";
  if (path.size() > kMaxSocketBytes) return "the Unix socket path is longer than 107 bytes";
  url.host = std::move(path);
  return std::nullopt;
}

constexpr const char* kComma =
    "unexpected comma in the host; specify only the primary. To list several PostgreSQL hosts, append "
    "?target_session_attrs=read-write. If the comma is part of the credentials, encode it as %2C";

// Reads the hosts after the first comma, and removes them from `text`.
ParseError take_further_hosts(std::string_view& text, NodeUrl& url) {
  if (url.transport != Transport::postgresql) return kComma;
  if (static_cast<std::size_t>(std::count(text.begin(), text.end(), ',')) >= kMaxHosts)
    return "there are more than 16 hosts";
  std::string hosts;
  for (auto comma = text.rfind(','); comma != std::string_view::npos; comma = text.rfind(',')) {
    NodeUrl::Endpoint endpoint;
    std::string host(text.substr(comma + 1));
    if (parse_endpoint(host, endpoint)) return kComma;
    if (endpoint.port == 0) host += ':' + std::to_string(url.port);
    hosts.insert(0, hosts.empty() ? host : host + ',');
    text = text.substr(0, comma);
  }
  url.parameters.emplace_back(kFurtherHosts, std::move(hosts));
  return text.empty() ? kComma : ParseError();
}

// Reads host and port. They may be missing: a parameter may have the host, and libpq has a default.
ParseError parse_server(std::string_view text, NodeUrl& url) {
  if (text.find(',') != std::string_view::npos)
    if (auto error = take_further_hosts(text, url)) return error;
  if (text.empty()) return std::nullopt;
  if (lower(text.substr(0, 3)) == "%2f") {
    const auto colon = std::min(text.find(':'), text.size());
    std::string path;
    if (auto error = decode(text.substr(0, colon), "the Unix socket path", path)) return error;
    if (auto error = take_socket(std::move(path), url)) return error;
    return colon == text.size() ? std::nullopt : parse_port(text.substr(colon + 1), url.port);
  }
  NodeUrl::Endpoint endpoint{{}, url.port};
  if (auto error = parse_endpoint(text, endpoint)) return error;
  url.host = std::move(endpoint.host);
  url.port = endpoint.port;
  return std::nullopt;
}

ParseError take_lock_kind(std::string_view value, NodeUrl& url) {
  if (value != "table" && value != "session") return "the parameter 'lock' must be 'table' or 'session'";
  url.session_locks = value == "session";
  return std::nullopt;
}

ParseError take_connections(std::string_view value, NodeUrl& url) {
  url.connections = static_cast<std::uint16_t>(parse_number(value, kMaxConnections).value_or(0));
  return url.connections == 0 ? "the parameter 'connections' must be a number from 1 to 1000" : ParseError();
}

ParseError take_node_mode(ModeReader& mode, std::string_view name, std::string_view value, NodeUrl& url) {
  const auto error = mode.take_mode(name, value, url);
  return error ? "the parameter '" + plain_name(name) + "' " + *error : error;
}

ParseError take_parameter(const std::string& name, std::string value, NodeUrl& url) {
  const bool postgresql = url.transport == Transport::postgresql;
  if (name == "lock") return take_lock_kind(value, url);
  if (name == "connections") return take_connections(value, url);
  if (name == "user") {
    if (!url.user.empty()) return "the user is specified twice";
    url.user = std::move(value);
    return std::nullopt;
  }
  if (name == "password") {
    if (std::exchange(url.has_password, true)) return "the password is specified twice";
    url.password = std::move(value);
    return std::nullopt;
  }
  if (name == (postgresql ? "host" : "socket") || (!postgresql && name == "unix_socket")) {
    // Some libraries demand a host even for a socket.
    if (!url.host.empty() && (url.host != "localhost" || !value.starts_with('/')))
      return "the host is specified twice: in the address and in a parameter";
    return take_socket(std::move(value), url);
  }
  if (name == "port" && !url.parameters.empty() && url.parameters.front().first == kFurtherHosts)
    return "with multiple hosts, specify each port as host:port";
  if (name == "port") return parse_port(value, url.port);
  if (name == "host" || name == "hostaddr" || name == "dbname")
    return "the host and database must come before the '?'";
  url.parameters.emplace_back(name, std::move(value));
  return std::nullopt;
}

ParseError parse_parameters(std::string_view query, NodeUrl& url) {
  const auto fits = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_' || c == '-'; };
  std::vector<std::string> seen;
  ModeReader mode;
  for (const auto part : split_at(query, '&')) {
    const auto equals = std::min(part.find('='), part.size());
    std::string name(part.substr(0, equals));
    if (equals == 0 || equals == part.size() || !std::all_of(name.begin(), name.end(), fits))
      return "expected parameters such as lock=table after the '?', separated by &; inside a value, encode & "
             "as %26";
    std::string value;
    if (auto error = decode(part.substr(equals + 1), "a parameter value", value)) return error;
    if (value.find('\0') != std::string::npos) return "a parameter value contains a NUL byte";
    if (std::find(seen.begin(), seen.end(), name) != seen.end()) return "a parameter is specified twice";
    if (auto error = is_mode_parameter(name) ? take_node_mode(mode, name, value, url)
                                             : take_parameter(name, std::move(value), url))
      return error;
    seen.push_back(std::move(name));
  }
  if (!url.session_locks && std::find(seen.begin(), seen.end(), "connections") != seen.end())
    return "the parameter 'connections' requires lock=session; table locks share a single connection";
  return std::nullopt;
}

ParseError parse_server_url(std::string_view text, NodeUrl& url) {
  std::string_view authority;
  if (auto error = take_authority(text, authority, url, kMisplacedAt)) return error;
  if (url.user.find('\0') != std::string::npos || url.password.find('\0') != std::string::npos)
    return "the user name or password contains a NUL byte";
  if (auto error = parse_server(authority, url)) return error;
  const bool has_several_hosts = !url.parameters.empty();
  const auto query = std::min(text.find('?'), text.size());
  const auto name = text.substr(0, query);
  if (name.size() < 2 || name[0] != '/') return "missing database name; use //host/database";
  if (name.find_first_of("/#", 1) != std::string_view::npos)
    return "unexpected text after the database name; if the text is part of the name, encode / as %2F and # "
           "as %23";
  if (auto error = decode(name.substr(1), "the database", url.database_name)) return error;
  if (url.database_name.find('\0') != std::string::npos) return "the database name contains a NUL byte";
  if (url.database_name.size() > kMaxNameBytes) return "the database name is longer than 256 bytes";
  if (text.find('#') != std::string_view::npos) return "unexpected # in a parameter (encode it as %23)";
  if (query < text.size())
    if (auto error = parse_parameters(text.substr(query + 1), url)) return error;
  if (url.host.empty() && url.transport == Transport::mariadb)
    return "missing host; for a Unix socket, append ?socket=/run/mysqld/mysqld.sock";
  const auto chooses = [](const auto& parameter) { return chooses_host(parameter.first); };
  if (has_several_hosts && std::none_of(url.parameters.begin(), url.parameters.end(), chooses)) return kComma;
  url.tls = needs_tls(url);
  return std::nullopt;
}

// Returns the error for a relative path. Each working directory would have a file of its own, so two
// processes could both get the lock. `text` is the URL after its scheme.
ParseError relative(std::string_view text) {
  std::string_view path = text.substr(0, text.find('?'));
  const bool is_plain = !path.empty() && std::ranges::all_of(path, [](unsigned char c) {
    return std::isalnum(c) != 0 ||
           std::string_view("._-/~").find(static_cast<char>(c)) != std::string_view::npos;
  });
  std::error_code error;
  std::string directory;
  if (path.starts_with("~/")) {
    const char* const home = std::getenv("HOME");
    directory = home == nullptr ? "" : home;
    path.remove_prefix(2);
  } else {
    directory = std::filesystem::current_path(error).string();
  }
  const auto whole = (std::filesystem::path(directory) / path).lexically_normal().string();
  const bool is_sure = directory.starts_with('/') && is_plain && whole.size() < 150;
  return "the file path must be absolute so that all clients open the same file; for example, use " +
         quoted_file_url(is_sure ? whole : kFileForm.substr(kFileForm.find('/')), text);
}

ParseError parse_file_url(std::string_view text, NodeUrl& url) {
  const bool has_host = text.starts_with("//") && !text.starts_with("///");
  if (has_host) return "a SQLite URL cannot have a host; use " + std::string(kFileForm);
  const auto query = std::min(text.find('?'), text.size());
  auto path = text.substr(0, query);
  if (path.empty()) return "missing file path; use " + std::string(kFileForm);
  if (!path.starts_with('/')) return relative(text);
  if (path.find('#') != std::string_view::npos) return "unexpected # in the path (encode it as %23)";
  path.remove_prefix(std::min(path.find_first_not_of('/'), path.size()));
  if (auto error = decode(path, "the path", url.path)) return error;
  url.path.insert(0, 1, '/');
  if (url.path.find('\0') != std::string::npos) return "the path contains a NUL byte";
  if (url.path.back() == '/') return "the path is a directory, not a file";
  if (url.path.size() > kMaxFileBytes) return "the path exceeds SQLite's limit of 500 bytes";
  // SQLite's own parameters are refused, since some of them, such as nolock, switch its locks off.
  if (query == text.size()) return std::nullopt;
  ModeReader mode;
  for (const auto part : split_at(text.substr(query + 1), '&')) {
    if (part == "lock=table") continue;
    const auto equals = part.find('=');
    if (equals == std::string_view::npos || !is_mode_parameter(part.substr(0, equals)))
      return "only ?lock=table, ?dev=true or ?guard=off may follow the path; if the ? is part of the path, "
             "encode it as %3F";
    if (auto error = take_node_mode(mode, part.substr(0, equals), part.substr(equals + 1), url)) return error;
  }
  return std::nullopt;
}

// Removes the scheme and its colon. JDBC writes jdbc: before the scheme, and SQLAlchemy appends +driver to
// it.
std::optional<Transport> take_transport(std::string_view& text) {
  constexpr std::string_view kJdbc = "jdbc:";
  if (lower(text.substr(0, kJdbc.size())) == kJdbc) text.remove_prefix(kJdbc.size());
  const auto colon = text.find(':');
  if (colon == std::string_view::npos) return std::nullopt;
  const std::string scheme = lower(text.substr(0, colon));
  text.remove_prefix(colon + 1);
  if (has_term("sqlite sqlite+pysqlite sqlite+aiosqlite", scheme)) return Transport::sqlite;
  const auto fits = [](unsigned char c) { return std::isalnum(c) != 0 || c == '+' || c == '_'; };
  if (!text.starts_with("//") || !std::all_of(scheme.begin(), scheme.end(), fits)) return std::nullopt;
  const std::string product = scheme.substr(0, scheme.find('+'));
  const std::string driver = scheme.substr(product.size());
  // A suffix with one of these terms asks for a kind of connection, so it must not be ignored like a driver's
  // name.
  for (const char* meaning : {"ssl", "tls", "ssh", "srv", "unix"})
    if (driver.find(meaning) != std::string::npos) return std::nullopt;
  if (has_term("postgresql postgres postgis", product)) return Transport::postgresql;
  if (has_term("mariadb mysql mysql2 trilogy", product)) return Transport::mariadb;
  return std::nullopt;
}

}  // namespace

std::string quoted_file_url(std::string_view path, std::string_view typed) {
  std::string url = "sqlite:";
  for (const auto part : split_at(path.substr(1), '/')) url += '/' + encoded(part);
  char separator = '?';
  if (const auto query = typed.find('?'); query != std::string_view::npos)
    for (const auto part : split_at(typed.substr(query + 1), '&')) {
      const auto equals = std::min(part.find('='), part.size() - 1);
      const bool is_mode =
          is_mode_parameter(part.substr(0, equals)) && truth_of(lower(part.substr(equals + 1)));
      if (is_mode || part == "lock=table") (url += std::exchange(separator, '&')) += part;
    }
  return shell_quoted(url);
}

bool has_three_slashes(std::string_view text) {
  return text.find_first_not_of('/') == 3;
}

bool has_database_scheme(std::string_view text) {
  return take_transport(text).has_value();
}

ParseError parse_database_url(std::string_view text, NodeUrl& url) {
  const bool is_sqlalchemy = lower(text).starts_with("sqlite+");
  url.transport = *take_transport(text);
  if (is_sqlalchemy && has_three_slashes(text)) return relative(text.substr(3));
  if (url.transport == Transport::sqlite) return parse_file_url(text, url);
  url.port = url.transport == Transport::postgresql ? 5432 : 3306;
  const char* const usual = url.transport == Transport::postgresql ? std::getenv("PGPORT") : nullptr;
  const bool is_wrong = usual != nullptr && *usual != '\0' && parse_port(usual, url.port);
  if (is_wrong) url.port = 0;
  if (auto error = parse_server_url(text.substr(2), url)) return error;
  return url.port == 0 ? "the URL has no port, and PGPORT is not a number from 1 to 65535" : ParseError();
}

}  // namespace redlock::options
