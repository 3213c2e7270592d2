#include "lock/client/links/master_search.h"

#include <algorithm>
#include <utility>

namespace redlock::client {

using core::Micros;
using core::Naming;

// ---- the Sentinels ---------------------------------------------------------------------------------------

// After timeouts, the limit cycles through up to eight times the connect timeout. It stays there while the
// Sentinels are slow. A single quick answer may be stale, so it must not end a connection, nor cause one
// failure after another.
MasterSearch::Poll MasterSearch::begin_poll(Micros now) {
  REDLOCK_ASSERT(source_ == Source::sentinels);
  polled_at_ = now;
  poll_at_ = now + timing_.poll_every;
  return {.limit = now + timing_.connect_timeout * (1 << timeouts_),
          .awaits_all = is_connected_ || has_yet_to_connect_,
          .needs_majority = needs_majority_};
}

bool MasterSearch::on_polled(const std::optional<core::MasterChoice>& found, bool has_timed_out, Micros now) {
  if (!found && has_timed_out) timeouts_ = (timeouts_ + 1) % 4;
  if (found && now - polled_at_ < timing_.connect_timeout) timeouts_ = 0;
  if (is_connected_) return is_replaced_by(found);
  if (!found) return false;
  choice_ = *found;
  has_yet_to_connect_ = true;
  return false;
}

// A tie ends no connection to a server that can vote, but it withdraws the majority that a first mark needs.
bool MasterSearch::is_replaced_by(const std::optional<core::MasterChoice>& later) {
  const bool is_decided = later && later->naming != Naming::tie;
  if (later && (is_decided || lacks_replicas_ || may_be_stranger_)) {
    const bool is_same_server =
        later->address == choice_.address || (later->run_id.known() && later->run_id == choice_.run_id);
    if (!is_same_server) return true;
  }
  if (is_decided) {
    choice_.naming = later->naming;
  } else if (choice_.naming == Naming::confirmed) {
    choice_.naming = Naming::minority;
  }
  return false;
}

std::optional<Micros> MasterSearch::next_poll() const {
  return is_connected_ && source_ == Source::sentinels ? std::optional(poll_at_) : std::nullopt;
}

// ---- the connection --------------------------------------------------------------------------------------

bool MasterSearch::must_locate_again(const core::Verification& found) {
  core::Verification named = found;
  named.naming = naming();
  return named.may_be_stranger() && !std::exchange(needs_majority_, true);
}

void MasterSearch::connected(core::ServerId run_id, Micros now) {
  is_connected_ = true;
  has_yet_to_connect_ = false;
  choice_.run_id = run_id;
  if (source_ == Source::url) role_.connected(now);
}

void MasterSearch::disconnected() {
  is_connected_ = lacks_replicas_ = may_be_stranger_ = is_asking_address_ = false;
  finding_ = Finding::none;
}

// ---- what the connected server shows ---------------------------------------------------------------------

void MasterSearch::on_reply(Cause cause) {
  if (!RoleWatch::suggests_failover(cause)) return;
  note(cause == Cause::misconfigured ? Finding::refusing_master : Finding::replica);
}

// A stock server accepts writes without its replicas. Only the check shows why its votes are rejected.
void MasterSearch::on_check(const core::Reading& reading) {
  if (reading.failed != Cause::none) return;
  lacks_replicas_ = reading.master && reading.replication.lacks_replicas();
  if (lacks_replicas_) note(Finding::refusing_master);
  if (!reading.master) note(Finding::replica);
}

void MasterSearch::on_verified(const core::Verification& found) {
  on_check(found.reading);
  if (found.reading.failed != Cause::none || !found.reading.master) return;
  needs_majority_ = found.reading.mark_state == core::MarkState::missing;
  may_be_stranger_ = found.may_be_stranger();
  if (may_be_stranger_) note(Finding::refusing_master);
}

void MasterSearch::on_address_answer(std::optional<core::ServerId> master) {
  is_asking_address_ = false;
  if (master && *master != choice_.run_id) note(Finding::replaced);
}

// The masters of a cluster are surveyed all the time, so a refusal there needs no search.
void MasterSearch::note(Finding finding) {
  if (!is_connected_ || (source_ == Source::cluster && finding == Finding::refusing_master)) return;
  finding_ = std::max(finding_, finding);
}

MasterSearch::Step MasterSearch::decide(Micros now) {
  switch (std::exchange(finding_, Finding::none)) {
    case Finding::refusing_master:
      return on_refusing_master(now);
    case Finding::replica:
      return source_ != Source::url || role_.must_reconnect(now) ? Step::leave_replica : Step::stay;
    case Finding::replaced:
      return Step::leave_master;
    case Finding::none:
      break;
  }
  return Step::stay;
}

MasterSearch::Step MasterSearch::on_refusing_master(Micros now) {
  if (source_ == Source::sentinels) {
    poll_at_ = std::min(poll_at_, polled_at_ + RoleWatch::kMinInterval);
    return Step::stay;
  }
  if (is_asking_address_ || !role_.must_query(now)) return Step::stay;
  if (!choice_.run_id.known()) return role_.has_refused_for_long(now) ? Step::leave_master : Step::stay;
  is_asking_address_ = true;
  return Step::ask_address;
}

}  // namespace redlock::client
