// Acquires the lock "job", and exits. Each further argument adds a step, in the order given:
//   handler   register an exit handler that releases the lock, and prints the statuses
//   openssl   use OpenSSL, which then registers an exit handler of its own
//   threads   register an exit handler that prints the number of threads
//   lock      open the manager and acquire the lock
// usage: exit_handler NODES CA-FILE STEP...
#include <openssl/evp.h>
#include <redlock/c.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static redlock_manager manager;
static redlock_lock lock;

static void release(void) {
  const redlock_status released = redlock_release(manager, lock);
  printf("release %d, close %d\n", released, redlock_close(manager));
}

static void count_threads(void) {
  if (system("echo threads $(ls /proc/$PPID/task | wc -l)") != 0) abort();
}

static void acquire(const char* nodes, const char* ca_file) {
  const redlock_setting settings[] = {{"nodes", nodes}, {"tls.ca_file", ca_file}};
  const redlock_name name = {"job", 3};
  const redlock_options options = {.size = sizeof options, .wait_ms = 20000};
  redlock_event event = {.size = sizeof event};
  if (redlock_open(settings, *ca_file != '\0' ? 2 : 1, &manager) != REDLOCK_OK ||
      redlock_acquire(manager, &name, 1, &options, &lock) != REDLOCK_OK ||
      redlock_next_event(manager, REDLOCK_WAIT_FOREVER, &event) != REDLOCK_OK ||
      event.kind != REDLOCK_EVENT_GRANTED)
    puts(redlock_message());
}

int main(int argc, char** argv) {
  unsigned char digest[EVP_MAX_MD_SIZE];
  for (int i = 3; i < argc; ++i) {
    if (strcmp(argv[i], "handler") == 0) atexit(release);
    if (strcmp(argv[i], "openssl") == 0) EVP_Digest("", 0, digest, NULL, EVP_sha256(), NULL);
    if (strcmp(argv[i], "threads") == 0) atexit(count_threads);
    if (strcmp(argv[i], "lock") == 0) acquire(argv[1], argv[2]);
  }
  return 0;
}
