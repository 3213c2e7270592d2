// The library's core (src/lock/core) must not use clocks, threads or random numbers. This file uses all of
// them, to test that check.cmake reports each one.
#include <pthread.h>
#include <time.h>

#include <chrono>
#include <random>

long uses_a_clock() {
  timespec now{};
  clock_gettime(CLOCK_MONOTONIC, &now);
  pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
  pthread_mutex_lock(&mutex);
  std::random_device chance;
  return std::chrono::steady_clock::now().time_since_epoch().count() + now.tv_sec +
         static_cast<long>(chance());
}
