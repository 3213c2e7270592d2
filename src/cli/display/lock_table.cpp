// Formats the tables of `inspect` and `break`. Each node has a row. Its error text is printed below the
// table, where there is room for it.
#include "cli/display/lock_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "cli/display/fold.h"
#include "cli/display/holder.h"
#include "cli/display/table.h"
#include "cli/system/name_text.h"
#include "cli/system/text.h"
#include "redlock/name.h"

namespace redlock::cli {

namespace {

using admin::Inspection;
using admin::KeyState;
using admin::NodeKey;
using admin::Verdict;

// An agent stores a lock without expiry with a TTL of a century.
constexpr std::chrono::years kEndless{99};

Paint paint(KeyState state) {
  return state == KeyState::free ? Paint::green : state == KeyState::held ? Paint::yellow : Paint::red;
}

std::string state_text(const NodeKey& key) {
  std::string text(to_string(key.state));
  std::replace(text.begin(), text.end(), '_', ' ');
  return text;
}

// A token has 32 characters. A key that is no lock may hold a text of any length, so it is cut.
std::string owner_text(const NodeKey& key) {
  constexpr std::size_t kMaxWidth = 40;
  if (key.state == KeyState::wrong_type) return fmt::format("({})", printable(key.type));
  if (!key.holders.empty()) return holders_text(key.holders);
  std::string text = printable(key.owner);
  if (text.size() > kMaxWidth) text.replace(kMaxWidth - 3, std::string::npos, "...");
  return text;
}

std::string time_left_text(const NodeKey& key) {
  if (key.state == KeyState::no_expiry) return "never expires";
  return key.time_left ? ttl_text(*key.time_left) : "";
}

// Returns the server's own text if there is one: it says more than the name of the cause.
std::string error_of(const NodeKey& key) {
  if (key.cause == Cause::none || !time_left_text(key).empty()) return {};
  std::string text = key.text.empty() ? std::string(to_string(key.cause)) : printable(key.text);
  if (key.text.empty()) std::replace(text.begin(), text.end(), '_', ' ');
  return text;
}

// Returns who holds a lock, since when, and what for.
std::string info_text(const admin::HolderInfo& info) {
  const bool has_note = !info.note.empty() && info.note != info.program;
  return fmt::format("{}, for {}{}", holder_text(info), time_text(age(info)),
                     has_note ? ": " + visible(info.note) : "");
}

// Returns the verdict for a shared lock, with a line for each of the first ten holders.
std::string shared_text(const std::vector<admin::Holder>& holders) {
  constexpr std::size_t kMax = 10;
  std::string text = holders.front().permit == 0 ? fmt::format("shared by {}", holders_text(holders))
                                                 : fmt::format("{} taken", holders_text(holders));
  for (std::size_t i = 0; i < std::min(holders.size(), kMax); ++i)
    text += fmt::format("\n    {}, {} left{}", holders[i].token, time_text(holders[i].time_left),
                        holders[i].info ? "\n      " + info_text(*holders[i].info) : "");
  if (holders.size() > kMax) text += fmt::format("\n    and {} more", holders.size() - kMax);
  return text;
}

std::string verdict_text(const Inspection& lock) {
  const std::size_t nodes = lock.nodes.size();
  const auto count = [&](auto&& fits) { return std::ranges::count_if(lock.nodes, fits); };
  switch (lock.verdict) {
    case Verdict::free:
      return fmt::format("free: {} of {} nodes have no key",
                         count([](const NodeKey& key) { return key.state == KeyState::free; }), nodes);
    case Verdict::held:
      if (!lock.holders.empty()) return shared_text(lock.holders);
      return fmt::format("held by {} on {} of {} nodes{}", printable(lock.owner),
                         count([&](const NodeKey& key) { return key.owner == lock.owner; }), nodes,
                         !lock.time_left ? ""
                         : *lock.time_left >= kEndless
                             ? ", without expiry"
                             : fmt::format(", {} left", time_text(*lock.time_left)));
    case Verdict::split:
      return "split: no owner has a majority, but the existing keys block other clients";
    case Verdict::uncertain:
      return fmt::format("uncertain: only {} of {} nodes answered reliably", count([](const NodeKey& key) {
                           return key.state != KeyState::unreachable && key.state != KeyState::refused;
                         }),
                         nodes);
  }
  return {};
}

// `results` is empty, or has a cell for each key.
std::string key_table(const std::vector<NodeKey>& keys, const std::vector<std::string>& results,
                      std::size_t width, bool colored) {
  constexpr std::size_t kMinOwnerWidth = 12;
  std::vector<Column> columns = {{"NODE"},
                                 {results.empty() ? "STATE" : "WAS"},
                                 {.title = "OWNER", .min_width = kMinOwnerWidth, .loses_end = true},
                                 {"TIME LEFT"}};
  if (!results.empty()) columns.push_back({"NOW"});
  std::vector<std::vector<Cell>> rows;
  std::vector<std::pair<std::string, std::string>> errors;
  for (std::size_t i = 0; i < keys.size(); ++i) {
    const NodeKey& key = keys[i];
    rows.push_back(
        {{key.node}, {state_text(key), paint(key.state)}, {owner_text(key)}, {time_left_text(key)}});
    if (!results.empty()) rows.back().push_back({results[i]});
    errors.emplace_back(key.node, error_of(key));
  }
  return format_table(std::move(columns), std::move(rows), width, colored) + grouped(errors, width);
}

std::string one_table(const Inspection& lock, std::size_t width, bool colored) {
  std::string text = fmt::format("  {}\n", verdict_text(lock));
  if (lock.info) text += fmt::format("  holder: {}\n", info_text(*lock.info));
  if (lock.info && !shown_value(*lock.info).empty())
    text += fmt::format("  value: {}\n", shown_value(*lock.info));
  if (lock.waiting > 0U)
    text += fmt::format("  {} client{} for it (threads of one client count once)\n", *lock.waiting,
                        lock.waiting == 1U ? " is waiting" : "s are waiting");
  for (const std::string& problem : lock.faults)
    text += fmt::format("  {} {}\n", painted("problem:", Paint::red, colored), problem);
  return fmt::format("{}\n{}{}", shown_name(lock.name), key_table(lock.nodes, {}, width, colored),
                     folded(text, width));
}

}  // namespace

std::string holders_text(const std::vector<admin::Holder>& holders) {
  const char* what = holders.front().permit == 0 ? "reader" : "permit";
  return fmt::format("{} {}{}", holders.size(), what, holders.size() == 1 ? "" : "s");
}

std::string inspection_table(const std::vector<Inspection>& inspections, std::size_t width, bool colored) {
  std::string text;
  for (const Inspection& lock : inspections) {
    if (!text.empty()) text += "\n";
    text += one_table(lock, width, colored);
  }
  return text;
}

std::string break_table(std::string_view name, const admin::Break& broken, std::size_t width, bool colored) {
  std::vector<NodeKey> keys;
  std::vector<std::string> results;
  for (const auto& [found, done] : broken.nodes) {
    keys.push_back(found);
    results.emplace_back(found.state == KeyState::free ? "free" : done ? "broken" : "not broken");
  }
  return fmt::format("{}\n{}", name, key_table(keys, results, width, colored));
}

std::string time_text(std::chrono::milliseconds time) {
  const auto ms = time.count();
  if (ms < 1000) return fmt::format("{}ms", ms);
  if (ms < 60000) return fmt::format("{}.{}s", ms / 1000, ms % 1000 / 100);
  if (ms < 3600000) return fmt::format("{}m {}s", ms / 60000, ms / 1000 % 60);
  if (ms < 86400000) return fmt::format("{}h {}m", ms / 3600000, ms / 60000 % 60);
  return fmt::format("{}d {}h", ms / 86400000, ms / 3600000 % 24);
}

std::string ttl_text(std::chrono::milliseconds time) {
  return time >= kEndless ? "no expiry" : time_text(time);
}

}  // namespace redlock::cli
