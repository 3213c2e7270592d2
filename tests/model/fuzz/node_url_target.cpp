// Parses node URLs. A parsed URL stays the same when it is written and parsed again. Labels and error
// messages are one line of printable text without the password.
#include <string>

#include "lock/config/redis_string.h"
#include "redlock/node_url.h"
#include "redlock/options.h"
#include "tests/model/fuzz/check.h"
#include "tests/model/fuzz/targets.h"

namespace redlock::fuzz {
namespace {

std::string encoded(std::string_view text) {
  std::string out;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    out += '%';
    out += "0123456789ABCDEF"[byte >> 4U];
    out += "0123456789ABCDEF"[byte & 15U];
  }
  return out;
}

std::string login_of(const NodeUrl& url) {
  if (url.has_password) return encoded(url.user) + ":" + encoded(url.password) + "@";
  return url.user.empty() ? "" : encoded(url.user) + "@";
}

// Returns the database and what the node asks of the client's settings.
std::string query_of(const NodeUrl& url) {
  std::string text = "?db=" + std::to_string(url.database);
  for (const auto& [name, value] : url.parameters) (text += "&" + name) += "=" + encoded(value);
  return text;
}

std::string written_sentinel(const NodeUrl& url) {
  auto text = (url.tls ? "rediss+sentinel://" : "redis+sentinel://") + login_of(url);
  for (const auto& sentinel : url.sentinels) {
    const bool v6 = sentinel.host.find(':') != std::string::npos;
    text += v6 ? "[" + encoded(sentinel.host) + "]" : encoded(sentinel.host);
    text += ":" + std::to_string(sentinel.port) + (sentinel == url.sentinels.back() ? "/" : ",");
  }
  text += encoded(url.master) + query_of(url);
  if (url.has_sentinel_password)
    text += "&sentinel_user=" + encoded(url.sentinel_user) +
            "&sentinel_password=" + encoded(url.sentinel_password);
  return text;
}

std::string written_cluster(const NodeUrl& url) {
  auto text = (url.tls ? "rediss+cluster://" : "redis+cluster://") + login_of(url);
  for (const auto& member : url.members) {
    const bool v6 = member.host.find(':') != std::string::npos;
    text += v6 ? "[" + encoded(member.host) + "]" : encoded(member.host);
    text += ":" + std::to_string(member.port) + (&member == &url.members.back() ? "/" : ",");
  }
  return text + url.tag + query_of(url);
}

std::string written_database(const NodeUrl& url) {
  if (url.transport == NodeUrl::Transport::sqlite) return "sqlite:/" + encoded(url.path.substr(1));
  const bool postgresql = url.transport == NodeUrl::Transport::postgresql;
  const bool v6 = !url.host.starts_with('/') && url.host.find(':') != std::string::npos;
  auto text = (postgresql ? "postgresql://" : "mariadb://") + login_of(url) +
              (v6 ? "[" + encoded(url.host) + "]" : encoded(url.host)) + "/" + encoded(url.database_name) +
              "?port=" + std::to_string(url.port) +
              (url.session_locks ? "&lock=session&connections=" + std::to_string(url.connections) : "");
  for (const auto& [name, value] : url.parameters) (text += "&" + name) += "=" + encoded(value);
  return text;
}

std::string written(const NodeUrl& url) {
  if (url.is_database()) return written_database(url);
  if (url.transport == NodeUrl::Transport::sentinel) return written_sentinel(url);
  if (url.transport == NodeUrl::Transport::cluster) return written_cluster(url);
  if (url.transport == NodeUrl::Transport::unix_socket)
    return "unix://" + login_of(url) + "/" + encoded(url.path.substr(1)) + query_of(url);
  const bool v6 = url.host.find(':') != std::string::npos;
  return (url.tls ? "rediss://" : "redis://") + login_of(url) +
         (v6 ? "[" + encoded(url.host) + "]" : encoded(url.host)) + ":" + std::to_string(url.port) +
         query_of(url);
}

bool is_whole(const NodeUrl& url) {
  switch (url.transport) {
    case NodeUrl::Transport::tcp:
      return !url.host.empty() && url.port != 0;
    case NodeUrl::Transport::sentinel:
      return !url.sentinels.empty() && !url.master.empty();
    case NodeUrl::Transport::cluster:
      return !url.members.empty() && !url.tag.empty();
    case NodeUrl::Transport::postgresql:
    case NodeUrl::Transport::mariadb:
      return !url.database_name.empty() && url.port != 0;
    case NodeUrl::Transport::unix_socket:
    case NodeUrl::Transport::sqlite:
      break;
  }
  return url.path.starts_with('/');
}

// Puts a password before the text, in each place where a URL may have one. No label or error message may
// contain it.
void password_stays_secret(std::string_view text) {
  const std::string secret = "hunter2";
  for (const std::string_view scheme :
       {"redis://user:hunter2@", "unix://:hunter2@", "redis+sentinel://user:hunter2@", "redis://user:hunter2",
        "postgresql://user:hunter2@", "mariadb://h/d?password=hunter2&",
        "postgresql://h/d?sslpassword=hunter2&", "Host=h;Database=d;Password=hunter2;",
        "redis://h?password=hunter2&", "redis://h?pass=a&hunter2", "h,password=hunter2,",
        "password=hunter2 dbname=d ", "user:hunter2@tcp(", "h,password=a,hunter2",
        "h,serviceName=m,sentinelPassword=hunter2,"}) {
    const auto with_secret = std::string(scheme) + std::string(text);
    const auto url = parse_node_url(with_secret);
    // Skip inputs that contain the password themselves, or may contain it in escaped form (%). In them it may
    // be part of a host or a path, which labels show.
    if (text.find("hunter2") != std::string_view::npos || text.find('%') != std::string_view::npos) return;
    if (!url) FUZZ_CHECK(url.error().find(secret) == std::string::npos);
    if (url && (scheme.ends_with('@') || scheme.ends_with('&') || scheme.ends_with(';') ||
                scheme.ends_with(' ') || scheme.ends_with('(') || scheme.starts_with("h,")))
      FUZZ_CHECK(url->label().find(secret) == std::string::npos);
  }
}

}  // namespace

void node_url(const std::uint8_t* data, std::size_t size) {
  const auto text = text_of(data, size);
  const auto url = parse_node_url(text);
  if (url) {
    // Writing and parsing must not change the URL. For example, a password without a user must stay one.
    const auto again = parse_node_url(written(*url));
    FUZZ_CHECK(again && *again == *url);
    // The path of a database may have 500 bytes, and a label needs up to four characters for each.
    FUZZ_CHECK(is_clean_line(url->label(), url->is_database() ? 2000 : 1200));
    FUZZ_CHECK(is_whole(*url));
  } else {
    FUZZ_CHECK(is_clean_line(url.error()));
    FUZZ_CHECK(!url.error().empty());
  }
  password_stays_secret(text);
  // Text without a comma that is a valid URL is a list of one URL. The parts of a split list cannot be split
  // further.
  if (url && text.find(',') == std::string_view::npos) FUZZ_CHECK(split_node_urls(text).size() == 1);
  // A connection string of Redis means the same node in a list, also in quotes alongside another one.
  if (url && options::is_redis_string(text) && !url->is_database() &&
      text.find_first_of("\"'\n") == std::string_view::npos) {
    const auto nodes = split_node_urls('"' + std::string(text) + "\" 'other,ssl=true'");
    FUZZ_CHECK(nodes.size() == 2 && parse_node_url(nodes.front()) == url);
  }
  for (const auto& part : split_node_urls(text)) FUZZ_CHECK(split_node_urls(part).size() == 1);
  ClientOptions options;
  options.nodes = {std::string(text), std::string(text), "redis://other"};
  const auto error = validate(options);
  FUZZ_CHECK(error &&
             error->code == ErrorCode::invalid);  // the URL is invalid, or the same server is listed twice
}

}  // namespace redlock::fuzz
