// Parses the options of bench_redlock and prints its results. bench/run started this program and waits for
// each line of output, so every line is flushed.
#include "arguments.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>

#include "tests/support/programs/command_line.h"

namespace redlock::bench {

namespace {

constexpr const char* kUsage =
    "usage: bench_redlock [--mode batch|times|lat|fault|serve|tput|contend|share|arrive|hold|wait|idle]\n"
    "       [--peer redlock-async|redlock-coroutine|redlock-blocking|floor|floor-checked|floor-threads|\n"
    "               bare-table|bare-session|bare-row|bare-condition] [--ports P,P,...|--node URL]\n"
    "       [--n N] [--workers N] [--timeout MS] [--warm N] [--ttl MS] [--prefix P] [--guard 0|1] [--line "
    "0|1] [--fencing "
    "0|1]\n"
    "       [--strict 0|1] [--work US] [--wait MS] [--tls CA.PEM]\n";

[[noreturn]] void usage(const std::string& problem) {
  std::fprintf(stderr, "bench_redlock: %s\n%s", problem.c_str(), kUsage);
  std::exit(64);
}

bool read_ports(const std::string& list, std::vector<int>& ports) {
  ports.clear();
  for (const std::string& part : test::split_at_commas(list)) {
    const auto port = test::number_between(part, 0, 65535);
    if (!port) return false;
    ports.push_back(static_cast<int>(*port));
  }
  return !ports.empty();
}

void one_of(const char* name, const std::string& value, const std::vector<std::string>& known) {
  if (std::find(known.begin(), known.end(), value) == known.end())
    usage(std::string(name) + ": unknown: " + value);
}

void check(const Arguments& a) {
  one_of("--mode", a.mode,
         {"batch", "times", "lat", "fault", "serve", "tput", "contend", "share", "arrive", "hold", "wait",
          "idle"});
  one_of("--peer", a.peer,
         {"redlock-async", "redlock-coroutine", "redlock-blocking", "floor", "floor-checked", "floor-threads",
          "bare-table", "bare-session", "bare-row", "bare-condition"});
  const bool bare = a.peer.starts_with("bare-");
  if (bare && (a.mode != "times" || a.workers != 1 || a.node.empty()))
    usage("--peer " + a.peer + ": needs --node, --mode times and --workers 1");
  if (a.peer == "floor-threads" && a.mode != "times") usage("--peer floor-threads: needs --mode times");
  if (a.work_us != 0 && a.peer != "redlock-blocking") usage("--work: only for --peer redlock-blocking");
  if (a.mode == "arrive" && a.peer != "redlock-blocking")
    usage("--mode arrive: only for --peer redlock-blocking");
  if (a.ports.empty() && a.node.empty()) usage("--ports or --node is required");
  if (a.peer.starts_with("floor") && (a.fencing != 0 || !a.tls.empty()))
    usage("--peer floor: supports neither --fencing nor --tls");
  if ((a.mode == "hold" || a.mode == "wait" || a.mode == "idle") && a.peer != "redlock-async")
    usage("--mode " + a.mode + ": only for --peer redlock-async");
}

std::string list(const std::vector<double>& values) {
  std::string text = "[";
  char one[32];
  for (const double value : values) {
    std::snprintf(one, sizeof one, "%s%.1f", text.size() == 1 ? "" : ",", value);
    text += one;
  }
  return text + "]";
}

std::string list(const std::vector<Hold>& holds) {
  std::string text = "[";
  for (const Hold& hold : holds) {
    if (text.size() > 1) text += ',';
    text += list(std::vector{hold.from, hold.until});
  }
  return text + "]";
}

}  // namespace

Arguments parse_arguments(int argc, char** argv) {
  constexpr std::uint64_t kMax = 1'000'000'000;
  Arguments a;
  test::CommandLine line;
  line.text("--mode", a.mode);
  line.text("--peer", a.peer);
  line.text("--prefix", a.prefix);
  line.text("--tls", a.tls);
  line.text("--node", a.node);
  line.option("--ports", "a list of ports",
              [&a](const std::string& text) { return read_ports(text, a.ports); });
  line.number("--n", a.n, 0, kMax);
  line.number("--workers", a.workers, 1, kMax);
  line.number("--warm", a.warm, 0, kMax);
  line.number("--timeout", a.timeout_ms, 0, kMax);
  line.number("--ttl", a.ttl_ms, 0, kMax);
  line.number("--guard", a.guard);
  line.number("--fencing", a.fencing);
  line.number("--line", a.line);
  line.number("--strict", a.strict);
  line.number("--work", a.work_us, 0, kMax);
  line.number("--wait", a.wait_ms, 0, kMax);
  line.number("--observe", a.observe);
  if (const auto error = line.parse({argv + 1, argv + argc})) usage(*error);
  check(a);
  return a;
}

void print_ready() {
  std::puts("READY");
  std::fflush(stdout);
}

void print_result(const Arguments& arguments, const Samples& samples, const Meter& meter) {
  const double wall_s = meter.wall_us() / 1e6;
  const double cpu_s = meter.cpu_us() / 1e6;
  const auto spread = [](const std::vector<double>& v) {
    char text[160];
    std::snprintf(text, sizeof text, R"({"p50":%.1f,"p95":%.1f,"p99":%.1f,"max":%.1f})", percentile(v, 50),
                  percentile(v, 95), percentile(v, 99), percentile(v, 100));
    return std::string(text);
  };
  const bool many = arguments.mode == "tput" || arguments.mode == "contend";
  std::printf(
      R"({"peer":"%s","mode":"%s","ops":%ld,"acq":%s,"rel":%s,"fails":%ld,"errs":%ld,"wall":%.4f,"cpu":%.4f)",
      arguments.peer.c_str(), arguments.mode.c_str(), samples.done, spread(samples.acquire).c_str(),
      spread(samples.release).c_str(), samples.failed, samples.errors, wall_s, cpu_s);
  if (many) std::printf(R"(,"workers":%d,"viol":%ld)", arguments.workers, count_violations(samples.holds));
  std::puts("}");
  std::fflush(stdout);
}

void print_batch(const Samples& samples, double cpu_us_per_pair) {
  std::printf("%.2f %.2f %.2f %zu\n", percentile(samples.acquire, 50), percentile(samples.release, 50),
              cpu_us_per_pair, samples.acquire.size());
  std::fflush(stdout);
}

void print_times(const Samples& samples, double wall_us, double cpu_us) {
  std::printf(R"({"ops":%ld,"failed":%ld,"errors":%ld,"wall_us":%.0f,"cpu_us":%.0f,)"
              R"("acquire_us":%s,"release_us":%s,"held_us":%s})"
              "\n",
              samples.done, samples.failed, samples.errors, wall_us, cpu_us, list(samples.acquire).c_str(),
              list(samples.release).c_str(), list(samples.holds).c_str());
  std::fflush(stdout);
}

void print_operation(int i, const char* status, double acquire_us, double release_us,
                     const std::string& message) {
  std::printf("OP %d %s %.1f %.1f %s\n", i, status, acquire_us, release_us, message.c_str());
  std::fflush(stdout);
}

void print_answer(char what, bool ok, double began_us, double ended_us) {
  std::printf("%c %d %.0f %.0f\n", what, ok ? 1 : 0, began_us * 1e3, ended_us * 1e3);
  std::fflush(stdout);
}

}  // namespace redlock::bench
