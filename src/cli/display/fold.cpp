#include "cli/display/fold.h"

#include <algorithm>

#include "cli/display/table.h"

namespace redlock::cli {

namespace {

constexpr std::size_t kNone = std::string_view::npos;

// Returns the position of the space at which to break `line`, or kNone if it fits or cannot be broken. `line`
// is the rest of `whole`. This row has `room` columns, and the following ones `next_room`.
std::size_t break_position(std::string_view whole, std::string_view line, std::size_t room,
                           std::size_t next_room) {
  if (columns_of(line) <= room) return kNone;
  // A break after a short label, such as "redlock:", would leave a nearly empty row.
  const std::size_t min_label = room / 4;
  std::size_t last = kNone, after_colon = kNone;
  for (auto at = line.find(' ', line.find_first_not_of(' ')); at != kNone; at = line.find(' ', at + 1)) {
    if (at + 1 == line.size() || (last != kNone && columns_of(line.substr(0, at)) > room)) break;
    if (is_in_command(whole, whole.size() - line.size() + at)) continue;
    if (line[at - 1] == ';') return at;
    if (line[at - 1] == ':' && at >= min_label) after_colon = at;
    last = at;
  }
  if (after_colon == kNone) return last;
  const std::string_view rest = line.substr(after_colon + 1);
  return columns_of(rest.substr(0, rest.find("; "))) < next_room ? after_colon : last;
}

}  // namespace

bool is_in_command(std::string_view text, std::size_t at) {
  const std::string_view before = text.substr(0, at);
  const bool is_quoted = std::ranges::count(before, '`') % 2 == 1 && text.find('`', at) != kNone;
  const auto mention = before.rfind("'redlock");
  const bool is_mentioned =
      mention != kNone && before.find('\'', mention + 1) == kNone && text.find('\'', at) != kNone;
  return is_quoted || is_mentioned || before.find(", run: ") != kNone || before.find("; run: ") != kNone;
}

std::string folded(std::string_view text, std::size_t width) {
  constexpr std::size_t kMinWidth = 20, kIndent = 2;
  if (width < kMinWidth) return std::string(text);
  std::string result;
  while (true) {
    const std::string_view whole = text.substr(0, text.find('\n'));
    std::string_view line = whole;
    text.remove_prefix(line.size());
    const std::size_t indent = std::min(line.find_first_not_of(' '), width / 2) + kIndent;
    for (auto at = break_position(whole, line, width, width - indent); at != kNone;
         at = break_position(whole, line, width - indent, width - indent)) {
      result.append(line.substr(0, at)).append(1, '\n').append(indent, ' ');
      line.remove_prefix(at + 1);
    }
    result += line;
    if (text.empty()) return result;
    result += '\n';
    text.remove_prefix(1);
  }
}

}  // namespace redlock::cli
