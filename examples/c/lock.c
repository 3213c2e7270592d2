// Works under a lock for a moment, through the C interface: lock NODES NAME
#include <inttypes.h>
#include <redlock/c.h>
#include <stdio.h>
#include <string.h>

static int fail(redlock_manager manager) {
  fprintf(stderr, "%s\n", redlock_message());
  redlock_close(manager);
  return 1;
}

int main(int argc, char** argv) {
  if (argc != 3) {
    fprintf(stderr, "usage: lock NODES NAME\n");
    return 64;
  }
  const redlock_setting settings[] = {{"nodes", argv[1]}};
  redlock_manager manager = 0;
  if (redlock_open(settings, 1, &manager) != REDLOCK_OK) return fail(manager);

  const redlock_name name = {argv[2], strlen(argv[2])};
  const redlock_options options = {.size = sizeof options, .wait_ms = 1000, .fencing = 1};
  redlock_lock lock = 0;
  uint64_t token = 0;
  if (redlock_acquire_blocking(manager, &name, 1, &options, &lock, &token) != REDLOCK_OK)
    return fail(manager);

  int64_t left_ms = 0;
  for (int step = 0; step < 3; ++step) {
    if (redlock_valid_for(manager, lock, &left_ms) != REDLOCK_OK || left_ms == 0) break;  // the lock is lost
    printf("working with token %" PRIu64 ", safe for %" PRId64 " ms\n", token, left_ms);
  }
  if (redlock_release_blocking(manager, lock) != REDLOCK_OK) return fail(manager);
  redlock_close(manager);
  if (left_ms == 0) fprintf(stderr, "the lock is lost\n");
  return left_ms == 0;
}
