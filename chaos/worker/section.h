// A section is the work that each thread of chaos_worker repeats: take a lock, read what it protects, work
// for a while, write, release. A random generator with a seed chooses the lock, the duration, and how careful
// the section is.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <random>
#include <stop_token>
#include <string>
#include <vector>

#include "event_log.h"
#include "locks.h"
#include "registers.h"

namespace redlock::chaos {

struct Workload {
  std::vector<std::string> names;
  milliseconds ttl{2000};
  milliseconds hold_max{50};
  milliseconds wait_max{5000};
  // Requests per second, which arrive at random times and wait for wait_max. With 0, each thread makes its
  // next request when its last section is over.
  double rate = 0;
  bool fencing = true;
  std::uint64_t seed = 1;
  // The percentage of sections of each kind. Long sections last for about the ttl, so that the watchdog
  // extends the lease, or the lease expires.
  double long_percent = 1;
  double own_percent = 40;      // use a lock that no other thread uses, so it is always free
  double careless_percent = 5;  // write at the end even if the lease is lost, as many programs do
  double crash_percent = 0;
  double share_percent = 0;      // take only a share of the lock: as a reader, or one of two permits
  double secret_percent = 0;     // never look at the token, so that the lease may pass to the next caller
  double reuse_percent = 0;      // of the other sections: use the token again after the release
  double redeliver_percent = 0;  // detach the lease, and let two clients adopt it
  double impatient_percent = 0;  // cancel the call or time out soon, perhaps just as the lease arrives
};

// The random choices for one section.
struct Plan {
  std::string name;
  Us hold = 0;
  milliseconds wait{0};
  bool watchdog = true;
  bool extend_by_hand = false;
  bool careless = false;
  bool crash = false;
  bool drop = false;  // release without waiting for the answer
  Sharing sharing = Sharing::none;
  bool secret = false;
  bool reuse = false;
  bool redeliver = false;
  bool release_again = false;  // see Wanted
  std::optional<milliseconds> cancel_after;
};

class Chooser {
 public:
  Chooser(const Workload& workload, std::string thread, std::uint64_t salt);
  Plan next();
  [[nodiscard]] milliseconds pause();  // Returns how long to wait after a failed call, to avoid a busy loop.
  [[nodiscard]] Us arrival_gap();

 private:
  void choose_for_cohorts(Plan& plan);
  bool chance(double percent);
  Us between(Us low, Us high);

  const Workload& workload_;
  std::string own_name_;
  std::mt19937_64 random_;
};

class Worker {
 public:
  Worker(Locks& locks, EventLog& log, const Workload& workload, std::optional<RegisterAddress> registers,
         std::string thread, std::uint64_t salt, std::atomic<std::uint64_t>& ids);
  // Runs sections until a stop is requested. The last section ends normally.
  void run(const std::stop_token& stop);

 private:
  struct Section;
  void await_arrival(const std::stop_token& stop);
  void deliver_twice(const Plan& plan, const std::stop_token& stop);
  // Adopts `former` if there is one, instead of acquiring the lock. Returns the released lease if the plan is
  // to reuse its token.
  std::optional<Detached> section(const Plan& plan, const std::stop_token& stop,
                                  const std::optional<Detached>& former = std::nullopt);
  void hold(Section& section, const Plan& plan);
  void note_extension(Section& section);
  void read(Section& section);
  void write(Section& section);
  bool end(Section& section, const Plan& plan);  // returns whether a quorum confirmed the release

  Locks& locks_;
  EventLog& log_;
  const Workload& workload_;
  std::optional<Registers> registers_;
  std::string thread_;
  Chooser chooser_;
  std::atomic<std::uint64_t>& ids_;
};

}  // namespace redlock::chaos
