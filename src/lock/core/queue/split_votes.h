// Nodes may give their keys to different waiting clients, so that no client has a majority. A client with too
// few votes therefore asks who has the other keys. resolve() returns the first row that applies:
//   situation                            | outcome
//   too few nodes answer us              | back_off: other clients may reach more nodes
//   a holder is confirmed after 0.3 s    | withdraw
//   we have not asked yet                | waiting, since more votes may arrive
//   we have different permits            | waiting, while the nodes exchange them; then pause
//   another client has a majority        | waiting, since we are probably next; after 2 s withdraw
//   a client before us has some keys     | give_back, but withdraw instead of a second time for one rival
//   we are first, but there is a rival   | waiting, since the others give back; soon withdraw
//   we are first                         | waiting, since the others give back; after 2 s back_off
// A *rival* is a client that may have a majority together with the nodes that do not answer or vote. If it
// holds the lock, it needs our nodes for its extension.
#pragma once

#include <cstdint>

namespace redlock::core {

enum class WaitOutcome : std::uint8_t {
  waiting,
  won,
  give_back,  // hand our keys to the clients before us, and wait on at our position
  withdraw,   // delete our keys without handing them over, since they may be the holder's; wait on
  pause,      // hand our keys over, pause, and wait on at our position
  back_off    // hand our keys over, pause, and join the end of the queue
};

struct SplitVotes {
  bool reaches_too_few = false;
  int early_beats = 0;                // heartbeats sent since the last new vote
  bool is_overdue = false;            // the 2 s are over; on a slow network, that takes longer
  bool holder_may_need_keys = false;  // the 0.3 s are over, and a majority has answered since our vote
  bool has_chosen_permit = false;
  bool heartbeat_is_due = false;
  bool other_has_majority = false;
  // A majority has answered the latest heartbeat, and so has each node that answered the one before.
  bool prompt_nodes_answered = false;
  bool all_answered = false;  // every node has answered the latest heartbeat, or timed out
  bool has_earlier_waiter = false;
  std::uint64_t rival = 0;       // 0 if there is none
  std::uint64_t yielded_to = 0;  // the rival when the previous wait gave up its keys
};

[[nodiscard]] inline WaitOutcome resolve(const SplitVotes& split) {
  // How many heartbeats ask for the chosen permit; they take about 0.1 s on a fast network. If it is still
  // taken then, its holder has probably won it on other nodes, or another waiter has chosen it, too.
  constexpr int kMaxEarlyBeatsForPermit = 3;
  // We keep nodes that a holder may need only for so many heartbeats. That is 0.3 s on a fast network, and
  // enough for a later waiter to give its votes back.
  constexpr int kMaxEarlyBeatsAgainstRival = 4;
  const auto wait_unless = [&](bool has_asked_enough, WaitOutcome outcome) {
    return split.is_overdue || has_asked_enough ? outcome : WaitOutcome::waiting;
  };

  if (split.reaches_too_few) return WaitOutcome::back_off;
  if (split.holder_may_need_keys) return WaitOutcome::withdraw;
  if (split.early_beats == 0) return WaitOutcome::waiting;
  // Without a pause, the nodes would give us the same permits again.
  if (split.has_chosen_permit)
    return wait_unless(split.early_beats >= kMaxEarlyBeatsForPermit && split.heartbeat_is_due,
                       WaitOutcome::pause);
  if (split.other_has_majority) return wait_unless(false, WaitOutcome::withdraw);
  // Keys that we have given back once did not reach the rival. So it waits no more, and may hold the lock. Or
  // it has died, and then we need the nodes that have yet to answer.
  const bool has_yielded = split.rival != 0 && split.rival == split.yielded_to;
  if (split.has_earlier_waiter && (split.all_answered || (split.prompt_nodes_answered && !has_yielded)))
    return has_yielded ? WaitOutcome::withdraw : WaitOutcome::give_back;
  if (split.rival != 0)
    return wait_unless(split.all_answered && split.early_beats >= kMaxEarlyBeatsAgainstRival,
                       WaitOutcome::withdraw);
  return wait_unless(false, WaitOutcome::back_off);
}

}  // namespace redlock::core
