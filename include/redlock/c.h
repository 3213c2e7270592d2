// The C interface, for any language with a foreign function interface. docs/use/c.md has an example.
//
// The simple way is redlock_acquire_blocking() and redlock_release_blocking(). With redlock_acquire(),
// results arrive as events instead, which you fetch with redlock_next_event(). The library never calls your
// code, and its own thread extends all leases.
//
// Any thread may call any function. Managers and locks are numbers that are never reused, so a stale one
// gives REDLOCK_BAD_HANDLE. After fork(), the child must open its own manager. Texts are UTF-8, and times are
// milliseconds.
//
// Structures only ever grow at their end. Fill one with zeros, and set its `size` to its sizeof.
#ifndef REDLOCK_C_H
#define REDLOCK_C_H

#include <stddef.h>
#include <stdint.h>

#if !defined(_WIN32)
#define REDLOCK_C_API __attribute__((visibility("default")))
#elif defined(REDLOCK_BUILDS_DLL)
#define REDLOCK_C_API __declspec(dllexport)
#else
#define REDLOCK_C_API
#endif

#ifdef __cplusplus
extern "C" {
#endif
// NOLINTBEGIN(modernize-*, readability-identifier-naming): this is C

typedef uint64_t redlock_manager;
typedef uint64_t redlock_lock;  // a call for a lock, and then its lease

// What the functions return, and why an acquisition failed. See docs/reference/errors.md.
typedef int32_t redlock_status;
enum {
  REDLOCK_OK = 0,
  REDLOCK_INVALID = 1,  // also for a null pointer
  REDLOCK_CANCELLED = 2,
  REDLOCK_CONTENDED = 3,
  REDLOCK_SETTLING = 4,
  REDLOCK_DENIED = 5,
  REDLOCK_TOO_SLOW = 6,
  REDLOCK_NO_QUORUM = 7,
  REDLOCK_LOST = 8,
  REDLOCK_OVERLOADED = 9,  // also if memory runs out
  REDLOCK_CLOSED = 10,
  REDLOCK_BAD_HANDLE = 100,
  REDLOCK_NO_EVENT = 101
};

// Describes the calling thread's latest error or event, in one line that never contains a password. The text
// is valid until that thread's next call.
REDLOCK_C_API const char* redlock_message(void);

// A member of ClientOptions (options.h), such as {"nodes", "redis://a,redis://b,redis://c"}, {"max_ttl",
// "10s"} or {"tls.verify", "false"}. With "log_level", log lines become events.
typedef struct redlock_setting {
  const char* name;
  const char* value;
} redlock_setting;

// Checks the settings and begins to connect.
REDLOCK_C_API redlock_status redlock_open(const redlock_setting* settings, size_t count,
                                          redlock_manager* manager);

// Like redlock_open(), but reads the configuration file and the environment first, as load_config() does
// (config.h). With a null `file`, it searches like the CLI. `settings` override both, and may be null if
// `count` is 0.
REDLOCK_C_API redlock_status redlock_open_config(const char* file, const redlock_setting* settings,
                                                 size_t count, redlock_manager* manager);

// Puts the value of "prefix", "max_ttl" or "default_ttl" in redlock_message(). A time has the form "30000ms",
// or is empty if it is not set.
REDLOCK_C_API redlock_status redlock_get_setting(redlock_manager manager, const char* name);

// Cancels all calls, releases all locks, and waits briefly for the nodes. Stop the work under these locks
// first: there are no further events, and threads in redlock_next_event() get REDLOCK_CLOSED. If a program
// exits without this call, its locks expire after their TTL. For exit handlers, see docs/use/c.md.
REDLOCK_C_API redlock_status redlock_close(redlock_manager manager);

// The name of a lock.
typedef struct redlock_name {
  const char* bytes;  // need not end with a zero
  size_t length;      // 1 to 1024
} redlock_name;

enum { REDLOCK_EXCLUSIVE = 0, REDLOCK_SHARED = 1, REDLOCK_PERMIT = 2 };
enum { REDLOCK_WAIT_FOREVER = -1 };

// See AcquireOptions (options.h). A time of 0 means the default, or no limit.
typedef struct redlock_options {
  uint32_t size;
  int32_t mode;     // REDLOCK_EXCLUSIVE, REDLOCK_SHARED or REDLOCK_PERMIT
  int32_t permits;  // with REDLOCK_PERMIT: how many holders there may be, from 1 to 999
  int32_t fencing;  // not 0: get a fencing token
  uint64_t tag;     // any number of yours, which the lock's events contain
  int64_t wait_ms;  // 0: try once; or REDLOCK_WAIT_FOREVER
  int64_t try_timeout_ms;
  int64_t ttl_ms;
  int64_t min_validity_ms;
  int64_t max_hold_ms;
  int64_t min_hold_ms;
} redlock_options;

// Acquires one lock, or several exclusive ones together, and returns the result. The lock has no events, so
// check redlock_valid_for() while you work. `fencing_token` may be null. Only redlock_close() interrupts the
// wait.
REDLOCK_C_API redlock_status redlock_acquire_blocking(redlock_manager manager, const redlock_name* names,
                                                      size_t count, const redlock_options* options,
                                                      redlock_lock* lock, uint64_t* fencing_token);

// Call this once for each lock of redlock_acquire_blocking(), even if it was lost. Waits for at most a
// quarter of the TTL. Returns REDLOCK_LOST if the nodes no longer had the lock, or REDLOCK_NO_QUORUM if they
// have not confirmed the release yet.
REDLOCK_C_API redlock_status redlock_release_blocking(redlock_manager manager, redlock_lock lock);

// Begins to acquire one lock, or several exclusive ones together. Unless this returns an error, exactly one
// REDLOCK_EVENT_GRANTED or REDLOCK_EVENT_FAILED follows, perhaps before the call has returned.
REDLOCK_C_API redlock_status redlock_acquire(redlock_manager manager, const redlock_name* names, size_t count,
                                             const redlock_options* options, redlock_lock* lock);

// Makes a waiting call fail with REDLOCK_CANCELLED. A lock that is granted first must still be released.
REDLOCK_C_API redlock_status redlock_cancel(redlock_manager manager, redlock_lock lock);

// Stores for how long a granted lock is safe, which is 0 once it is lost. Unlike an event, this is never
// late.
REDLOCK_C_API redlock_status redlock_valid_for(redlock_manager manager, redlock_lock lock, int64_t* left_ms);

// Call this once for each granted lock, even if it was lost. REDLOCK_EVENT_RELEASED follows if the lock has
// events.
REDLOCK_C_API redlock_status redlock_release(redlock_manager manager, redlock_lock lock);

enum {
  REDLOCK_EVENT_GRANTED = 1,
  REDLOCK_EVENT_FAILED = 2,
  REDLOCK_EVENT_LOST = 3,
  REDLOCK_EVENT_RELEASED = 4,
  REDLOCK_EVENT_LOG = 5,
  REDLOCK_EVENT_CREDENTIALS = 6
};

// Ignore events of a kind that you do not know. redlock_message() describes a failure, loss or log line.
typedef struct redlock_event {
  uint32_t size;
  int32_t kind;
  redlock_lock lock;
  uint64_t tag;
  uint64_t fencing_token;  // granted: 0 without the option
  // failed: why. released: REDLOCK_OK, REDLOCK_LOST if the nodes no longer had the lock, or REDLOCK_NO_QUORUM
  // if they have not confirmed the release yet
  redlock_status status;
  int32_t log_level;  // 0 trace, 1 info, 2 warning, 3 error
} redlock_event;

// Waits for the oldest event, and returns REDLOCK_NO_EVENT at the timeout. Signals do not interrupt the wait,
// so give an interpreter a short timeout instead of REDLOCK_WAIT_FOREVER.
REDLOCK_C_API redlock_status redlock_next_event(redlock_manager manager, int64_t timeout_ms,
                                                redlock_event* event);

// With the setting {"credentials", "true"}, REDLOCK_EVENT_CREDENTIALS asks for the password of the server
// whose HOST:PORT is in redlock_message(). Answer within 8 s, with the event's tag. A null `user` means the
// configured one, a null `password` a failure, and a lifetime of 0 that it is unknown. See credentials.h.
REDLOCK_C_API redlock_status redlock_provide_credentials(redlock_manager manager, uint64_t tag,
                                                         const char* user, const char* password,
                                                         int64_t lifetime_ms);

// NOLINTEND(modernize-*, readability-identifier-naming)
#ifdef __cplusplus
}
#endif
#endif
