// Each numeric bound is a row of a table, with its option, its field, its maximum and its help text.
#include "tests/model/search/options.h"

#include <algorithm>
#include <cstdio>
#include <iterator>
#include <sstream>
#include <vector>

#include "lock/core/base/assert.h"
#include "tests/support/programs/command_line.h"

namespace redlock::search {
namespace {

struct Number {
  const char* option;
  std::uint8_t Bounds::*to;
  std::uint8_t max;
  const char* help;
};
constexpr Number kNumbers[] = {
    {"--watchdogs", &Bounds::watchdogs, 3, "number of clients that extend their leases: A, then B"},
    {"--readers", &Bounds::readers, 7, "clients that only read: the sum of 1 for A, 2 for B, 4 for C"},
    {"--nodes", &Bounds::nodes, kMaxNodes, "number of nodes; default 3"},
    {"--stay-ticks", &Bounds::stay_ticks, 99, "how long a node keeps a queue entry"},
    {"--hushes", &Bounds::lost_subscriptions, 9, "subscriptions that end and lose their hand-over messages"},
    {"--echoes", &Bounds::echoes, 9, "hand-over messages that arrive twice"},
    {"--deaths", &Bounds::deaths, 2, "clients that die while they wait or hold"},
    {"--cancels", &Bounds::cancels, 9, "clients that stop waiting"},
    {"--passes", &Bounds::passes, 9, "releases while another caller of the same client waits"},
    {"--ticks", &Bounds::ticks, 30, "length of a run in ticks of 2 ms; a key lives for 5"},
    {"--breaks", &Bounds::breaks, 9, "connections that break"},
    {"--timeouts", &Bounds::timeouts, 9, "votes that time out"},
    {"--losses", &Bounds::losses, 9, "losses of data on a single node"},
    {"--outages", &Bounds::outages, 3, "times that all nodes lose their data at once"},
    {"--alarms", &Bounds::alarms, 9, "times that a third party makes a node settle without need"},
    {"--jumps", &Bounds::jumps, 9, "times that a node's clock jumps forward"},
    {"--jump-ticks", &Bounds::jump_ticks, 9, "how far it jumps, in ticks"},
    {"--looks", &Bounds::verifications, 9, "verifications by the clients themselves"},
    {"--silent", &Bounds::silent, 3, "clients that were idle for an hour: the sum of 1 for A, 2 for B"},
    {"--settle-ticks", &Bounds::settle_ticks, 9, "how long a node settles; the right value is 4"},
};

struct Flag {
  const char* option;
  bool Bounds::*to;
  const char* help;
};
constexpr Flag kFlags[] = {
    {"--guard", &Bounds::guard, "use the guard"},
    {"--line", &Bounds::wait_queue, "A and B use the wait queue"},
    {"--held", &Bounds::held, "A holds the lock from the start"},
    {"--promises-more", &Bounds::promises_more,
     "broken on purpose: a key that is handed over lives a tick less"},
    {"--repaired-at-once", &Bounds::repaired_at_once,
     "a third party makes a node settle when it loses its data, not later"},
    {"--keep", &Bounds::keep, "clients never release; leases expire"},
    {"--alone", &Bounds::alone, "no third party makes nodes settle"},
    {"--prompt", &Bounds::prompt, "clients get answers at once that can only help them"},
    {"--apart", &Bounds::apart, "other steps may come between a vote and its check"},
    {"--restart-shorter", &Bounds::restart_shorter, "broken on purpose: settling again ends sooner"},
    {"--first-share-ends-all", &Bounds::first_share_ends_all,
     "broken on purpose: one reader's end is the end of all"},
    {"--unread", &Bounds::unread, "broken on purpose, with --silent: idle clients read no clocks"},
    {"--check-first", &Bounds::check_first,
     "broken on purpose, with --apart: the check comes before the vote"},
};

constexpr const char* kKinds[kLossKinds] = {"restart", "resync", "flush"};

bool read_calls(const std::string& text, Bounds& bounds) {
  const auto counts = test::split_at_commas(text);
  if (counts.size() > bounds.calls.size() || text.ends_with(',')) return false;
  bounds.calls = {};
  for (std::size_t client = 0; client < counts.size(); ++client) {
    const auto count = test::number_between(counts[client], 0, 3);
    if (!count) return false;
    bounds.calls[client] = static_cast<std::uint8_t>(*count);
  }
  return bounds.calls[0] > 0;
}

bool read_loss_kinds(const std::string& text, Bounds& bounds) {
  bounds.loss_kinds = 0;
  for (const std::string& name : test::split_at_commas(text)) {
    const auto kind = std::find(std::begin(kKinds), std::end(kKinds), name) - std::begin(kKinds);
    if (kind == kLossKinds) return false;
    bounds.loss_kinds |= bit(static_cast<LossKind>(kind));
  }
  return true;
}

bool read_options(const std::vector<std::string>& arguments, Options& options) {
  Bounds& bounds = options.bounds;
  test::CommandLine line;
  for (const auto& number : kNumbers) line.number(number.option, bounds.*number.to, 0, number.max);
  for (const auto& flag : kFlags) line.flag(flag.option, bounds.*flag.to);
  line.option("--calls", "numbers up to 3 for A (at least 1), B and C, such as 1,1,0",
              [&](const std::string& text) { return read_calls(text, bounds); });
  line.option("--loss-kinds", "a comma-separated list of restart, resync and flush",
              [&](const std::string& text) { return read_loss_kinds(text, bounds); });
  line.flag("--mended-at-once", bounds.repaired_at_once);  // its former name
  line.text("--space", options.space);
  line.number("--most", options.max_states, 0, 4000000000U);
  line.flag("--plain", options.guarded, false);
  line.flag("--guarded", options.plain, false);
  line.flag("--quick", options.quick);
  line.flag("--list", options.list);
  line.flag("--progress", options.progress);
  line.flag("--expect-violation", options.expect_violation);
  line.flag("--help", options.help);
#ifdef REDLOCK_SIM_BREAKS
  line.option("--break", "the name of a mutant", activate_mutant);
#endif
  if (const auto error = line.parse(arguments)) {
    std::fprintf(stderr, "search: %s; see --help\n", error->c_str());
    return false;
  }
  const auto given = [&](const auto& bound) { return line.given(bound.option); };
  options.own_bounds = std::ranges::any_of(kNumbers, given) || std::ranges::any_of(kFlags, given) ||
                       line.given("--calls") || line.given("--loss-kinds") || line.given("--mended-at-once");
  return true;
}

}  // namespace

bool parse(int argc, char** argv, Options& options) {
  return read_options({argv + 1, argv + argc}, options);
}

Bounds bounds_of(const char* text) {
  std::istringstream in(text);
  Options options;
  REDLOCK_ASSERT(read_options({std::istream_iterator<std::string>(in), {}}, options));
  return options.bounds;
}

void print_help() {
  std::puts(
      "usage: search [--quick | --plain | --guarded | --space NAME] [--expect-violation]\n"
      "       search BOUND... [--expect-violation]\n\n"
      "Visits every order of events that clients and nodes can have within bounds. Without arguments it\n"
      "searches the spaces of the daily test. The exit code is 1 if two clients hold one lock, or if the\n"
      "size of a space differs from the recorded one.\n\n"
      "  --list              list the spaces with their bounds\n"
      "  --space NAME        search only this space\n"
      "  --quick             search only the small spaces, for sanitizers\n"
      "  --plain, --guarded  search only the spaces without the guard, or only those with it\n"
      "  --expect-violation  succeed at the first two holders, and fail without any; do not compare sizes\n"
      "  --progress          show the progress on stderr, for a terminal\n"
      "  --most N            stop after N states; each takes 24 to 40 bytes\n\n"
      "Bounds; together with --space, --quick, --plain or --guarded they change the bounds of those spaces:\n"
      "  --calls A,B[,C]     how often each client calls; C gets answers at once and never releases");
  std::puts("  --loss-kinds LIST   some of restart, resync, flush; default: all");
  for (const auto& number : kNumbers) std::printf("  %-18s  %s\n", number.option, number.help);
  for (const auto& flag : kFlags) std::printf("  %-18s  %s\n", flag.option, flag.help);
}

std::string to_string(const Bounds& bounds) {
  const Bounds defaults{.ticks = 0};
  std::string out = "--calls " + std::to_string(bounds.calls[0]);
  for (std::size_t c = 1; c < kMaxClients; ++c)
    if (c == 1 || bounds.calls[c] > 0) out += ',' + std::to_string(bounds.calls[c]);
  for (const auto& number : kNumbers)
    if (bounds.*number.to != defaults.*number.to)
      out += std::string(" ") + number.option + ' ' + std::to_string(bounds.*number.to);
  for (const auto& flag : kFlags)
    if (bounds.*flag.to) out += std::string(" ") + flag.option;
  if (bounds.losses + bounds.outages == 0 || bounds.loss_kinds == defaults.loss_kinds) return out;
  out += " --loss-kinds ";
  bool first = true;
  for (int kind = 0; kind < kLossKinds; ++kind) {
    if ((bounds.loss_kinds & bit(static_cast<LossKind>(kind))) == 0) continue;
    out += (first ? "" : ",") + std::string(kKinds[kind]);
    first = false;
  }
  return out;
}

}  // namespace redlock::search
