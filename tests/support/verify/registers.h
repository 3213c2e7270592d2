// Checks the writes to data that a lock protects, called a register here. Each write also returns which lease
// wrote before, in one atomic step. So the order of the writes is known without a clock.
//
// A write is stale if the holder of a newer lease has already read or written the data. A register that
// accepts every write also accepts stale ones: a holder may be stopped after checking its lease, and write
// much later. A register that compares fencing tokens must never accept a stale write.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "tests/support/verify/history.h"

namespace redlock::verify {

// The lease under which a value was written.
struct Writer {
  TrueTime granted{0};
  std::uint64_t fencing = 0;  // 0: no fencing token
};

struct Write {
  Writer by;
  bool accepted = true;
  std::optional<Writer> over;  // the previous writer, unless there was none or it is unknown
  // Whether the previous writer wrote in the middle of this update: after `by` had read the value, and before
  // `by` wrote the new one.
  bool over_came_between = false;
};

// Whether lease `a` is newer than `b`. Fencing tokens decide if both have one, otherwise the times of the
// grants.
[[nodiscard]] bool later(const Writer& a, const Writer& b);

// Whether this write proves that the register accepted a stale write. There are two ways. This write is stale
// if the previous writer had a newer lease. The previous write was stale if its lease was older, and it came
// after this writer had read the value.
[[nodiscard]] bool tells_of_a_stale_write(const Write& write);

}  // namespace redlock::verify
