// `redlock list`: shows all locks that are held. First it searches the nodes for their names, then it asks
// who holds them. The exit code is that of `inspect`.
#include <fmt/format.h>
#include <unistd.h>

#include <optional>
#include <string>
#include <utility>

#include "cli/display/table.h"
#include "cli/locks/list_json.h"
#include "cli/locks/list_locks.h"
#include "cli/locks/list_text.h"
#include "cli/output/commands.h"
#include "cli/output/progress.h"

namespace redlock::cli {

namespace {

// Returns what the user must know about locks that are missing in the list.
std::optional<Failure> failure_of(const ClientOptions& client, const admin::FoundLocks& found,
                                  const HeldLocks& seen) {
  if (auto failure = incomplete_search(client, found)) return failure;
  if (seen.unclear.empty() || seen.refusal.empty()) return std::nullopt;
  return Failure{number(Exit::denied), std::string(to_string(ErrorCode::denied)),
                 fmt::format("the user is not allowed to read the details of lock holders: {}; grant the "
                             "missing permission in the user's ACL",
                             seen.refusal),
                 found.nodes};
}

}  // namespace

int list(const ClientOptions& client, const ListArguments& arguments, Output& output) {
  std::optional<Progress> progress(std::in_place, output);
  const auto found = admin::find_locks(
      client, {.pattern = arguments.pattern, .progress = [&](std::size_t read, std::size_t keys) {
                 progress->show(search_text(read, keys));
               }});
  if (!found) return output.fail(failure(client, found.error()));
  const auto asking = [&](int percent) { progress->show(asking_text(found->names.size(), percent)); };
  if (!found->names.empty()) asking(0);
  auto seen = look_at_locks(client, found->names, asking);
  progress.reset();
  if (!seen) return output.fail(failure(client, seen.error()));
  const std::size_t held = seen->locks.size();
  arrange(seen->locks, arguments);
  const auto failure = failure_of(client, *found, *seen);

  std::string text;
  const std::size_t width = terminal_width(STDOUT_FILENO);
  if (output.json) {
    text = list_json(*seen, *found);
  } else {
    if (!seen->locks.empty()) text = locks_table(seen->locks, width, output.colored(STDOUT_FILENO)) + "\n";
    // If nothing was found because nodes did not answer, locks may be held all the same.
    if (held > 0 || !failure) text += "  " + locks_summary(seen->locks, held, arguments) + "\n";
    text += doubts_text(*seen, width);
  }
  if (!output.print(text)) return number(Exit::internal);
  output.leave_stdout();
  if (failure) return output.fail(*failure);
  if (!seen->faulty.empty()) return number(Exit::fault);
  return number(seen->unclear.empty() ? Exit::ok : Exit::no_quorum);
}

}  // namespace redlock::cli
