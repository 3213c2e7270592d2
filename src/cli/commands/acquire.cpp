// `redlock acquire`: acquires a lock for a script, which keeps the token for `extend` and `release`.
#include <fmt/format.h>
#include <unistd.h>

#include <chrono>
#include <fstream>

#include "cli/acquire/acquire_locks.h"
#include "cli/display/lock_table.h"
#include "cli/output/json.h"
#include "cli/parse/command.h"
#include "redlock/duration.h"

namespace redlock::cli {

namespace {

// The lock outlives this process, so others see the script or shell that started it as the holder.
HolderIdentity identity_of_parent() {
  const auto parent = ::getppid();
  std::ifstream file(fmt::format("/proc/{}/comm", parent));
  std::string name;
  std::getline(file, name);
  if (name.empty()) return {};  // a parent in another container cannot be seen from here
  return {.program = name, .process_id = parent};
}

int acquire(const ClientOptions& client, const AcquireArguments& arguments, Signals& signals,
            Output& output) {
  ClientOptions named = client;
  named.holder = identity_of_parent();
  Acquired acquired = acquire_locks(named, arguments, signals, output);
  if (!acquired.lease) return output.fail(*acquired.failure);
  auto& lease = acquired.lease;
  // Join the thread that looks up the previous holder before printing. It may take seconds, and waiting for
  // it afterwards would use up the validity that was printed.
  if (acquired.asks.joinable()) {
    acquired.asks.join();
    if (lease->valid_for() < arguments.options.ttl.value() / 2) static_cast<void>(lease->extend());
  }
  const std::string name = lease->names().front();
  const std::string token = lease->tokens().front().to_string();
  const auto fence = lease->fencing_token();
  const std::string text = output.json ? lease_json(name, token, lease->valid_for(), lease->nodes(), fence)
                           : fence     ? fmt::format("{} {}\n", token, *fence)
                                       : token + "\n";
  // Without the printed token nobody could release the lock. So if it cannot be printed, release the lock
  // now.
  if (!output.print(text)) {
    lease->release();
    return number(Exit::internal);
  }
  const auto detached = std::chrono::steady_clock::now();
  const auto validity = lease->detach().front().validity;
  acquired.manager.reset();  // waits a moment for nodes that do not answer
  if (std::chrono::steady_clock::now() - detached < validity) {
    if (::isatty(STDERR_FILENO) == 1 && !output.json)
      output.note(fmt::format(
          "'{}' expires in {} unless you extend it; 'redlock run' holds a lock for as long as a command runs",
          name, time_text(validity)));
    return number(Exit::ok);
  }
  output.leave_stdout();
  return output.fail(
      failure(ErrorCode::lost,
              fmt::format("'{}' was lost while its token was being printed; acquire the lock again", name)));
}

Action prepare_acquire(const Input& input) {
  input.reject_session_locks();
  AcquireArguments arguments = read_acquire_arguments(input);
  if (!input.settings.find("ttl"))
    reject(
        "acquire: --ttl is missing; nothing extends this lock, so pass a TTL that covers the work, such as "
        "--ttl " +
        format_duration(input.client.max_ttl) +
        ", or use 'redlock run', which holds a lock until its command exits");
  arguments.options.watchdog = false;  // this process exits, so it cannot extend the lock
  return action(acquire, std::move(arguments));
}

}  // namespace

extern const Command kAcquireCommand{
    .name = "acquire",
    .task = Task::locks,
    .arguments = "NAME",
    .summary = "acquire a lock and print its token",
    .description =
        "Acquires the lock, prints its token and exits. The lock expires after --ttl, which has no default, "
        "unless you extend or release it. To hold a lock for as long as a script runs, start the script with "
        "this instead:"
        "\n\n  [ \"${1-}\" = --locked ] && shift ||"
        "\n    exec redlock run deploy -- \"$(realpath \"$0\")\" --locked \"$@\"",
    .footer =
        "In the next example, ./deploy must finish within the TTL, and 'redlock extend' fails if it has not. "
        "After a signal, the work may still be running, so the lock is left to expire."
        "\n\n  token=$(redlock acquire --ttl 30s deploy) || exit"
        "\n  code=0"
        "\n  ./deploy && redlock extend --ttl 30s deploy \"$token\" || code=$?"
        "\n  [ $code -gt 128 ] || redlock release deploy \"$token\" || true"
        "\n  exit $code",
    .prepare = prepare_acquire};

}  // namespace redlock::cli
