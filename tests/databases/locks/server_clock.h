// Moves the wall clock of database servers, as if an administrator had set it. Applies to servers that are
// started while this object exists.
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <stdexcept>
#include <string>

#include "tests/databases/sqlite_directory.h"

namespace redlock::test {

class ServerClock {
 public:
  ServerClock() {
    // PostgreSQL runs as another user than a test that runs as root.
    std::filesystem::permissions(directory_.path(), std::filesystem::perms{0755});
    step(std::chrono::microseconds{0});
    setenv("REDLOCK_CLOCK_FILE", directory_.file("clock").c_str(), 1);
    setenv("LD_PRELOAD", REDLOCK_CLOCK_SHIM, 1);
  }
  ~ServerClock() {
    unsetenv("LD_PRELOAD");
    unsetenv("REDLOCK_CLOCK_FILE");
  }
  ServerClock(const ServerClock&) = delete;
  ServerClock& operator=(const ServerClock&) = delete;

  // The difference to the real time from now on.
  void step(std::chrono::microseconds offset) const {
    const std::int64_t micros = offset.count();
    const int file = open(directory_.file("clock").c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
    const bool written = pwrite(file, &micros, sizeof micros, 0) == sizeof micros;
    close(file);
    if (!written) throw std::runtime_error("the clock's file cannot be written");
  }

 private:
  SqliteDirectory directory_;
};

}  // namespace redlock::test
