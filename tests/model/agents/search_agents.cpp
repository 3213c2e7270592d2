// Searches all runs of stage.h with up to a number of deviations, for each pair of commands that two agents
// may get at the same time. See docs/internals/simulation.md.
//
//   search_agents DEVIATIONS [--break MUTANT]     with a mutant, the model checker must find a fault
//   search_agents HISTORY [--break MUTANT]        runs one history (histories.h) instead, or all "histories"
//   search_agents HISTORY --trace                 also prints its events
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <string>
#include <vector>

#include "lock/core/base/fields.h"
#include "tests/model/agents/histories.h"
#include "tests/model/agents/stage.h"

namespace redlock::agents {
namespace {

using namespace std::chrono_literals;
using verify::Command;

Command command(Command::Kind kind, const char* value, const char* next = "", verify::TrueTime ttl = 10s) {
  return {kind, {}, "n", value, next, ttl};
}

// Each client reads the lock afterwards, so that a change that was lost, or made twice, shows.
std::vector<Play> plays() {
  using Kind = Command::Kind;
  const Command take = command(Kind::take, "a");
  const Command get = command(Kind::get, "");
  const Command release = command(Kind::release, "a");
  const Command other_take = command(Kind::take, "c");
  std::vector<Play> all;
  for (const Command& second : {other_take, get, release}) all.push_back({{}, {take, get}, {second, get}});
  for (const Command& first :
       {command(Kind::extend, "a", "b"), command(Kind::extend, "a", "a", 1ms), release})
    for (const Command& second : {other_take, get, release, command(Kind::extend, "a", "c")})
      all.push_back({{take}, {first, get}, {second, get}});
  // The margin of these locks lies beyond max_ttl.
  const Command longest_take = command(Kind::take, "a", "", 30s);
  const Command lengthen = command(Kind::extend, "a", "b", 30s);
  const Command shorten = command(Kind::extend, "a", "c", 1s);
  for (const Command& second : {command(Kind::take, "c", "", 30s), get, release})
    all.push_back({{}, {longest_take, get}, {second, get}});
  for (const Command& second : {get, release, shorten}) all.push_back({{take}, {lengthen, get}, {second}});
  for (const Command& first : {get, release, lengthen})
    for (const Command& second : {other_take, shorten}) all.push_back({{}, {first}, {second}, true});
  return all;
}

struct Search {
  std::size_t max = 0;
  unsigned long long runs = 0;

  // Returns whether all runs are right that begin with these deviations.
  bool explore(const Play& play, std::vector<Deviation>& deviations) {
    ++runs;
    const Performance done = perform(play, deviations);
    if (!done.violations.empty()) {
      for (const Deviation& one : deviations)
        std::printf("deviation %d at step %zu\n", static_cast<int>(one.kind), one.step);
      std::puts(done.violations.front().c_str());
      return false;
    }
    for (std::size_t step = deviations.empty() ? 0 : deviations.back().step + 1;
         step < done.steps && deviations.size() < max; ++step)
      for (int kind = 0; kind < Deviation::kKinds; ++kind) {
        deviations.push_back({step, static_cast<Deviation::Kind>(kind)});
        if (!explore(play, deviations)) return false;
        deviations.pop_back();
      }
    return true;
  }

  // A run beyond the reach of the model checker: one agent finds its change refused, and then the other agent
  // completes it.
  bool try_rare_run() {
    using enum Deviation::Kind;
    const Command get = command(Command::Kind::get, "");
    const Play play{{command(Command::Kind::take, "a")},
                    {command(Command::Kind::extend, "a", "b"), get},
                    {command(Command::Kind::extend, "a", "c"), get}};
    std::vector<Deviation> deviations{{0, overtaken}, {1, stalled},    {9, stalled},  {16, overtaken},
                                      {17, cut},      {18, stalled},   {19, stalled}, {24, overtaken},
                                      {25, stalled},  {26, overtaken}, {31, stalled}};
    return explore(play, deviations);
  }
};

}  // namespace
}  // namespace redlock::agents

int main(int argc, char** argv) {
  using namespace redlock;
  const std::vector<std::string> arguments(argv + 1, argv + argc);
  const auto max = arguments.empty() ? std::nullopt : core::parse_number<std::size_t>(arguments[0]);
  const auto histories = agents::histories_named(arguments.empty() ? "" : arguments[0]);
  if (!max && histories.empty()) {
    std::fputs("usage: search_agents DEVIATIONS | HISTORY | histories\n", stderr);
    return 64;
  }
  bool must_find = false;
#ifdef REDLOCK_SIM_BREAKS
  must_find = std::ranges::count(arguments, "--break") > 0;
  if (must_find && !activate_mutant(arguments.back())) return 64;
#endif
  const bool prints_trace = std::ranges::count(arguments, "--trace") > 0;
  if (!max) return agents::run_histories(histories, prints_trace) == must_find ? 1 : 0;
  agents::Search search{*max};
  if (!search.try_rare_run()) return must_find ? 0 : 1;
  for (const agents::Play& play : agents::plays())
    if (std::vector<agents::Deviation> none; !search.explore(play, none)) return must_find ? 0 : 1;
  std::printf("%llu runs without a fault\n", search.runs);
  return must_find ? 1 : 0;
}
