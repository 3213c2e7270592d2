#include "cli/settings/port_access.h"

#include <fmt/format.h>

#include "redlock/name.h"
#include "redlock/node_url.h"

namespace redlock::cli {

namespace {

// Returns what the agent has for `server` and other local users may lack, or nothing.
std::optional<std::string> lent_access(const std::string& server, const ClientOptions& client) {
  const auto url = parse_node_url(server);
  if (!url) return "access to the nodes";
  const std::string label = printable(url->label());
  // A database can identify the agent without any setting, for example by its user ID or by ~/.pgpass.
  if (url->is_database()) return "access to the database " + label;
  if (url->transport == NodeUrl::Transport::unix_socket) return "access to the socket " + label;
  if (url->has_password || !url->user.empty() || url->has_sentinel_password || client.user ||
      client.password || client.password_file || client.credentials)
    return "credentials for " + label;
  if (url->tls && !client.tls.certificate_file.empty()) return "client certificate for " + label;
  return std::nullopt;
}

}  // namespace

std::optional<std::string> open_port_error(const ListenAddress& port, const ClientOptions& client,
                                           const std::string& also, bool is_dev) {
  const auto error = [&port](const std::string& reason) {
    return fmt::format(
        "listening on {} requires a client password, because {}; add --client-password-file FILE, or listen "
        "only on a Unix socket with --listen unix:PATH",
        port.text(), reason);
  };
  if (!is_loopback(port)) return error("other hosts can reach this address");
  std::optional<std::string> lent;
  for (const std::string& node : client.nodes)
    if (!is_dev && !lent) lent = lent_access(node, client);
  // That server gets the nodes' TLS settings, but not their credentials.
  if (!also.empty() && !lent) lent = lent_access(also, {.tls = client.tls});
  if (!lent) return std::nullopt;
  return error("any local user could otherwise read and free locks with the agent's " + *lent);
}

}  // namespace redlock::cli
