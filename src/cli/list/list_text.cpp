// Formats locks. Names and notes come from other clients, so they may have any bytes.
#include "cli/list/list_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "cli/display/holder.h"
#include "cli/display/lock_table.h"
#include "cli/display/status_table.h"
#include "cli/display/table.h"
#include "cli/system/advice.h"
#include "cli/system/name_text.h"
#include "cli/system/text.h"

namespace redlock::cli {

namespace {

std::string waiting_text(const HeldLock& lock) {
  return lock.waiting ? fmt::format("{}", *lock.waiting) : "-";
}

std::string process_text(const admin::HolderInfo& info) {
  const std::string process = info.process_id == 0 ? "" : fmt::format("[{}]", info.process_id);
  const std::string program = visible(info.program) + process;
  return visible(info.host) + (program.empty() ? "" : " " + program);
}

std::string note_text(const HeldLock& lock) {
  if (!lock.holder) return "";
  return lock.holder->note.empty() ? shown_value(*lock.holder) : visible(lock.holder->note);
}

std::string clients_wait(const std::vector<HeldLock>& locks) {
  std::size_t waiting = 0;
  for (const HeldLock& lock : locks) waiting += lock.waiting.value_or(0);
  if (waiting == 0) return "no clients are waiting";
  return waiting == 1 ? "1 client is waiting" : fmt::format("{} clients are waiting", waiting);
}

std::string some_of(const std::vector<std::string>& names) {
  constexpr std::size_t kMax = 5;
  std::string text;
  for (std::size_t i = 0; i < std::min(names.size(), kMax); ++i)
    text += (text.empty() ? "" : ", ") + name_in_table(names[i]);
  return names.size() > kMax ? fmt::format("{} and {} more", text, names.size() - kMax) : text;
}

}  // namespace

Cell holder_cell(const HeldLock& lock) {
  const Paint paint = lock.holder ? Paint::none : Paint::dim;
  if (!lock.state.empty()) return {std::string(lock.state), paint};
  std::string text =
      lock.holder ? process_text(*lock.holder) : fmt::format("token {}", visible(lock.token.substr(0, 8)));
  // Of an agent's TCP client, the name tells more than a part of the address.
  const bool is_remote = lock.holder && lock.holder->process_id == 0;
  if (lock.holders.empty()) return {text, paint, is_remote ? visible(lock.holder->program) : ""};
  const std::string count = holders_text(lock.holders);
  return {count + ": " + text, paint, count};
}

std::string age_cell(const HeldLock& lock) {
  return lock.age ? long_time(std::chrono::duration_cast<std::chrono::seconds>(*lock.age)) : "-";
}

std::string locks_table(const std::vector<HeldLock>& locks, std::size_t width, bool colored) {
  // NAME, HOLDER and AGE have no rank, so they stay even on a narrow terminal.
  std::vector<Column> columns = {{.title = "NAME", .min_width = kMinNameWidth},
                                 {.title = "HOLDER", .min_width = 18},
                                 {.title = "AGE", .right = true},
                                 {.title = "LEFT", .rank = 2, .right = true},
                                 {.title = "WAIT", .rank = 1, .right = true}};
  const bool notes =
      std::ranges::any_of(locks, [](const HeldLock& lock) { return !note_text(lock).empty(); });
  if (notes) columns.push_back({.title = "NOTE", .rank = 3, .min_width = 10, .loses_end = true});
  std::vector<std::vector<Cell>> rows;
  for (const HeldLock& lock : locks) {
    auto& row = rows.emplace_back();
    row = {{name_in_table(lock.name)},
           holder_cell(lock),
           {age_cell(lock)},
           {lock.left ? ttl_text(*lock.left) : "-"},
           {waiting_text(lock), lock.waiting.value_or(0) > 0 ? Paint::yellow : Paint::none}};
    if (notes) row.push_back({note_text(lock)});
  }
  return format_table(std::move(columns), std::move(rows), width, colored);
}

std::string locks_summary(const std::vector<HeldLock>& shown, std::size_t held, const ListArguments& wanted) {
  const std::string which =
      wanted.pattern == "*" ? "" : fmt::format(" matching '{}'", visible(wanted.pattern));
  if (held == 0) return fmt::format("no lock{} is held", which);
  const std::string all = fmt::format("{}{} {} held", held == 1 ? "1 lock" : fmt::format("{} locks", held),
                                      which, held == 1 ? "is" : "are");
  if (shown.empty()) return all + ", but none match the filters";
  if (shown.size() < held)
    return fmt::format("{}; for the {} shown, {}", all, shown.size(), clients_wait(shown));
  return fmt::format("{}, and {}", all, clients_wait(shown));
}

std::string doubts_text(const HeldLocks& seen, std::size_t width) {
  std::string text;
  if (!seen.faulty.empty())
    text += indented(fmt::format("locks with problems (see {}): {}", mentioned_redlock({"inspect", "NAME"}),
                                 some_of(seen.faulty)),
                     width);
  if (!seen.unclear.empty())
    text += indented(
        fmt::format("locks with unknown holders (too few nodes responded): {}", some_of(seen.unclear)),
        width);
  return text;
}

std::string search_text(std::size_t read, std::size_t keys) {
  if (keys == 0) return fmt::format("searching for locks ({} keys read)", read);
  return fmt::format("searching for locks ({}% of {} keys read)", read * 100 / keys, keys);
}

std::string asking_text(std::size_t locks, int percent) {
  return fmt::format("reading the holders of {} {} ({}%)", locks, locks == 1 ? "lock" : "locks", percent);
}

}  // namespace redlock::cli
