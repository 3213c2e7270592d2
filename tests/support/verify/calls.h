// Checks rule L2 of docs/internals/protocol.md: the client answers each call exactly once and by its
// deadline. All times are the caller's own time. It stands still while the caller's process is stopped,
// because a stopped process cannot answer.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tests/support/verify/history.h"

namespace redlock::verify {

class Calls {
 public:
  using Id = std::uint64_t;

  // Records a call. It must be answered by `deadline`. Without a deadline, it must be answered before the run
  // ends.
  Id began(std::string who, std::string what, TrueTime at, std::optional<TrueTime> deadline);
  void answered(Id id, TrueTime at);
  // Records that the process `who` died. Its calls need no answer any more, and an answer is now a violation.
  void died(const std::string& who);

  // Reports calls that were answered twice, late, or after the death of their process.
  [[nodiscard]] const std::vector<std::string>& violations() const { return violations_; }
  // Lists the calls without an answer, the oldest first, one line each. At the end of a run each of them is a
  // fault.
  [[nodiscard]] std::vector<std::string> unanswered() const;
  [[nodiscard]] std::uint64_t count() const { return next_; }

 private:
  struct Open {
    std::string who;
    std::string what;
    TrueTime began{0};
    std::optional<TrueTime> deadline;
  };
  std::map<Id, Open> open_;
  std::vector<std::string> violations_;
  Id next_ = 0;
};

}  // namespace redlock::verify
