#include "lock/client/calls/local_queue.h"

namespace redlock::client {

void LocalQueue::throttle() {
  REDLOCK_ASSERT(state_ == State::idle);
  state_ = State::throttled;
}

void LocalQueue::unthrottle() {
  REDLOCK_ASSERT(state_ == State::throttled);
  state_ = State::idle;
}

void LocalQueue::ask(SessionEntry& entry) {
  REDLOCK_ASSERT(state_ == State::idle);
  state_ = State::asking;
  session_ = &entry;
  entry.value.queue = this;
  history.withdrawn.reset();
}

void LocalQueue::hold() {
  REDLOCK_ASSERT(state_ == State::asking);
  state_ = State::held;
}

void LocalQueue::leave() {
  REDLOCK_ASSERT(session_ != nullptr);
  std::exchange(session_, nullptr)->value.queue = nullptr;
  if (state_ == State::held_for_guest) return;
  state_ = State::idle;
  guest_cohort_.reset();
}

void LocalQueue::add_joiner() {
  REDLOCK_ASSERT(may_admit());
  state_ = State::admitting;
  ++joiners_;
}

void LocalQueue::remove_joiner() {
  REDLOCK_ASSERT(state_ == State::admitting);
  if (--joiners_ == 0) state_ = State::idle;
}

void LocalQueue::hold_for_guest(const core::Cohort& formed) {
  REDLOCK_ASSERT(state_ == State::held);
  state_ = State::held_for_guest;
  guest_cohort_ = guest_cohort_.value_or(formed);
}

void LocalQueue::resume(bool keeps_cohort) {
  REDLOCK_ASSERT(state_ == State::held_for_guest);
  state_ = State::idle;
  if (!keeps_cohort) guest_cohort_.reset();
}

void LocalQueue::recycle() {
  state_ = State::idle;
  guest_cohort_.reset();
  history = {};
  cause = {};
}

void LocalQueue::check_invariants() const {
  REDLOCK_ASSERT((session_ != nullptr) == (state_ == State::asking || state_ == State::held));
  REDLOCK_ASSERT((joiners_ > 0) == (state_ == State::admitting));
  REDLOCK_ASSERT(guest_cohort_ || state_ != State::held_for_guest);
  // Otherwise nothing would ever start a request for its calls, or erase it.
  REDLOCK_ASSERT(is_scheduled || state_ != State::idle);
  REDLOCK_ASSERT(is_scheduled || state_ != State::throttled || (!empty() && item.is_throttled()));
  if (session_ != nullptr) {
    const SessionSlot& slot = session_->value;
    REDLOCK_ASSERT(session_->used && slot.queue == this);
    REDLOCK_ASSERT(slot.holds() == (state_ == State::held));
    REDLOCK_ASSERT(slot.holds() ? slot.call == nullptr : slot.call != nullptr && slot.call->queue == this);
  }

  int joining = 0;
  for (const CallList* list : {&waiting, &tries})
    for (const Call* call = list->first(); call != nullptr; call = call->following) {
      REDLOCK_ASSERT(call->queue == this && call->waits() == (list == &waiting));
      REDLOCK_ASSERT(call->following == nullptr || call->spec.order <= call->following->spec.order);
      if (is_joiner(*call)) ++joining;
    }
  REDLOCK_ASSERT(joining == joiners_);
}

}  // namespace redlock::client
