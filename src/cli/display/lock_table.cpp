// Formats the tables of `inspect` and `break`. Each column is as wide as its widest cell. Labels of nodes,
// owners and server texts are printable ASCII here, so one byte is one column. Names of locks may have wide
// characters, so they get lines of their own.
#include "cli/display/lock_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "cli/display/holder.h"
#include "cli/display/table.h"
#include "cli/system/text.h"
#include "redlock/name.h"

namespace redlock::cli {

namespace {

using admin::Inspection;
using admin::KeyState;
using admin::NodeKey;
using admin::Verdict;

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
  if (key.time_left) return time_text(*key.time_left);
  // Show the server's own text if there is one: it says more than the name of the cause.
  std::string text = key.text.empty() ? std::string(to_string(key.cause)) : printable(key.text);
  if (key.text.empty()) std::replace(text.begin(), text.end(), '_', ' ');
  return key.cause == Cause::none ? std::string() : text;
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
                         lock.time_left ? fmt::format(", {} left", time_text(*lock.time_left)) : "");
    case Verdict::split:
      return "split: no owner has a majority, but the existing keys block other clients";
    case Verdict::uncertain:
      return fmt::format("uncertain: only {} of {} nodes answered", count([](const NodeKey& key) {
                           return key.state != KeyState::unreachable && key.state != KeyState::refused;
                         }),
                         nodes);
  }
  return {};
}

using Row = std::array<std::string, 5>;

// Formats the rows as a table. The first row is the heading. `states` has one entry for each other row, which
// sets the color of its second cell.
std::string grid(const std::vector<Row>& rows, const std::vector<KeyState>& states, bool colored) {
  std::array<std::size_t, 5> width{};
  for (const Row& row : rows)
    for (std::size_t i = 0; i < row.size(); ++i) width[i] = std::max(width[i], row[i].size());
  std::string text;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const Row& row = rows[i];
    const std::string state = fmt::format("{:<{}}", row[1], width[1]);
    std::string line = fmt::format("  {:<{}}  {}  {:<{}}  {:<{}}  {}", row[0], width[0],
                                   i == 0 ? state : painted(state, paint(states[i - 1]), colored), row[2],
                                   width[2], row[3], width[3], row[4]);
    line.erase(line.find_last_not_of(' ') + 1);
    text += line + "\n";
  }
  return text;
}

std::string one_table(const Inspection& lock, bool colored) {
  std::vector<Row> rows = {{"NODE", "STATE", "OWNER", "TIME LEFT", ""}};
  std::vector<KeyState> states;
  for (const NodeKey& key : lock.nodes) {
    rows.push_back({key.node, state_text(key), owner_text(key), time_left_text(key), ""});
    states.push_back(key.state);
  }
  std::string text = fmt::format("{}\n{}  {}\n", lock.name, grid(rows, states, colored), verdict_text(lock));
  if (lock.info) text += fmt::format("  holder: {}\n", info_text(*lock.info));
  if (lock.waiting > 0U)
    text += fmt::format("  {} client{} for it\n", *lock.waiting,
                        lock.waiting == 1U ? " is waiting" : "s are waiting");
  for (const std::string& problem : lock.faults)
    text += fmt::format("  {} {}\n", painted("problem:", Paint::red, colored), problem);
  return text;
}

}  // namespace

std::string holders_text(const std::vector<admin::Holder>& holders) {
  const char* what = holders.front().permit == 0 ? "reader" : "permit";
  return fmt::format("{} {}{}", holders.size(), what, holders.size() == 1 ? "" : "s");
}

std::string inspection_table(const std::vector<Inspection>& inspections, bool colored) {
  std::string text;
  for (const Inspection& lock : inspections) {
    if (!text.empty()) text += "\n";
    text += one_table(lock, colored);
  }
  return text;
}

std::string break_table(std::string_view name, const admin::Break& broken, bool colored) {
  std::vector<Row> rows = {{"NODE", "WAS", "OWNER", "TIME LEFT", "NOW"}};
  std::vector<KeyState> states;
  for (const auto& [found, done] : broken.nodes) {
    const bool free = found.state == KeyState::free;
    rows.push_back({found.node, state_text(found), owner_text(found), time_left_text(found),
                    free   ? "free"
                    : done ? "broken"
                           : "not broken"});
    states.push_back(found.state);
  }
  return fmt::format("{}\n{}", name, grid(rows, states, colored));
}

std::string time_text(std::chrono::milliseconds time) {
  const auto ms = time.count();
  if (ms < 1000) return fmt::format("{}ms", ms);
  if (ms < 60000) return fmt::format("{}.{}s", ms / 1000, ms % 1000 / 100);
  if (ms < 3600000) return fmt::format("{}m {}s", ms / 60000, ms / 1000 % 60);
  return fmt::format("{}h {}m", ms / 3600000, ms / 60000 % 60);
}

}  // namespace redlock::cli
