#include "cli/acquire/arguments.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <string_view>

#include "cli/display/table.h"
#include "cli/settings/databases.h"
#include "lock/core/api/lock_request.h"

namespace redlock::cli {
namespace {

// Whoever shortens a timeout wants to fail quickly. A try then gets one connect timeout to connect, and
// another for its request, which is no slower than a handshake.
std::optional<std::chrono::milliseconds> try_timeout(const ClientOptions& client) {
  const ClientOptions usual;
  if (client.connect_timeout >= usual.connect_timeout && client.min_node_timeout >= usual.min_node_timeout)
    return std::nullopt;
  const auto login = client.credentials ? client.credentials.options().timeout : std::chrono::milliseconds{0};
  return login + 2 * client.connect_timeout + client.min_node_timeout;
}

}  // namespace

std::string AcquireArguments::title() const {
  if (names.size() == 1) return names.front().str();
  constexpr std::size_t kMaxShown = 4, kMaxWidth = 60;
  std::string text;
  for (std::size_t i = 0; i < std::min(names.size(), kMaxShown); ++i)
    text += (i == 0 ? "" : ", ") + shortened(names[i].str(), kMaxWidth, false);
  return names.size() > kMaxShown ? fmt::format("{} and {} more", text, names.size() - kMaxShown) : text;
}

AcquireArguments read_acquire_arguments(const Input& input) {
  if (const auto also = input.settings.find("also"))
    reject(fmt::format(
        "{0} is set, but only the agent acquires locks on that server, so 'redlock {1}' could take a lock "
        "that "
        "is held there; lock through the agent, or unset {0} if no client of that server uses this lock",
        also->where, input.line.command));
  AcquireArguments lock{{}, {}, input.line.has("try")};
  if (input.line.has("try") && input.line.text("wait")) reject("--try and --wait cannot be used together");
  lock.wait_settling = input.line.has("wait-settling");
  lock.try_once = lock.try_once || lock.wait_settling;
  if (lock.wait_settling && input.line.text("wait")) lock.wait_for_nodes = input.settings.duration("wait");
  lock.options.ttl = input.ttl();
  lock.options.wait = input.settings.duration("wait");
  if (lock.try_once || lock.options.wait == std::chrono::milliseconds{0})
    lock.options.try_timeout = try_timeout(input.client);
  lock.options.max_hold = input.settings.duration("max-hold");
  lock.options.fencing = input.line.has("fence");
  lock.options.note = input.line.text("note").value_or("");
  lock.options.value = input.line.text("value").value_or("");
  if (input.line.text("value") && has_session_locks(input.client.nodes))
    reject("--value cannot be used with lock=session, which stores no data; switch to lock=table");
  lock.shared = input.line.has("shared");
  if (const auto permits = input.line.text("permits")) {
    constexpr int kMaxPermits = 999;
    lock.permits = parse_number(*permits, 1, kMaxPermits);
    if (!lock.permits)
      reject(fmt::format("--permits: invalid number of permits '{}'; expected an integer from 1 to {}",
                         printable(*permits), kMaxPermits));
  }
  if (lock.shared && lock.permits) reject("--shared and --permits cannot be used together");
  if (input.line.repeated.empty()) lock.names.push_back(input.lock_name());
  std::set<std::string_view> known;
  for (const std::string& text : input.line.repeated)
    if (known.insert(text).second) lock.names.push_back(or_reject(parse_name(text)));
  if (lock.names.size() > core::kMaxNames)
    reject(fmt::format("{} lock names were given; the maximum is {}", lock.names.size(), core::kMaxNames));
  if (lock.names.size() > 1 && (lock.shared || lock.permits))
    reject("only one NAME is allowed with --shared or --permits");
  AcquireOptions checked = lock.options;
  checked.max_hold.reset();  // max_hold is only for `run`, where make_end_plan() checks it more strictly
  if (const auto error = validate(checked, input.client)) reject(error->detail);
  return lock;
}

}  // namespace redlock::cli
