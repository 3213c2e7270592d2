// What happened in one series, a part of a chaos test with its own clients. It is read from the events that
// the clients and the harness have logged. The harness is the program that causes faults on the nodes.
//
// A section is one call for a lock, and the work under it. At its end it writes to registers, which are
// values that the lock protects.
//
// An event that cannot be understood is an error. An event that should not have happened is a problem, which
// the verdict lists.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "event.h"
#include "redlock/result.h"
#include "tests/support/verify/history.h"
#include "tests/support/verify/one_redis.h"
#include "tests/support/verify/spans.h"

namespace redlock::chaos {

using verify::Span;
using verify::Spans;

struct Process {
  std::string w;
  std::string client;
  Us began{0};
  Us ttl{0};
  std::optional<Us> died;
  Us last{0};  // time of its last event
  Spans stopped;
  std::unordered_map<std::uint64_t, std::size_t> sections;  // section number -> index in Record::sections
};

// One section: from the call for a lock until its release or failure. A time is empty if its event did not
// happen.
struct Section {
  std::size_t process = 0;
  std::string who;
  std::uint64_t id = 0;
  std::string name;
  Us ttl{0};
  std::optional<Us> waited;
  std::optional<Us> granted;
  std::optional<Us> failed;
  std::optional<Us> released;  // when release was called
  std::optional<Us> let_go;    // when release returned
  std::optional<Us> lost;
  Us until{0};
  std::uint64_t fence = 0;
  std::uint16_t sharing = verify::kExclusive;
  bool clean = false;  // the release reported that the keys are gone
  bool promised_too_much = false;
};

struct Writing {
  std::size_t section = 0;
  bool fenced = false;
  bool accepted = false;
  std::string seen;
  // Who had written the value that this section read after it got the lock. No value: unknown. Empty text:
  // nobody.
  std::optional<std::string> read;
};

struct Fault {
  std::string id;
  std::string kind;
  std::string scenario;  // the scenario that caused it
  std::string proof;
  std::vector<std::int64_t> nodes;
  Us began{0};
  std::optional<Us> healed;
};

struct Record {
  std::vector<Process> processes;
  std::vector<Section> sections;
  std::vector<Writing> writings;
  std::vector<Fault> faults;
  std::vector<verify::Command> commands;  // of the clients of agents; see commands.h
  std::map<std::string, std::uint64_t> fails;
  std::map<Us, std::int64_t> ready;  // time -> number of nodes that can vote from then on
  std::int64_t nodes = 0;
  std::vector<std::string> leftovers;
  bool looked_for_leftovers = false;
  std::vector<std::string> problems;
  Us last{0};

  [[nodiscard]] std::int64_t quorum() const { return nodes / 2 + 1; }
  // Returns how many nodes could vote at this time. If no event says so, returns the number of all nodes.
  [[nodiscard]] std::int64_t ready_at(Us at) const;
  [[nodiscard]] Spans quorum_ready() const;
  // Finds a section by its thread and number. For example, "w2.5:7" is section 7 of the process w2, which ran
  // in thread 5.
  [[nodiscard]] const Section* find(const std::string& who_and_id) const;
};

// Reads every *.jsonl file in the directory. The error is one line with file name and line number.
expected<Record, std::string> read_record(const std::string& directory);

}  // namespace redlock::chaos
