// Names and validates database nodes, and plugs their parsers into src/lock/config.
#include "lock/config/database_urls.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <system_error>

#include "databases/url/connection_string.h"
#include "databases/url/database_parameters.h"
#include "databases/url/database_url.h"
#include "lock/config/password_file.h"
#include "redlock/name.h"

namespace redlock::options {
namespace {

using Transport = NodeUrl::Transport;

std::string database_label(const NodeUrl& url) {
  if (url.transport == Transport::sqlite) return printable(url.path);
  // The name of PostgreSQL's socket contains the port. MariaDB's socket has none.
  const bool has_port = url.transport == Transport::postgresql || !url.host.starts_with('/');
  const auto server = url.host.starts_with('/')
                          ? printable(url.host) + (has_port ? ":" + std::to_string(url.port) : "")
                          : NodeUrl::Endpoint{url.host.empty() ? "localhost" : url.host, url.port}.label();
  const bool has_several = !url.parameters.empty() && url.parameters.front().first == kFurtherHosts;
  const auto others = has_several ? ',' + printable(url.parameters.front().second.substr(0, 100)) : "";
  return server + others + "/" + printable(url.database_name);
}

// Databases of one server are the same node, since they fail together.
std::string database_address(const NodeUrl& url) {
  if (url.transport == Transport::sqlite) {
    std::error_code ignored;
    const auto file = std::filesystem::weakly_canonical(url.path, ignored);
    return (file.empty() ? std::filesystem::path(url.path).lexically_normal() : file).string();
  }
  if (!url.host.starts_with('/'))
    return canonical_address({url.host.empty() ? "localhost" : url.host, url.port});
  return std::filesystem::path(url.host).lexically_normal().string() + ":" + std::to_string(url.port);
}

// By default, libpq uses TLS only if the server offers it. With tls.ca_file, TLS is required, unless the
// URL sets a mode.
bool database_uses_tls(const NodeUrl& url, const TlsOptions& tls) {
  if (url.tls || url.transport != Transport::postgresql) return url.tls;
  const auto parameters = read_parameters(url);
  return !tls.ca_file.empty() && parameters && !parameters->chooses_tls;
}

// Returns the resolved path as /proc/self/mountinfo spells it (proc(5)), followed by a slash.
std::string as_mount_path(const std::filesystem::path& path) {
  std::error_code error;
  std::string text;
  for (const char c : std::filesystem::weakly_canonical(path, error).string())
    text += c == ' '    ? "\\040"
            : c == '\t' ? "\\011"
            : c == '\n' ? "\\012"
            : c == '\\' ? "\\134"
                        : std::string(1, c);
  return text + '/';
}

// Whether `local` may be on a mount that does not contain `absolute`. Containers that share such a volume
// would each create a private file at the absolute path, and all get the same lock.
bool may_be_on_volume(const std::filesystem::path& local, const std::filesystem::path& absolute) {
  const std::string inside = as_mount_path(local);
  const std::string outside = as_mount_path(absolute);
  std::ifstream mounts("/proc/self/mountinfo");  // the mount point is the fifth field
  if (!mounts) return true;
  for (std::string line, point; std::getline(mounts, line);)
    if (std::istringstream fields(line); fields >> point >> point >> point >> point >> point)
      if (inside.starts_with(point + '/') && !outside.starts_with(point + '/')) return true;
  return false;
}

// Reports a URL such as sqlite:///app.db whose file does not exist and which probably means a relative path,
// unless the absolute path works just as well.
ParseError ambiguous_file(std::string_view text, const NodeUrl& url) {
  namespace fs = std::filesystem;
  constexpr std::string_view kScheme = "sqlite:";
  if (!lower(text).starts_with(kScheme) || !has_three_slashes(text.substr(kScheme.size())))
    return std::nullopt;
  std::error_code error;
  const fs::path absolute = fs::path(url.path).lexically_normal();
  const fs::path local = (fs::current_path(error) / url.path.substr(1)).lexically_normal();
  if (local == absolute || fs::exists(absolute, error)) return std::nullopt;
  const bool is_implausible = absolute.parent_path() == "/" || (!fs::exists(absolute.parent_path(), error) &&
                                                                fs::exists(local.parent_path(), error));
  if (!is_implausible && !fs::exists(local, error)) return std::nullopt;
  // Do not open the file to look for locks: closing it would drop this process's POSIX locks on it.
  const bool may_have_locks = fs::is_regular_file(local, error) && !fs::is_empty(local, error);
  if (!may_have_locks && fs::exists(absolute.parent_path(), error) && !may_be_on_volume(local, absolute))
    return std::nullopt;
  return "sqlite:/// is ambiguous, because SQLAlchemy reads the path as relative while most other libraries "
         "read it as absolute; use " +
         quoted_file_url(local.string(), text) + " or " + quoted_file_url(absolute.string(), text);
}

// Also checks that the certificate files exist, since libpq would silently ignore a missing one.
void check_database(std::string_view text, const NodeUrl& url, const std::string& place,
                    std::vector<std::string>& errors) {
  if (const auto error = ambiguous_file(text, url)) errors.push_back(place + *error);
  const auto parameters = read_parameters(url);
  if (!parameters) {
    const std::string guess = guessed_database(text);
    return errors.push_back(place + parameters.error() + (guess.empty() ? "" : "; " + guess));
  }
  for (const auto& [name, value] : parameters->for_driver) {
    const bool is_file =
        name == "sslcert" || name == "sslcrl" || (name == "sslrootcert" && value != "system");
    if (!parameters->needs_tls || !is_file || value.empty()) continue;
    if (const auto error = file_error(value))
      errors.push_back(std::string(place).append(name) + ": " + *error);
  }
}

void check_combination(const std::vector<NodeUrl>& urls, std::size_t nodes,
                       std::vector<std::string>& errors) {
  // Each machine has an SQLite file of its own. If two machines counted their own files together with common
  // nodes, both could have a majority.
  const auto files =
      static_cast<std::size_t>(std::ranges::count(urls, Transport::sqlite, &NodeUrl::transport));
  if (files > 0 && files < nodes)
    errors.emplace_back(
        "SQLite cannot be combined with other nodes, because each machine would use its own file; use SQLite "
        "alone or remove it from the node list");
  // A server forgets the locks of its sessions when it restarts. With several nodes, a majority of them could
  // each have forgotten a lock that its holder still counts on.
  if (nodes > 1 && std::ranges::any_of(urls, &NodeUrl::session_locks))
    errors.emplace_back("lock=session supports only a single node; use lock=table for multiple nodes");
}

}  // namespace

constinit const DatabaseUrls kDatabaseUrls = {.is_connection_string = is_connection_string,
                                              .url_of_connection_string = url_of_connection_string,
                                              .guess = guessed_database,
                                              .has_scheme = has_database_scheme,
                                              .parse = parse_database_url,
                                              .label = database_label,
                                              .address = database_address,
                                              .uses_tls = database_uses_tls,
                                              .check_node = check_database,
                                              .check_list = check_combination,
                                              .are_supported = true};

}  // namespace redlock::options

// A linker that has the weak definition of redlock::lock does not look for this one, unless it is given
// -u redlock_database_urls.
extern "C" void redlock_database_urls() {}
