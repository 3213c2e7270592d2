// Hands the controlling terminal to the command of `run` and takes it back. A process group must be in the
// terminal's foreground to read from it and to get ^C and ^Z, and the command has a group of its own.
#pragma once

#include <sys/types.h>
#include <termios.h>

#include "cli/system/descriptor.h"

namespace redlock::cli {

class Terminal {
 public:
  Terminal();

  // Whether the process group of this process is in the foreground.
  [[nodiscard]] bool ours() const;
  // Whether the command should get the terminal from the start. It should not in a pipeline that ends with
  // `less`, for example, since `less` needs the terminal as well. Nor should it if a script started this
  // process with `&`. In these cases, the command gets the terminal only when it first reads from it.
  [[nodiscard]] static bool wanted_at_once();

  // Gives the terminal to the process group `group`. Does nothing unless this process is in the foreground.
  // SIGTTOU must be blocked or ignored. Otherwise the kernel would stop this process in take_back().
  void hand_to(pid_t group);
  // Takes the terminal back. Does nothing unless handed_over().
  void take_back();
  // Whether the command still has the terminal. The user's shell reclaims it when the script around this
  // process exits.
  [[nodiscard]] bool handed_over() const;
  // Restores the terminal's settings (echo, line mode) from before hand_to(). A killed command cannot
  // restore them itself.
  void restore_settings() const;

 private:
  Descriptor terminal_;
  pid_t handed_to_ = 0;
  termios settings_{};
  bool has_settings_ = false;
};

// Whether the terminal can move its cursor, by the environment variable TERM.
bool moves_cursor();

}  // namespace redlock::cli
