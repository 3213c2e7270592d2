// The state of one program while Operations (operations.h) runs it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/keeper/operations/operations.h"

namespace redlock::keeper {

// Stands for a lock that another agent keeps for a client that polls.
inline KeyState placeholder() {
  return {.kind = KeyState::Kind::held, .left = Millis{1}};
}

struct Operations::Operation {
  Program program;
  Done done;
  std::uint64_t number = 0;
  Instant arrived{};  // only for Program::Use::watches
  std::set<std::string> names{};
  std::size_t blocked_in = 0;  // the number of queues in which this operation is not yet the first
  int runs = 0;
  int refusals = 0;
  Instant first_refusal{};
  bool trusts_memory = true;
  bool has_caught_up = false;  // with the backlog
  States states{};             // what the nodes have said

  // ---- while the nodes are asked
  std::size_t missing = 0;  // how many answers are outstanding
  std::optional<std::string> error{};
  bool is_refused = false;
  Reply reply{};
  std::map<std::string, Change> made{};  // changes that were made, by lock name, with their token and id
  std::vector<Change> in_doubt{};        // extensions and releases that were sent and got an error
  std::optional<Instant> good_until{};

  // ---- what the latest run needs after its takes
  Micros now{0};                        // the time that it has seen
  std::vector<std::string> premises{};  // locks to read again
  bool is_confirming = false;           // they are being read
  std::vector<Change> second{};         // extensions or releases
  bool is_second = false;               // they were sent
  std::vector<Change> signals{};
  std::vector<Message> messages{};
};

}  // namespace redlock::keeper
