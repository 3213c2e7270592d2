#include "cli/break/bulk_report.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "cli/break/dialog.h"
#include "cli/display/lock_table.h"
#include "cli/display/table.h"
#include "cli/list/list_text.h"
#include "cli/output/json.h"
#include "cli/settings/settings.h"
#include "cli/system/advice.h"
#include "cli/system/name_text.h"
#include "cli/system/text.h"

namespace redlock::cli {

namespace {

using BulkResult = BulkLock::Result;

struct ResultNames {
  std::string_view in_json;
  std::string_view in_table;
  Paint paint;
};

const ResultNames& result_names(BulkResult result) {
  static constexpr std::array<ResultNames, 7> kNames{{{"would_break", "to break", Paint::yellow},
                                                      {"broken", "broken", Paint::green},
                                                      {"nothing", "not held", Paint::dim},
                                                      {"changed", "holder changed", Paint::red},
                                                      {"interrupted", "revoked", Paint::yellow},
                                                      {"skipped", "skipped", Paint::red},
                                                      {"failed", "failed", Paint::red}}};
  return kNames.at(static_cast<std::size_t>(result));
}

std::string_view result_cell(const BulkLock& lock) {
  if (lock.result != BulkResult::failed) return result_names(lock.result).in_table;
  const int exit = lock.failure ? lock.failure->exit : 0;
  return exit == number(Exit::data_error)  ? "not a lock"
         : exit == number(Exit::denied)    ? "denied"
         : exit == number(Exit::no_quorum) ? "no quorum"
                                           : "failed";
}

Json bulk_lock_json(const BulkLock& lock) {
  const HeldLock& seen = lock.seen;
  Json error = nullptr;
  if (lock.failure)
    error = {{"code", lock.failure->code},
             {"message", without_command_marks(mask_passwords(lock.failure->message))}};
  return {{"name", shown_name(seen.name)},
          {"result", result_names(lock.result).in_json},
          {"owner", text_or_null(visible(seen.token))},
          {"time_left_ms", time_or_null(seen.left)},
          {"holder", seen.holders.empty() ? holder(seen.holder) : Json(nullptr)},
          {"holders", holders(seen.holders)},
          {"waited_ms", lock.waited.count()},
          {"expires_in_ms", lock.expires_in.count()},
          {"error", error}};
}

// Each lock becomes text at once, which takes far less memory than one tree of JSON values.
std::string bulk_json(const std::vector<BulkLock>& locks) {
  std::string text = R"({"breaks":[)";
  for (const BulkLock& lock : locks) {
    text += line(bulk_lock_json(lock));
    text.back() = ',';
  }
  if (!locks.empty()) text.pop_back();
  return text + "]}\n";
}

std::string bulk_summary(const std::vector<BulkLock>& locks, std::size_t done,
                         const BreakArguments& arguments) {
  const std::string share = fmt::format("{} of {}", done, counted_locks(locks.size()));
  if (arguments.dry_run) return fmt::format("would break {}; nothing was changed", share);
  if (done == 0) return "broke " + share;
  if (arguments.now) return fmt::format("broke {} without waiting for the holders", share);
  const auto waited = std::ranges::max_element(locks, {}, &BulkLock::waited)->waited;
  const bool outlasts_wait = std::ranges::any_of(locks, &BulkLock::outlasts_wait);
  return fmt::format(
      "broke {}; waited {}{}", share, time_text(waited),
      outlasts_wait ? ", which is less than some TTLs, so their holders may still be working" : "");
}

// The exit code is that of the gravest failure. A changed holder is the mildest: its lock was not stuck.
std::optional<Failure> gravest_failure(const std::vector<BulkLock>& locks) {
  const auto gravity = [](const BulkLock& lock) {
    return !lock.failure ? 0 : lock.result == BulkResult::changed ? 1 : lock.failure->exit;
  };
  const auto gravest = std::ranges::max_element(locks, {}, gravity);
  if (gravest == locks.end() || !gravest->failure) return std::nullopt;
  Failure failed = *gravest->failure;
  const auto others =
      std::ranges::count_if(locks, [](const BulkLock& lock) { return lock.failure.has_value(); }) - 1;
  if (others > 0) failed.message += fmt::format(" ({} more not freed)", others);
  return failed;
}

}  // namespace

std::string counted_locks(std::size_t count) {
  return fmt::format("{} lock{}", count, count == 1 ? "" : "s");
}

std::string bulk_table(const std::vector<BulkLock>& locks, int descriptor, const Output& output) {
  std::vector<std::vector<Cell>> rows;
  rows.reserve(locks.size());
  for (const BulkLock& lock : locks)
    rows.push_back({{name_in_table(lock.seen.name)},
                    holder_cell(lock.seen),
                    {age_cell(lock.seen)},
                    {lock.seen.left ? ttl_text(*lock.seen.left) : "-"},
                    {std::string(result_cell(lock)), result_names(lock.result).paint}});
  return format_table({{.title = "NAME", .min_width = kMinNameWidth},
                       {.title = "HOLDER", .min_width = 18},
                       {.title = "AGE", .right = true},
                       {.title = "LEFT", .rank = 1, .right = true},
                       {.title = "RESULT"}},
                      std::move(rows), terminal_width(descriptor), output.colored(descriptor));
}

int report_bulk(const std::vector<BulkLock>& locks, const BreakArguments& arguments, Output& output) {
  const BulkResult success = arguments.dry_run ? BulkResult::would_break : BulkResult::broken;
  const auto done = static_cast<std::size_t>(std::ranges::count(locks, success, &BulkLock::result));
  std::string text;
  if (output.json) {
    text = bulk_json(locks);
  } else if (!locks.empty() && (!output.quiet || arguments.dry_run)) {
    text = bulk_table(locks, STDOUT_FILENO, output) + "\n" +
           indented(bulk_summary(locks, done, arguments), terminal_width(STDOUT_FILENO));
  }
  if (!output.print(text)) return number(Exit::internal);
  output.leave_stdout();
  if (locks.empty())
    output.note(fmt::format("no lock matching '{}' is held", visible(arguments.pattern.value_or(""))));
  const auto meant_as_pattern = std::ranges::find_if(locks, [](const BulkLock& lock) {
    return lock.result == BulkResult::nothing && !pattern_advice(lock.seen.name).empty();
  });
  if (meant_as_pattern != locks.end()) {
    const std::string name = shown_name(meant_as_pattern->seen.name);
    output.note(fmt::format("'{}' is not held{}", name, pattern_advice(name)));
  }
  if (const auto partial = std::ranges::count_if(locks, &BulkLock::is_partial); partial > 0)
    output.note(
        fmt::format("some nodes may still have keys of {}; these no longer hold a lock, and will expire",
                    counted_locks(static_cast<std::size_t>(partial))));
  if (const auto failed = gravest_failure(locks)) return output.fail(*failed);
  return number(done > 0 ? Exit::ok : Exit::already_gone);
}

}  // namespace redlock::cli
