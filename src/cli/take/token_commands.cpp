// The commands for scripts that store the token themselves: acquire, extend, release.
#include <fmt/format.h>

#include <chrono>

#include "cli/display/holder.h"
#include "cli/output/commands.h"
#include "cli/output/json.h"
#include "cli/take/take_lock.h"
#include "redlock/admin.h"

namespace redlock::cli {

int acquire(const ClientOptions& client, const AcquireArguments& arguments, Signals& signals,
            Output& output) {
  ClientOptions named = client;
  named.holder = identity_of_parent();
  Taken taken = take_lock(named, arguments, signals, output);
  if (!taken.lease) return output.fail(*taken.failure);
  auto& lease = taken.lease;
  // Join the thread that looks up the previous holder before printing. It may take seconds, and waiting for it
  // afterwards would use up the validity that was printed.
  if (taken.asks.joinable()) {
    taken.asks.join();
    if (lease->valid_for() < arguments.options.ttl / 2) static_cast<void>(lease->extend());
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
  taken.manager.reset();  // waits a moment for nodes that do not answer
  if (std::chrono::steady_clock::now() - detached < validity) return number(Exit::ok);
  output.leave_stdout();
  return output.fail(
      {number(Exit::lost),
       std::string(to_string(ErrorCode::lost)),
       fmt::format("'{}' was lost while its token was being printed; acquire the lock again", name),
       {}});
}

int extend(const ClientOptions& client, const ExtendArguments& arguments, Output& output) {
  const auto extension = admin::extend(client, arguments.name, arguments.token, arguments.ttl);
  if (!extension) return output.fail(failure(client, extension.error(), arguments.name.str()));
  const std::string text = output.json ? lease_json(arguments.name.str(), arguments.token.to_string(),
                                                    extension->validity, extension->nodes)
                                       : std::string();
  return number(output.print(text) ? Exit::ok : Exit::internal);
}

int release(const ClientOptions& client, const ReleaseArguments& arguments, Output& output) {
  const auto release = admin::release(client, arguments.name, arguments.token);
  if (!release) return output.fail(failure(client, release.error(), arguments.name.str()));
  const std::string& name = arguments.name.str();
  if (release->result == Released::unknown)
    return output.fail(
        {number(Exit::no_quorum), std::string(to_string(ErrorCode::no_quorum)),
         fmt::format(
             "'{}' could not be released on a majority of the nodes; it will expire when its TTL runs out",
             name),
         release->nodes});
  if (output.json &&
      !output.print(release_json(name, arguments.token.to_string(), release->result, release->nodes)))
    return number(Exit::internal);
  if (release->result == Released::released) return number(Exit::ok);
  output.note(fmt::format("'{}' was no longer held by this token", name));
  return number(Exit::already_gone);
}

}  // namespace redlock::cli
