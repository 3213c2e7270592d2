// Shows something again and again, as `status --watch` and `top` do, until a key or a signal ends it.
#pragma once

#include <chrono>
#include <optional>
#include <string_view>

#include "cli/display/screen.h"
#include "cli/system/signals.h"

namespace redlock::cli {

// What is shown. Each function that returns an exit code can end the program with it.
class Watched {
 public:
  Watched() = default;
  Watched(const Watched&) = delete;
  Watched& operator=(const Watched&) = delete;
  virtual ~Watched() = default;

  // Asks the nodes. Silent nodes take seconds, so this runs in a thread of its own. Meanwhile repaint() and
  // type() may be called, but not show().
  virtual void look() = 0;
  // Shows what look() has found.
  virtual std::optional<int> show() = 0;
  // Shows the same again, for instance because the terminal has a new size.
  virtual void repaint() = 0;
  // Handles keys, as the terminal sent them. Only called if the screen reads keys.
  virtual std::optional<int> type(std::string_view) { return std::nullopt; }
};

// Looks every `interval`. Returns the exit code. `screen` may be one that was never entered.
int watch(Watched& watched, Screen& screen, std::chrono::milliseconds interval, Signals& signals);

}  // namespace redlock::cli
