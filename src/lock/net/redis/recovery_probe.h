// Notices that a silent node answers again. A handshake may wait for eight connect timeouts, so that a busy
// server gets no further load. But one that began during an outage may never be answered, and tries fail
// meanwhile. So while they do, short-lived connections ask the node about once a second.
#pragma once

#include <optional>

#include "lock/net/redis/silence_watch.h"

namespace redlock::net {

class RecoveryProbe {
 public:
  // `server` must outlive this object.
  RecoveryProbe(HostContext& shared, const NodeUrl& server, SilenceWatch::Events events);

  // Does what is due. Returns true if the handshake that `is_waiting` should begin again.
  bool finds_recovered(core::Micros now, bool is_waiting);
  void cancel();

 private:
  HostContext& shared_;
  const NodeUrl& server_;
  const SilenceWatch::Events events_;
  std::optional<core::Micros> ask_at_;
  core::Micros rests_until_{0};
  bool has_answer_ = false;
  Stream stream_;
};

}  // namespace redlock::net
