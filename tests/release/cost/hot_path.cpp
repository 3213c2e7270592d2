// Counts what the library costs when it is warm: one pair of acquire and release, and one extension of a held
// lease. It counts allocations, clock readings and memory. compare.py also counts instructions: it runs this
// program twice with different numbers of pairs, and takes the difference.
//
// hot_path WHAT TIMES   prints one line of JSON
//
// WHAT is plain, guarded, fenced (also guarded), shared (readers, also guarded), crowd (64 names in each loop
// iteration) or extension (TIMES extensions of each of 1000 leases). `apart` takes three locks with three
// calls, and `together` takes them with one call; both use the guard. For these two, the program also counts
// the commands that the nodes execute.
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "tests/release/cost/counters.h"
#include "tests/release/cost/loopback.h"

namespace redlock::cost {
namespace {

constexpr int kNodes = 5;
constexpr int kCrowd = 64;
constexpr int kLeases = 1000;
constexpr int kWarm = 50;
constexpr core::Millis kTtl{10000};

class Worker {
 public:
  Worker(Loopback& host, int number, bool fenced, core::Sharing sharing = core::Sharing::exclusive)
      : host_(host),
        request_{*LockName::make("jobs/nightly/worker-" + std::to_string(number)),
                 {.ttl = kTtl, .wait = core::Millis{0}, .fencing = fenced},
                 sharing} {}
  void acquire(int pairs) {
    left_ = pairs;
    (void)host_.client().acquire(request_,
                                 [this](const expected<client::Granted, Error>& granted) {
                                   REDLOCK_ASSERT(granted.has_value());
                                   call_ = granted->call;
                                   if (left_ > 0) release();
                                 },
                                 {[](core::Instant) {}, [](const Error&) { std::abort(); }});
  }

 private:
  void release() {
    host_.client().release(call_, [this](Released released, const client::Reports&) {
      REDLOCK_ASSERT(released == Released::released);
      if (left_ > 1) acquire(left_ - 1);
    });
  }

  Loopback& host_;
  core::LockRequest request_;
  client::CallId call_;
  int left_ = 0;
};

void print(const Counters& before, const Counters& after, double times, double bytes_per_lease,
           double commands = 0) {
  std::printf(
      "{\"times\": %.0f, \"allocations\": %.3f, \"clock_readings\": %.3f, \"bytes_per_lease\": %.0f, "
      "\"commands\": %.3f}\n",
      times, static_cast<double>(after.allocations - before.allocations) / times,
      static_cast<double>(after.clock_readings - before.clock_readings) / times, bytes_per_lease, commands);
}

int pairs(bool guarded, bool fenced, int workers, int times,
          core::Sharing sharing = core::Sharing::exclusive) {
  Loopback host(kNodes, guarded);
  std::vector<Worker> crowd;
  for (int i = 0; i < workers; ++i) crowd.emplace_back(host, i, fenced, sharing);
  const auto run = [&](int each) {
    for (Worker& worker : crowd) worker.acquire(each);
    host.run();
  };
  run(kWarm);
  const Counters before = counters();
  run(times);
  print(before, counters(), static_cast<double>(times) * workers, 0);
  return 0;
}

// Counts what the watchdog's extensions cost, with the guard on. 20 leases begin at a time, so 20 extensions
// are due at a time, as in a real program. One round extends each lease once, and takes a third of the ttl.
int extensions(int rounds) {
  constexpr int kTogether = 20;
  constexpr core::Millis kApart{60};
  Loopback host(kNodes, true);
  std::vector<Worker> crowd;
  crowd.reserve(kLeases);
  for (int i = 0; i < kLeases; ++i) crowd.emplace_back(host, i, false);
  const Counters empty = counters();
  for (int i = 0; i < kLeases; ++i) {
    crowd[static_cast<std::size_t>(i)].acquire(0);
    if (i % kTogether != 0) continue;
    host.run();
    host.pass(kApart);
  }
  host.run();
  const auto round = [&] {
    for (int ms = 0; ms < 3340; ++ms) host.pass(core::Millis{1});
  };
  round();
  const Counters before = counters();
  for (int i = 0; i < rounds; ++i) round();
  print(before, counters(), static_cast<double>(rounds) * kLeases,
        static_cast<double>(counters().bytes_in_use - empty.bytes_in_use) / kLeases);
  std::fflush(stdout);
  std::_Exit(0);  // skip the release of the leases: its cost is not measured here
}

// Takes three locks and releases them, again and again.
class Trio {
 public:
  Trio(Loopback& host, bool together) : host_(host) {
    const AcquireOptions options{.ttl = kTtl, .wait = core::Millis{0}};
    std::vector<LockName> names;
    for (int i = 0; i < 3; ++i) names.push_back(*LockName::make("jobs/nightly/worker-" + std::to_string(i)));
    if (together) requests_.push_back({.name = names.front(), .options = options, .all = names});
    for (const LockName& name : names)
      if (!together) requests_.push_back({name, options});
  }
  void acquire(int times) {
    left_ = times;
    next();
  }

 private:
  client::LeaseEvents events() {
    return {[](core::Instant) {}, [](const Error&) { std::abort(); }};
  }
  void next() {
    if (left_-- == 0) return;
    calls_.clear();
    take_next();
  }
  void take_next() {
    if (calls_.size() == requests_.size()) return release();
    (void)host_.client().acquire(
        requests_[calls_.size()],
        [this](const expected<client::Granted, Error>& granted) {
          calls_.push_back(granted->call);
          take_next();
        },
        events());
  }
  void release() {
    for (const client::CallId call : calls_)
      host_.client().release(call, [this](Released released, const client::Reports&) {
        REDLOCK_ASSERT(released == Released::released);
        if (++released_ % calls_.size() == 0) next();
      });
  }

  Loopback& host_;
  std::vector<core::LockRequest> requests_;
  std::vector<client::CallId> calls_;
  std::size_t released_ = 0;
  int left_ = 0;
};

int trios(bool together, int times) {
  Loopback host(kNodes, true);
  Trio trio(host, together);
  const auto run = [&](int each) {
    trio.acquire(each);
    host.run();
  };
  run(kWarm);
  const Counters before = counters();
  const std::int64_t commands = host.commands();
  run(times);
  print(before, counters(), times, 0, static_cast<double>(host.commands() - commands) / times);
  return 0;
}

int run(std::string_view what, int times) {
  if (what == "plain") return pairs(false, false, 1, times);
  if (what == "guarded") return pairs(true, false, 1, times);
  if (what == "fenced") return pairs(true, true, 1, times);
  if (what == "shared") return pairs(true, false, 1, times, core::Sharing::readers);
  if (what == "crowd") return pairs(false, false, kCrowd, times);
  if (what == "extension") return extensions(times);
  if (what == "apart") return trios(false, times);
  if (what == "together") return trios(true, times);
  return 64;
}

}  // namespace
}  // namespace redlock::cost

int main(int argc, char** argv) {
  return argc == 3 ? redlock::cost::run(argv[1], std::atoi(argv[2])) : 64;
}
