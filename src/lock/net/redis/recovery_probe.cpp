#include "lock/net/redis/recovery_probe.h"

#include <algorithm>
#include <string>
#include <utility>

#include "lock/client/interface/node_events.h"
#include "lock/net/redis/barrier.h"

namespace redlock::net {

// Any reply will do, so the probe does not log in.
RecoveryProbe::RecoveryProbe(HostContext& shared, const NodeUrl& server, SilenceWatch::Events events)
    : shared_(shared),
      server_(server),
      events_(std::move(events)),
      stream_(shared, {.moved = [this] { events_.check_at(stream_.deadline()); },
                       .opened =
                           [this] {
                             std::string command(kBarrier);
                             stream_.write(command);
                           },
                       .received =
                           [this] {
                             stream_.close();
                             has_answer_ = true;
                             events_.check_soon();
                           },
                       .failed = [this](const StreamError&) { stream_.close(); }}) {}

bool RecoveryProbe::finds_recovered(core::Micros now, bool is_waiting) {
  const core::Micros interval = shared_.connect_timeout;
  if (!is_waiting || has_answer_) {
    // If the handshake is merely slower than the probe, the next one gets all of its time.
    if (is_waiting) rests_until_ = now + 16 * interval;
    cancel();
    return is_waiting;
  }
  stream_.expire(now);
  if (!ask_at_ || now >= *ask_at_) {
    const bool is_needed = shared_.client != nullptr && shared_.client->refuses_tries();
    if (ask_at_ && is_needed) stream_.open(server_, now + interval, core::Micros{0});
    ask_at_ = std::max(now + interval, rests_until_);
  }
  events_.check_at(*ask_at_);
  return false;
}

void RecoveryProbe::cancel() {
  stream_.close();
  ask_at_.reset();
  has_answer_ = false;
}

}  // namespace redlock::net
