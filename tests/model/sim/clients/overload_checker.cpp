#include "tests/model/sim/clients/overload_checker.h"

#include <algorithm>
#include <utility>

#include "tests/support/verify/history.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;
using verify::seconds;

namespace {

using Span = std::pair<Micros, Micros>;

// Sorts the spans, and joins those that overlap.
std::vector<Span> joined(std::vector<Span> spans) {
  std::ranges::sort(spans);
  std::vector<Span> all;
  for (const Span& span : spans) {
    if (all.empty() || span.first > all.back().second) all.push_back(span);
    all.back().second = std::max(all.back().second, span.second);
  }
  return all;
}

// The parts of `spans` that none of `others` covers.
std::vector<Span> without(std::vector<Span> spans, std::vector<Span> others) {
  std::vector<Span> rest;
  others = joined(std::move(others));
  for (auto [from, to] : joined(std::move(spans))) {
    for (const Span& other : others) {
      if (other.second < from || other.first >= to) continue;
      if (other.first > from) rest.emplace_back(from, other.first);
      from = other.second;
    }
    if (from < to) rest.emplace_back(from, to);
  }
  return rest;
}

class SaleJudge {
 public:
  SaleJudge(const Sale& sale, const std::deque<Purchase>& purchases) : sale_(sale), purchases_(purchases) {
    for (const Purchase& purchase : purchases)
      if (!purchase.error) grants_.push_back(&purchase);
    std::ranges::stable_sort(grants_, {}, &Purchase::answered);
  }

  std::vector<std::string> violations() {
    for (const Purchase& purchase : purchases_)
      if (purchase.error) check_failure(purchase);
    if (sale_.is_rush) return std::move(found_);
    check_idle_time();
    for (int service = 0; service < sale_.services; ++service) check_turns(service);
    if (sale_.kind == Sale::Kind::alike || sale_.kind == Sale::Kind::permits) check_order();
    if (sale_.kind == Sale::Kind::readers && !sale_.is_strict) check_readers();
    return std::move(found_);
  }

 private:
  static bool tries(const Purchase& purchase) { return purchase.request.options.wait == 0ms; }
  static bool reads(const Purchase& purchase) { return purchase.request.sharing == core::Sharing::readers; }
  // While most nodes hang, and until the clients have noticed that they are back.
  [[nodiscard]] std::vector<Span> outage() const {
    if (sale_.fault != Sale::Fault::hung_majority) return {};
    return {{Sale::kFaultAt, Sale::kFaultAt + Sale::kOutage + sale_.wait}};
  }
  void report(const std::string& rule, const Purchase& purchase, const std::string& what) {
    found_.push_back(rule + ": request " + std::to_string(purchase.number) + " of " +
                     seconds(purchase.began) + " " + what + " at " + seconds(purchase.answered));
  }

  void check_failure(const Purchase& purchase) {
    const std::string failed = "failed with " + std::string(to_string(*purchase.error));
    const Micros late = purchase.answered - purchase.began - sale_.wait;
    if (late > 5ms || (late < -5ms && !tries(purchase))) report("L2", purchase, failed);
    if (purchase.began >= sale_.ends + sale_.wait && !tries(purchase))
      report("L12", purchase, failed + " after the sale");
    const auto touches = [&](const Span& span) {
      return purchase.answered >= span.first && purchase.began <= span.second;
    };
    if (std::ranges::none_of(outage(), touches) && purchase.error != ErrorCode::contended)
      report("L13", purchase, failed + " on healthy nodes");
    // A client that waits in the nodes' queues finds out with its next heartbeat.
    const bool must_know = sale_.fault == Sale::Fault::hung_majority &&
                           purchase.began > Sale::kFaultAt + 1100ms &&
                           purchase.answered < Sale::kFaultAt + Sale::kOutage;
    if (must_know && purchase.error == ErrorCode::contended)
      report("L13", purchase, failed + " on hung nodes");
  }

  // How many round trips the lock may stay idle for each grant, on average.
  [[nodiscard]] int trips_per_grant() const { return sale_.kind >= Sale::Kind::pairs ? 6 : 3; }

  void check_idle_time() {
    std::vector<Span> wanted;
    std::vector<Span> busy = outage();
    for (const Purchase& purchase : purchases_) wanted.emplace_back(purchase.began, purchase.answered);
    for (const Purchase* grant : grants_) busy.emplace_back(grant->answered, grant->released);
    Micros total{0};
    for (const auto& [from, to] : without(std::move(wanted), std::move(busy))) {
      total += to - from;
      if (to - from > kMaxIdle)
        found_.push_back("L12: the lock was wanted but idle from " + seconds(from) + " to " + seconds(to));
    }
    if (total > std::ssize(grants_) * trips_per_grant() * sale_.round_trip + kMaxIdle)
      found_.push_back("L12: the lock was wanted but idle for " + seconds(total) + ", and granted " +
                       std::to_string(grants_.size()) + " times");
  }

  // While a service has waiting requests, each other service has at most two turns before it.
  void check_turns(int service) {
    std::vector<Span> waits;
    std::vector<Span> excused = outage();
    for (const Purchase& purchase : purchases_)
      if (purchase.service == service && !tries(purchase))
        waits.emplace_back(purchase.began, purchase.answered);
    for (const Purchase* grant : grants_)
      if (grant->service == service || grant->released - grant->answered > Sale::kWork)
        excused.emplace_back(grant->answered, grant->released);
    const Micros turn = 20ms + Sale::kWork + trips_per_grant() * sale_.round_trip;
    for (const auto& [from, to] : without(std::move(waits), std::move(excused)))
      if (to - from > 2 * (sale_.services - 1) * turn + kMaxIdle)
        found_.push_back("L5: service " + std::to_string(service) + " waited in vain from " + seconds(from) +
                         " to " + seconds(to));
  }

  void check_order() {
    std::vector<const Purchase*> latest(
        static_cast<std::size_t>(sale_.services));  // to be answered, by service
    for (const Purchase& purchase : purchases_) {
      if (tries(purchase)) continue;
      const Purchase*& older = latest[static_cast<std::size_t>(purchase.service)];
      if (older != nullptr && !purchase.error && older->answered > purchase.answered)
        report("L5", purchase, "overtook request " + std::to_string(older->number) + " of its service");
      if (older == nullptr || purchase.answered > older->answered) older = &purchase;
    }
  }

  // When a reader of the first service gets a share, those that wait with it come before the next writer.
  // They may miss that once, if a writer joins the queue just after the first reader has found the lock free.
  void check_readers() {
    std::vector<Micros> entries;  // when the service got its first share after a writer
    bool is_reading = false;
    for (const Purchase* grant : grants_) {
      const auto touches = [&](const Span& span) {
        return grant->answered >= span.first && grant->answered <= span.second;
      };
      if (std::ranges::any_of(outage(), touches)) entries.clear();
      if (grant->service == 0 && !std::exchange(is_reading, true)) entries.push_back(grant->answered);
      if (reads(*grant) || !std::exchange(is_reading, false) || entries.size() < 2) continue;
      const auto is_left_out = [&](const Purchase& reader) {
        return reader.service == 0 && reader.began < entries[entries.size() - 2] &&
               reader.answered > grant->answered;
      };
      if (std::ranges::any_of(purchases_, is_left_out))
        report("L5", *grant,
               "overtook readers that had waited through two turns of their service, and was granted");
    }
  }

  // Split votes take a few heartbeats to resolve, which are at least 20 ms apart.
  static constexpr Micros kMaxIdle = 150ms;

  const Sale& sale_;
  const std::deque<Purchase>& purchases_;
  std::vector<const Purchase*> grants_;  // in the order of their answers
  std::vector<std::string> found_;
};

}  // namespace

std::vector<std::string> overload_violations(const Sale& sale, const std::deque<Purchase>& purchases) {
  return SaleJudge(sale, purchases).violations();
}

}  // namespace redlock::sim
