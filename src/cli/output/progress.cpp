#include "cli/output/progress.h"

#include <fmt/format.h>
#include <unistd.h>

#include "cli/display/table.h"
#include "cli/system/standard_error.h"

namespace redlock::cli {

Progress::Progress(const Output& output)
    : enabled_(!output.quiet && !output.json && ::isatty(STDERR_FILENO) == 1 && moves_cursor()) {}

Progress::~Progress() {
  if (shown_) write_error("\r\033[K");
}

void Progress::show(std::string_view line) {
  if (!enabled_ || !terminal_.ours()) return;
  shown_ = true;
  // Cut the text to the terminal's width. A longer line would wrap, and only its last row would be erased
  // later.
  const std::string text = fmt::format("redlock: {}", line);
  const std::size_t width = terminal_width(STDERR_FILENO);
  write_error("\r\033[K" + (width == 0 ? text : wrapped(text, width).front()));
}

}  // namespace redlock::cli
