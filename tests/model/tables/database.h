// A simulated database server, the network to it, and its driver.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "tests/model/tables/tables.h"
#include "tests/model/tables/virtual_loop.h"

namespace redlock::sim {

// The URL's transport chooses between two drivers. The second lacks the statements for the queue, as SQLite's
// does.
inline constexpr auto kCurrentDriver = NodeUrl::Transport::postgresql;
inline constexpr auto kOlderDriver = NodeUrl::Transport::mariadb;

// The probabilities are per statement, in parts per million.
struct StatementFaults {
  std::uint32_t delay = 0;  // on the way there, in the server, or on the way back
  std::uint32_t conflict = 0;
  std::uint32_t disconnect = 0;  // the statement may still be committed, even much later
  std::uint32_t silence = 0;     // no more replies arrive on the connection
  std::uint32_t lost_message = 0;
  core::Micros max_delay{1};
};

struct Wire;

// Only one may exist at a time.
struct Database {
  Database();

  // Closes all connections, and refuses new ones for `time`. Commits survive.
  void crash(core::Micros time);
  // Drops the tables, and replaces them with the backup after `time`.
  void restore(const Tables& backup, core::Micros time);
  // Records the first violation.
  void fail(const std::string& rule, const std::string& what);
  [[nodiscard]] core::Micros clock() const { return kEpoch + events.now(); }

  EventQueue events;
  Dice dice{0};
  Tables tables;
  StatementFaults faults;
  core::Micros round_trip{1000};
  bool sends_messages = true;      // and pipelines statements, as PostgreSQL does
  bool reads_clock_early = false;  // a deliberate bug: `read` returns a clock that is older than the row
  bool traces = false;

  std::vector<std::shared_ptr<Wire>> wires;
  core::Micros down_until{0};
  bool is_restoring = false;
  bool was_restored = false;
  std::int64_t statements = 0;
  std::string violation;
};

}  // namespace redlock::sim
