// The refresh loop of `redlock status --watch` and `redlock top`. It fetches data from the nodes and displays
// it at a fixed interval, until a key or a signal ends the CLI.
#pragma once

#include <chrono>
#include <optional>
#include <string_view>

#include "cli/display/screen.h"
#include "cli/system/signals.h"

namespace redlock::cli {

// A view that watch() refreshes. show() and type() return an exit code to end the CLI, or nothing to
// continue.
class Watched {
 public:
  Watched() = default;
  Watched(const Watched&) = delete;
  Watched& operator=(const Watched&) = delete;
  virtual ~Watched() = default;

  // Fetches new data from the nodes. That takes seconds if a node is silent, so it runs in a worker thread.
  // Meanwhile the main thread may call repaint() and type(), but not show().
  virtual void look() = 0;
  // Displays the data that the last look() has fetched.
  virtual std::optional<int> show() = 0;
  // Redraws the data of the last show(), for instance after the terminal was resized.
  virtual void repaint() = 0;
  // Handles keyboard input, given as the raw bytes from the terminal. Only called if Screen::has_keys() is
  // true.
  virtual std::optional<int> type(std::string_view) { return std::nullopt; }
};

// Calls look() and then show() once per `interval`, and returns the CLI's exit code. For plain output without
// a terminal, pass a `screen` on which enter() was not called.
int watch(Watched& watched, Screen& screen, std::chrono::milliseconds interval, Signals& signals);

}  // namespace redlock::cli
