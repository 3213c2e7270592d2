#include "lock/core/clocks/clock_watch.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "lock/core/vote/quorum.h"

namespace redlock::core {
namespace {

// Allowed differences in clock rate, each as one part in so many.
constexpr int kLeaseDrift = 99;   // between us and a node: either may be 1 % slower than the other
constexpr int kNodeDrift = 1000;  // between two nodes; quartz clocks differ by a tenth of that
constexpr int kMaxRateError = 8;  // of our clock, even if it is broken; chrony slews by up to one part in 12
constexpr Micros kResolution{2};  // clock readings are rounded to microseconds
// Two nodes are compared routinely only if their samples are this close, and no more often than this.
constexpr Micros kMaxSampleGap{10000};
constexpr Micros kCompareEvery{100000};

// The true time from `from` to `to`, if one of our two clocks is accurate to one part in `parts`. NTP slews
// only CLOCK_BOOTTIME, and a suspend stops only CLOCK_MONOTONIC_RAW, so neither makes a node look wrong.
TimeRange time_between(Instant from, Instant to, int parts) {
  const Micros low = remaining(to, from);
  const Micros high = elapsed(from, to);
  return {low - std::chrono::abs(low) / parts - kResolution,
          high + std::chrono::abs(high) / parts + kResolution};
}

// How far the clock of `sample` is ahead of that of `other`. This holds even if our own clock runs at a wrong
// rate.
TimeRange lead(const ClockSample& sample, const ClockSample& other) {
  const Micros difference = sample.node_time - other.node_time;
  return {difference - time_between(other.sent, sample.received, kMaxRateError).high,
          difference - time_between(other.received, sample.sent, kMaxRateError).low};
}

TimeRange node_drift(Instant from, Instant to) {
  const Micros slack = std::chrono::abs(elapsed(from, to)) / kNodeDrift;
  return {-slack, slack};
}

// lead() for two nodes. It holds from the first request to the last reply, which are far apart if this
// process stalls.
TimeRange pair_offset(const ClockSample& sample, const ClockSample& other) {
  const Instant first = sooner(sample.sent, other.sent, sample.sent);
  return lead(sample, other) + node_drift(first, later(sample.received, other.received, first));
}

Skew opposite(Skew skew) {
  return static_cast<Skew>(-static_cast<int>(skew));
}

}  // namespace

ClockWatch::ClockWatch(int nodes, Micros quarantine, Micros max_loss)
    : all_(NodeSet::first(nodes)),
      quarantine_(quarantine),
      loss_(nodes == 1 ? max_loss : Micros{0}, quarantine),
      pairs_(static_cast<std::size_t>(nodes * (nodes - 1) / 2)) {}

std::size_t ClockWatch::pair_index(Node a, Node b) {
  const auto high = static_cast<std::size_t>(std::max(a, b));
  return high * (high - 1) / 2 + static_cast<std::size_t>(std::min(a, b));
}

// ---- samples ---------------------------------------------------------------------------------------------

void ClockWatch::set_server(Node node, ServerId server) {
  NodeClock& clock = at(node);
  if (std::exchange(clock.server, server) != server) clock.offset.allow_gain(kMaxSuccessorLead);
}

void ClockWatch::add(Node node, const ClockSample& sample, Instant now) {
  NodeClock& clock = at(node);
  const Micros offset = sample.node_time - sample.received.boot;
  const Micros max_age = time_between(sample.sent, sample.received, kLeaseDrift).high;
  const TimeRange interval = time_between(clock.last.received, sample.received, kLeaseDrift);
  const Micros measured = sample.received.boot - clock.last.received.boot;
  const TimeRange range{offset, offset + max_age};
  const TimeRange drift{interval.low - measured, interval.high - measured};
  const bool is_tolerated = loss_.tolerates(clock.offset, range, drift, now);
  // The comparison restarts even then. If the clock returned unnoticed, newer keys would expire early.
  const Skew skew = clock.offset.add(range, drift);
  if (skew != Skew::none && !is_tolerated) {
    const bool is_step = lead(sample, clock.last).skew_from({}) != Skew::none;
    if (is_trusted(node, now)) {
      inquire(now);
      // Perhaps our own clock stood still. Then the votes in flight are older than they seem.
      if (is_step && skew == Skew::ahead) valid_from_ = now;
    }
    if (is_step) stepped_.add(node);
    // Keys that expired early stay expired, even if the clock goes back afterwards.
    if (!suspects_.has(node) || skew == Skew::ahead) clock.skew = skew;
    suspects_.add(node);
    clock.skewed_at = now;
  }
  clock.last = sample;
  compare_with_others(node, now);
  if (inquiry_) inquiry_->sampled.set(node, passed(inquiry_->since, sample.sent));
}

void ClockWatch::compare_with_others(Node node, Instant now) {
  const ClockSample& sample = at(node).last;
  (all_ - NodeSet::of(node)).each([&](Node other) {
    Pair& pair = pairs_[pair_index(node, other)];
    if (pair.offset.known() && elapsed(pair.updated_at, now) < kCompareEvery) return;
    if (!at(other).offset.known() || stepped_.has(node) || stepped_.has(other)) return;
    const ClockSample& peer = at(other).last;
    if (std::max(elapsed(peer.received, sample.sent), elapsed(sample.received, peer.sent)) > kMaxSampleGap)
      return;
    const Skew skew = skew_between(node, other);
    if (skew == Skew::none) {
      pair.offset.add(node > other ? pair_offset(sample, peer) : pair_offset(peer, sample),
                      node_drift(pair.updated_at, sample.received));
      pair.updated_at = sample.received;  // not `now`: the process may have stalled since
    } else if (!pair.disagrees && is_trusted(node, now) && is_trusted(other, now)) {
      disputed_.add(skew == Skew::ahead ? node : other);
      // The other node's vote may already be counted, so its round must fail.
      if (skew == Skew::behind) valid_from_ = now + Micros{1};
      inquire(now);
    }
    pair.disagrees = skew != Skew::none;
    nodes_disagree_ = nodes_disagree_ || pair.disagrees;
  });
}

Skew ClockWatch::skew_between(Node node, Node other) const {
  const Pair& pair = pairs_[pair_index(node, other)];
  const ClockSample& high = at(std::max(node, other)).last;
  const ClockSample& low = at(std::min(node, other)).last;
  const Instant latest = later(high.received, low.received, pair.updated_at);
  const Skew skew = pair.offset.compare(pair_offset(high, low), node_drift(pair.updated_at, latest));
  return node > other ? skew : opposite(skew);
}

Skew ClockWatch::skew_from_us(Node node, Instant now) const {
  const NodeClock& clock = at(node);
  return suspects_.has(node) || !passed(clock.skewed_at + quarantine_, now) ? clock.skew : Skew::none;
}

bool ClockWatch::was_blamed(Node node, Instant now) const {
  return at(node).blamed_at && !passed(*at(node).blamed_at + quarantine_, now);
}

bool ClockWatch::is_trusted(Node node, Instant now) const {
  return skew_from_us(node, now) == Skew::none && !was_blamed(node, now);
}

std::optional<Instant> ClockWatch::distrusted_until(Node node, Instant now) const {
  if ((suspects_ | disputed_).has(node)) return now + quarantine_;
  if (skew_from_us(node, now) == Skew::none) return std::nullopt;
  return at(node).skewed_at + quarantine_;
}

// ---- inquiries -------------------------------------------------------------------------------------------

void ClockWatch::inquire(Instant now) {
  inquiry_ = {now, inquiry_ ? inquiry_->deadline : now + kInquiryTimeout};
  last_inquiry_ = now;
}

std::optional<Instant> ClockWatch::deadline() const {
  if (inquiry_) return inquiry_->deadline;
  if (!has_doubts() || !last_inquiry_) return std::nullopt;
  return *last_inquiry_ + kInquiryTimeout;
}

ClockFindings ClockWatch::investigate(NodeSet reachable, Instant now) {
  if (!inquiry_ && has_doubts() && passed(deadline().value_or(now), now)) inquire(now);
  if (!inquiry_) return {};
  const NodeSet known = all_.where([&](Node node) { return at(node).offset.known(); });
  const NodeSet sampled = inquiry_->sampled;
  ClockFindings found;
  found.faulty = sampled.where([&](Node node) { return is_outlier(node, sampled, now); });
  blame(found.faulty, now);
  if (!passed(inquiry_->deadline, now)) found.to_sample = (reachable & known) - sampled;
  if (!found.to_sample.empty()) return found;

  found.own = own_skew(sampled, now);
  // A gradual gain on a minority is more likely the fault of those nodes, so the others still count when they
  // answer.
  const bool only_in_doubt =
      stepped_.empty() && skewed(opposite(found.own), now).count() < quorum_of(all_.count());
  if (found.own != Skew::none && !only_in_doubt) own_error_at_ = now;
  // Without enough nodes to compare, a node that may have dropped keys settles although our own clock may be
  // the wrong one.
  const NodeSet unexplained = suspects_.where([&](Node node) {
    const bool only_node_gained = all_.count() == 1 && at(node).skew == Skew::ahead;
    return only_node_gained || (stepped_.has(node) && !is_corroborated(node, sampled, now));
  });
  blame(unexplained, now);
  found.faulty = found.faulty | unexplained;
  suspects_ = stepped_ = disputed_ = {};
  nodes_disagree_ = false;
  inquiry_.reset();
  return found;
}

// Whether the suspect has moved away from both our clock and a node that agrees with ours. Losing time
// gradually does not count: it frees no lock, and a fast host that runs this client and the witness would
// look the same.
bool ClockWatch::is_refuted_by(Node suspect, Node witness, Instant now) const {
  const Skew skew = skew_from_us(suspect, now);
  if (skew != Skew::ahead && !stepped_.has(suspect)) return false;
  return is_trusted(witness, now) && skew_between(suspect, witness) == skew;
}

bool ClockWatch::is_outlier(Node node, NodeSet sampled, Instant now) const {
  const NodeSet others = sampled - NodeSet::of(node);
  if (!others.where([&](Node other) { return is_refuted_by(node, other, now); }).empty()) return true;
  const NodeSet against = others.where([&](Node other) {
    return skew_between(node, other) != Skew::none && !is_refuted_by(other, node, now);
  });
  return against.count() * 2 > all_.count() - 1;
}

// Whether the node has stayed in step with a majority. What looked like a step was then our own clock.
bool ClockWatch::is_corroborated(Node node, NodeSet sampled, Instant now) const {
  const NodeSet agreeing = ((sampled | suspects_) - NodeSet::of(node)).where([&](Node other) {
    if (!pairs_[pair_index(node, other)].offset.known()) return skew_from_us(other, now) == at(node).skew;
    return skew_between(node, other) == Skew::none;
  });
  return agreeing.count() + 1 >= std::max(quorum_of(all_.count()), 2);
}

NodeSet ClockWatch::skewed(Skew skew, Instant now) const {
  return all_.where([&](Node node) { return skew_from_us(node, now) == skew; });
}

Skew ClockWatch::own_skew(NodeSet sampled, Instant now) const {
  for (const Skew skew : {Skew::ahead, Skew::behind})
    if (skewed(skew, now).count() >= quorum_of(all_.count()) && !(skewed(skew, now) & suspects_).empty())
      return opposite(skew);
  // Too few nodes answer to tell. Unless one of them vouches for our clock, assume the worst.
  const NodeSet gained =
      (skewed(Skew::ahead, now) & suspects_).where([&](Node node) { return !was_blamed(node, now); });
  return !gained.empty() && (sampled & skewed(Skew::none, now)).empty() ? Skew::behind : Skew::none;
}

// Settling takes over from here, so the comparisons of these nodes start afresh.
void ClockWatch::blame(NodeSet nodes, Instant now) {
  if (nodes.empty()) return;
  suspects_ = suspects_ - nodes;
  stepped_ = stepped_ - nodes;
  nodes.each([&](Node node) {
    at(node).skew = Skew::none;
    at(node).blamed_at = now;
    (all_ - NodeSet::of(node)).each([&](Node other) { pairs_[pair_index(node, other)] = {}; });
  });
  disputed_ = disputed_.where([&](Node node) {
    const NodeSet others = all_ - NodeSet::of(node);
    return !others.where([&](Node other) { return pairs_[pair_index(node, other)].disagrees; }).empty();
  });
}

}  // namespace redlock::core
