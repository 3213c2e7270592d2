// Draws full-screen frames on the terminal, and restores the terminal afterwards. It overwrites a frame line
// by line, to avoid flicker. It uses the terminal's alternate screen, so that the old text comes back at the
// end.
#pragma once

#include <termios.h>

#include <string_view>

namespace redlock::cli {

class Screen {
 public:
  // With `reads_keys`, each key can be read from standard input at once, and is not shown. Keys that send a
  // signal, such as ^C, still do that.
  explicit Screen(bool reads_keys) : reads_keys_(reads_keys) {}
  ~Screen() { leave(); }
  Screen(const Screen&) = delete;
  Screen& operator=(const Screen&) = delete;

  // Whether standard output is a terminal that can show full-screen frames.
  [[nodiscard]] static bool is_possible();

  // Does nothing while this process runs in the background: the terminal then belongs to another program.
  void enter();
  void leave();
  // Whether keys can be read now.
  [[nodiscard]] bool has_keys() const { return inside_ && reads_keys_; }

  // Shows as many lines as the terminal has room for. If some do not fit, the last line says how many.
  void paint(std::string_view text);

 private:
  bool reads_keys_;
  bool inside_ = false;
  bool has_settings_ = false;
  termios settings_{};
};

}  // namespace redlock::cli
