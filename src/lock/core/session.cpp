#include "lock/core/session.h"

namespace redlock::core {

void Session::step(const Event& event, Instant now, Actions& out) {
  if (auto* lease = std::get_if<HeldLease>(&machine_)) return lease->step(event, now, out);
  auto& acquisition = std::get<Acquisition>(machine_);
  acquisition.step(event, now, out);
  if (acquisition.state() == Acquisition::State::won) machine_ = acquisition.take_lease(now);
}

void Session::join(const CommonLease& common, Instant now) {
  std::get<HeldLease>(machine_).join(common, now);
}

Session::Phase Session::phase() const {
  if (lease()) return lease()->state() == HeldLease::State::ended ? Phase::ended : Phase::held;
  switch (acquisition()->state()) {
    case Acquisition::State::idle:
      return Phase::idle;
    case Acquisition::State::awaiting_token:
      return Phase::awaiting_token;
    case Acquisition::State::attempting:
      return Phase::attempting;
    case Acquisition::State::queued:
      return Phase::queued;
    case Acquisition::State::confirming:
      return Phase::confirming;
    case Acquisition::State::adopting:
      return Phase::adopting;
    case Acquisition::State::backing_off:
      return Phase::backing_off;
    case Acquisition::State::won:  // only within step(), which then replaces the acquisition by the lease
      return Phase::held;
    case Acquisition::State::failed:
      return Phase::ended;
  }
  return Phase::ended;
}

bool Session::concerned_by(Round round) const {
  const Phase now = phase();
  const bool at_work = now == Phase::attempting || now == Phase::adopting || now == Phase::held ||
                       now == Phase::queued || now == Phase::confirming;
  return at_work && round >= claim().first;
}

bool Session::waits_in_queue() const {
  if (!queued()) return false;
  const Phase now = phase();
  return now != Phase::idle && now != Phase::held && now != Phase::ended;
}

}  // namespace redlock::core
