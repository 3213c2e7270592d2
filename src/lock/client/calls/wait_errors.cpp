#include "lock/client/calls/wait_errors.h"

namespace redlock::client {
namespace {

Error held_locally() {
  return core::error(ErrorCode::contended,
                     "another caller in this process holds the lock or is waiting for it");
}

// A broken connection or an unchecked hand-over does not show that a node is unavailable. The waiter's next
// heartbeat does (L10).
bool asks_again(const core::Session& waiter) {
  const core::Votes& votes = waiter.votes();
  const core::NodeSet unclear = votes.with(Cause::disconnected) | votes.with(Cause::unverified);
  return waiter.waits_in_queue() && (!unclear.empty() || votes.tally().verdict() != core::Verdict::lost);
}

}  // namespace

Error never_sent() {
  return core::error(
      ErrorCode::too_slow,
      "the request was not sent, because the nodes are behind with this client's earlier ones");
}

// Whatever keeps the queue's request from its lock also keeps the calls behind it waiting. Until that request
// knows better, they have waited for what kept the one before it.
Error why_waiting(const Call& call, const Sessions& sessions, const Scheduler& scheduler) {
  if (call.queue == nullptr) {
    if (call.session->value.session.round() == core::Round{}) return never_sent();
    const auto obstacle = call.session->value.session.obstacle();
    return sessions.error_of(call.session, obstacle ? obstacle->code : ErrorCode::too_slow);
  }
  if (call.queue->is_held()) return held_locally();

  const SessionEntry* const request = call.queue->session();
  const ErrorCode why = call.queue->cause.cause(call.setup.sharing, call.deadline.timeout(), scheduler.now());
  if (why != ErrorCode::contended && call.queue->is(LocalQueue::State::throttled)) return never_sent();
  if (why == ErrorCode::contended && call.session == nullptr) return held_locally();
  return sessions.error_of(call.session != nullptr ? call.session : request, why);
}

bool is_futile_to_try(const LocalQueue& queue) {
  if (queue.is_held()) return true;
  // The request of another try may still win split votes. It ends soon, with the answer for all of them.
  if (queue.session() == nullptr || !queue.session()->value.call->waits()) return false;
  const core::Session& request = queue.session()->value.session;
  const auto obstacle = request.obstacle();
  return obstacle && !obstacle->is_stall && (obstacle->code != ErrorCode::no_quorum || !asks_again(request));
}

}  // namespace redlock::client
