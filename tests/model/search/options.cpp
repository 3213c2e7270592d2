// Each numeric bound is a row of a table, with its option, its field, its maximum and its help text.
#include "tests/model/search/options.h"

#include <cstdio>
#include <cstdlib>
#include <sstream>
#include <string_view>
#include <vector>

#include "lock/core/base/assert.h"

namespace redlock::search {
namespace {

struct Number {
  const char* option;
  std::uint8_t Bounds::*to;
  int most;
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
    {"--ticks", &Bounds::ticks, 30, "length of the search in ticks of 2 ms; a key lives for 5"},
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

bool wrong(std::string_view option, const char* what) {
  std::fprintf(stderr, "search: %.*s: %s\n", static_cast<int>(option.size()), option.data(), what);
  return false;
}

bool read(const char* text, std::uint64_t most, std::uint64_t& to) {
  char* end = nullptr;
  to = std::strtoull(text, &end, 10);
  return end != text && *end == '\0' && *text != '-' && to <= most;
}

bool parse_calls(const char* text, Bounds& bounds) {
  bounds.calls = {};
  for (auto& calls : bounds.calls) {
    if (*text < '0' || *text > '3')
      return wrong("--calls", "needs numbers up to 3 for A, B and C, such as 1,1,0");
    calls = static_cast<std::uint8_t>(*text++ - '0');
    if (*text == '\0') return bounds.calls[0] > 0 || wrong("--calls", "A must call at least once");
    if (*text++ != ',') break;
  }
  return wrong("--calls", "needs numbers up to 3 for A, B and C, such as 1,1,0");
}

bool parse_kinds(std::string_view text, Bounds& bounds) {
  bounds.loss_kinds = 0;
  while (!text.empty()) {
    const auto word = text.substr(0, text.find(','));
    int kind = 0;
    while (kind < kLossKinds && word != kKinds[kind]) ++kind;
    if (kind == kLossKinds)
      return wrong("--loss-kinds", "needs a list of restart, resync and flush, with commas");
    bounds.loss_kinds |= bit(static_cast<LossKind>(kind));
    text.remove_prefix(word.size() == text.size() ? word.size() : word.size() + 1);
  }
  return true;
}

// Returns 1 for a valid bound, -1 for an invalid one, and 0 if the option is not a bound. `value` is the next
// argument, or null.
int parse_bound(std::string_view word, const char* value, Bounds& bounds, int& used) {
  for (const auto& flag : kFlags) {
    if (word == flag.option) return bounds.*flag.to = true, 1;
  }
  const bool calls = word == "--calls";
  const bool kinds = word == "--loss-kinds";
  for (const auto& number : kNumbers) {
    if (word != number.option) continue;
    std::uint64_t read_to = 0;
    if (value == nullptr || !read(value, static_cast<std::uint64_t>(number.most), read_to))
      return wrong(word, ("needs a number up to " + std::to_string(number.most)).c_str()), -1;
    bounds.*number.to = static_cast<std::uint8_t>(read_to);
    return used = 1, 1;
  }
  if (!calls && !kinds) return 0;
  if (value == nullptr) return wrong(word, "needs a value"), -1;
  used = 1;
  return (calls ? parse_calls(value, bounds) : parse_kinds(value, bounds)) ? 1 : -1;
}

}  // namespace

bool parse(int argc, char** argv, Options& options) {
  for (int i = 1; i < argc; ++i) {
    const std::string_view word = argv[i];
    const char* value = i + 1 < argc ? argv[i + 1] : nullptr;
    int used = 0;
    const int bound = parse_bound(word, value, options.bounds, used);
    if (bound < 0) return false;
    i += used;
    if (bound > 0) {
      options.own_bounds = true;
    } else if (word == "--space") {
      if (value == nullptr) return wrong(word, "needs a name; --list shows them");
      options.space = argv[++i];
    } else if (word == "--most") {
      if (value == nullptr || !read(value, 4000000000U, options.most_states))
        return wrong(word, "needs a number up to 4000000000");
      ++i;
#ifdef REDLOCK_SIM_BREAKS
    } else if (word == "--break") {
      if (value == nullptr || !redlock::activate_mutant(value))
        return wrong(word, "needs the name of a mutant");
      ++i;
#endif
    } else if (word == "--plain") {
      options.guarded = false;
    } else if (word == "--guarded") {
      options.plain = false;
    } else if (word == "--quick") {
      options.quick = true;
    } else if (word == "--list") {
      options.list = true;
    } else if (word == "--progress") {
      options.progress = true;
    } else if (word == "--expect-violation") {
      options.expect_violation = true;
    } else if (word == "--help") {
      options.help = true;
    } else {
      return wrong(word, "unknown option; --help lists them");
    }
  }
  return true;
}

Bounds bounds_of(const char* text) {
  std::vector<std::string> words{"search"};
  std::istringstream in(text);
  for (std::string word; in >> word;) words.push_back(word);
  std::vector<char*> argv;
  for (auto& word : words) argv.push_back(word.data());
  Options options;
  REDLOCK_ASSERT(parse(static_cast<int>(argv.size()), argv.data(), options));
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
  const Bounds least{.ticks = 0};
  std::string out = "--calls " + std::to_string(bounds.calls[0]);
  for (std::size_t c = 1; c < kMaxClients; ++c)
    if (c == 1 || bounds.calls[c] > 0) out += ',' + std::to_string(bounds.calls[c]);
  for (const auto& number : kNumbers)
    if (bounds.*number.to != least.*number.to)
      out += std::string(" ") + number.option + ' ' + std::to_string(bounds.*number.to);
  for (const auto& flag : kFlags)
    if (bounds.*flag.to) out += std::string(" ") + flag.option;
  if (bounds.losses + bounds.outages == 0 || bounds.loss_kinds == least.loss_kinds) return out;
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
