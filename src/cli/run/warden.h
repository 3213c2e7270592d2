// A second process alongside `redlock run` that ends the command and its descendants in time if `run` cannot,
// because it was killed or is stopped.
//
// Both processes share two timers, which `run` moves forward as the lease is extended. The warden sends
// SIGTERM when the first fires, and SIGKILL when the second does. If `run` dies, the warden sends SIGTERM at
// once, and SIGKILL after the grace at the latest. If both processes die, the kernel sends SIGKILL to the
// command's own group.
//
// NTP may slow the timers' clock down by a tenth. So the warden also compares the deadlines with
// CLOCK_MONOTONIC_RAW, which no timer can use. As for a lease, the clock that runs out first decides.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <chrono>
#include <memory>
#include <optional>

#include "cli/run/process_tree.h"
#include "cli/system/descriptor.h"
#include "redlock/result.h"

namespace redlock::cli {

class Warden {
 public:
  struct Setup {
    std::chrono::milliseconds grace{0};  // the time from SIGTERM to SIGKILL if `run` dies
    // With lock=session, a database frees the lock when the connection closes. So the warden keeps the
    // inherited connections open while the command lives.
    bool keeps_connections = false;
    int listener = -1;  // the socket of --health, which the warden closes even then
  };
  // What the warden has sent to the group.
  struct Sent {
    bool term = false;
    bool kill = false;
  };

  // `unwanted` is a descriptor that the warden must not keep open in any case. The error is errno.
  static expected<std::unique_ptr<Warden>, int> start(pid_t group, const Setup& setup, int unwanted,
                                                      ProcessTree& tree);
  Warden(const Warden&) = delete;
  Warden& operator=(const Warden&) = delete;
  // Ends the warden, and leaves the group alone.
  ~Warden();

  // Sets when to send the signals, as times of CLOCK_BOOTTIME. Leave `term_at` empty if the group has got
  // SIGTERM already.
  void set(std::optional<std::chrono::milliseconds> term_at, std::chrono::milliseconds kill_at) const;
  Sent sent();
  // Call this for each child that was reaped. If somebody has killed the warden, its id may go to another
  // process.
  void reaped(pid_t child) {
    if (child == pid_) pid_ = -1;
  }

 private:
  struct RawDeadlines {
    std::atomic<std::chrono::milliseconds> term{std::chrono::milliseconds::max()};
    std::atomic<std::chrono::milliseconds> kill{std::chrono::milliseconds::max()};
  };

  Warden() = default;
  [[noreturn]] void watch(pid_t group, const Setup& setup, ProcessTree& tree);
  void close_other_descriptors(bool keeps_connections) const;

  pid_t pid_ = -1;
  Descriptor term_timer_;
  Descriptor kill_timer_;
  RawDeadlines* raw_deadlines_ = nullptr;  // in memory that both processes share
  // A socket pair: [0] for `run`, [1] for the warden. The warden reports on it which signals it has sent, and
  // sees it close when `run` dies.
  Descriptor channel_[2];
  // A pipe that both processes hold open. When both have died, it closes, and the kernel sends SIGKILL to the
  // group (O_ASYNC, F_SETSIG).
  Descriptor kill_on_close_[2];
  Sent sent_;
};

}  // namespace redlock::cli
