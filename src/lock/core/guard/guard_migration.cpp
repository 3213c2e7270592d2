// Lets the only node renew votes while its slot migrates. It is specified in docs/internals/cluster.md, rule
// C8.
#include "lock/core/guard/guard.h"

namespace redlock::core {

// With several nodes, a migrating slot is a minority, and `replace` could retire it without changing its
// mark.
void Guard::follow_migration(Node node, const Verification& found, Instant now, GuardCommands& out) {
  const Reading& reading = found.reading;
  if (setup_.settings.nodes > 1 || reading.failed != Cause::no_owner || !reading.ownership) return;
  if (!found.server.known() || found.server != at(node).server || !reading.master) return;
  clock_read(node, reading, now, out);
  const bool has_our_mark =
      reading.mark_state == MarkState::present && reading.mark.settings == setup_.settings;
  at(node).succession.redirected(found.server, reading, has_our_mark);
}

// As for has_kept_slot(), the clocks must be beyond doubt.
bool Guard::renews_without_key(Node node, Instant end, Instant now) const {
  const auto until = at(node).succession.closed_until(limits());
  return until && within_both(end, *until) == end && !at(node).must_settle && !clocks_.own_error_at() &&
         !clocks_.distrusted_until(node, now);
}

}  // namespace redlock::core
