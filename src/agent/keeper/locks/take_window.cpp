#include "agent/keeper/locks/take_window.h"

namespace redlock::keeper {
namespace {

// A round may take a second. Takes queue on the nodes for a fraction of that, as if leases had this TTL.
constexpr Millis kTtl{1280};
constexpr Node kMajority{0};

}  // namespace

bool TakeWindow::admit() {
  return waiting_.empty() && take_room();
}

bool TakeWindow::take_room() {
  if (!window_.has_room()) return false;
  count();
  return true;
}

void TakeWindow::count() {
  window_.expect(std::nullopt);
  window_.protect(kTtl, {});  // it is the only TTL, so it need not expire
  window_.on_sent(NodeSet::of(kMajority), nodes_.host().now());
}

// A short stall fails the takes in flight. Once a further window has failed too, the waiting takes fail with
// them, without being sent.
void TakeWindow::on_ended(const std::optional<std::string>& error) {
  if (failures_ == 0) exposed_ = window_.limit() - window_.room();
  window_.on_reply(kMajority, error ? core::Reply{core::ReplyKind::unknown, Cause::disconnected}
                                    : core::Reply{core::ReplyKind::granted});
  failures_ = error ? failures_ + 1 : 0;
  const bool is_outage = failures_ >= exposed_ + window_.limit();
  if (is_outage) failures_ = 0;
  while (!waiting_.empty() && (is_outage || take_room())) {
    nodes_.later(
        [start = std::move(waiting_.front()), why = is_outage ? error : std::nullopt] { start(why); });
    waiting_.pop_front();
  }
}

}  // namespace redlock::keeper
