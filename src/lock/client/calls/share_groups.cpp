#include "lock/client/calls/share_groups.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "lock/client/calls/next_call.h"

namespace redlock::client {
namespace {

// So many joiners need no room in the send window. Readers that waited for it would lose their turn to the
// next writer.
constexpr int kUnthrottledJoiners = 16;

}  // namespace

// A permit may become free between two attempts of a group. It goes to the oldest call (L5), if that would
// have made the same request (S14).
void ShareGroups::keep_order_of_permits(SessionEntry& won) {
  Call& winner = *won.value.call;
  Call& oldest = *winner.queue->waiting.first();
  const auto request_of = [](const Call& call) { return std::tie(call.setup, call.note, call.value); };
  if (!core::has_permits(winner.setup.sharing) || request_of(oldest) != request_of(winner)) return;
  std::swap(winner.session, oldest.session);
  won.value.call = &oldest;
  if (winner.session != nullptr) winner.session->value.call = &winner;
}

// A share is in the way of calls for another kind of lock. It is in the way of its own kind only if the
// permits are too few for all callers (L13).
void ShareGroups::on_granted(LocalQueue& queue, const SessionSlot& share, std::uint64_t last_order,
                             core::Instant now) {
  const core::Sharing sharing = share.session.setup().sharing;
  const bool has_permits = core::has_permits(sharing);
  queue.cause.on_share(sharing, now);
  if (has_permits && queue.waiting.size() >= static_cast<std::size_t>(sharing)) queue.cause.on_holder(now);
  if (queue.waiting.empty()) return;
  has_permits ? gather_permits(queue, share, last_order) : gather_readers(queue, share, last_order);
}

void ShareGroups::on_joiner_failed(SessionSlot& joiner, core::Instant now) {
  Call& call = *std::exchange(joiner.call, nullptr);
  LocalQueue& queue = *call.queue;
  call.session = nullptr;
  queue.group.last_order = 0;
  queue.history.max_joiners = queue.joiners() / 2;
  queue.cause.observe(joiner.session.finding(), now);
  queue.cause.observe({}, now);
  queue.remove_joiner();
}

// The others must ask before `first` can release its share, or the nodes would hand the lock to a writer.
void ShareGroups::gather_readers(LocalQueue& queue, const SessionSlot& first, std::uint64_t last_order) {
  // A writer that replaces its request just misses a hand-over now and then, and returns to its earlier
  // position. The others ask ahead of it, so that it cannot separate them from the first.
  constexpr core::Arrival kLead = core::Micros{std::chrono::seconds(1)}.count();
  core::Arrival arrival = first.session.arrival();
  if (context_.config.cohorts && arrival > kLead) arrival -= kLead;
  if (first.queue != nullptr) queue.group = {core::Sharing::readers, last_order, arrival};
  context_.scheduler.begin_later([this, id = queue.id] { admit_joiners(id); });
}

// If a permit was free, more probably are. The others only make attempts, which overtake no waiting client.
void ShareGroups::gather_permits(LocalQueue& queue, const SessionSlot& first, std::uint64_t last_order) {
  const bool has_waited = first.session.queued() && !first.session.queue_was_empty();
  if (has_waited) return;
  if (first.queue != nullptr) queue.group = {first.session.setup().sharing, last_order};
  queue.history.max_joiners = std::min(queue.history.max_joiners + 1, LocalQueue::kMaxJoiners);
  context_.scheduler.begin_later([this, id = queue.id] { admit_joiners(id); });
}

// Each joiner asks only once, so the one entry that the client has in the nodes' queues is enough.
void ShareGroups::admit_joiners(CallId id) {
  LocalQueue* const queue = queues_.find(id);
  if (queue == nullptr || !queue->may_admit() || sessions_.is_closed()) return;
  const LocalQueue::Group& group = queue->group;
  const int other_permits = static_cast<int>(group.sharing) - 1;
  const int limit = core::has_permits(group.sharing) ? std::min(queue->history.max_joiners, other_permits)
                                                     : LocalQueue::kMaxJoiners;
  Call* call = first_joiner(*queue, context_.window.latency(), context_.scheduler.now());
  for (; call != nullptr && group.has(*call) && queue->joiners() < limit; call = call->following) {
    if (call->session != nullptr) continue;
    if (queue->joiners() >= kUnthrottledJoiners && !context_.backlog.may_send(Send::follow_up)) return;
    queue->add_joiner();
    // Without cohorts, a reader overtakes no writer that came before it.
    const bool has_position = group.arrival != core::kNoArrival &&
                              (context_.config.cohorts || call->spec.arrival != core::kNoArrival);
    sessions_.step(sessions_.open(queue->name, *call, core::CallMode::attempt),
                   {.kind = core::EventKind::begin,
                    .arrival = std::max(group.arrival, call->spec.arrival),
                    .contended = has_position});
  }
}

}  // namespace redlock::client
