#include "cli/display/screen.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

#include "cli/display/table.h"
#include "cli/system/terminal.h"
#include "cli/system/terminal_text.h"

namespace redlock::cli {

namespace {

// Ignores errors: the next frame follows soon.
void draw(std::string_view text) {
  [[maybe_unused]] const ssize_t written = ::write(STDOUT_FILENO, text.data(), text.size());
}

// tcgetpgrp() fails if the terminal is not this process's controlling terminal. That counts as foreground,
// since job control does not apply then.
bool in_background() {
  const pid_t group = ::tcgetpgrp(STDOUT_FILENO);
  return group > 0 && group != ::getpgrp();
}

}  // namespace

bool Screen::is_possible() {
  return ::isatty(STDOUT_FILENO) == 1 && moves_cursor();
}

void Screen::enter() {
  if (inside_ || in_background()) return;
  inside_ = true;
  if (reads_keys_ && ::tcgetattr(STDIN_FILENO, &settings_) == 0) {
    termios raw = settings_;
    raw.c_lflag &= ~static_cast<tcflag_t>(ICANON | ECHO);
    raw.c_cc[VMIN] = 1;
    raw.c_cc[VTIME] = 0;
    has_settings_ = ::tcsetattr(STDIN_FILENO, TCSANOW, &raw) == 0;
  }
  draw("\033[?1049h\033[?25l\033[2J");
}

void Screen::leave() {
  if (!std::exchange(inside_, false)) return;
  draw("\033[?25h\033[?1049l");
  if (std::exchange(has_settings_, false)) ::tcsetattr(STDIN_FILENO, TCSANOW, &settings_);
}

// Wipes each line before it is written. Wiping the rest of a full line afterwards would delete its last
// character.
void Screen::paint(std::string_view text) {
  enter();
  if (!inside_) return;
  const std::size_t known = terminal_height(STDOUT_FILENO);
  const std::size_t height = known == 0 ? SIZE_MAX : known;
  const auto lines = static_cast<std::size_t>(std::count(text.begin(), text.end(), '\n'));
  std::string frame = "\033[H\033[?7l";
  for (std::size_t row = 0; row < height && !text.empty(); ++row) {
    const auto end = std::min(text.find('\n'), text.size());
    if (row > 0) frame += "\r\n";
    const auto line = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    const bool last = text.empty() || row + 1 == height;
    frame += last ? "\033[J" : "\033[K";
    if (last && row > 0 && !text.empty())
      frame += fmt::format("  {} more lines", lines - row);
    else
      frame += for_terminal(line, TextKind::layout);
  }
  draw(frame + "\033[?7h");
}

}  // namespace redlock::cli
