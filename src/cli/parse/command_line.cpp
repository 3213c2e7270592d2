// Turns the words of the command line into checked values. Each value keeps the place that it came from, so that an
// error can name it. Words behind "--" belong to the command that `run` starts, and are not parsed.
#include "cli/parse/command_line.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <optional>
#include <system_error>
#include <utility>

#include "cli/parse/check_arguments.h"
#include "cli/parse/completion.h"
#include "cli/parse/config.h"
#include "cli/parse/environment.h"
#include "cli/parse/grammar.h"
#include "cli/parse/help.h"
#include "cli/password/late_password_file.h"
#include "cli/password/password_command.h"
#include "cli/settings/config_file.h"
#include "cli/settings/databases.h"
#include "cli/settings/node_list.h"
#include "cli/settings/option_names.h"
#include "cli/settings/secrets.h"
#include "cli/settings/settings.h"
#include "cli/settings/values.h"
#include "lock/config/check.h"
#include "redlock/node_url.h"
#include "redlock/version.h"

namespace redlock::cli {

namespace {

using std::chrono::milliseconds;
using Words = std::vector<std::string>;

unexpected<Stop> mistake(std::string message) {
  return unexpected<Stop>(Stop{{}, usage(std::move(message))});
}

// Answers `redlock help` and `redlock help COMMAND`.
Stop help_about(const Grammar& grammar) {
  const Words& topics = grammar.raw.names;
  if (topics.empty()) return {help(""), {}};
  if (topics.size() > 1)
    return {{}, usage("help: too many arguments; try 'redlock help " + printable(topics.front()) + "'")};
  Words commands = grammar.commands();
  commands.insert(commands.end(), {"options", "exit-codes"});
  if (std::find(commands.begin(), commands.end(), topics.front()) == commands.end())
    return {{}, usage(grammar.unknown_command(topics.front()))};
  return {help(topics.front()), {}};
}

std::optional<Stop> try_parse(Grammar& grammar, Words words) {
  try {
    grammar.parse(std::move(words));
  } catch (const CLI::CallForHelp&) {
    return Stop{help(grammar.command()), {}};
  } catch (const CLI::CallForVersion&) {
    return Stop{"redlock " REDLOCK_VERSION "\n", {}};
  } catch (const CLI::ParseError& error) {
    return Stop{{}, usage(grammar.describe(error))};
  }
  return std::nullopt;
}

// Returns the TLS settings for `nodes`. If no node uses TLS, ignores settings that may be meant for other
// nodes, such as those from the environment. The library reports the remaining settings as mistakes.
TlsOptions tls_options(const Settings& settings, const Words& nodes, bool nodes_from_file) {
  const bool used = std::ranges::any_of(options::valid_urls(nodes), &NodeUrl::tls);
  const auto find = [&](OptionName name) -> std::optional<Given> {
    auto given = settings.find(name);
    const bool counts = given && (used || given->source == Source::command_line ||
                                  (given->source == Source::file && nodes_from_file));
    return counts ? given : std::nullopt;
  };
  const auto text = [](const std::optional<Given>& given) { return given ? given->text : std::string(); };
  const auto no_verify = find("tls-no-verify");
  TlsOptions tls;
  tls.verify = text(no_verify) != "true";
  // `tls-no-verify` cancels a `tls-ca` from a weaker source: the command line is the strongest, the file the
  // weakest.
  const auto ca = find("tls-ca");
  if (tls.verify || (ca && ca->source <= no_verify->source)) tls.ca_file = text(ca);
  tls.certificate_file = text(find("tls-cert"));
  tls.key_file = text(find("tls-key"));
  tls.server_name = text(find("tls-server-name"));
  return tls;
}

// Passes the password to the library. For a regular file, only its name is passed: the library reads it for each
// connection, so the password can change. A pipe yields its password only once, so it is read here.
void take_password(const Settings& settings, ClientOptions& client, Values& values) {
  client.credentials = password_command(settings, values);
  if (client.credentials) return;
  const auto file = settings.find("password-file");
  const char* inherited = environment("REDLOCK_PASSWORD");
  if (inherited != nullptr && (!file || file->source != Source::command_line)) {
    client.password = inherited;
  } else if (file) {
    auto password = values.take(read_password(file->where, file->text));
    std::error_code ignored;
    if (password && std::filesystem::is_regular_file(file->text, ignored))
      client.password_file = file->text;
    else
      client.password = std::move(password);
  }
}

// Returns the options for the library's client.
ClientOptions client_options(const Settings& settings, const Raw& raw, Values& values) {
  const auto user = raw.options.text("user");
  ClientOptions client;
  const auto nodes = settings.find("nodes");
  if (nodes)
    client.nodes = values.take(parse_nodes(nodes->where, nodes->text)).value_or(Words{});
  else if (raw.command != "config" && !raw.options.has("dev"))
    values.reject(
        environment("REDLOCK_TOKEN") != nullptr
            ? "no nodes configured: the parent 'redlock run' does not export node URLs that contain "
              "passwords; add 'nodes = ...' to the configuration file, or use --nodes with --password-file"
            : "no nodes configured: pass --nodes with a comma-separated list of redis://host:port URLs, set "
              "REDLOCK_NODES, "
              "or add 'nodes = ...' to the configuration file");
  if (user)
    for (std::string& node : client.nodes)
      node = values.take(with_user(node, *user), "--user: ").value_or(node);
  client.tls = tls_options(settings, client.nodes, nodes && nodes->source == Source::file);
  if (const auto prefix = settings.find("prefix")) client.prefix = prefix->text;
  client.max_ttl = values.duration(settings.find("max-ttl")).value_or(client.max_ttl);
  if (const auto deployment = settings.find("deployment")) client.guard.deployment = deployment->text;
  client.guard.grace = values.duration(settings.find("guard-grace")).value_or(client.guard.grace);
  if (const auto off = settings.find("no-guard")) client.guard.enabled = off->text != "true";
  if (const auto off = settings.find("no-line")) client.waiting_line = off->text != "true";
  client.connect_timeout = values.duration(settings.find("connect-timeout")).value_or(client.connect_timeout);
  client.min_node_timeout = values.duration(settings.find("node-timeout")).value_or(client.min_node_timeout);
  take_password(settings, client, values);
  if (raw.command == "agent" || raw.command == "exporter" ||
      (raw.command == "probe" && raw.options.text("health")))
    watch_late_password_file(client);
  if (values.fault() || client.nodes.empty()) return client;
  const auto checked =
      options::check(client, [&](std::string_view field) { return origin_of(settings, field); });
  if (checked.error) {
    const std::string& detail = checked.error->detail;
    values.reject(checked.has_bad_nodes ? fmt::format("{}: {}", nodes->where, detail) : detail);
  } else if (const auto left_out = left_out_database(checked.urls)) {
    values.reject(fmt::format("{}: {}", nodes->where, *left_out));
  }
  return client;
}

// Call this even if the rest of the command line is wrong: the error message needs the color, too.
std::optional<std::string> set_color(Output& output, const std::optional<Given>& given) {
  if (!given) return std::nullopt;
  output.color = given->text == "always"  ? Color::always
                 : given->text == "never" ? Color::never
                                          : Color::automatic;
  if (given->source == Source::environment) return std::nullopt;  // ignore_bad_variables() warns about it
  return value_fault(*OptionName("color"), given->where, given->text);
}

// Turns the parsed command line and the settings into checked arguments. Fills `warnings` even if it fails.
expected<Arguments, Stop> interpret(const Grammar& grammar, const Words& command, Output& output,
                                    Words& warnings) {
  const Raw& raw = grammar.raw;
  if (raw.options.has("quiet") && raw.options.count("verbose") > 0)
    return mistake("-v and -q cannot be used together");
  const std::string name = grammar.command();
  if (name == "completion") {
    auto script = completion(grammar, raw.shell);
    if (!script) return mistake(script.error());
    return unexpected<Stop>(Stop{std::move(*script), {}});
  }
  if (name == "health") {  // it asks no node, so a fault in the settings must not fail it
    auto address = parse_health_address(raw.name);
    if (!address) return mistake(address.error());
    return Arguments{{}, 0, false, {}, {}, std::move(*address)};
  }
  warnings = unknown_variables();
  auto file = load_config(raw.options.text("config"));
  if (!file) return mistake(file.error());
  Settings settings(raw.options, *file);
  const auto ignored = ignore_bad_variables(settings, raw);
  warnings.insert(warnings.end(), ignored.begin(), ignored.end());
  if (*file) warnings.insert(warnings.end(), (*file)->warnings.begin(), (*file)->warnings.end());
  if (auto wrong = set_color(output, settings.find("color"))) return mistake(std::move(*wrong));
  const auto log_format = settings.find("log-format");
  if (log_format && log_format->source == Source::command_line)
    if (auto wrong = value_fault(*OptionName("log-format"), log_format->where, log_format->text))
      return mistake(std::move(*wrong));
  Values values;
  Arguments result{client_options(settings, raw, values),
                   raw.options.count("verbose"),
                   log_format && log_format->text == "json",
                   {},
                   {},
                   InspectArguments{}};
  if (auto read = command_arguments(name, raw, command, settings, result.client, values))
    result.command = std::move(*read);
  const auto ttl = name == "config" ? lock_ttl(settings, result.client, values) : milliseconds{0};
  if (values.fault()) return mistake(*values.fault());
  if (auto* shown = std::get_if<ConfigArguments>(&result.command)) *shown = effective(settings, *file, ttl);
  if (*file) result.config_file = (*file)->path;
  return result;
}

}  // namespace

expected<Arguments, Stop> parse_command_line(const Words& words, Output& output) {
  const auto dashes = std::find(words.begin(), words.end(), "--");
  const Words ours(words.begin(), dashes);
  const bool has_dashes = dashes != words.end();
  auto grammar = std::make_unique<Grammar>();
  auto stop = try_parse(*grammar, ours);
  const bool is_run = grammar->command() == "run";
  // The words behind "--" were not parsed, since for `run` they are the command to start. For other commands
  // they are names, which may begin with a dash. So parse all words again.
  if (has_dashes && !is_run) {
    grammar = std::make_unique<Grammar>();
    stop = try_parse(*grammar, words);
  }
  if (!stop && grammar->command() == "help") stop = help_about(*grammar);
  output.json = std::find(ours.begin(), ours.end(), "--json") != ours.end();
  output.quiet = grammar->raw.options.has("quiet");
  const std::optional<ConfigFile> no_file;
  const auto wrong_color = set_color(output, Settings(grammar->raw.options, no_file).find("color"));
  // If `run` has no "--", the parser took the command to start for names and options. Report the missing
  // "--", and not the errors that follow from it.
  const Words& names = grammar->raw.names;
  if (is_run && !has_dashes && names.size() > 1 && !(stop && !stop->text.empty()))
    return mistake(fmt::format("run: '--' is missing before the command; usage: redlock run NAME -- {} ...",
                               printable(names[1])));
  if (stop) return unexpected<Stop>(std::move(*stop));
  if (wrong_color) return mistake(*wrong_color);
  const Words command(has_dashes ? dashes + 1 : dashes, words.end());
  if (is_run && command.empty())
    return mistake("run: the command is missing; usage: redlock run NAME -- CMD [ARG...]");
  Words warnings;
  auto arguments = interpret(*grammar, command, output, warnings);
  (arguments ? arguments->warnings : arguments.error().warnings) = std::move(warnings);
  return arguments;
}

}  // namespace redlock::cli
