// `redlock probe`: tells whether one node votes, by the exit code or, with --health, over HTTP.
#include <fmt/format.h>

#include <chrono>
#include <optional>
#include <string>

#include "cli/health/latest.h"
#include "cli/output/commands.h"
#include "cli/output/guard_json.h"
#include "cli/system/service_manager.h"
#include "cli/take/waiting.h"
#include "redlock/duration.h"
#include "redlock/probe.h"

namespace redlock::cli {
namespace {

std::string probe_line(const admin::Probed& found) {
  if (found.votes) return found.node + (found.why.empty() ? " votes" : " votes, but " + found.why);
  if (found.awaits_repair()) return found.node + " is not ready: " + found.why;
  std::string line = fmt::format("{} does not vote: {}", found.node, found.why);
  if (found.votes_in)
    line += " and will vote in " + format_duration(std::chrono::ceil<std::chrono::seconds>(*found.votes_in));
  return found.needs_single ? line + ", or pass --single if this is the only node" : line;
}

}  // namespace

int probe(const ClientOptions& client, const ProbeArguments& arguments, Signals& signals, Output& output) {
  LatestHealth latest(longest_round(client));
  std::unique_ptr<HttpServer> server;
  if (arguments.health) {
    auto started = serve_health(*arguments.health, latest.checks(), output);
    if (!started) return output.fail(started.error());
    server = std::move(*started);
    tell_service_manager("READY=1");
  }
  admin::ProbeOptions call = arguments.options;
  // A probe that stays logs each change. One that waits says only what takes long.
  std::optional<std::string> last;
  call.progress = [&](const admin::Probed& found) {
    latest.set({found.votes, probe_line(found)});
    const bool worth = call.stay || (found.votes_in && *found.votes_in < call.wait && !output.json);
    if (std::exchange(last, found.why) != found.why && worth) output.note(probe_line(found));
  };
  std::optional<expected<admin::Probed, Error>> result;
  const int signal = run_until_signal(signals, [&](const std::stop_token& stop) {
    call.stop = stop;
    result = admin::probe(client, call);
  });
  if (!*result) return output.fail(failure(client, result->error()));
  // A signal is the normal way to stop a service.
  if (call.stay) return signals.typed(signal) ? kSignalBase + signal : number(Exit::ok);
  const admin::Probed& found = **result;
  if (found.needs_single) return output.fail(usage(probe_line(found)));
  if (output.json && !output.print(probe_json(found))) return number(Exit::internal);
  if (found.votes)
    return number(output.json || output.quiet || output.print(probe_line(found) + "\n") ? Exit::ok
                                                                                        : Exit::internal);
  output.leave_stdout();
  return output.fail(
      {signal != 0 ? kSignalBase + signal : number(Exit::no_quorum), {}, probe_line(found), {}});
}

}  // namespace redlock::cli
