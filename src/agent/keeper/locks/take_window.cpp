#include "agent/keeper/locks/take_window.h"

namespace redlock::keeper {
namespace {

// A round may take a second. Takes queue on the nodes for a fraction of that, as if they were such calls.
constexpr Millis kTtl{1280};
constexpr Millis kWait{400};
constexpr Node kMajority{0};

}  // namespace

bool TakeWindow::admit() {
  return waiting_.empty() && take_room();
}

bool TakeWindow::take_room() {
  if (!window_.has_room()) return false;
  window_.expect(kWait);
  window_.protect(kTtl, {});  // it is the only TTL, so it need not expire
  window_.on_sent(NodeSet::of(kMajority));
  return true;
}

// After a failure the window is open, so that during an outage the waiting takes fail together.
void TakeWindow::on_ended(bool has_failed) {
  window_.on_reply(kMajority, has_failed ? core::Reply{core::ReplyKind::unknown, Cause::disconnected}
                                         : core::Reply{core::ReplyKind::granted});
  while (!waiting_.empty() && take_room()) {
    nodes_.later(std::move(waiting_.front()));
    waiting_.pop_front();
  }
}

}  // namespace redlock::keeper
