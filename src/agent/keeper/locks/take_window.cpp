#include "agent/keeper/locks/take_window.h"

namespace redlock::keeper {
namespace {

// Takes then queue on the nodes for 100 ms, a tenth of the time that a round may take.
constexpr Millis kProtectedTtl{1600};
constexpr Node kMajority{0};

}  // namespace

bool TakeWindow::admit() {
  return waiting_.empty() && take_room();
}

bool TakeWindow::take_room() {
  if (!window_.is_light()) {
    window_.protect(kProtectedTtl, nodes_.now());
    if (!window_.has_room(std::nullopt)) {
      window_.measure();
      return false;
    }
  }
  window_.on_sent(NodeSet::of(kMajority));
  return true;
}

// After a failure the window is open, so that during an outage the waiting takes fail together.
void TakeWindow::on_ended(bool has_failed) {
  window_.on_reply(kMajority, has_failed ? core::Reply{core::ReplyKind::unknown, Cause::disconnected}
                                         : core::Reply{core::ReplyKind::granted});
  if (!has_failed) window_.on_round_trip(NodeSet::of(kMajority), nodes_.round_trip());
  while (!waiting_.empty() && take_room()) {
    nodes_.later(std::move(waiting_.front()));
    waiting_.pop_front();
  }
}

}  // namespace redlock::keeper
