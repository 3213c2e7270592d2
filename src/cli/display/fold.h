// Fits messages to a terminal, which would otherwise break their lines in the middle of a word or an address.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace redlock::cli {

// Breaks each line of `text` that is wider than `width`, and indents the rest of it. It only replaces spaces,
// and prefers those after a semicolon or a colon, so that a node's answer stays in one piece. A width of 0,
// as of a pipe or a file, leaves the lines as they are. Removes the marks of advised commands.
std::string folded(std::string_view text, std::size_t width);

// A line of a message, without the marks of its commands.
class FoldableLine {
 public:
  explicit FoldableLine(std::string_view marked);

  [[nodiscard]] const std::string& text() const { return text_; }
  // Returns the position of the first space from `from` on at which the line may be broken, or npos. A break
  // would ruin an advised command, and one that a message of the library has in backticks.
  [[nodiscard]] std::size_t next_break(std::size_t from) const;

 private:
  std::string text_;
  std::vector<std::size_t> breaks_;  // ascending
};

}  // namespace redlock::cli
