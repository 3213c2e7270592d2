#include "cli/parse/client_options.h"

#include "cli/password/password_command.h"
#include "cli/settings/databases.h"
#include "cli/settings/settings.h"
#include "cli/system/advice.h"
#include "lock/config/check.h"
#include "lock/config/node_mode.h"
#include "lock/config/password_file.h"
#include "lock/settings/client_settings.h"

namespace redlock::cli {

namespace {

// Connects without a password for as long as the file cannot be read.
void watch_late_password_file(const Given& file, ClientOptions& client) {
  const auto read = [path = file.text](const CredentialsRequest&) {
    return Credentials{.password =
                           options::read_password_file(path).value_or(std::string(options::kNoPassword))};
  };
  client.credentials = {read, {.name = file.where}};
}

std::string advice_without_server() {
  const std::string url = "sqlite:/tmp/locks.db?dev=true";
  return left_out_database(options::valid_urls({url}))
             ? ""
             : ". To try redlock without a server, use " + advised({"--nodes", url});
}

}  // namespace

ClientOptions client_options(const Command& command, const CommandLine& line, const Settings& settings,
                             std::vector<std::string>& warnings) {
  ClientOptions client;
  const auto nodes = settings.find("nodes");
  if (nodes)
    client.nodes = or_reject(parse_nodes(nodes->where, nodes->text));
  else if (command.needs == Needs::nodes && !line.has("dev"))
    reject(
        environment("REDLOCK_TOKEN")
            ? "no nodes configured: the parent 'redlock run' does not export node URLs that contain "
              "passwords; add 'nodes = ...' to the configuration file, or use --nodes with --password-file"
            : "no nodes configured: pass --nodes with a comma-separated list of redis://host:port URLs, set "
              "REDLOCK_NODES, or add 'nodes = ...' to the configuration file" +
                  advice_without_server());
  if (const auto user = line.text("user"))
    for (std::string& node : client.nodes) node = or_reject(with_user(node, *user), "--user: ");
  take_settings(settings, client);
  if (options::mode_of(client) != options::Mode::standard) client.guard.enabled = false;
  const bool is_service =
      command.service == Service::yes || (command.service == Service::with_health && line.text("health"));
  client.credentials = password_command(settings);
  if (const auto error = client.credentials ? std::nullopt : take_password(settings, client)) {
    // A service may start before its secrets are in place.
    const Given file = *settings.find("password-file");
    if (!is_service || file.source != Source::environment) reject(*error);
    warnings.push_back(*error + "; connecting without a password until the file can be read");
    watch_late_password_file(file, client);
  }
  if (client.nodes.empty()) return client;
  if (const auto left_out = left_out_database(checked_urls(settings, client)))
    reject_nodes(settings, *left_out);
  return client;
}

}  // namespace redlock::cli
