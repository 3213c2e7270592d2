// Short names for instants, replies and actions, which make a test read like a table. An instant has the time
// of two clocks. They begin far apart, as real ones do, so code that mixes them is wrong by hours.
#pragma once

#include <gtest/gtest.h>

#include <ostream>
#include <sstream>
#include <string>
#include <vector>

#include "lock/core/base/time.h"
#include "lock/core/messages/action.h"
#include "lock/core/messages/request.h"
#include "lock/core/vote/votes.h"
#include "tests/lock/core/judged.h"
#include "tests/lock/core/printing.h"

namespace redlock::core {

inline void PrintTo(const Instant& at, std::ostream* out) {
  *out << "boot " << at.boot.count() << "us raw " << at.raw.count() << "us";
}
inline void PrintTo(Verdict verdict, std::ostream* out) {
  *out << (verdict == Verdict::won ? "won" : verdict == Verdict::lost ? "lost" : "pending");
}

}  // namespace redlock::core

namespace redlock::core::test {

inline constexpr Instant kStart{Micros{18'000'000'000}, Micros{3'600'000'000}};

constexpr Instant at(Micros since_start) {
  return kStart + since_start;
}
// Returns the instant at which `both` has passed on both clocks since the start. The boot clock then shows
// `boot_alone` more, and the raw clock `raw_alone` more.
constexpr Instant apart(Micros both, Micros boot_alone, Micros raw_alone) {
  return {kStart.boot + both + boot_alone, kStart.raw + both + raw_alone};
}

inline Reply granted() {
  return judged({ReplyKind::granted});
}
inline Reply counted(Fencing value) {
  return judged({.kind = ReplyKind::granted, .fencing = value});
}
inline Reply held(Millis left = kNoTimeLeft) {
  return judged({ReplyKind::held, Cause::none, left});
}
inline Reply missing() {
  return judged({ReplyKind::missing});
}
constexpr Reply failed(Cause cause = Cause::out_of_memory) {
  return {ReplyKind::failed, cause, kNoTimeLeft};
}
constexpr Reply unknown(Cause cause) {
  return {ReplyKind::unknown, cause, kNoTimeLeft};
}
constexpr Reply timed_out() {
  return unknown(Cause::timed_out);
}
constexpr Reply disconnected() {
  return unknown(Cause::disconnected);
}
constexpr Reply not_connected() {
  return unknown(Cause::not_connected);
}

constexpr NodeSet nodes(std::initializer_list<int> positions) {
  NodeSet set;
  for (const int i : positions) set.add(node_at(i));
  return set;
}

inline std::string text_of(const Action& action) {
  std::ostringstream out;
  out << action;
  return out.str();
}

using Lines = std::vector<std::string>;
inline const Lines kNothing;

// Returns all actions of a step as lines, and empties the list.
inline Lines take(Actions& actions) {
  Lines lines;
  for (const Action& action : actions) lines.push_back(text_of(action));
  actions.clear();
  return lines;
}

inline Token token(std::uint64_t number) {
  return {0, number};
}

inline constexpr Node kA = node_at(0), kB = node_at(1), kC = node_at(2);

}  // namespace redlock::core::test
