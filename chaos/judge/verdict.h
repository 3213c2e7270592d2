// The judge's verdict on one series of a chaos test. It says which guarantees of the lock were broken, and
// whether that was expected. Some series are controls: their client is unsafe on purpose, so the judge must
// find broken guarantees.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "record.h"
#include "tests/support/verify/fencing_order.h"
#include "tests/support/verify/mutual_exclusion.h"
#include "tests/support/verify/stalls.h"
#include "waits.h"

namespace redlock::chaos {

enum class Expect : unsigned char {
  clean,     // no guarantee is broken
  overlaps,  // two holders at once must be found: a control with a broken client
  broken,    // any broken rule must be found: a control whose fault need not cause two holders
  shown      // any result is accepted
};
[[nodiscard]] std::optional<Expect> expect_from(const std::string& word);
[[nodiscard]] std::string to_string(Expect expect);

struct FoundOverlap {
  verify::Overlap overlap;
  const Section* first = nullptr;
  const Section* second = nullptr;
  const Fault* fault = nullptr;  // the last fault that began before the violation
};
struct FoundInversion {
  verify::Disorder disorder;
  const Section* first = nullptr;
  const Section* second = nullptr;
};
struct StaleWrites {
  std::uint64_t plain = 0;
  std::uint64_t fenced_refused = 0;
  std::uint64_t fenced_accepted = 0;
};

// The pointers refer to the Record that was judged, so the Record must outlive the Verdict.
struct Verdict {
  Expect expect = Expect::clean;
  bool as_expected = false;
  std::uint64_t sections = 0;
  std::uint64_t grants = 0;
  std::vector<FoundOverlap> overlaps;
  std::vector<FoundInversion> inversions;
  std::vector<std::string> breaches;  // answers of agents that one Redis could not have given
  StaleWrites stale_writes;
  std::vector<const Section*> promised_too_much;
  std::vector<verify::Stall> stalls;  // the longest first; waits of a second or more for a free lock
  Us longest_stall{0};
  std::vector<Phase> phases;
  FreeLocks free_locks;
  std::vector<std::string> problems;

  [[nodiscard]] std::uint64_t broken_rules() const {
    return overlaps.size() + inversions.size() + breaches.size() + promised_too_much.size() +
           stale_writes.fenced_accepted;
  }
};

// Checks a record. `so_far`: the series is still running, so its latest events may be missing.
[[nodiscard]] Verdict judge(const Record& record, Expect expect, bool so_far = false);

}  // namespace redlock::chaos
