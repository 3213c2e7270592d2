#include "cli/password/password_command.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "cli/password/password_output.h"
#include "cli/settings/settings.h"
#include "cli/system/hidden_command.h"
#include "lock/config/text_file.h"
#include "lock/settings/client_settings.h"
#include "redlock/name.h"

namespace redlock::cli {

namespace {

constexpr std::string_view kProviderName = "the password command";
// The library reports the timeout. The command is killed a moment later, so that there is only one message
// for it.
constexpr std::chrono::milliseconds kKillAfterTimeout{100};

std::vector<std::string> inherited_environment() {
  std::vector<std::string> entries;
  for (const char* const* entry = environ; *entry != nullptr; ++entry)
    if (!std::string_view(*entry).starts_with("REDLOCK_LOGIN_")) entries.emplace_back(*entry);
  return entries;
}

}  // namespace

CredentialsProvider password_command(const Settings& settings) {
  CredentialsOptions options;
  options.timeout = settings.duration("password-timeout").value_or(options.timeout);
  options.refresh = settings.duration("password-refresh").value_or(options.refresh);
  if (!uses_password_command(settings)) return {};
  const Given command = *settings.find("password-command");
  options.name = fmt::format("{} '{}'", kProviderName, shown_command(command.text));
  const auto call = [text = command.text, inherited = inherited_environment(),
                     limit = options.timeout + kKillAfterTimeout](const CredentialsRequest& request) {
    std::vector<std::string> entries = inherited;
    entries.push_back("REDLOCK_LOGIN_NODE=" + request.node);
    entries.push_back("REDLOCK_LOGIN_HOST=" + request.host);
    entries.push_back("REDLOCK_LOGIN_PORT=" + std::to_string(request.port));
    entries.push_back("REDLOCK_LOGIN_USER=" + request.user);
    const auto began = std::chrono::system_clock::now();
    return run_hidden(text, std::move(entries), limit).and_then([began](const std::string& output) {
      return read_password_output(output, began);
    });
  };
  return {call, std::move(options)};
}

std::string shown_command(std::string_view command) {
  command = options::trimmed(command);
  const std::string_view program = command.substr(0, command.find_first_of(" \t\r\n=$<;|&("));
  return printable(program) + (program.size() < command.size() ? " ..." : "");
}

// The public NodeReport has no field for this. But the library names the provider in every report that
// involves it.
bool blames_password_command(const Error& error) {
  return std::ranges::any_of(error.nodes, [](const NodeReport& node) {
    // Replies to lock commands are excluded, since they may quote a key.
    return node.cause != Cause::permission && node.cause != Cause::other &&
           node.text.find(kProviderName) != std::string::npos;
  });
}

}  // namespace redlock::cli
