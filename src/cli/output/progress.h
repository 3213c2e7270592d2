// Shows progress in one line that is overwritten each time. It only writes to a terminal that this process
// has in the foreground.
#pragma once

#include <initializer_list>
#include <string_view>

#include "cli/output/output.h"
#include "cli/system/terminal.h"

namespace redlock::cli {

class Progress {
 public:
  explicit Progress(const Output& output);
  Progress(const Progress&) = delete;
  Progress& operator=(const Progress&) = delete;
  // Wipes the line.
  ~Progress();

  // A line that is too long loses its middle, so put names there, and figures at the end.
  void show(std::string_view line) { show_best({line}); }
  // Shows the first of these forms that fits, or else the last.
  void show_best(std::initializer_list<std::string_view> forms);
  // Whether progress can be shown: standard error is a terminal, and neither -q nor --json was given.
  [[nodiscard]] bool seen() const { return enabled_; }

 private:
  bool enabled_;
  bool shown_ = false;
  Terminal terminal_;
};

}  // namespace redlock::cli
