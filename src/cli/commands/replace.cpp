// `redlock replace`: shows what it waits for, until the new node votes or a signal ends the CLI.
#include <fmt/format.h>
#include <unistd.h>

#include <optional>
#include <stop_token>
#include <string>

#include "cli/display/fold.h"
#include "cli/display/lock_table.h"
#include "cli/display/table.h"
#include "cli/output/json.h"
#include "cli/output/progress.h"
#include "cli/parse/command.h"
#include "cli/settings/settings.h"
#include "cli/system/synchronized.h"
#include "cli/system/text.h"
#include "lock/config/redis_string.h"
#include "redlock/name.h"
#include "redlock/node_url.h"
#include "redlock/replace.h"

namespace redlock::cli {

namespace {

using Stage = admin::ReplaceProgress::Stage;

struct ReplaceArguments {
  std::string old_node;
  std::string new_node;
  bool old_is_off = false;
};

std::string line_of(const ReplaceArguments& arguments, const admin::ReplaceProgress& progress) {
  if (!progress.missing.empty()) return "waiting for a response from " + joined(progress.missing, ", ");
  switch (progress.stage) {
    case Stage::leaving:
      return fmt::format("removing {} from the voting nodes", label_of(arguments.old_node));
    case Stage::waiting:
      return fmt::format("{} no longer votes; its remaining locks will expire within {}",
                         label_of(arguments.old_node), time_text(progress.left));
    case Stage::joining:
      return fmt::format("adding {} to the voting nodes", label_of(arguments.new_node));
  }
  return {};
}

std::string text_of(const ReplaceArguments& arguments, const admin::Replaced& replaced) {
  const std::string old_node = label_of(arguments.old_node), new_node = label_of(arguments.new_node);
  if (!replaced.changed)
    return fmt::format("Nothing to do: {} already votes, and {} does not.\n", new_node, old_node);
  const bool is_slot = arguments.old_node.find("+cluster://") != std::string::npos;
  return fmt::format("{} has replaced {}.\nUpdate the node list on all hosts, in any order{}.\n", new_node,
                     old_node, is_slot ? "" : ", and shut " + old_node + " down");
}

// "nodes" are those that vote now.
std::string replace_json(const ReplaceArguments& arguments, const admin::Replaced& replaced) {
  return line({{"replaced", label_of(arguments.old_node)},
               {"by", label_of(arguments.new_node)},
               {"nodes", replaced.nodes}});
}

// Returns a URL for tag@host:port, if the nodes have slots with that member. It only serves to show the name.
std::string with_slot_as_url(const ClientOptions& client, const std::string& name) {
  const auto at = name.find('@');
  for (const std::string& node : client.nodes) {
    const auto url = parse_node_url(node);
    if (url && !url->tag.empty() && at != std::string::npos && name.substr(at + 1) == url->members[0].label())
      return "redis+cluster://" + name.substr(at + 1) + "/" + name.substr(0, at);
  }
  return name;
}

// Shows progress in a line that is overwritten. Where that is not possible, prints each new stage once.
class Reporter {
 public:
  Reporter(const ReplaceArguments& arguments, Output& output)
      : arguments_(arguments), output_(output), progress_(output) {}

  void report(const admin::ReplaceProgress& now) {
    const std::string line = line_of(arguments_, now);
    if (progress_.seen()) return progress_.show_best({line + " (^C pauses)", line});
    const bool news = !last_ || last_->stage != now.stage || last_->missing != now.missing;
    if (!news) return;
    last_ = now;
    if (!output_.json) output_.note(line);
  }

 private:
  const ReplaceArguments& arguments_;
  Output& output_;
  Progress progress_;
  std::optional<admin::ReplaceProgress> last_;
};

int replace(const ClientOptions& client, const ReplaceArguments& arguments, Signals& signals,
            Output& output) {
  ReplaceArguments shown = arguments;
  shown.old_node = with_slot_as_url(client, arguments.old_node);
  shown.new_node = with_slot_as_url(client, arguments.new_node);
  Synchronized<std::optional<admin::ReplaceProgress>> latest;
  std::optional<expected<admin::Replaced, Error>> result;
  std::optional<Reporter> reporter(std::in_place, shown, output);
  const int signal = run_until_signal(
      signals,
      [&](const std::stop_token& stop) {
        result = admin::replace(client, {arguments.old_node, arguments.new_node, arguments.old_is_off, stop,
                                         [&latest](const admin::ReplaceProgress& now) { latest.set(now); }});
      },
      [&] {
        if (const auto progress = latest.get()) reporter->report(*progress);
      });
  reporter.reset();  // removes its line
  if (!*result) {
    Failure failed = failure(client, result->error());
    // The library has no code but `invalid` for a refusal, whose cause is usually the state of a node.
    if (const Error& error = result->error(); error.code == ErrorCode::invalid && error.nodes.empty())
      failed.message = printable(error.detail);
    if (signal != 0) failed.exit = kSignalBase + signal;
    return output.fail(failed);
  }
  const std::string text = output.json ? replace_json(shown, **result)
                                       : folded(text_of(shown, **result), terminal_width(STDOUT_FILENO));
  return output.finish(output.json || !output.quiet ? text : "");
}

// An address without redis:// stays without it: it gets the credentials of the other nodes.
std::string node_argument(const Input& input, const std::string& name) {
  const std::string& text = input.line.arguments.at(name);
  const bool bare = text.find("://") == std::string::npos && !options::is_redis_string(text);
  if (bare && parse_node_url("redis://" + text)) return text;
  if (bare && text.find('/') != std::string::npos)
    return text;  // "host/localhost:6379", as in the nodes' list
  const auto nodes = or_reject(parse_nodes(name, text));
  if (nodes.size() != 1)
    reject("replace: OLD and NEW must each be a single node; replace one node at a time");
  return bare ? nodes.front().substr(std::string_view("redis://").size()) : nodes.front();
}

Action prepare_replace(const Input& input) {
  return action(replace,
                {node_argument(input, "OLD"), node_argument(input, "NEW"), input.line.has("old-is-off")});
}

}  // namespace

extern const Command kReplaceCommand{
    .name = "replace",
    .task = Task::setup,
    .arguments = "OLD NEW",
    .summary = "replace a node without downtime",
    .description =
        "Replaces node OLD with NEW while clients keep working. The replacement takes about as long as "
        "--max-ttl, because the leases that OLD granted must expire before NEW can vote. You can update "
        "each client's node list either before or after you run this command. If the command is "
        "interrupted, run it again to resume."
        "\n\nThe command refuses to proceed while the nodes store long locks, which 'redlock status' lists."
        "\n\n  redlock replace 10.0.0.5:6379 10.0.0.6:6379",
    .footer =
        "OLD and NEW can each be a URL (see --nodes) or a plain host:port. With host:port, redlock reuses "
        "the credentials of the other nodes. Shut down OLD when the command has finished.",
    .prepare = prepare_replace};

}  // namespace redlock::cli
