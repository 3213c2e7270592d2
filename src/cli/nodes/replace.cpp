// `redlock replace`: shows what it waits for, until the new node votes or a signal ends the program.
#include <fmt/format.h>

#include <mutex>
#include <optional>
#include <stop_token>
#include <string>

#include "cli/display/lock_table.h"
#include "cli/output/commands.h"
#include "cli/output/json.h"
#include "cli/output/progress.h"
#include "cli/settings/node_list.h"
#include "cli/take/waiting.h"
#include "redlock/node_url.h"
#include "redlock/replace.h"

namespace redlock::cli {
namespace {

using Stage = admin::ReplaceProgress::Stage;

std::string line_of(const ReplaceArguments& arguments, const admin::ReplaceProgress& progress) {
  if (!progress.missing.empty()) {
    std::string names;
    for (const std::string& name : progress.missing) (names += names.empty() ? "" : ", ") += name;
    return fmt::format("waiting for a response from {}", names);
  }
  if (progress.long_locks > 0)
    return fmt::format("waiting for an agent to repair the long locks that depend on {}: {} left",
                       label_of(arguments.old_node), progress.long_locks);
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
  const std::string repair = fmt::format(
      "Agents with the new list will copy the long locks to {0}. Before you restart or\nreplace another "
      "node, "
      "wait for that: redlock probe {0} --wait 10m\n",
      new_node);
  return fmt::format("{} has replaced {}.\nUpdate the node list on all hosts, in any order{}.\n{}", new_node,
                     old_node, is_slot ? "" : ", and shut " + old_node + " down",
                     replaced.has_long_locks ? repair : "");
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

// What the thread that replaces the node has last reported.
class Latest {
 public:
  void set(admin::ReplaceProgress progress) {
    const std::lock_guard lock(mutex_);
    progress_ = std::move(progress);
  }
  [[nodiscard]] std::optional<admin::ReplaceProgress> get() const {
    const std::lock_guard lock(mutex_);
    return progress_;
  }

 private:
  mutable std::mutex mutex_;
  std::optional<admin::ReplaceProgress> progress_;
};

// Shows progress in a line that is overwritten. Where that is not possible, prints each new stage once, and
// the number of long locks whenever it has halved.
class Reporter {
 public:
  Reporter(const ReplaceArguments& arguments, Output& output)
      : arguments_(arguments), output_(output), progress_(output) {}

  void report(const admin::ReplaceProgress& now) {
    const std::string line = line_of(arguments_, now);
    if (progress_.seen()) return progress_.show(line + " (^C pauses)");
    const bool news = !last_ || last_->stage != now.stage || last_->missing != now.missing ||
                      (last_->long_locks == 0) != (now.long_locks == 0) ||
                      now.long_locks < last_->long_locks / 2;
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

}  // namespace

int replace(const ClientOptions& client, const ReplaceArguments& arguments, Signals& signals,
            Output& output) {
  ReplaceArguments shown = arguments;
  shown.old_node = with_slot_as_url(client, arguments.old_node);
  shown.new_node = with_slot_as_url(client, arguments.new_node);
  Latest latest;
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
    if (signal != 0) failed.exit = kSignalBase + signal;
    return output.fail(failed);
  }
  const std::string text = output.json ? replace_json(shown, **result) : text_of(shown, **result);
  if ((output.json || !output.quiet) && !output.print(text)) return number(Exit::internal);
  return number(Exit::ok);
}

}  // namespace redlock::cli
