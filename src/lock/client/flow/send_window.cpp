#include "lock/client/flow/send_window.h"

#include <algorithm>

namespace redlock::client {
namespace {

// The initial limit has one request for each such part of the TTL, so that even a slow link or a database is
// done with them before a lease expires.
constexpr core::Millis kTtlPerRequest{40};
// A longer wait does not justify a longer queue, which the leases of other clients may not survive.
constexpr core::Micros kLongWait{1000000};
// A network may slow down by this much. Calls with shorter waits then fail, but not because of a queue.
constexpr core::Micros kNetworkRise{300000};
constexpr core::Micros kStartup{250000};

}  // namespace

void SendWindow::expect(std::optional<core::Micros> wait) {
  const core::Micros counted = std::min(wait.value_or(kLongWait), kLongWait);
  mean_wait_ = mean_wait_ ? *mean_wait_ + (counted - *mean_wait_) / 16 : counted;
}

void SendWindow::protect(core::Millis ttl, core::Instant now) {
  if (ttl < 6 * round_trip_.value_or(latency_)) return;  // no limit meets its target; all calls would pay
  if (ttl > shortest_ttl_ && !core::passed(protected_until_, now)) return;
  shortest_ttl_ = ttl;
  protected_until_ = now + ttl;
}

int SendWindow::initial_limit() const {
  return static_cast<int>(std::clamp<std::int64_t>(shortest_ttl_ / kTtlPerRequest, min_initial_limit_, kMax));
}

// In a flood, a higher limit first empties the backlog, and new calls then take a few round trips to reach
// it.
bool SendWindow::is_limiting(core::Instant now) const {
  return !core::passed(full_at_ + std::max(target(true), is_flooded_ ? 4 * latency_ : core::Micros{0}), now);
}

// The latency to aim for. Releases follow a round trip later and can double it, hence the third. While the
// limit throttles no call, a rise is more likely the network's, so it may go on until calls fail or leases
// are in danger.
core::Micros SendWindow::target(bool is_limited) const {
  const core::Micros wait = mean_wait_.value_or(kLongWait);
  const core::Micros ttl = shortest_ttl_;
  const core::Micros budget = std::min(wait, ttl / 2);
  const core::Micros strict = std::clamp(2 * foreign_latency_, budget / 3, budget * 2 / 3);
  const core::Micros lenient = std::max(wait, round_trip_.value_or(core::Micros{0}) + kNetworkRise);
  return is_limited ? strict : std::max(strict, std::min(lenient, ttl / 4));
}

// Without a majority, all remaining nodes count, since the next majority will need them.
bool SendWindow::majority_has_fewer_than(int requests) const {
  const bool have_all_failed = failed_ == nodes_;
  const core::NodeSet serving = have_all_failed ? nodes_ : nodes_ - failed_;
  const int needed =
      std::min(have_all_failed ? core::kMaxNodes : core::quorum_of(nodes_.count()), serving.count());
  return serving.where([&](core::Node node) { return unanswered_[node] < requests; }).count() >= needed;
}

void SendWindow::on_sent(core::NodeSet nodes, core::Instant now) {
  nodes.each([&](core::Node node) { ++unanswered_[node]; });
  if (majority_has_fewer_than(in_flight() + 1)) return;  // it was repeated for a minority
  // A full window also runs empty when its replies arrive together. That is no reason to forget anything.
  if (requests_.empty() && core::passed(full_at_ + target(true), now) && answered_at_ && failed_ != nodes_) {
    if (limit() < initial_limit() || core::passed(*answered_at_ + target(true), now)) limit_.reset();
    round_trip_.reset();
    is_flooded_ = false;
  }
  if (requests_.empty()) was_idle_ = connected_at_ && core::passed(*connected_at_ + kStartup, now);
  requests_.push_back({now, in_flight() + 1, static_cast<std::int16_t>(limit()), is_limiting(now)});
}

void SendWindow::on_reply(core::Node node, const core::Reply& reply) {
  if (!reply.final()) return on_overdue();
  --unanswered_[node];
  // A full backlog shows a node that is busy, not one that is down.
  set_failed(node, reply.kind == core::ReplyKind::unknown && reply.cause != Cause::backlog);
  if (in_flight() == 0 || !majority_has_fewer_than(in_flight())) return;
  const Request request = requests_.front();
  const bool was_full = !has_room();
  requests_.pop_front();
  REDLOCK_ASSERT(in_flight() == 0 || !majority_has_fewer_than(in_flight()));  // W1
  const core::Instant now = host_.now();
  if (was_full) full_at_ = now;
  if (!request.sent || reply.kind == core::ReplyKind::unknown) return;  // W3
  if (!answered_at_ && !was_full) limit_.reset();  // an overdue request has shown no flood
  answered_at_ = now;
  adapt(request, now);
}

// By its first measurement, a client that starts in a flood could have sent seconds of work. One that has
// been idle since it connected more likely meets a network that has slowed down.
void SendWindow::on_overdue() {
  if (answered_at_ || requests_.empty() || was_idle_) return;
  limit_ = std::min(limit(), std::max(in_flight(), kMinInitial));
}

void SendWindow::on_node_up(core::Node node) {
  if (!connected_at_) connected_at_ = host_.now();
  set_failed(node, false);
}

// Another majority has other requests in flight, and another latency.
void SendWindow::set_failed(core::Node node, bool has_failed) {
  if (failed_.has(node) == has_failed) return;
  failed_.set(node, has_failed);
  // The nodes may still execute the lost requests, and then have to remove their keys.
  if (failed_ == nodes_) limit_ = std::min(limit(), min_initial_limit_);
  requests_.clear();
  while (!majority_has_fewer_than(in_flight() + 1)) requests_.emplace_back();
}

// A queue grows step by step, so a jump is the network's, unless replies come in batches under overload. And
// if a quarter of the load has not lowered the latency, the queue is not ours. It may be that of clients that
// reason alike, so it counts only up to the target, and until the next reduction.
void SendWindow::estimate_round_trip(const Request& request, core::Micros latency) {
  const bool has_jumped = !request.is_limited && latency > 2 * latency_;
  if (!round_trip_ || latency < *round_trip_ || has_jumped) round_trip_ = latency;
  const bool was_alone = request.load == 1 && in_flight() == 0 && !request.is_limited;
  foreign_latency_ = was_alone ? latency : std::min(foreign_latency_, latency);
  // An early request of a batch has a low load, but waits for the whole batch, which may reach the limit.
  if (!before_reduction_ || 4 * std::max<int>(request.load, request.limit) > before_reduction_->load) return;
  // The first round at the lower load still waits behind the releases of the higher one.
  if (!before_reduction_->quartered_at) before_reduction_->quartered_at = host_.now();
  if (!core::passed(*before_reduction_->quartered_at, *request.sent)) return;
  if (latency >= before_reduction_->latency * 9 / 10) foreign_latency_ = std::min(latency, target(true));
  before_reduction_.reset();
}

// By Little's law, the latency of saturated nodes is proportional to their load. One more request lets
// clients converge to equal shares. A latency near the round trip shows no queue, whatever the target.
void SendWindow::adapt(const Request& request, core::Instant now) {
  const core::Micros latency = std::max(core::elapsed(*request.sent, now), core::Micros{1});
  estimate_round_trip(request, latency);
  latency_ = latency;
  const auto load_for = [&](core::Micros aim) { return request.load * (1.0 * aim / latency) + 1; };
  const bool is_limited = request.is_limited || is_limiting(now);
  const core::Micros aim = target(is_limited);
  const core::Micros unqueued = is_limited ? std::max(*round_trip_, unthrottled_latency_) : *round_trip_;
  const core::Micros base = std::min<core::Micros>(unqueued, core::Micros{shortest_ttl_} / 5);
  if (latency > std::max(aim, base * 5 / 4)) {
    limit_ = std::clamp<double>(load_for(aim), is_limited ? 1 : kFew, kMax);
    if (!before_reduction_ || request.load > before_reduction_->load)
      before_reduction_ = {request.load, latency};
    unthrottled_latency_ = foreign_latency_ = core::Micros{0};
    is_flooded_ = is_limited;
    return;
  }
  const double fits = std::min(load_for(std::max(aim, base * 3 / 2)), 2.0 * request.load);
  if (fits > limit_.value_or(initial_limit())) limit_ = std::min<double>(fits, kMax);
  before_reduction_.reset();
  if (!is_limited) unthrottled_latency_ = latency;
  is_flooded_ = is_flooded_ && is_limited;
}

}  // namespace redlock::client
