#include "cli/display/table.h"

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>

#include "cli/display/fold.h"
#include "cli/system/text.h"

namespace redlock::cli {

namespace {

constexpr std::size_t kIndent = 2, kGap = 2;

std::vector<std::size_t> widths(const std::vector<Column>& columns,
                                const std::vector<std::vector<Cell>>& rows) {
  std::vector<std::size_t> width;
  for (std::size_t i = 0; i < columns.size(); ++i) {
    std::size_t widest = columns_of(columns[i].title);
    for (const auto& row : rows) widest = std::max(widest, columns_of(row[i].text));
    width.push_back(widest);
  }
  return width;
}

std::size_t sum(const std::vector<std::size_t>& width) {
  std::size_t all = kIndent;
  for (const std::size_t each : width) all += each + kGap;
  return all - kGap;
}

// Cuts the widest columns until the table fits, or until no column may be cut any more.
std::vector<std::size_t> cut_to_fit(const std::vector<Column>& columns, std::vector<std::size_t> wide,
                                    std::size_t width) {
  while (sum(wide) > width) {
    std::size_t* widest = nullptr;
    for (std::size_t i = 0; i < columns.size(); ++i)
      if (columns[i].min_width > 0 && wide[i] > columns[i].min_width &&
          (widest == nullptr || wide[i] > *widest))
        widest = &wide[i];
    if (widest == nullptr) break;
    --*widest;
  }
  return wide;
}

winsize size_of(int descriptor) {
  winsize size{};
  if (::ioctl(descriptor, TIOCGWINSZ, &size) != 0) return {};
  return size;
}

}  // namespace

// fmt pads a text by its columns, and not by its bytes or characters. No character takes more columns than
// bytes. So the text is padded to as many columns as it has bytes, and what was added is the difference.
std::size_t columns_of(std::string_view text) {
  return 2 * text.size() - fmt::formatted_size("{:<{}}", text, text.size());
}

std::string shortened(const std::string& text, std::size_t width, bool loses_end) {
  if (columns_of(text) <= width) return text;
  std::vector<std::string_view> characters;
  for (std::size_t at = 0; at < text.size();) {
    std::size_t end = at + 1;
    while (end < text.size() && (text[end] & 0xC0) == 0x80) ++end;
    characters.push_back(std::string_view(text).substr(at, end - at));
    at = end;
  }
  std::string begin;
  std::string end;
  std::size_t left = width - 1;
  // Take characters from the front, or from both ends in turn, until the next one has no room.
  std::size_t taken = 0;
  for (std::size_t i = 0; i < characters.size(); ++i) {
    const bool front = loses_end || i % 2 == 0;
    const std::string_view next = front ? characters[taken++] : characters[characters.size() - taken];
    if (columns_of(next) > left) break;
    left -= columns_of(next);
    front ? begin.append(next) : end.insert(0, next);
  }
  return begin + "…" + end;
}

std::string painted(std::string_view text, Paint paint, bool colored) {
  if (!colored || paint == Paint::none || text.empty()) return std::string(text);
  const char* code = paint == Paint::green    ? "\033[32m"
                     : paint == Paint::yellow ? "\033[33m"
                     : paint == Paint::red    ? "\033[31m"
                                              : "\033[2m";
  return code + std::string(text) + "\033[0m";
}

std::string format_table(std::vector<Column> columns, std::vector<std::vector<Cell>> rows, std::size_t width,
                         bool colored) {
  auto wide = widths(columns, rows);
  while (width != 0 && sum(wide) > width) {
    auto cut = cut_to_fit(columns, wide, width);
    const auto last = std::max_element(columns.begin(), columns.end(),
                                       [](const Column& a, const Column& b) { return a.rank < b.rank; });
    if (sum(cut) <= width || last->rank == 0) {
      wide = std::move(cut);
      break;
    }
    const auto at = last - columns.begin();
    columns.erase(last);
    wide.erase(wide.begin() + at);
    for (auto& row : rows) row.erase(row.begin() + at);
  }
  for (auto& row : rows)
    for (std::size_t i = 0; i < columns.size(); ++i) {
      if (!row[i].brief.empty() && columns_of(row[i].text) > wide[i]) row[i].text = row[i].brief;
      if (columns[i].min_width > 0) row[i].text = shortened(row[i].text, wide[i], columns[i].loses_end);
    }
  const auto line = [&](const std::vector<Cell>& cells) {
    std::string text(kIndent, ' ');
    for (std::size_t i = 0; i < columns.size(); ++i) {
      const Cell& here = cells[i];
      const std::string fill(wide[i] - columns_of(here.text), ' ');
      const std::string shown = painted(here.text, here.paint, colored);
      text += columns[i].right ? fill + shown : shown + fill;
      text.append(kGap, ' ');
    }
    text.erase(text.find_last_not_of(' ') + 1);
    return text + "\n";
  };
  std::vector<Cell> titles;
  for (const Column& column : columns) titles.push_back({std::string(column.title)});
  std::string text = line(titles);
  for (const auto& row : rows) text += line(row);
  return text;
}

std::vector<std::string> wrapped(std::string_view marked, std::size_t width) {
  const FoldableLine whole(marked);
  const std::string_view text = whole.text();
  std::vector<std::string> lines(1);
  for (std::size_t begin = 0, end = 0; begin <= text.size(); begin = end + 1) {
    end = std::min(whole.next_break(begin), text.size());
    const std::string_view word = text.substr(begin, end - begin);
    std::string& line = lines.back();
    if (line.empty() || columns_of(line) + 1 + columns_of(word) <= width)
      (line += line.empty() ? "" : " ") += word;
    else
      lines.emplace_back(word);
  }
  return lines;
}

std::string indented(std::string_view text, std::size_t width) {
  std::string lines;
  for (const std::string& line : wrapped(text, width > 20 ? width - kIndent : SIZE_MAX))
    lines += std::string(kIndent, ' ') + line + "\n";
  return lines;
}

std::string grouped(const std::vector<std::pair<std::string, std::string>>& said, std::size_t width) {
  std::string text;
  std::vector<std::string_view> told;
  for (const auto& [label, message] : said) {
    if (message.empty() || std::find(told.begin(), told.end(), message) != told.end()) continue;
    told.push_back(message);
    std::string names;
    for (const auto& [other, same] : said)
      if (same == message) (names += names.empty() ? "" : ", ") += other;
    text += indented(names + ": " + message, width);
  }
  return text;
}

std::size_t terminal_width(int descriptor) {
  return size_of(descriptor).ws_col;
}

std::size_t terminal_height(int descriptor) {
  return size_of(descriptor).ws_row;
}

}  // namespace redlock::cli
