// Formats tables. Each column is as wide as its widest cell. On a narrow terminal the least important columns
// are left out. Before that, columns of long texts are cut.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace redlock::cli {

enum class Paint { none, green, yellow, red, dim };

struct Cell {
  std::string text;  // printable
  Paint paint = Paint::none;
  std::string brief{};  // if set, it replaces a text that would have to be cut
};

struct Column {
  std::string_view title;
  int rank = 0;  // on a narrow terminal the column with the highest rank is left out first; 0: never
  bool right = false;
  // On a narrow terminal, long cells lose their middle until the column has this width. 0: they stay whole.
  std::size_t min_width = 0;
  bool loses_end = false;  // long cells lose their end instead of their middle
};

// Returns how many columns of a terminal the text takes. Chinese characters, for example, take two.
std::size_t columns_of(std::string_view text);

// Returns the text with "…" in place of its middle, or of its end, so that it takes at most `width` columns.
std::string shortened(const std::string& text, std::size_t width, bool loses_end);

std::string painted(std::string_view text, Paint paint, bool colored);

// Returns the table, indented by two spaces. `width` is that of the terminal; 0 means no limit.
std::string format_table(std::vector<Column> columns, std::vector<std::vector<Cell>> rows, std::size_t width,
                         bool colored);

// Breaks the text at spaces into lines of at most `width` columns. A longer word or advised command gets a
// line of its own. Returns at least one line.
std::vector<std::string> wrapped(std::string_view marked, std::size_t width);

// Returns the text wrapped for a terminal of this width, and indented by two spaces.
std::string indented(std::string_view text, std::size_t width);

// Returns paragraphs such as "A, B: text", indented by two spaces. `said` has the label and the text of each
// node. Nodes with the same text share one paragraph; nodes without text get none.
std::string grouped(const std::vector<std::pair<std::string, std::string>>& said, std::size_t width);

// These return the width and the height of the terminal on this descriptor, in characters; 0 if it is no
// terminal.
std::size_t terminal_width(int descriptor);
std::size_t terminal_height(int descriptor);

}  // namespace redlock::cli
