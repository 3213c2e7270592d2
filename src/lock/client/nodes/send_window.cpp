#include "lock/client/nodes/send_window.h"

#include <algorithm>
#include <cstdint>

namespace redlock::client {
namespace {

// An extension begins with two thirds of the TTL left. This leaves a tenfold margin for wrong estimates.
constexpr int kQueueTimesPerTtl = 16;
constexpr core::Micros kMaxQueueTime{1000000};
// The releases of earlier grants join the queue too, so its latency fluctuates.
constexpr int kQueueTimesPerCall = 3;
// A shorter queue than the window aims for, so that nodes stay congested while the window limits their load.
constexpr int kCongestedQueueTimesPerCall = kQueueTimesPerCall + 1;
// The window grows by a larger factor only if two measurements in a row allow it.
constexpr int kMaxGrowth = 2;
// A plateau is long once this many measurements in a row differ from its latency by at most an eighth.
constexpr int kPlateauSamples = 4;
constexpr int kPlateauTolerance = 8;
// A longer wait changes nothing, but one of years would overflow.
constexpr core::Micros kAmpleTime = std::chrono::hours(1);

}  // namespace

// Returns the smallest value that a majority of the nodes does not exceed, or T{} if too few have one.
template <class T, class Fn>
T SendWindow::of_majority(Fn&& value_of) const {
  core::PerNode<T> sorted{};
  auto end = sorted.begin();
  (nodes_ - failed_).each([&](core::Node node) {
    const std::optional<T>& value = value_of(node);
    if (!value) return;
    // This runs for each acquisition, and insertion is the fastest way to sort so few values.
    auto place = end++;
    for (; place != sorted.begin() && *value < place[-1]; --place) *place = place[-1];
    *place = *value;
  });
  return end - sorted.begin() < quorum() ? T{} : sorted.begin()[quorum() - 1];
}

core::Micros SendWindow::shortest_round_trip() const {
  return of_majority<core::Micros>([&](core::Node node) { return round_trips_[node]; });
}

void SendWindow::on_sent(core::NodeSet nodes) {
  nodes.each([&](core::Node node) {
    if (++in_flight_[node] == kLight) busy_.add(node);
  });
}

void SendWindow::on_reply(core::Node node, const core::Reply& reply) {
  if (!reply.final()) return;
  if (in_flight_[node]-- == kLight) busy_.remove(node);

  // A full backlog shows a node that is busy, not one that is down.
  const bool has_failed = reply.kind == core::ReplyKind::unknown && reply.cause != Cause::backlog;
  if (has_failed != failed_.has(node)) {
    failed_.set(node, has_failed);
    probe_.reset();  // it measures another set of nodes
  }
  if (probe_ && !has_failed) advance_probe(node);
}

void SendWindow::advance_probe(core::Node node) {
  if (--probe_->unanswered[node] == 0) probe_->done.add(node);
  if (probe_->done.count() < quorum()) return;
  previous_sample_ = sample_;
  sample_ = {probe_->requests, core::elapsed(probe_->began, host_.now())};
  probe_.reset();
  notice_longer_round_trip(*sample_);
}

bool SendWindow::Plateau::is_long() const {
  return samples >= kPlateauSamples;
}

int SendWindow::Plateau::half_load() const {
  return std::max(most_requests / 2, 1);
}

// The network's latency can rise on an open connection. The increase would then count as queueing, and keep
// the window at its smallest. But the queues of other clients fluctuate, and our own one shrinks with our
// load. So a latency that is steady, also at half the load, is taken as the round trip. If that is wrong, the
// next faster reply corrects it.
void SendWindow::notice_longer_round_trip(const Sample& sample) {
  const core::Micros tolerance = plateau_.latency / kPlateauTolerance;
  if (sample.requests > kLight || std::chrono::abs(sample.latency - plateau_.latency) > tolerance) {
    plateau_ = {.latency = sample.latency};
    return;
  }
  ++plateau_.samples;
  plateau_.most_requests = std::max(plateau_.most_requests, sample.requests);
  if (!plateau_.is_long() || sample.requests > plateau_.half_load()) return;

  // The tolerance still counts as queueing, so that the window grows gradually.
  (nodes_ - failed_).each([&](core::Node node) {
    if (auto& known = round_trips_[node]) known = std::max(*known, plateau_.latency - tolerance);
  });
  plateau_ = {};
}

void SendWindow::protect(core::Millis ttl, core::Instant now) {
  if (ttl > shortest_ttl_ && !core::passed(protected_until_, now)) return;
  shortest_ttl_ = ttl;
  protected_until_ = now + ttl;
}

void SendWindow::on_round_trip(core::NodeSet nodes, core::Micros time) {
  nodes.each(
      [&](core::Node node) { round_trips_[node] = std::min(round_trips_[node].value_or(time), time); });
}

void SendWindow::on_node_up(core::Node node) {
  failed_.remove(node);
  probe_.reset();  // it would include the time to connect
}

void SendWindow::measure() {
  if (probe_) return;
  const int requests = of_majority<int>([&](core::Node node) { return std::optional(in_flight_[node]); });
  if (requests == 0) return;
  probe_ = {.began = host_.now(),
            .requests = requests,
            .unanswered = in_flight_,
            .done = (nodes_ - failed_).where([&](core::Node node) { return in_flight_[node] == 0; })};
}

// Without a majority, requests fail at once, and their errors name the nodes.
bool SendWindow::has_fewer_than(int requests) const {
  const core::NodeSet serving = nodes_ - failed_;
  const core::NodeSet with_room = serving.where([&](core::Node node) { return in_flight_[node] < requests; });
  return with_room.count() >= quorum() || serving.count() < quorum();
}

bool SendWindow::is_congested(core::Micros wait) const {
  if (!sample_) return false;
  const core::Micros excess = sample_->latency - wait / kCongestedQueueTimesPerCall;
  return excess > core::Micros{0} && excess > shortest_round_trip();  // the first test is the cheaper one
}

int SendWindow::size(std::optional<core::Micros> time_left) const {
  // While a queue builds up, the measurement under way shows that long before it ends.
  std::optional<Sample> sample = sample_;
  if (probe_) {
    const core::Micros age = core::elapsed(probe_->began, host_.now());
    if (age > sample_.value_or(Sample{}).latency) sample = {probe_->requests, age};
  }
  const core::Micros left = std::min(time_left.value_or(kAmpleTime), kAmpleTime);
  const int size = size_after(sample, left);
  if (!previous_sample_ || size <= kMaxGrowth * sample_->requests) return size;

  // After a stall, replies arrive in a burst, and one measurement can make slow nodes seem fast.
  return std::clamp(size_after(previous_sample_, left), kMaxGrowth * sample_->requests, size);
}

int SendWindow::size_after(const std::optional<Sample>& sample, core::Micros left) const {
  const core::Micros round_trip = shortest_round_trip();
  const std::int64_t in_transit = round_trip / kSpacing;
  const auto largest = std::min<std::int64_t>(in_transit + (sample_ ? kMaxQueued : kInitial), kMax);
  if (!sample) return static_cast<int>(largest);

  core::Micros queue_time = std::min(core::Micros{shortest_ttl_} / kQueueTimesPerTtl, kMaxQueueTime);
  queue_time = std::min(queue_time, (left - round_trip) / kQueueTimesPerCall);

  // By Little's law, the latency of saturated nodes is proportional to the requests in flight. Below
  // saturation, that would let the window of distant nodes grow only slowly, so the queueing time decides.
  const core::Micros queued = std::max(sample->latency - round_trip, core::Micros{1});
  const std::int64_t when_saturated = sample->requests * (round_trip + queue_time) / (round_trip + queued);
  const std::int64_t by_queueing = sample->requests * queue_time / queued;

  // The network or other clients may cause the latency. So a light load is reduced only if it nearly misses
  // its deadlines.
  const std::int64_t in_time = sample->requests * (left * 2 / 3) / (round_trip + queued);
  // Rounding down would keep a very small window from growing, although its requests may queue for longer.
  const std::int64_t one_more = queued < queue_time ? sample->requests + 1 : 1;
  const int light = plateau_.is_long() ? plateau_.half_load() : kLight;  // tests whether the latency is ours
  const auto smallest = std::min<std::int64_t>(std::max(in_time, one_more), light);
  const auto size = static_cast<int>(std::clamp(std::max(when_saturated, by_queueing), smallest, largest));
  // Many clients may have backed off at once, and would otherwise all return at once.
  return sample->requests < kLight ? std::min(size, sample->requests * 5 / 4 + 1) : size;
}

core::Micros SendWindow::time_needed() const {
  return sample_ ? sample_->latency * kQueueTimesPerCall : core::Micros{0};
}

}  // namespace redlock::client
