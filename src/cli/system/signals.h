// Handles the signals of commands that wait or hold a lock, such as `run`. All threads block the signals, and
// the main thread reads them from a descriptor. So the main thread alone decides whether to stop waiting or
// to forward a signal to the command. A signal that was ignored when the program started stays ignored, such
// as SIGHUP under nohup.
#pragma once

#include <csignal>
#include <optional>
#include <string>

#include "cli/system/descriptor.h"

namespace redlock::cli {

class Signals {
 public:
  // Blocks the signals. Create one object only, and do so before the first thread starts: threads inherit the
  // blocked signals.
  Signals();
  Signals(const Signals&) = delete;
  Signals& operator=(const Signals&) = delete;

  [[nodiscard]] int descriptor() const { return descriptor_.number(); }
  // Returns the next signal that arrived, without waiting.
  std::optional<int> next();

  // Restores the signal mask and the signal handlers from the start of the program. Call it in the child
  // between fork and exec.
  void restore() const;
  // Stops this process, or its whole process group as ^Z on a terminal does. Returns when the process is
  // continued. If no shell controls the process group, nobody could continue the process. Then the kernel
  // ignores the signal, and this function returns false at once.
  bool stop(int signal, bool whole_group) const;
  // Whether next() returned this signal and it was typed on the terminal: ^C or ^\\.
  [[nodiscard]] bool typed(int signal) const { return typed_ == signal; }
  // Remembers that the signal ended this program's own work, such as a wait for the lock. After ^C, main.cpp
  // then ends the program by the same signal. Do not call this for a signal that the program passes on to the
  // command of `run`.
  void end_by(int signal) { ended_by_ = signal; }
  [[nodiscard]] int ended_by() const { return ended_by_; }
  // Ends this process by the signal, without a core file. After ^C a shell ends its loop or script only if
  // the program died of the signal. An exit code, even 130, means to the shell that the program handled the
  // signal. Returns if the signal is ignored, and in the first process of a container.
  void die_of(int signal) const;
  // Ends the whole process group, as ^C on a terminal does, and this process too.
  void end_group(int signal) const;

 private:
  sigset_t former_mask_{};
  sigset_t taken_{};
  struct sigaction former_pipe_ {};
  struct sigaction former_child_ {};
  Descriptor descriptor_;
  int typed_ = 0;
  int ended_by_ = 0;
};

enum class SignalMeaning {
  child,       // a child stopped or ended
  proceed,     // this process was continued
  stop,        // asks to stop for a while: ^Z
  end,         // ends a process by default; the command may handle it otherwise
  information  // ignored by default
};
SignalMeaning meaning(int signal);

// Returns a name such as SIGTERM, or SIGRTMIN+1 for a real-time signal.
std::string signal_name(int signal);

}  // namespace redlock::cli
