// `redlock probe`: tells whether one node votes, by the exit code or, with --health, over HTTP.
#include <fmt/format.h>

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "cli/display/status_table.h"
#include "cli/health/latest.h"
#include "cli/output/json.h"
#include "cli/parse/command.h"
#include "cli/system/service_manager.h"
#include "redlock/probe.h"

namespace redlock::cli {

namespace {

struct ProbeArguments {
  admin::ProbeOptions options;
  std::optional<ListenAddress> health{};
};

std::string probe_json(const admin::Probed& found) {
  return line({{"node", found.node},
               {"votes", found.votes},
               {"state", identifier(to_string(found.state))},
               {"votes_in_ms", time_or_null(found.votes_in)},
               {"why", text_or_null(found.why)}});
}

std::string probe_line(const admin::Probed& found) {
  if (found.votes) return found.node + " votes";
  std::string line = fmt::format("{} does not vote: {}", found.node, found.why);
  if (found.votes_in)
    line += " and will vote in " + long_time(std::chrono::ceil<std::chrono::seconds>(*found.votes_in));
  return found.needs_single ? line + ", or pass --single if this is the only node" : line;
}

int probe(const ClientOptions& client, const ProbeArguments& arguments, Signals& signals, Output& output) {
  LatestHealth latest(max_round_time(client));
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
  std::string logged;
  call.progress = [&](const admin::Probed& found) {
    latest.set({found.votes, probe_line(found)});
    const bool worth = call.stay || (found.votes_in && *found.votes_in < call.wait && !output.json);
    if (std::exchange(last, found.why) != found.why && worth && !output.quiet) {
      logged = probe_line(found);
      output.note(logged);
    }
  };
  std::optional<expected<admin::Probed, Error>> result;
  const int signal = run_until_signal(signals, [&](const std::stop_token& stop) {
    call.stop = stop;
    result = admin::probe(client, call);
  });
  if (!*result) return output.fail(failure(client, result->error()));
  if (call.stay) return service_exit_code(signals, signal);
  const admin::Probed& found = **result;
  if (found.needs_single) return output.fail(usage(probe_line(found)));
  if (output.json && !output.print(probe_json(found))) return number(Exit::internal);
  if (found.votes) return output.finish(output.json || output.quiet ? "" : probe_line(found) + "\n");
  const int code = signal != 0 ? kSignalBase + signal : number(Exit::no_quorum);
  output.leave_stdout();
  return probe_line(found) == logged ? code : output.fail({code, {}, probe_line(found), {}});
}

Action prepare_probe(const Input& input) {
  const auto wait = input.settings.duration("wait");
  const auto health = input.address("health");
  if (wait && health)
    reject("--wait and --health cannot be used together; with --health, the probe runs until it is stopped");
  return action(probe, {{input.line.arguments.at("NODE"), wait.value_or(std::chrono::milliseconds{0}),
                         health.has_value(), input.line.has("local"), input.line.has("single")},
                        health});
}

}  // namespace

extern const Command kProbeCommand{
    .name = "probe",
    .task = Task::monitoring,
    .arguments = "NODE",
    .summary = "check whether a node can vote",
    .description =
        "Exits with 0 if NODE grants a trial vote, and with 69 otherwise. Probing a new or restarted node "
        "starts the "
        "quarantine (settling) that the node must complete before it can vote. NODE is the URL or host:port "
        "of an entry in --nodes. Run the probe with the same settings as the clients, including the full "
        "node list. The probe works even if the other nodes are down. As a safeguard, it does not start the "
        "quarantine if its settings differ from those stored on another node."
        "\n\n  ssh redis1 systemctl restart redis-server && redlock probe redis1 --wait 2m",
    .footer = "With --health, the probe keeps running, and /ready reports whether the node can vote.",
    .prepare = prepare_probe,
    .service = Service::with_health};

}  // namespace redlock::cli
