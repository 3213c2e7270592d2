// bench_latency: an uncontended lock and a hot lock on real nodes, as a Google Benchmark program. Each
// iteration acquires and releases one lock. bench/gbench starts the nodes and passes their ports. The exit
// code is 1 if a lock was refused or had two holders.
#include <benchmark/benchmark.h>
#include <hiredis/hiredis.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <cstring>
#include <limits>
#include <memory>
#include <string>

#include "async_worker.h"
#include "crowd.h"
#include "floor_worker.h"
#include "manager_worker.h"

namespace redlock::bench {

namespace {

bool has_failed = false;

// Google Benchmark only prints the error, and would exit with 0.
void fail(benchmark::State& state, const char* error) {
  has_failed = true;
  state.SkipWithError(error);
}

// Returns NaN if the node does not report its CPU time.
double node_cpu_micros(int port) {
  constexpr double kUnknown = std::numeric_limits<double>::quiet_NaN();
  const std::unique_ptr<redisContext, decltype(&redisFree)> node(redisConnect("127.0.0.1", port), redisFree);
  if (!node || node->err != 0) return kUnknown;
  const std::unique_ptr<redisReply, decltype(&freeReplyObject)> info(
      static_cast<redisReply*>(redisCommand(node.get(), "INFO cpu")), freeReplyObject);
  if (!info || info->type != REDIS_REPLY_STRING) return kUnknown;
  const auto seconds = [&](const char* field) {
    const char* found = std::strstr(info->str, field);
    return found == nullptr ? kUnknown : std::atof(found + std::strlen(field));
  };
  return (seconds("used_cpu_user:") + seconds("used_cpu_sys:")) * 1e6;
}

double mean_node_cpu_micros(const Arguments& a) {
  double total = 0;
  for (const int port : a.ports) total += node_cpu_micros(port);
  return total / static_cast<double>(a.ports.size());
}

// `node_cpu` is the result of mean_node_cpu_micros() before the first iteration.
void report(benchmark::State& state, const Arguments& a, const Samples& samples, double node_cpu) {
  if (samples.failed + samples.errors != 0) return fail(state, "a lock was not granted");
  if (count_violations(samples.holds) != 0)
    return fail(state, "a lock had two holders, or a fencing token did not increase");
  state.counters["node_cpu_us"] = {mean_node_cpu_micros(a) - node_cpu, benchmark::Counter::kAvgIterations};
  state.counters["acquire_p50_us"] = percentile(samples.acquire, 50);
  state.counters["acquire_p99_us"] = percentile(samples.acquire, 99);
}

// `lock_once` records its result in `samples`.
template <class LockOnce>
void measure(benchmark::State& state, const Arguments& a, Samples& samples, LockOnce lock_once) {
  for (int i = 0; i < a.warm; ++i) lock_once();
  samples = {};
  const double node_cpu = mean_node_cpu_micros(a);
  for ([[maybe_unused]] auto iteration : state) lock_once();
  report(state, a, samples, node_cpu);
}

template <class Worker>
void on_event_loop(benchmark::State& state, const Arguments& a) {
  typename Worker::Side side(a);
  Samples samples;
  Crowd<Worker> crowd(side, a, false, samples);
  measure(state, a, samples, [&] { crowd.run(1); });
}

void with_manager(benchmark::State& state, const Arguments& a) {
  auto manager = LockManager::create(client_options(a));
  if (!manager) give_up(manager.error());
  const auto options = acquire_options(a, std::chrono::milliseconds{0});
  Samples samples;
  measure(state, a, samples, [&] {
    const double began = micros_now();
    if (auto lease = manager->acquire(a.prefix, options)) {
      samples.acquire.push_back(micros_now() - began);
      lease->release();
    } else {
      ++samples.failed;
    }
  });
}

// The workers share the iterations equally, so the time of one is the interval between two grants.
void hot_lock(benchmark::State& state, const Arguments& a) {
  auto manager = make_manager(a);
  WorkerThreads threads(a.workers);
  run_threads(threads, manager, a, 2, true);
  const auto pairs = (state.max_iterations + a.workers - 1) / a.workers;
  Samples samples;
  const double node_cpu = mean_node_cpu_micros(a);
  while (state.KeepRunningBatch(pairs * a.workers))
    samples = run_threads(threads, manager, a, static_cast<int>(pairs), true,
                          std::numeric_limits<double>::infinity());
  state.SetItemsProcessed(samples.done);
  report(state, a, samples, node_cpu);
}

void add(const std::string& name, void (*function)(benchmark::State&, const Arguments&), const Arguments& a) {
  const auto run = [=](benchmark::State& state) {
    // The previous run may have disconnected before a slow node saw its last release, so use a new name.
    static int runs = 0;
    Arguments own = a;
    own.prefix += std::to_string(getpid()) + "-" + std::to_string(++runs) + "-";
    function(state, own);
  };
  benchmark::RegisterBenchmark(name.c_str(), run)->UseRealTime()->Unit(benchmark::kMicrosecond);
}

void add_uncontended(Arguments defaults) {
  defaults.workers = 1;
  Arguments fenced = defaults;
  fenced.fencing = 1;
  Arguments unguarded = defaults;
  unguarded.guard = 0;
  add("baseline", on_event_loop<FloorWorker>, defaults);
  add("LockManager", with_manager, defaults);
  add("AsyncClient", on_event_loop<AsyncWorker>, defaults);
  add("AsyncClient/fenced", on_event_loop<AsyncWorker>, fenced);
  add("AsyncClient/unguarded", on_event_loop<AsyncWorker>, unguarded);
}

void add_hot(Arguments defaults, const std::string& name, int work_us) {
  defaults.work_us = work_us;
  Arguments fenced = defaults;
  fenced.fencing = 1;
  Arguments strict = defaults;
  strict.strict = 1;
  add(name, hot_lock, defaults);
  add(name + "/fenced", hot_lock, fenced);
  add(name + "/strict_order", hot_lock, strict);
}

}  // namespace

}  // namespace redlock::bench

int main(int argc, char** argv) {
  std::signal(SIGPIPE, SIG_IGN);
  benchmark::Initialize(&argc, argv);
  const auto arguments = redlock::bench::parse_arguments(argc, argv);
  redlock::bench::add_uncontended(arguments);
  redlock::bench::add_hot(arguments, "hot/0ms", 0);
  redlock::bench::add_hot(arguments, "hot/1ms", 1000);
  if (benchmark::RunSpecifiedBenchmarks() == 0) return 64;
  return redlock::bench::has_failed ? 1 : 0;
}
