// The interface of bench_redlock, the program that bench/run starts to measure this library. Options have the
// form `--name value`. The program prints READY when it can begin, and then answers each line of its input.
// bench/README.md describes the options and the modes. Programs that measure other libraries have the same
// interface, so all are timed by the same rules.
//
// A pair means one acquire and its release. The floor is a minimal lock client, whose times are the lower
// bound (floor_worker.h).
#pragma once

#include <string>
#include <vector>

#include "samples.h"

namespace redlock::bench {

struct Arguments {
  // What to run: batch, times, lat, fault, serve, tput, contend, share, arrive, hold, wait, idle.
  std::string mode = "lat";
  // The client to measure. `redlock-async`: AsyncClient with callbacks. `redlock-coroutine`: AsyncClient with
  // co_await. `redlock-blocking`: LockManager, with one thread per worker. `floor`: the minimal client.
  // `floor-checked`: the same with the guard's commands. `floor-threads`: `floor` with a thread per worker,
  // in the mode `times`. `bare-table`, `bare-session`, `bare-row`, `bare-condition`: statements without this
  // library (bare/database.h).
  std::string peer = "redlock-async";
  std::string prefix = "k";
  std::string tls;  // file with the certificate authority; empty: connect without TLS
  std::vector<int> ports;
  // The URL of a single node, such as a database; for the floor, the path of a Unix socket. Then `ports` has
  // no meaning.
  std::string node;
  // Pairs in total. Mode contend: pairs of each worker; mode hold: leases; mode idle: clients.
  int n = 2000;
  int workers = 64;
  int timeout_ms = 0;  // node timeout; 0: the library's default
  int warm = 50;       // pairs to warm up, before READY
  int ttl_ms = 10000;
  int guard = 1;    // 0: disable the library's guard
  int fencing = 0;  // 1: request fencing tokens
  int line = 1;     // 0: retry at intervals instead of using the wait queue
  int strict = 0;   // 1: ClientOptions::strict_order
  int work_us = 0;  // redlock-blocking with several workers: how long each holder sleeps
  int wait_ms = 0;  // mode arrive: how long each request waits for the lock
  int observe = 0;  // mode idle, 1: each client has an observer
};

// If an option is wrong, prints one line that says so and exits with 64.
Arguments parse_arguments(int argc, char** argv);

void print_ready();
// For the modes `lat`, `tput` and `contend`: prints the result as one line of JSON.
void print_result(const Arguments& arguments, const Samples& samples, const Meter& meter);
// For the mode `batch`: prints median acquire and release, CPU time per pair, and the number of pairs.
void print_batch(const Samples& samples, double cpu_us_per_pair);
// For the modes `times`, `share` and `arrive`: prints the duration of each call as one line of JSON.
void print_times(const Samples& samples, double wall_us, double cpu_us);
// For the mode `fault`: prints the times of one pair. `status` is ok, or fail if the lock was not acquired.
void print_operation(int i, const char* status, double acquire_us, double release_us,
                     const std::string& message);
// For the mode `serve`: prints the result of one call. `what` is 'A' for acquire or 'R' for release. The
// arguments are in microseconds, the printed times in nanoseconds.
void print_answer(char what, bool ok, double began_us, double ended_us);

}  // namespace redlock::bench
