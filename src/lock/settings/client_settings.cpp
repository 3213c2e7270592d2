#include "lock/settings/client_settings.h"

#include <algorithm>

#include "lock/config/check.h"
#include "lock/config/node_url_list.h"
#include "lock/config/text_file.h"
#include "lock/os/files.h"
#include "lock/settings/secrets.h"
#include "lock/settings/usage_error.h"
#include "redlock/duration.h"

namespace redlock::settings {
namespace {

using std::chrono::milliseconds;

const Option* find_by_field(std::string_view field) {
  const std::string qualified = "ClientOptions::" + std::string(field);
  for (const Option& option : kSettings)
    if (option.field.substr(0, option.field.find(' ')) == qualified) return &option;
  return nullptr;
}

// Returns where the value came from: --max-ttl, REDLOCK_MAX_TTL, or /etc/redlock/redlock.conf:3: max-ttl.
std::string origin_of(const Sources& settings, std::string_view field) {
  const Option* option = find_by_field(field);
  const auto given = option != nullptr ? settings.find(*option) : std::nullopt;
  return given ? given->where : option_for(field);
}

// Returns the strongest source of a password other than the command.
std::optional<Given> other_password(const Sources& settings) {
  auto file = settings.find("password-file");
  if (!environment("REDLOCK_PASSWORD") || (file && file->source == Source::command_line)) return file;
  return Given{{}, "REDLOCK_PASSWORD", Source::environment};
}

}  // namespace

void check_values(const Sources& settings) {
  for (const Option& option : kSettings)
    if (const auto given = option.in_file ? settings.find(option) : std::nullopt)
      if (const auto error = value_error(option, given->where, given->text)) reject(*error);
}

void take_settings(const Sources& settings, ClientOptions& client) {
  const auto take_text = [&](SettingName name, std::string& field) {
    if (const auto given = settings.find(name)) field = given->text;
  };
  const auto no_verify = settings.find("tls-no-verify");
  if (no_verify) client.tls.verify = no_verify->text != "true";
  // `tls-no-verify` cancels a `tls-ca` from a weaker source: the command line is the strongest, the file the
  // weakest.
  const auto ca = settings.find("tls-ca");
  if (ca && (!no_verify || client.tls.verify || ca->source <= no_verify->source))
    client.tls.ca_file = ca->text;
  take_text("tls-cert", client.tls.certificate_file);
  take_text("tls-key", client.tls.key_file);
  take_text("tls-server-name", client.tls.server_name);
  take_text("prefix", client.prefix);
  take_text("deployment", client.guard.deployment);
  client.max_ttl = settings.duration("max-ttl").value_or(client.max_ttl);
  client.guard.grace = settings.duration("guard-grace").value_or(client.guard.grace);
  if (const auto off = settings.find("no-guard")) client.guard.enabled = off->text != "true";
  if (const auto off = settings.find("no-line")) client.waiting_line = off->text != "true";
  client.connect_timeout = settings.duration("connect-timeout").value_or(client.connect_timeout);
  client.min_node_timeout = settings.duration("node-timeout").value_or(client.min_node_timeout);
}

bool uses_password_command(const Sources& settings) {
  const auto command = settings.find("password-command");
  const auto other = other_password(settings);
  if (!command) return false;
  // A password command that calls redlock would otherwise start itself indefinitely.
  if (environment("REDLOCK_LOGIN_NODE") && command->source != Source::command_line) return false;
  if (other && other->source < command->source) return false;
  if (other && other->source == command->source)
    reject(concat(command->where, " and ", other->where, " cannot be used together"));
  if (options::trimmed(command->text).empty()) reject(command->where + ": the command is empty");
  return true;
}

// For a regular file, only its name is passed: the client reads it for each connection, so the password can
// change. A pipe yields its password only once, so it is read here.
std::optional<std::string> take_password(const Sources& settings, ClientOptions& client) {
  const auto given = other_password(settings);
  if (given && given->where == "REDLOCK_PASSWORD") client.password = environment("REDLOCK_PASSWORD");
  if (!given || client.password) return std::nullopt;
  std::error_code ignored;
  const auto status = std::filesystem::status(os::native_path(given->text), ignored);
  auto password = read_password(given->where, given->text);
  if (std::filesystem::is_other(status) || std::filesystem::is_directory(status))
    client.password = or_reject(std::move(password));
  else if (password)
    client.password_file = given->text;
  else
    return password.error();
  return std::nullopt;
}

std::vector<NodeUrl> checked_urls(const Sources& settings, const ClientOptions& client) {
  auto checked = options::check(client, [&](std::string_view field) { return origin_of(settings, field); });
  if (checked.error && checked.has_bad_nodes) reject_nodes(settings, checked.error->detail);
  if (checked.error) reject(checked.error->detail);
  return std::move(checked.urls);
}

milliseconds checked_ttl(const Sources& settings, const ClientOptions& client, milliseconds otherwise) {
  const auto given = settings.find("ttl");
  const std::string where = given ? given->where : "--ttl";
  const milliseconds ttl = settings.duration("ttl").value_or(std::min(otherwise, client.max_ttl));
  if (ttl > client.max_ttl) {
    const auto limit = settings.find("max-ttl");
    reject(concat(where, ": ", format_duration(ttl), " is longer than the maximum of ",
                  format_duration(client.max_ttl), " (set by ", limit ? limit->where : "--max-ttl",
                  "); use a shorter TTL ('redlock run' keeps extending the lock while its command runs)"));
  }
  AcquireOptions options;
  options.ttl = ttl;
  if (const auto error = validate(options, client)) reject(concat(where, ": ", error->detail));
  return ttl;
}

void reject_nodes(const Sources& settings, const std::string& why) {
  const auto nodes = settings.find("nodes");
  if (!nodes) reject(why);
  const std::string guess = options::guessed_server(nodes->text);
  reject(concat(nodes->where, ": ", why, guess.empty() ? "" : "; ", guess));
}

std::string option_for(std::string_view field) {
  const Option* option = find_by_field(field);
  std::string name(option != nullptr ? option->name : field);
  std::ranges::replace(name, '_', '-');
  return "--" + name;
}

}  // namespace redlock::settings
