#include "cli/output/progress.h"

#include <fmt/format.h>
#include <unistd.h>

#include "cli/display/table.h"
#include "cli/system/standard_error.h"
#include "cli/system/terminal_text.h"

namespace redlock::cli {

Progress::Progress(const Output& output)
    : enabled_(!output.quiet && !output.json && ::isatty(STDERR_FILENO) == 1 && moves_cursor()) {}

Progress::~Progress() {
  if (shown_) write_error("\r\033[K");
}

void Progress::show_best(std::initializer_list<std::string_view> forms) {
  if (!enabled_ || !terminal_.ours()) return;
  shown_ = true;
  // Cut the text to the terminal's width. A longer line would wrap, and only its last row would be erased
  // later.
  const std::size_t width = terminal_width(STDERR_FILENO);
  std::string text;
  for (const std::string_view form : forms) {
    text = fmt::format("redlock: {}", for_terminal(form, TextKind::layout));
    if (width == 0 || columns_of(text) <= width) break;
  }
  write_error("\r\033[K" + (width == 0 ? text : shortened(text, width, false)));
}

}  // namespace redlock::cli
