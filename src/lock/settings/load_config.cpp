// The library's use of the settings. The CLI takes the same steps, with a command line as the strongest
// source.
#include <algorithm>

#include "lock/config/node_url_list.h"
#include "lock/core/base/failure.h"
#include "lock/os/system.h"
#include "lock/settings/client_settings.h"
#include "lock/settings/environment.h"
#include "lock/settings/node_list.h"
#include "lock/settings/secrets.h"
#include "lock/settings/usage_error.h"
#include "redlock/config.h"

namespace redlock {

expected<ClientOptions, Error> load_config(const std::optional<std::string>& file,
                                           ClientOptions defaults) try {
  using namespace settings;
  ClientOptions client = std::move(defaults);
  const auto warn = [&client](const std::string& line) {
    if (!client.log) return os::write_to_stderr("redlock: " + line + "\n");
    if (client.log_level <= LogLevel::warning) client.log(LogLevel::warning, line);
  };
  std::ranges::for_each(unknown_variables(), warn);
  const auto config = or_reject(find_config(file, "configuration file"));
  if (config) std::ranges::for_each(config->warnings, warn);
  const Flags no_flags;
  const Sources sources(no_flags, config);
  check_values(sources);
  reject_ignored_variables(sources);

  if (const auto nodes = sources.find("nodes"))
    client.nodes = or_reject(parse_nodes(nodes->where, nodes->text));
  if (client.nodes.empty())
    reject("no nodes configured: set REDLOCK_NODES, or add 'nodes = ...' to the configuration file");
  take_settings(sources, client);
  if (!client.password && !client.password_file && !client.credentials) {
    if (uses_password_command(sources))
      reject(sources.find("password-command")->where +
             ": only the CLI runs this command; give the library a credentials provider, or set "
             "REDLOCK_PASSWORD_FILE");
    if (const auto error = take_password(sources, client)) reject(*error);
  }
  // Only a copy gets the mode of the nodes: the guard must not stay off if the caller replaces them.
  checked_urls(sources, options::with_split_nodes(client));
  if (sources.find("ttl")) client.default_ttl = checked_ttl(sources, client, {});
  return client;
} catch (const settings::UsageError& error) {
  return core::failure(ErrorCode::invalid, settings::mask_passwords(error.what()));
}

}  // namespace redlock
