// `redlock list`: shows all locks that are held. First it searches the nodes for their names, then it asks
// who holds them. The exit code is that of `inspect`.
#include <fmt/format.h>
#include <unistd.h>

#include <optional>
#include <string>
#include <utility>

#include "cli/display/fold.h"
#include "cli/display/table.h"
#include "cli/list/list_locks.h"
#include "cli/list/list_text.h"
#include "cli/output/json.h"
#include "cli/output/progress.h"
#include "cli/parse/command.h"
#include "cli/system/name_text.h"
#include "cli/system/text.h"

namespace redlock::cli {

namespace {

Json shown_names(const std::vector<std::string>& all) {
  Json array = Json::array();
  for (const std::string& name : all) array.push_back(shown_name(name));
  return array;
}

// The fields are those of `inspect`.
Json lock_json(const HeldLock& lock) {
  return {{"name", shown_name(lock.name)},
          {"owner", visible(lock.token)},
          {"time_left_ms", time_or_null(lock.left)},
          {"holder", lock.holders.empty() ? holder(lock.holder) : Json(nullptr)},
          {"waiting", value_or_null(lock.waiting)},
          {"holders", holders(lock.holders)}};
}

// Each lock becomes text at once. As one tree of JSON values, a million locks would take more than a
// gigabyte.
std::string list_json(const HeldLocks& seen, const admin::FoundLocks& found) {
  std::string text = R"({"locks":[)";
  for (const HeldLock& lock : seen.locks) {
    text += line(lock_json(lock));
    text.back() = ',';
  }
  if (!seen.locks.empty()) text.pop_back();
  const std::string rest = line({{"complete", found.complete},
                                 {"faulty", shown_names(seen.faulty)},
                                 {"unclear", shown_names(seen.unclear)},
                                 {"nodes", reports(found.nodes)}});
  text += "],";
  text.append(rest, 1);  // without its opening brace
  return text;
}

// Returns what the user must know about locks that are missing in the list.
std::optional<Failure> failure_of(const ClientOptions& client, const admin::FoundLocks& found,
                                  const HeldLocks& seen) {
  if (auto failure = incomplete_search(client, found)) return failure;
  if (seen.unclear.empty() || seen.refusal.empty()) return std::nullopt;
  return failure(ErrorCode::denied,
                 fmt::format("the user is not allowed to read the details of lock holders: {}; grant the "
                             "missing permission in the user's ACL",
                             seen.refusal),
                 found.nodes);
}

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
    if (held > 0 || !failure)
      text += folded("  " + locks_summary(seen->locks, held, arguments) + "\n", width);
    text += doubts_text(*seen, width);
  }
  if (!output.print(text)) return number(Exit::internal);
  output.leave_stdout();
  if (failure) return output.fail(*failure);
  if (!seen->faulty.empty()) return number(Exit::data_error);
  return number(seen->unclear.empty() ? Exit::ok : Exit::no_quorum);
}

Action prepare_list(const Input& input) {
  return action(list, read_list_arguments(input));
}

}  // namespace

extern const Command kListCommand{
    .name = "list",
    .task = Task::inspection,
    .arguments = "[PATTERN]",
    .summary = "list held locks",
    .description =
        "Lists held locks with their holder, age, remaining TTL and number of waiters. PATTERN filters by "
        "name: * matches any text, ? any single character, and [abc] one of the listed characters."
        "\n\n  redlock list 'order:*' --older-than 10m",
    .footer =
        "If a holder uses the C++ library, only its token is shown at first. The other details appear once "
        "the holder extends the lock, usually after a third of the TTL."
        "\n\nThis command requires the ACL permission +scan.",
    .prepare = prepare_list};

}  // namespace redlock::cli
