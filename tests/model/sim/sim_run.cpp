// The simulator's program. It replays the history of one seed, or runs many seeds until a rule is broken. See
// arguments.h, shrink.h and docs/internals/simulation.md.
#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <ctime>
#include <string>
#include <string_view>

#include "tests/model/sim/arguments.h"
#include "tests/model/sim/simulation.h"
#include "tests/model/sim/world/severity.h"
#include "tests/model/sim/world/trace.h"

namespace {

using namespace redlock::sim;

// How many lines of a shortened history are printed, counted from its end.
constexpr std::size_t kMax = 400;
// How many lines of any other history are printed, counted from its end.
constexpr std::size_t kLast = 60;

volatile std::sig_atomic_t interrupted = 0;

void say(const std::string& text) {
  std::fputs(text.c_str(), stdout);
}

unsigned long long number(std::uint64_t n) {
  return n;
}

Outcome show(std::uint64_t seed, const Arguments& args, const Smaller& smaller, std::size_t lines) {
  auto swarm = args.drawn(seed);
  static_cast<void>(smaller.apply(swarm));
  auto outcome = run(seed, swarm, false);
  say(report(seed, swarm, lines, args.replay(seed, smaller)));
  std::printf("%zu faults, %llu events, trace hash %016llx\n", outcome.violations.size(),
              number(outcome.events), number(outcome.trace_hash));
  return outcome;
}

// Prints the shortest history found in which the same rule is broken, and the command that replays it.
void show_shrunk(std::uint64_t seed, const Arguments& args, std::string_view kind) {
  say("\nshrunk, and still " + std::string(kind) + ":\n");
  show(seed, args, shrink(seed, args.drawn(seed), kind, args.smaller), kMax);
}

std::string_view wanted_kind(const Arguments& args, const Outcome& outcome) {
  const bool named = !args.expect.empty() && args.expect != "any" && has_fault(outcome, args.expect);
  return named ? std::string_view(args.expect) : kind_of(outcome.violations.front());
}

bool is_wanted(const Arguments& args, const Outcome& outcome) {
  if (args.expect.empty() || args.expect == "any") return !outcome.violations.empty();
  return has_fault(outcome, args.expect);
}

int replay(const Arguments& args) {
  const auto outcome = show(args.from, args, args.smaller, args.trace ? SIZE_MAX : kLast);
  if (args.shrink && !outcome.violations.empty()) show_shrunk(args.from, args, wanted_kind(args, outcome));
  return is_wanted(args, outcome) == args.expect.empty() ? 1 : 0;
}

class Sweep {
 public:
  explicit Sweep(const Arguments& args) : args_(args), began_(Clock::now()), said_(began_) {}

  int run() {
    for (; done_ < args_.count && interrupted == 0 && !over(); ++done_) {
      const auto seed = args_.from + done_ * args_.stride;
      const auto outcome = redlock::sim::run(seed, args_.swarm(seed), false);
      traces_(redlock::core::Micros{0}, "seed", outcome.trace_hash);
      calls_ += outcome.calls;
      grants_ += outcome.grants;
      passes_ += outcome.passes;
      fenced_passes_ += outcome.fenced_passes;
      contended_takes_ += outcome.contended_takes;
      contended_errors_ += outcome.contended_errors;
      exemptions_.add_seed(outcome.exemptions);
      max_overtaken_ = std::max(max_overtaken_, outcome.max_overtaken);
      if (is_wanted(args_, outcome)) found(seed, outcome);
      if (found_ > 0 && !args_.keep_going) return args_.expect.empty() ? 1 : 0;
      if (Clock::now() - said_ > std::chrono::seconds{args_.keep_going ? 1 : 10}) progress();
    }
    summary();
    if (args_.expect.empty() && exemptions_.exceed_a_bound()) return 1;
    return (found_ > 0) == args_.expect.empty() ? 1 : 0;
  }

 private:
  using Clock = std::chrono::steady_clock;

  [[nodiscard]] bool over() const {
    return args_.seconds > 0 && Clock::now() - began_ >= std::chrono::seconds{args_.seconds};
  }

  void found(std::uint64_t seed, const Outcome& outcome) {
    ++found_;
    if (args_.keep_going) {
      // Keep the format of this line: scripts/sweep reads it.
      const Swarm swarm = args_.swarm(seed);
      const auto grave = std::ranges::find_if(
          outcome.violations, [&](const std::string& one) { return !is_liveness_failure(one, swarm); });
      const bool is_grave = grave != outcome.violations.end();
      std::printf("%s seed %llu: %s\n", is_grave ? "FAULT" : "LIVENESS", number(seed),
                  (is_grave ? *grave : outcome.violations.front()).c_str());
      std::fflush(stdout);
      return;
    }
    show(seed, args_, args_.smaller, kLast);
    if (args_.expect.empty() || args_.shrink) show_shrunk(seed, args_, wanted_kind(args_, outcome));
    std::printf("found by seed %llu, the %lluth\n", number(seed), number(done_ + 1));
  }

  // Keep the format of this line: scripts/sweep reads it.
  void progress() {
    said_ = Clock::now();
    std::printf("%llu seeds, %llu calls, %llu faults\n", number(done_ + 1), number(calls_), number(found_));
    std::fflush(stdout);
  }

  void summary() const {
    const std::chrono::duration<double> took = Clock::now() - began_;
    // The rate uses CPU time, so that other programs on the machine do not lower it.
    const double busy = static_cast<double>(std::clock()) / CLOCKS_PER_SEC;
    const std::string kind = args_.expect.empty() || args_.expect == "any" ? "" : " of the kind expected";
    const std::string faults =
        found_ == 0 ? "without a fault" + kind : "with faults in " + std::to_string(found_);
    std::printf("%llu seeds %s, %llu calls, %llu grants, %.1f s, %.0f calls/s of CPU time\n", number(done_),
                faults.c_str(), number(calls_), number(grants_), took.count(),
                static_cast<double>(calls_) / busy);
    std::printf("trace hash %016llx\n", number(traces_.hash()));
    say(exemptions_.report());
    if (args_.cohorts)
      std::printf("%llu leases were passed on, %llu with a fencing token\n", number(passes_),
                  number(fenced_passes_));
    if (args_.routine && args_.agents)
      std::printf("%llu of %llu clients that had a rival got an error\n", number(contended_errors_),
                  number(contended_takes_));
    if (args_.ring) std::printf("nobody was overtaken more than %zu times\n", max_overtaken_);
  }

  const Arguments& args_;
  Clock::time_point began_;
  Clock::time_point said_;
  std::uint64_t done_ = 0;
  std::uint64_t calls_ = 0;
  std::uint64_t grants_ = 0;
  std::uint64_t passes_ = 0;
  std::uint64_t fenced_passes_ = 0;
  std::uint64_t contended_takes_ = 0;
  std::uint64_t contended_errors_ = 0;
  std::uint64_t found_ = 0;
  Exemptions exemptions_{args_.replay(args_.from, {})};
  std::size_t max_overtaken_ = 0;
  Trace traces_{false};  // the hashes of all seeds so far
};

}  // namespace

int main(int argc, char** argv) {
  const auto args = parse(argc, argv);
  if (!args) return 64;
  for (const int signal : {SIGINT, SIGTERM}) std::signal(signal, [](int) { interrupted = 1; });
  return args->one ? replay(*args) : Sweep(*args).run();
}
