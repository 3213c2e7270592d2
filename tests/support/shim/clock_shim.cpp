// Moves the clocks of one process, for a test. Loaded before libc, it adds offsets to the system's time. They
// are stored in the file that REDLOCK_CLOCK_FILE names, as 64-bit numbers of microseconds. The first is for
// the wall clock, as if an administrator had set it. The second, if the file has one, is for CLOCK_BOOTTIME,
// as if the machine had been suspended. A third, unless it is 0, is the time at which the wall clock stands
// still. Other clocks stay unchanged.
#include <dlfcn.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>

namespace {

// The three numbers. A shorter file is read as if zeros followed.
const volatile std::int64_t* offsets() {
  static const volatile std::int64_t* const file = [] {
    static const std::array<std::int64_t, 3> none{};
    const char* const path = std::getenv("REDLOCK_CLOCK_FILE");
    const int fd = path == nullptr ? -1 : open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) return none.data();
    void* const page = mmap(nullptr, sizeof none, PROT_READ, MAP_SHARED, fd, 0);
    close(fd);
    return page == MAP_FAILED ? none.data() : static_cast<const std::int64_t*>(page);
  }();
  return file;
}

// Uses the system call, since this library replaces libc's clock_gettime.
std::int64_t micros_of(clockid_t clock, std::size_t offset) {
  timespec now{};
  syscall(SYS_clock_gettime, clock, &now);
  return now.tv_sec * 1000000 + now.tv_nsec / 1000 + offsets()[offset];
}

std::int64_t wall_micros() {
  const std::int64_t stopped_at = offsets()[2];
  return stopped_at != 0 ? stopped_at : micros_of(CLOCK_REALTIME, 0);
}

}  // namespace

extern "C" {

// Valkey 9.1 interpolates the wall clock with the processor's counter, if /proc/cpuinfo lists a suitable one.
FILE* fopen64(const char* path, const char* mode) {
  const auto real = reinterpret_cast<FILE* (*)(const char*, const char*)>(dlsym(RTLD_NEXT, "fopen64"));
  return real(std::strcmp(path, "/proc/cpuinfo") == 0 ? "/dev/null" : path, mode);
}

FILE* fopen(const char* path, const char* mode) {
  return fopen64(path, mode);
}

int gettimeofday(timeval* now, void*) noexcept {
  const std::int64_t micros = wall_micros();
  now->tv_sec = micros / 1000000;
  now->tv_usec = micros % 1000000;
  return 0;
}

time_t time(time_t* out) noexcept {
  const time_t seconds = wall_micros() / 1000000;
  if (out != nullptr) *out = seconds;
  return seconds;
}

int clock_gettime(clockid_t clock, timespec* now) noexcept {
  const bool moved = clock == CLOCK_REALTIME || clock == CLOCK_BOOTTIME;
  if (!moved) return static_cast<int>(syscall(SYS_clock_gettime, clock, now));
  const std::int64_t micros = clock == CLOCK_REALTIME ? wall_micros() : micros_of(CLOCK_BOOTTIME, 1);
  now->tv_sec = micros / 1000000;
  now->tv_nsec = micros % 1000000 * 1000;
  return 0;
}
}
