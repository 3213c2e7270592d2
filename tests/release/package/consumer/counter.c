// Counts under a lock from several threads, with the blocking calls of the C interface.
//   usage: counter NODES
#include <pthread.h>
#include <redlock/c.h>
#include <stdio.h>
#include <stdlib.h>

enum { kThreads = 4, kRounds = 100 };

static redlock_manager manager;
static int counter;

static void* count(void* unused) {
  const redlock_name name = {"counter", 7};
  const redlock_options options = {.size = sizeof options, .wait_ms = REDLOCK_WAIT_FOREVER};
  for (int round = 0; round < kRounds; ++round) {
    redlock_lock lock;
    if (redlock_acquire_blocking(manager, &name, 1, &options, &lock, NULL) != REDLOCK_OK) abort();
    ++counter;
    redlock_release_blocking(manager, lock);
  }
  return unused;
}

int main(int argc, char** argv) {
  const redlock_setting nodes = {"nodes", argv[argc - 1]};
  if (redlock_open(&nodes, 1, &manager) != REDLOCK_OK) return 1;
  pthread_t threads[kThreads];
  for (int i = 0; i < kThreads; ++i) pthread_create(&threads[i], NULL, count, NULL);
  for (int i = 0; i < kThreads; ++i) pthread_join(threads[i], NULL);
  printf("%d\n", counter);
  return redlock_close(manager);
}
