// Measures the bare statements. Each client is a process with one connection.
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <iostream>
#include <string>

#include "arguments.h"
#include "bare/database.h"
#include "loop_peer.h"

namespace redlock::bench {

namespace {

using Numbers = std::vector<std::size_t>;

Numbers prepare(BareDatabase& database, const std::vector<BareStatement>& statements) {
  Numbers numbers;
  for (const auto& statement : statements) numbers.push_back(database.prepare(statement));
  return numbers;
}

bool execute(BareDatabase& database, const std::vector<BareStatement>& statements, const Numbers& numbers) {
  bool worked = true;
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    const long result = database.execute(numbers[i]);
    worked = worked && (result > 0 || statements[i].values.empty());
  }
  return worked;
}

}  // namespace

std::vector<BareDriver>& bare_drivers() {
  static std::vector<BareDriver> drivers;
  return drivers;
}

void bare_failure(const std::string& text) {
  std::fprintf(stderr, "bench_redlock: %s\n", text.c_str());
  std::exit(70);
}

int run_bare_peer(const Arguments& a) {
  const auto url = parse_node_url(a.node);
  if (!url) bare_failure(url.error());
  const auto driver = std::find_if(bare_drivers().begin(), bare_drivers().end(),
                                   [&](const auto& one) { return one.transport == url->transport; });
  if (driver == bare_drivers().end()) bare_failure("built without the client library for " + a.node);
  const BareWork work = driver->work(a.peer.substr(a.peer.find('-') + 1), a.prefix);
  if (work.acquire.empty()) bare_failure(a.peer + ": this database has nothing like it");

  const auto database = driver->connect(*url);
  const std::string row = "INSERT INTO bench_rows VALUES ('" + a.prefix + "', NULL, 0, 0, 1000000000)";
  database->execute(database->prepare({row}));
  const Numbers acquire = prepare(*database, work.acquire);
  const Numbers release = prepare(*database, work.release);
  const auto run = [&](int pairs) {
    Samples samples;
    const double give_up = micros_now() + kMaxRunMicros;
    for (int i = 0; i < pairs && micros_now() < give_up; ++i) {
      const double began = micros_now();
      const bool acquired = execute(*database, work.acquire, acquire);
      const double held = micros_now();
      const bool released = execute(*database, work.release, release);
      const double ended = micros_now();
      if (!acquired || !released) {
        ++samples.failed;
        continue;
      }
      samples.acquire.push_back(held - began);
      samples.release.push_back(ended - held);
      ++samples.done;
    }
    return samples;
  };

  run(a.warm);
  print_ready();
  for (std::string line; std::getline(std::cin, line);) {
    const Meter meter;
    const Samples samples = run(std::atoi(line.c_str()));
    print_times(samples, meter.wall_us(), meter.cpu_us());
  }
  return 0;
}

}  // namespace redlock::bench
