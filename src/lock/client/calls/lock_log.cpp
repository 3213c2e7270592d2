#include "lock/client/calls/lock_log.h"

#include <algorithm>
#include <chrono>
#include <string_view>
#include <utility>

#include "lock/core/base/duration_text.h"

namespace redlock::client {

using core::ActionKind;
using Phase = core::Session::Phase;

namespace {

// Failures are logged as an outage only if they last this long, in microseconds. During a shorter one, such
// as the restart of a node, an operator has nothing to do.
constexpr core::Micros kMinOutage{1000000};
// How long the same kind of problem is not logged again.
constexpr core::Micros kRepeat{60000000};
// If no call has failed for this long, the next failure counts as a new outage. Waiting calls retry more
// often than this, so an outage that continues is not counted twice.
constexpr core::Micros kOutageOver{5000000};

}  // namespace

std::string LockLog::name_of(const SessionSlot& slot) const {
  return "lock " + printable(std::string_view(slot.key).substr(slot.prefix(config_).size()));
}

void LockLog::trace(const SessionSlot& slot, const core::Action& action) const {
  if (config_.log_level > LogLevel::trace) return;
  const auto obstacle = slot.session.phase() == Phase::backing_off ? slot.session.obstacle() : std::nullopt;
  if (action.kind == ActionKind::clean && obstacle)
    config_.log(LogLevel::trace,
                name_of(slot) + ": " + std::string(to_string(obstacle->code)) + ", retrying");
}

void LockLog::check_outage(const SessionSlot& slot, core::Instant now) {
  const core::Session& session = slot.session;
  if (session.phase() != Phase::backing_off && !session.lacks_majority()) return;
  const ErrorCode why = session.obstacle().value_or(core::Obstacle{}).code;
  if (why != ErrorCode::no_quorum && why != ErrorCode::settling) return;
  if (session.setup().mode != core::CallMode::wait) return;  // its own error follows soon
  if (!outage_ || core::passed(outage_->seen + kOutageOver, now)) outage_ = {now, now + kMinOutage};
  outage_->seen = now;
  if (!core::passed(outage_->log_at, now)) return;
  outage_->log_at = now + kRepeat;
  std::string line = "calls are waiting because no lock can be acquired: ";
  Error error = reporter_.error(why, session.votes(), slot.messages);
  // At a first start all nodes settle, so their names would only hide what the line says.
  const auto settles = [](const NodeReport& node) {
    return node.vote == Vote::pending || node.cause == Cause::settling;
  };
  if (why == ErrorCode::settling && std::all_of(error.nodes.begin(), error.nodes.end(), settles))
    error.nodes.clear();
  line += error.message();
  enabled() ? config_.log(LogLevel::error, line) : config_.report_outage(line);
}

void LockLog::self_deadlock(std::string_view name) {
  if (std::exchange(has_reported_deadlock_, true)) return;
  const std::string line = "a thread is waiting for lock " + printable(name) +
                           ", which it has acquired and not released; locks are not reentrant, so release it "
                           "first or use RecursiveMutex";
  if (enabled()) return config_.log(LogLevel::warning, line);
  if (config_.report_outage) config_.report_outage(line);
}

void LockLog::overload(core::Instant now) {
  if (!enabled() || config_.log_level > LogLevel::warning || !core::passed(next_overload_, now)) return;
  next_overload_ = now + kRepeat;
  config_.log(LogLevel::warning,
              "overload: locks are requested faster than the nodes answer, so some calls time out without "
              "being sent");
}

// Warns when the watchdog could not extend a lease, and at most half of the ttl is left. The lease is then
// still valid, so an operator has time to act.
void LockLog::check_danger(const SessionSlot& slot, core::Instant now) {
  const core::Session& session = slot.session;
  if (session.phase() != Phase::held || !session.setup().watchdog) return;
  if (slot.keys.is_own) return;  // the adopted lease warns under its own name
  const core::Extend& round = session.extension();
  if (!session.fails_to_extend()) return;
  const core::Micros left = core::remaining(session.valid_until(), now);
  if (left > core::Micros{session.setup().ttl} / 2) return;
  if (silent_until_ && !core::passed(*silent_until_, now)) return;
  silent_until_ = now + kRepeat;
  const core::Millis at_least =  // rounded down, so that the log never names more time than is left
      left < std::chrono::seconds(1) ? std::chrono::floor<core::Millis>(left)
                                     : std::chrono::floor<std::chrono::seconds>(left);
  config_.log(LogLevel::error, name_of(slot) + " has not been extended yet, and expires in " +
                                   core::duration_text(at_least) + " unless the nodes recover: " +
                                   reporter_.error(round.reason(), round.votes(), slot.messages).message());
}

}  // namespace redlock::client
