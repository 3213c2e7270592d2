// Makes the disk of one process look full, for a test. Loaded before libc, it lets no file grow while the
// file exists that REDLOCK_FULL_DISK names. What is in a file already can still be changed. With
// REDLOCK_HUNG_DISK, no write returns.
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>

namespace {

bool is_refused(int file, off_t end) {
  static const char* const flag = std::getenv("REDLOCK_FULL_DISK");
  struct stat now {};
  return flag != nullptr && access(flag, F_OK) == 0 && fstat(file, &now) == 0 && S_ISREG(now.st_mode) &&
         end > now.st_size;
}

// Uses system calls, since this library replaces libc's functions.
ssize_t write_at(int file, const void* bytes, size_t size, off_t at) {
  static const bool hangs = std::getenv("REDLOCK_HUNG_DISK") != nullptr;
  if (hangs) sleep(3600);
  if (!is_refused(file, at + static_cast<off_t>(size))) return syscall(SYS_pwrite64, file, bytes, size, at);
  errno = ENOSPC;
  return -1;
}

}  // namespace

extern "C" {

ssize_t pwrite(int file, const void* bytes, size_t size, off_t at) {
  return write_at(file, bytes, size, at);
}

ssize_t pwrite64(int file, const void* bytes, size_t size, off64_t at) {
  return write_at(file, bytes, size, at);
}

int fallocate64(int file, int mode, off64_t at, off64_t size) {
  if (!is_refused(file, at + size)) return static_cast<int>(syscall(SYS_fallocate, file, mode, at, size));
  errno = ENOSPC;
  return -1;
}

int posix_fallocate64(int file, off64_t at, off64_t size) {
  return fallocate64(file, 0, at, size) == 0 ? 0 : errno;
}
}
