#include "lock/client/nodes/send_window.h"

#include <algorithm>
#include <cmath>
#include <cstdint>

namespace redlock::client {
namespace {

// So few requests overload no node, and are not measured.
constexpr int kLight = 3;
// The initial limit has one request for each such part of the TTL, so that even a slow link or a database is
// done with them before a lease expires.
constexpr core::Millis kTtlPerRequest{5};
// A network may slow down by this much. Calls with shorter waits then fail, but not because of a queue.
constexpr core::Micros kNetworkRise{300000};
// Longer waits and TTLs do not justify a longer queue, which the leases of other clients may not survive.
constexpr core::Micros kMaxQueueTime{1000000};
// An extension begins with two thirds of the TTL left, and releases lengthen a queue further. So the first
// evidence is a rise by 1/16 of the TTL, with requests in flight for this part of it.
constexpr int kQueueTimesPerTtl = 4;
// Later, a rise by this part of the mean wait is enough. The queue then varies between one and three such
// parts.
constexpr int kRisesPerWait = 6;
// After each reduction, the limit grows so that the latency would rise by as much again in this time.
constexpr core::Micros kProbeTime{2000000};

}  // namespace

void SendWindow::expect(std::optional<core::Micros> wait) {
  mean_wait_ += (std::min(wait.value_or(kMaxQueueTime), kMaxQueueTime) - mean_wait_) / 16;
}

void SendWindow::protect(core::Millis ttl, core::Instant now) {
  if (ttl > shortest_ttl_ && !core::passed(protected_until_, now)) return;
  shortest_ttl_ = ttl;
  protected_until_ = now + ttl;
}

int SendWindow::initial_limit() const {
  return static_cast<int>(std::clamp<std::int64_t>(shortest_ttl_ / kTtlPerRequest, min_initial_limit_, kMax));
}

// Without a majority, all remaining nodes count, since the next majority will need them.
bool SendWindow::majority_has_fewer_than(int requests) const {
  const core::NodeSet serving = nodes_ - failed_;
  const int needed = std::min(core::quorum_of(nodes_.count()), serving.count());
  return serving.where([&](core::Node node) { return unanswered_[node] < requests; }).count() >= needed;
}

void SendWindow::on_sent(core::NodeSet nodes) {
  nodes.each([&](core::Node node) { ++unanswered_[node]; });
  // W4: while all nodes are down, requests fail at once, so even a flood would not reach the limit.
  if (failed_ == nodes_ && was_lowered_ && !core::passed(reached_at_ + kMemory, host_.now()))
    reached_at_ = host_.now();
  if (majority_has_fewer_than(in_flight() + 1)) return;  // it was repeated for a minority
  Request& request = requests_.emplace_back();
  if (in_flight() <= kLight && !limit_) return;

  const core::Instant now = host_.now();
  if (core::passed(reached_at_ + kMemory, now)) {
    if (in_flight() < initial_limit()) limit_.reset();
    was_lowered_ = false;
  }
  request = {now, static_cast<double>(in_flight()), !has_room()};
  if (!request.reached_limit) return;
  if (!limit_) limit_ = initial_limit();
  request.load = *limit_;
  reached_at_ = now;
}

void SendWindow::on_reply(core::Node node, const core::Reply& reply) {
  if (!reply.final()) return;
  --unanswered_[node];
  // A full backlog shows a node that is busy, not one that is down.
  set_failed(node, reply.kind == core::ReplyKind::unknown && reply.cause != Cause::backlog);
  if (in_flight() > 0 && majority_has_fewer_than(in_flight())) on_answered();
}

// Another majority has other requests in flight, and another latency.
void SendWindow::set_failed(core::Node node, bool has_failed) {
  if (failed_.has(node) == has_failed) return;
  failed_.set(node, has_failed);
  requests_.clear();
  trend_.reset();
  while (!majority_has_fewer_than(in_flight() + 1)) requests_.emplace_back();
}

void SendWindow::on_answered() {
  const Request request = requests_.front();
  if (limit_ && !has_room()) reached_at_ = host_.now();
  requests_.pop_front();
  REDLOCK_ASSERT(in_flight() == 0 || !majority_has_fewer_than(in_flight()));  // W1
  request.sent ? adapt(request, host_.now()) : trend_.reset();
}

// A step counts for as long as the latency stays up, and then fades, since jitter would soon repeat it.
void SendWindow::Trend::add(core::Micros latency, core::Instant now) {
  lowest = std::min(lowest, latency);
  step = std::max(latency - latest, std::clamp(latency - lowest, step - core::elapsed(at, now) / 4, step));
  latest = latency;
  at = now;
}

void SendWindow::adapt(const Request& request, core::Instant now) {
  const core::Micros latency = std::max(core::elapsed(*request.sent, now), core::Micros{1});
  if (!trend_) trend_ = Trend{latency, latency, now, now};
  trend_->add(latency, now);

  // By Little's law, the latency of saturated nodes is proportional to their load.
  const auto load_for = [&](auto target) { return request.load * (1.0 * target / latency); };
  const core::Micros ttl = shortest_ttl_;
  const core::Micros rise = std::min(mean_wait_, ttl / 2) / kRisesPerWait;
  // Any rise may be the network's. So the evidence must be strong, unless the limit is in use.
  const double backlog = in_flight() - std::sqrt(in_flight());  // less what random arrivals explain
  const bool endangers_leases = trend_->queueing() > std::min(ttl / 16, kMaxQueueTime) &&
                                backlog >= load_for(std::min(ttl / kQueueTimesPerTtl, kMaxQueueTime));
  const bool fails_calls = trend_->queueing() > std::max(mean_wait_, kNetworkRise);
  const bool is_limited = was_lowered_ || request.reached_limit;
  if (is_limited ? trend_->queueing() > rise : endangers_leases || fails_calls) {
    limit_ = std::clamp<double>(load_for(std::max(trend_->lowest * 3 / 4, rise)), 1, limit());
    was_lowered_ = true;
    reached_at_ = now;
    for (Request& earlier : requests_) earlier.sent.reset();
  } else if (limit_) {
    const double probed = 1.0 * core::elapsed(trend_->began, now) / kProbeTime;
    const double doubled = 2 * request.load;
    const double aim = load_for(trend_->lowest + (rise + trend_->lowest / 4) * probed);
    limit_ = std::clamp<double>(was_lowered_ ? std::min(aim, doubled) : doubled, *limit_, kMax);  // W3
  }
}

}  // namespace redlock::client
