// What the answers of a round mean. These are pure functions; the jobs act on their results. They keep these
// invariants:
//
//   V1  Only answers that count prove anything. A silent or settling node may have any key and any record.
//   V2  A lock is held only if a majority has its key, and has ended only if no majority can have it.
//   V3  A client is told of a version only when a majority has it, with keys that last as long as the lock.
//   V4  A change is reported as not made only if no client can have seen it, and none ever will.
//   V5  No verdict is `wait` if `last` is true, that is, if a majority has answered and no node is awaited.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "agent/keeper/nodes/round.h"

namespace redlock::keeper {

// Half of the smallest Nodes::margin(). Within this time, a lock cannot go from valid to expired.
inline constexpr Micros kHalfAMargin{25'000};

// What a job knows about the client's change that it tries to make. A repair has the default values.
struct PendingChange {
  std::optional<std::uint64_t> based_on{};  // Change::change
  bool releases = false;
  std::uint64_t id = 0;        // see Value::ids; 0: the change was not sent yet
  std::uint64_t number = 0;    // Value::changes after the change
  bool shortens = false;       // a write of it has asked for an earlier expiry
  bool interrupted = false;    // it was sent in an earlier epoch, so another agent may have completed it
  bool is_off_record = false;  // it was sent so long ago that the nodes may have dropped its records
  bool lease_is_over = false;  // of a release: the keys may have expired by themselves
  NodeSet deleted{};           // nodes on which the release may have deleted the key

  [[nodiscard]] bool applies_to(const Value& value) const {
    return based_on.value_or(value.id()) == value.id();
  }
  [[nodiscard]] bool is_in(const Value& value) const { return id != 0 && value.has(id); }
  // Whether the value may lack the id although the change was made.
  [[nodiscard]] bool may_be_forgotten_by(const Value& value) const;
};

enum class ReadVerdict : std::uint8_t {
  wait,
  free,
  held,       // the newest record may be reported
  unstable,   // held, but too few nodes have the newest record, or its agent may still withdraw it
  cut_short,  // held, but no key of the newest record lasts as long as the lock
  corrupt,
  undecided
};
// The verdict is about Round::commonest(). `own` is the token that this agent wrote last, or {}.
ReadVerdict judge_read(const Round& round, Token own, bool last);

enum class TakeVerdict : std::uint8_t { wait, won, too_slow, held_by_another, split };
// The nodes that vote for a take.
NodeSet votes_for(const Round& take);
TakeVerdict judge_take(const Round& round, Instant now, bool last);

enum class PromiseVerdict : std::uint8_t {
  wait,
  held,      // a majority has promised, and has the key
  few_keys,  // a majority has promised, but fewer nodes have shown the key
  outbid
};
PromiseVerdict judge_promise(const Round& round, bool last);

// ---- after PromiseVerdict::few_keys

// The text of a tombstone that no client's release has left. An agent of version 0.8 writes it when it finds
// that a long lock has lost its majority.
inline constexpr std::string_view kLeftoverMark = "leftover";

// Whether `newest` is such a tombstone, and this change may be the reason why the majority was gone.
bool may_have_caused_leftover(const PendingChange& change, const Value& newest);

// The newest value among the nodes that have promised. Without any, an empty one to which the change applies.
Value newest_promised(const Round& round, const PendingChange& change);

enum class FewKeysVerdict : std::uint8_t {
  finish_release,  // our own release has deleted keys
  ended_before,    // the lock has ended without our change
  ended_after,     // a client has released the lock after our update
  ended_unknown,   // the lock has ended, perhaps by our change or after it
  undecided        // the nodes that have not answered may complete a majority
};
FewKeysVerdict judge_few_keys(const Round& round, const PendingChange& change);

// ---- writes

enum class WriteVerdict : std::uint8_t {
  wait,
  committed,
  ended_before,  // the lock had ended, so nobody can have seen the write
  interrupted,   // only a new epoch can tell what has become of the write
  lacks_keys     // a majority knows of no other agent, so a valid lease allows to set the missing keys
};
WriteVerdict judge_write(const Round& round, const PendingChange& change, Instant now, bool last);

enum class ReleaseVerdict : std::uint8_t {
  wait,
  deleted,   // on a majority
  accepted,  // by a majority, of which some had no key
  ended_before,
  interrupted
};
ReleaseVerdict judge_release(const Round& round, const PendingChange& change, Instant now, bool last);

}  // namespace redlock::keeper
