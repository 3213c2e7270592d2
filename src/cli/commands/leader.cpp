// `redlock leader`: prints who leads, once or after each change.
#include "redlock/leader.h"

#include <fmt/format.h>

#include "cli/output/json.h"
#include "cli/parse/command.h"
#include "cli/system/text.h"

namespace redlock::cli {

namespace {

std::string leader_line(const LockName& name, const LeaderResult& result, bool json) {
  const char* const state = !result ? "unknown" : *result ? "leader" : "none";
  const Leader leader = result && *result ? **result : Leader{};
  if (json)
    return line({{"name", name.str()},
                 {"state", state},
                 {"value", text_or_null(leader.value)},
                 {"fencing_token", value_or_null(leader.fencing_token)},
                 {"host", text_or_null(leader.host)}});
  if (!result || !*result) return fmt::format("{}\n", state);
  const auto field = [](const std::string& text) { return text.empty() ? "-" : visible(text); };
  return fmt::format("{}\t{}\t{}\t{}\n", state, field(leader.value),
                     leader.fencing_token ? std::to_string(*leader.fencing_token) : "-", field(leader.host));
}

int print_leader(const ClientOptions& client, const LockName& name, Output& output) {
  const LeaderResult result = find_leader(client, name.str());
  if (!result) return output.fail(failure(client, result.error(), name.str()));
  return output.finish(leader_line(name, result, output.json), *result ? Exit::ok : Exit::not_held);
}

int print_leaders(const ClientOptions& client, const LockName& name, Signals& signals, Output& output) {
  std::stop_source stop;
  const auto print = [&](const LeaderResult& result) {
    if (!result) output.note(failure(client, result.error(), name.str()).message);
    if (!output.print(leader_line(name, result, output.json), stop.get_token())) stop.request_stop();
  };
  expected<void, Error> watched;
  const int signal = run_until_signal(signals, [&](const std::stop_token& signalled) {
    const std::stop_callback forward(signalled, [&stop] { stop.request_stop(); });
    watched = watch_leader(client, name.str(), print, stop.get_token());
  });
  if (!watched) return output.fail(failure(client, watched.error(), name.str()));
  return signal != 0 ? service_exit_code(signals, signal) : number(Exit::internal);
}

Action prepare_leader(const Input& input) {
  return input.line.has("watch") ? action(print_leaders, input.lock_name())
                                 : action(print_leader, input.lock_name());
}

}  // namespace

extern const Command kLeaderCommand{
    .name = "leader",
    .task = Task::inspection,
    .arguments = "NAME",
    .summary = "show or watch the leader of an election",
    .description =
        "Prints 'leader' and the value, fencing token and host of the lock's holder, separated by tabs; '-' "
        "stands for a missing field. If there is no leader, prints 'none' and exits with 1. Exits with 69 if "
        "the nodes cannot tell, as when they are quarantined."
        "\n\n  redlock run --campaign --fence --value 10.0.0.7:8080 NAME -- CMD"
        "\n  redlock leader NAME | cut -sf2",
    .footer =
        "The answer is advisory: the leader can change at any moment, and a crashed leader is shown until "
        "its lock expires.",
    .prepare = prepare_leader};

}  // namespace redlock::cli
