// A second process beside `redlock run` that ends the command's process group in time if `run` cannot, because it was
// killed or is stopped.
//
// Both processes share two timers, which `run` moves on as the lease is extended. When they fire, the warden sends
// SIGTERM and SIGKILL. If `run` dies, the warden sends SIGTERM at once, and SIGKILL after the grace at the latest. If both
// die, the kernel sends SIGKILL.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <memory>
#include <optional>

#include "cli/system/descriptor.h"
#include "redlock/result.h"

namespace redlock::cli {

class Warden {
 public:
  struct Setup {
    std::chrono::milliseconds grace{0};  // after the death of `run`
    // A database frees a session's lock when the connection ends. So the warden keeps it open while the command lives.
    bool keeps_connections = false;
  };
  // What the warden has sent to the group.
  struct Sent {
    bool term = false;
    bool kill = false;
  };

  // `unwanted` is a descriptor that the warden must not keep open in any case. The error is errno.
  static expected<std::unique_ptr<Warden>, int> start(pid_t group, const Setup& setup, int unwanted);
  Warden(const Warden&) = delete;
  Warden& operator=(const Warden&) = delete;
  // Ends the warden, and leaves the group alone.
  ~Warden();

  // Sets when to send the signals, as times of CLOCK_BOOTTIME. Without `term_at`, the group has got SIGTERM already.
  void set(std::optional<std::chrono::milliseconds> term_at, std::chrono::milliseconds kill_at) const;
  Sent sent();
  // Call this for each child that was reaped. If somebody has killed the warden, its id may go to another process.
  void reaped(pid_t child) {
    if (child == pid_) pid_ = -1;
  }

 private:
  Warden() = default;
  [[noreturn]] void watch(pid_t group, const Setup& setup);
  void close_other_descriptors(bool keeps_connections) const;

  pid_t pid_ = -1;
  Descriptor term_timer_;
  Descriptor kill_timer_;
  Descriptor line_
      [2];  // a socket for `run` and one for the warden: it reports its signals, and notices the end of `run`
  Descriptor fuse_[2];  // a pipe: when its ends are closed, the kernel kills the group
  Sent sent_;
};

}  // namespace redlock::cli
