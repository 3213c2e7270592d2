#include "lock/config/node_mode.h"

#include <algorithm>
#include <array>
#include <utility>

#include "lock/config/text/prefix.h"
#include "lock/config/text/visible_text.h"

namespace redlock::options {
namespace {

bool contains_mode(std::string_view text) {
  const std::string plain = lower(text);
  for (const std::string_view name : {"dev=", "guard="})
    for (auto at = plain.find(name, 1); at != std::string::npos; at = plain.find(name, at + 1))
      if (std::string_view("?&,; ").find(plain[at - 1]) != std::string_view::npos) return true;
  return false;
}

bool has_misplaced_mode(const NodeUrl& url) {
  const auto in_value = [](const auto& parameter) { return contains_mode(parameter.second); };
  return std::ranges::any_of(url.parameters, in_value) ||
         std::ranges::any_of(std::array{url.host, url.path, url.database_name, url.master, url.user,
                                        url.password, url.sentinel_user, url.sentinel_password},
                             contains_mode);
}

// Empty if the value is.
std::string shell_option(const char* name, const std::string& value) {
  return value.empty() ? "" : std::string(" ") + name + ' ' + shell_quoted(value);
}

std::string unmark_redis(const NodeUrl& url) {
  const bool is_slot = url.transport == NodeUrl::Transport::cluster;
  const auto server = is_slot ? url.members.front() : NodeUrl::Endpoint{url.host, url.port};
  std::string command = is_slot ? "redis-cli -c" : "redis-cli";
  if (url.transport == NodeUrl::Transport::unix_socket) {
    command += shell_option("-s", url.path);
  } else if (url.transport == NodeUrl::Transport::sentinel) {
    command += " -h MASTER_HOST -p MASTER_PORT";
  } else {
    command += shell_option("-h", server.host) + " -p " + std::to_string(server.port);
  }
  if (url.database != 0) command += " -n " + std::to_string(url.database);
  if (url.tls) command += " --tls";
  command += shell_option("--user", url.user) + (url.has_password ? " --askpass" : "");

  const std::string tag = is_slot ? '{' + url.tag + '}' : "";
  return command + " DEL " + shell_quoted(tag + "redlock:guard") + ' ' +
         shell_quoted(tag + "redlock:settling");
}

std::string unmark_statement(const NodeUrl& url) {
  std::string statement;
  for (const auto& [name, value] : url.parameters) {
    if (name != "search_path") continue;
    statement = "SELECT set_config('search_path', '";
    for (const char c : value) statement.append(c == '\'' ? 2 : 1, c);
    statement += "', false); ";
  }
  return statement + "DELETE FROM redlock_guard";
}

std::string unmark_command(const NodeUrl& url) {
  const std::string port = std::to_string(url.port);
  switch (url.transport) {
    case NodeUrl::Transport::sqlite:
      return "sqlite3 " + shell_quoted(url.path) + " 'UPDATE redlock_node SET mark = NULL, settles = NULL'";
    case NodeUrl::Transport::postgresql:
      return "psql" + shell_option("-h", url.host) + " -p " + port + shell_option("-U", url.user) +
             shell_option("-d", url.database_name) + shell_option("-c", unmark_statement(url));
    case NodeUrl::Transport::mariadb:
      return "mysql" +
             (url.host.starts_with('/') ? shell_option("-S", url.host)
                                        : shell_option("-h", url.host) + " --protocol=tcp -P " + port) +
             shell_option("-u", url.user) + (url.has_password ? " -p" : "") +
             shell_option("-D", url.database_name) +
             R"( -e "DELETE FROM redlock_locks WHERE name = 'redlock:guard'")";
    default:
      return unmark_redis(url);
  }
}

}  // namespace

bool is_mode_parameter(std::string_view name) {
  return has_term("dev guard", plain_name(name));
}

ParseError ModeReader::take_mode(std::string_view name, std::string_view value, NodeUrl& url) {
  const bool is_dev = plain_name(name) == "dev";
  const auto is_on = truth_of(lower(value));
  if (!is_on) return is_dev ? "must be true or false" : "must be on or off";
  const auto earlier = std::exchange(is_dev ? dev_ : guard_, is_on);
  if (earlier) return earlier == is_on ? ParseError() : "is specified twice, with different values";
  if (dev_ == true && guard_.has_value()) return "conflicts with another one; use either dev or guard";
  if (*is_on == is_dev) url.parameters.emplace_back(is_dev ? "dev" : "guard", is_dev ? "true" : "off");
  return std::nullopt;
}

std::vector<std::string> pasted_text_warnings(std::string_view prefix, const std::vector<NodeUrl>& urls) {
  std::vector<std::string> lines;
  if (prefix_looks_pasted(prefix)) lines.push_back(*prefix_warning(prefix));
  if (const auto url = std::ranges::find_if(urls, has_misplaced_mode); url != urls.end())
    lines.push_back(
        "node " + std::to_string(url - urls.begin() + 1) +
        ": the parameter 'dev' or 'guard' has no effect, because it is part of a name or of another "
        "value; in a URL, put ? before the first parameter and & before each further one");
  return lines;
}

Mode mode_of(const NodeUrl& url) {
  for (const auto& parameter : url.parameters) {
    if (parameter.first == "dev") return Mode::development;
    if (parameter.first == "guard") return Mode::unguarded;
  }
  return Mode::standard;
}

Mode mode_of(const ClientOptions& options) {
  if (options.nodes.empty()) return Mode::standard;
  const auto url = parse_node_url(options.nodes.front());
  return url ? mode_of(*url) : Mode::standard;
}

std::vector<NodeUrl> with_login_hints(std::vector<NodeUrl> urls, const ClientOptions& options) {
  for (NodeUrl& url : urls) {
    if (url.has_password) continue;
    if (url.user.empty()) url.user = options.user.value_or("");
    url.has_password = options.password || options.password_file || options.credentials;
  }
  return urls;
}

std::string unmark_commands(const std::vector<NodeUrl>& urls) {
  std::string commands;
  for (const NodeUrl& url : urls) (commands += commands.empty() ? "" : " && ") += unmark_command(url);
  return '`' + commands + '`';
}

std::string conversion_advice(const std::vector<NodeUrl>& urls) {
  return "a client without dev=true has used this deployment. If it serves production, remove dev=true. If "
         "it is only for development, convert it with " +
         unmark_commands(urls);
}

std::string first_contact_advice(const std::vector<NodeUrl>& urls) {
  return "wait until this quarantine ends. Only for development and tests, where a restart may free held "
         "locks: add the parameter dev=true to " +
         (urls.size() == 1 ? "the node, and run " + unmark_commands(urls)
                           : "each node, and run the command that the client then shows");
}

}  // namespace redlock::options
