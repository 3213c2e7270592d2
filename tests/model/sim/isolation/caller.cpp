#include "tests/model/sim/isolation/caller.h"

#include <algorithm>
#include <utility>

namespace redlock::sim {

Caller::Caller(Process& process, Plan plan) : process_(process), plan_(std::move(plan)) {
  acquire_soon();
}

void Caller::acquire_soon() {
  process_.post(process_.truth() + plan_.pause, [this] { acquire(); });
}

void Caller::acquire() {
  client::LeaseEvents events;
  events.extended = [this](core::Instant end) {
    if (holds_) held_.back().until = process_.clocks().when(end);
  };
  events.lost = [this](const Error& error) {
    errors_.push_back(verify::seconds(process_.truth()) + ": " + error.message());
    if (!holds_) return;
    process_.client().release(call_, nullptr);
    end_hold();
  };
  auto done = [this](const expected<client::Granted, Error>& result) {
    if (result) return on_granted(*result);
    errors_.push_back(verify::seconds(process_.truth()) + ": " + result.error().message());
    acquire_soon();
  };
  call_ =
      *process_.acquire({*LockName::make(plan_.name), plan_.options, plan_.sharing}, done, std::move(events));
}

void Caller::on_granted(const client::Granted& grant) {
  holds_ = true;
  call_ = grant.call;
  held_.push_back({process_.truth(), process_.clocks().when(grant.valid_until)});
  process_.post(process_.truth() + plan_.hold, [this, nth = held_.size()] {
    if (!holds_ || held_.size() != nth) return;
    process_.client().release(
        call_, [](Released, const std::vector<NodeReport>&) {}, true);
    end_hold();
  });
}

void Caller::end_hold() {
  holds_ = false;
  held_.back().until = std::min(held_.back().until, process_.truth());
  acquire_soon();
}

}  // namespace redlock::sim
