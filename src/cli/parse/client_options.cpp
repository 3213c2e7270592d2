#include "cli/parse/client_options.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <system_error>
#include <utility>
#include <vector>

#include "cli/password/password_command.h"
#include "cli/settings/databases.h"
#include "cli/settings/node_list.h"
#include "cli/settings/secrets.h"
#include "cli/system/advice.h"
#include "lock/config/check.h"
#include "lock/config/node_mode.h"
#include "lock/config/node_url_list.h"
#include "lock/config/password_file.h"
#include "redlock/node_url.h"

namespace redlock::cli {

namespace {

const Option* find_by_field(std::string_view field) {
  const std::string qualified = "ClientOptions::" + std::string(field);
  for (const Option& option : kOptions)
    if (option.field.substr(0, option.field.find(' ')) == qualified) return &option;
  return nullptr;
}

// Returns where the value came from: --max-ttl, REDLOCK_MAX_TTL, or /etc/redlock/redlock.conf:3: max-ttl.
std::string origin_of(const Settings& settings, std::string_view field) {
  const Option* option = find_by_field(field);
  const auto given = option != nullptr ? settings.find(*option) : std::nullopt;
  return given ? given->where : option_for(field);
}

TlsOptions tls_options(const Settings& settings) {
  const auto text = [](const std::optional<Given>& given) { return given ? given->text : std::string(); };
  const auto no_verify = settings.find("tls-no-verify");
  TlsOptions tls;
  tls.verify = text(no_verify) != "true";
  // `tls-no-verify` cancels a `tls-ca` from a weaker source: the command line is the strongest, the file the
  // weakest.
  const auto ca = settings.find("tls-ca");
  if (tls.verify || (ca && ca->source <= no_verify->source)) tls.ca_file = text(ca);
  tls.certificate_file = text(settings.find("tls-cert"));
  tls.key_file = text(settings.find("tls-key"));
  tls.server_name = text(settings.find("tls-server-name"));
  return tls;
}

// Connects without a password for as long as the file cannot be read.
void watch_late_password_file(const Given& file, ClientOptions& client) {
  const auto read = [path = file.text](const CredentialsRequest&) {
    return Credentials{.password =
                           options::read_password_file(path).value_or(std::string(options::kNoPassword))};
  };
  client.credentials = {read, {.name = file.where}};
}

// Passes the password to the library. For a regular file, only its name is passed: the library reads it for
// each connection, so the password can change. A pipe yields its password only once, so it is read here.
void take_password(const Settings& settings, bool is_service, ClientOptions& client,
                   std::vector<std::string>& warnings) {
  client.credentials = password_command(settings);
  if (client.credentials) return;
  const auto file = settings.find("password-file");
  const char* inherited = environment("REDLOCK_PASSWORD");
  if (inherited != nullptr && (!file || file->source != Source::command_line)) {
    client.password = inherited;
  } else if (file) {
    std::error_code ignored;
    const bool once =
        std::filesystem::is_other(file->text, ignored) || std::filesystem::is_directory(file->text, ignored);
    auto password = read_password(file->where, file->text);
    // A service may start before its secrets are in place.
    if (!password && !once && is_service && file->source == Source::environment) {
      warnings.push_back(password.error() + "; connecting without a password until the file can be read");
      watch_late_password_file(*file, client);
    } else if (!password) {
      reject(password.error());
    } else if (once) {
      client.password = std::move(*password);
    } else {
      client.password_file = file->text;
    }
  }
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
        environment("REDLOCK_TOKEN") != nullptr
            ? "no nodes configured: the parent 'redlock run' does not export node URLs that contain "
              "passwords; add 'nodes = ...' to the configuration file, or use --nodes with --password-file"
            : "no nodes configured: pass --nodes with a comma-separated list of redis://host:port URLs, set "
              "REDLOCK_NODES, or add 'nodes = ...' to the configuration file" +
                  advice_without_server());
  if (const auto user = line.text("user"))
    for (std::string& node : client.nodes) node = or_reject(with_user(node, *user), "--user: ");
  client.tls = tls_options(settings);
  if (const auto prefix = settings.find("prefix")) client.prefix = prefix->text;
  client.max_ttl = settings.duration("max-ttl").value_or(client.max_ttl);
  if (const auto deployment = settings.find("deployment")) client.guard.deployment = deployment->text;
  client.guard.grace = settings.duration("guard-grace").value_or(client.guard.grace);
  if (const auto off = settings.find("no-guard")) client.guard.enabled = off->text != "true";
  if (options::mode_of(client) != options::Mode::standard) client.guard.enabled = false;
  if (const auto off = settings.find("no-line")) client.waiting_line = off->text != "true";
  client.connect_timeout = settings.duration("connect-timeout").value_or(client.connect_timeout);
  client.min_node_timeout = settings.duration("node-timeout").value_or(client.min_node_timeout);
  const bool is_service =
      command.service == Service::yes || (command.service == Service::with_health && line.text("health"));
  take_password(settings, is_service, client, warnings);
  if (client.nodes.empty()) return client;
  const auto checked =
      options::check(client, [&](std::string_view field) { return origin_of(settings, field); });
  const std::string guess = options::guessed_server(nodes->text);
  const auto reject_nodes = [&](const std::string& why) {
    reject(fmt::format("{}: {}{}{}", nodes->where, why, guess.empty() ? "" : "; ", guess));
  };
  if (checked.error && checked.has_bad_nodes) reject_nodes(checked.error->detail);
  if (checked.error) reject(checked.error->detail);
  if (const auto left_out = left_out_database(checked.urls)) reject_nodes(*left_out);
  return client;
}

std::string option_for(std::string_view field) {
  const Option* option = find_by_field(field);
  std::string name(option != nullptr ? option->name : field);
  std::ranges::replace(name, '_', '-');
  return "--" + name;
}

}  // namespace redlock::cli
