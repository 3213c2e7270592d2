// The command line of sim_run, the simulator's program. Variants of this program contain deliberate mistakes,
// to test that the simulator finds them. They take the same arguments.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "tests/model/sim/shrink.h"

namespace redlock::sim {

struct Arguments {
  std::string program;  // the beginning of each replay command: the program's name, and --break N if given
  std::uint64_t from = 1;
  std::uint64_t count = 1000;
  // sim_run tries every `stride`-th seed. So several processes can run at once, each with other seeds.
  std::uint64_t stride = 1;
  // The run ends after this many seconds, even if it has not tried `count` seeds. 0 means no limit.
  std::uint64_t seconds = 0;
  // If empty, no seed may break a rule. Otherwise the run succeeds only if some seed breaks this rule of
  // docs/internals/protocol.md, such as S1, or `any` rule.
  std::string expect;
  bool one = false;
  bool trace = false;
  bool shrink = false;
  bool keep_going = false;

  // ---- changes to the simulated system, whose other properties the seed decides (swarm.h)
  bool unguarded = false;
  bool turns = false;
  bool slow = false;     // a majority is slow but never fails
  bool several = false;  // some callers take several locks at once
  bool ring = false;     // ten callers in a ring: each takes two neighbouring locks
  bool durable = false;
  bool contention = false;  // many processes compete, and their progress is measured
  bool flood = false;       // requests for new names arrive faster than the nodes can execute them
  bool routine = false;     // routine operation, in which no rule has an exemption
  bool upkeep = false;      // the same, with failovers behind a name, stale Sentinels and corrected clocks
  bool replicas = false;    // each node has replicas, and may fail over
  bool only_full_syncs = false;  // see Swarm::ignores_partial_syncs
  bool restored_count = false;   // see Swarm::restores_link_count
  bool overload = false;         // requests arrive faster than they can be served
  bool restarts = false;
  bool adoptions = false;
  bool breaks = false;
  bool cohorts = false;  // many callers of a process want the same lock
  bool one_shard = false;
  bool deletions = false;
  bool ttls = false;
  bool development = false;
  bool cluster = false;    // the nodes are slots of a cluster
  bool lists = false;      // clients with different lists of nodes, and nodes that are replaced
  bool isolation = false;  // misconfigured clients, a bad node and an operator
  bool agents = false;     // most processes are agents
  bool libraries = false;  // and their clients do what lock libraries do
  bool resumes = false;    // or move between agents with resumable requests
  std::uint64_t settle_percent = 100;
  std::uint64_t apart_percent = 5;
  Smaller smaller;  // leaves out parts of the run, to shorten its history (shrink.h)

  // Returns the system that `seed` simulates, with the changes above. Ignores `smaller`, so no part is left
  // out.
  [[nodiscard]] Swarm drawn(std::uint64_t seed) const;
  // Returns the same system without the parts that `smaller` leaves out.
  [[nodiscard]] Swarm swarm(std::uint64_t seed) const;
  // Returns the command line that runs `seed` again. `with` says which parts of the run are left out.
  [[nodiscard]] std::string replay(std::uint64_t seed, const Smaller& with) const;
};

// Prints an error to stderr and returns nothing if the arguments are invalid.
std::optional<Arguments> parse(int argc, char** argv);

}  // namespace redlock::sim
