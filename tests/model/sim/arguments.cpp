#include "tests/model/sim/arguments.h"

#include <algorithm>
#include <cstdio>
#include <limits>
#include <string_view>
#include <vector>

#include "tests/support/programs/command_line.h"

namespace redlock::sim {
namespace {

constexpr std::string_view kUsage =
    R"(usage: sim_run --seed N [--trace] [--shrink]        runs one seed; prints its history and faults
       sim_run [--from N] [--count N] [--stride N] [--seconds N]
               [--keep-going]                          runs many seeds; stops at the first fault, or lists all
               [--expect KIND | --expect-two-holders | --expect-fault]
                                                       fails unless a seed has such a fault
       always: [--unguarded] [--turns] [--several | --ring | --slow | --contention | --overload |
               --flood | --routine | --upkeep]
               [--lists] [--agents | --libraries | --resumes | --durable]
               [--cluster | --one-shard | --replicas [--one-shard] | --isolation | --development | --deletions]
               [--restarts] [--cohorts] [--adoptions] [--ttls] [--breaks]
               [--settle-percent N] [--apart-percent N] [--only-full-syncs] [--restored-count]
       to shorten a history: [--without A,B,...] [--only crash.0,cut.3,... | none] [--nodes N]
               [--processes N] [--actors N] [--names N] [--calls N] [--until MS]
)";

constexpr std::uint64_t kMaxNumber = std::numeric_limits<std::int32_t>::max();

void add_run_options(test::CommandLine& line, Arguments& args) {
  line.number("--seed", args.from);
  line.number("--from", args.from);
  line.number("--count", args.count);
  line.number("--stride", args.stride, 1, kMaxNumber);
  line.number("--seconds", args.seconds, 0, kMaxNumber);
  line.text("--expect", args.expect);
  line.flag("--expect-two-holders", args.expect, "S1");
  line.flag("--expect-fault", args.expect, "any");
  line.flag("--trace", args.trace);
  line.flag("--shrink", args.shrink);
  line.flag("--keep-going", args.keep_going);
#ifdef REDLOCK_SIM_BREAKS
  line.option("--break", "the name of a mutant", [&args](const std::string& name) {
    args.program += " --break " + name;
    return activate_mutant(name);
  });
#endif
}

struct Mode {
  const char* option;
  bool Arguments::*is_on;
};
constexpr Mode kModes[] = {
    {"--unguarded", &Arguments::unguarded},
    {"--turns", &Arguments::turns},
    {"--several", &Arguments::several},
    {"--ring", &Arguments::ring},
    {"--lists", &Arguments::lists},
    {"--isolation", &Arguments::isolation},
    {"--cluster", &Arguments::cluster},
    {"--restarts", &Arguments::restarts},
    {"--agents", &Arguments::agents},
    {"--libraries", &Arguments::libraries},
    {"--cohorts", &Arguments::cohorts},
    {"--slow", &Arguments::slow},
    {"--contention", &Arguments::contention},
    {"--durable", &Arguments::durable},
    {"--overload", &Arguments::overload},
    {"--adoptions", &Arguments::adoptions},
    {"--breaks", &Arguments::breaks},
    {"--flood", &Arguments::flood},
    {"--resumes", &Arguments::resumes},
    {"--one-shard", &Arguments::one_shard},
    {"--development", &Arguments::development},
    {"--ttls", &Arguments::ttls},
    {"--deletions", &Arguments::deletions},
    {"--routine", &Arguments::routine},
    {"--upkeep", &Arguments::upkeep},
    {"--replicas", &Arguments::replicas},
    {"--only-full-syncs", &Arguments::only_full_syncs},
    {"--restored-count", &Arguments::restored_count},
};

void add_system_options(test::CommandLine& line, Arguments& args) {
  for (const Mode& mode : kModes) line.flag(mode.option, args.*mode.is_on);
  line.number("--settle-percent", args.settle_percent, 0, kMaxNumber);
  line.number("--apart-percent", args.apart_percent, 0, kMaxNumber);
}

void add_shrink_options(test::CommandLine& line, Smaller& smaller) {
  line.number("--nodes", smaller.nodes, 1, 15);
  line.number("--processes", smaller.processes, 1, kMaxNumber);
  line.number("--actors", smaller.actors, 1, kMaxNumber);
  line.number("--names", smaller.names, 1, kMaxNumber);
  line.number("--calls", smaller.calls, 1, kMaxNumber);
  line.option("--until", "a positive number of milliseconds", [&smaller](const std::string& text) {
    const auto until = test::number_between(text, 1, kMaxNumber);
    if (until) smaller.until = core::Millis{static_cast<std::int64_t>(*until)};
    return until.has_value();
  });
  const auto list = [](const std::string& text) { return test::split_at_commas(text == "none" ? "" : text); };
  line.option("--only", "a list",
              [&smaller, list](const std::string& text) { return smaller.only = list(text), true; });
  std::string known = "a list of:";
  for (const auto name : features()) (known += ' ') += name;
  line.option("--without", known, [&smaller, list](const std::string& text) {
    smaller.without = list(text);
    Swarm swarm;
    return smaller.apply(swarm);
  });
}

}  // namespace

Swarm Arguments::drawn(std::uint64_t seed) const {
  if (upkeep) return Swarm::draw_upkeep(seed, agents);
  if (routine) return Swarm::draw_routine(seed, agents);
  auto swarm = ring ? Swarm::draw_ring(seed) : slow ? Swarm::draw_slow(seed) : Swarm::draw(seed);
  if (contention) swarm = Swarm::draw_contention(seed);
  if (overload) swarm = Swarm::draw_overload(seed);
  if (flood) swarm = Swarm::draw_flood(seed);
  if (durable) swarm = Swarm::draw_durable(seed);
  if (several) swarm.use_several_names(seed);
  if (lists) swarm.use_lists(seed);
  if (agents && !libraries) swarm.use_agents(seed);
  if (libraries) swarm.use_libraries(seed);
  if (resumes) swarm.use_resumes(seed);
  if (isolation) swarm.use_isolation(seed);
  if (cluster) swarm.use_cluster(seed);
  if (one_shard) swarm.use_one_shard(seed);
  if (replicas) swarm.use_replicas(seed);
  if (development) swarm.use_trouble_alone(seed, Swarm::Trouble::development);
  if (deletions) swarm.use_trouble_alone(seed, Swarm::Trouble::deletion);
  if (restarts) swarm.use_restarts(seed);
  if (cohorts) swarm.use_cohorts(seed);
  swarm.has_breaks = breaks;
  if (adoptions) swarm.detach_per_million = 500000;
  swarm.changes_ttls = ttls && !swarm.keeps_leases;
  if (ttls && swarm.masters > 0) swarm.nodes = 1;  // only then does a migrating slot renew votes
  if (swarm.changes_ttls) swarm.ttl_low = std::min(swarm.ttl_low, swarm.max_ttl / 8);
  if (unguarded) swarm.guard = false;
  swarm.ignores_partial_syncs = only_full_syncs;
  swarm.restores_link_count = restored_count;
  swarm.check_turns = turns;
  swarm.settle_percent = static_cast<int>(settle_percent);
  swarm.apart_percent = static_cast<int>(apart_percent);
  return swarm;
}

Swarm Arguments::swarm(std::uint64_t seed) const {
  auto swarm = drawn(seed);
  static_cast<void>(smaller.apply(swarm));
  return swarm;
}

std::string Arguments::replay(std::uint64_t seed, const Smaller& with) const {
  std::string line = program + " --seed " + std::to_string(seed);
  for (const Mode& mode : kModes)
    if (this->*mode.is_on) (line += ' ') += mode.option;
  if (settle_percent != 100) line += " --settle-percent " + std::to_string(settle_percent);
  if (apart_percent != 5) line += " --apart-percent " + std::to_string(apart_percent);
  return line + with.flags();
}

std::optional<Arguments> parse(int argc, char** argv) {
  Arguments args;
  const std::string_view path = argv[0];
  args.program = path.substr(path.rfind('/') + 1);
  test::CommandLine line;
  add_run_options(line, args);
  add_system_options(line, args);
  add_shrink_options(line, args.smaller);
  if (const auto error = line.parse({argv + 1, argv + argc})) {
    std::fprintf(stderr, "sim_run: %s\n%s", error->c_str(), kUsage.data());
    return std::nullopt;
  }
  args.one = line.given("--seed");
  return args;
}

}  // namespace redlock::sim
