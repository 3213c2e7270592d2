// Sets of points in time, stored as sorted spans that neither touch nor overlap. A span includes its
// beginning but not its end: [from, to).
#pragma once

#include <vector>

#include "tests/support/verify/history.h"

namespace redlock::verify {

struct Span {
  TrueTime from{0};
  TrueTime to{0};
  friend bool operator==(const Span&, const Span&) = default;
};
using Spans = std::vector<Span>;

// Sorts the spans, drops empty ones, and merges those that touch or overlap.
[[nodiscard]] Spans merged(Spans spans);
// The points that are in both sets. For this and the next two functions, the sets must be merged already.
[[nodiscard]] Spans common(const Spans& a, const Spans& b);
// The points of `a` that are not in `b`.
[[nodiscard]] Spans without(const Spans& a, const Spans& b);
[[nodiscard]] bool holds(const Spans& spans, TrueTime at);

}  // namespace redlock::verify
